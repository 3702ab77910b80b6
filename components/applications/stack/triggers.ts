/**
 * Decides when a stack is deployed again. last-state/stacks.ts reads the triggers of the last deployment.
 *
 * A preview shows the triggers, so they contain an HMAC of each secret. A plain hash would allow guessing the secret.
 */
import { createHmac } from "node:crypto";
import { isDeepStrictEqual } from "node:util";

import * as pulumi from "@pulumi/pulumi";

import type { ProgramCluster } from "../../ssh/access";
import type { Compose } from "./compose/compose";
import { mapValues } from "./compose/tree";
import type { StackContext } from "./context";
import type { Plan } from "./plan";
import type { Request } from "./request";

/**
 * Returns a short HMAC of a value. It changes with the value, but reveals nothing to anyone who lacks the SSH private key.
 */
type VersionOf = (value: unknown) => string;

export interface Triggers {
  /**
   * The triggers that make the changes visible in `pulumi preview --diff`. Pulumi masks all of the Command's stdin,
   * because stdin contains secrets.
   */
  readonly visible: readonly pulumi.Input<object>[];
  /** The trigger that changes with any input, and after a failed attempt. It has the form `HASH #NUMBER`. */
  readonly attempt: pulumi.Output<string>;
}

export function triggersOf(
  context: StackContext,
  { real, redacted }: Plan,
  { desired, settings }: Request,
): Triggers {
  // The hashes in the triggers are keyed with the SSH private key. If the cluster is in this program, read that key directly
  // from the cluster. The cluster's `access` output also has the key, but depends on the node pools, so using `access`
  // would redeploy the stack whenever a pool changes.
  const key = context.cluster?.privateKey ?? pulumi.output(context.args.cluster).privateKey;
  const versions = pulumi.unsecret(
    pulumi.output({ key, real, redacted, asked: pulumi.jsonStringify(desired) }).apply(values => {
      const versionOf: VersionOf = value =>
        createHmac("sha256", values.key).update(JSON.stringify(value)).digest("hex").slice(0, 12);
      return {
        all: versionOf(values.asked + targetHashSuffix(context)),
        parts: hashesOfSecretParts(values.real, values.redacted, versionOf),
      };
    }),
  );

  return {
    visible: [redacted.file, { versions: versions.parts, ...settings }],
    attempt: pulumi.interpolate`${versions.all} #${attemptNumber(context)}`,
  };
}

/**
 * Returns the number of this deployment attempt. If another project has formed a new swarm since the last deployment,
 * the number is increased so that the stack is redeployed.
 */
function attemptNumber({ history, clusterId }: StackContext): pulumi.Output<number> {
  return pulumi.unsecret(pulumi.output(clusterId)).apply(async id => {
    const { attempt, savedMounts } = await history;
    return id && savedMounts?.clusterId && id !== savedMounts.clusterId ? attempt + 1 : attempt;
  });
}

/**
 * Returns a string that is added to the deployment's hash, so that the stack is redeployed if its name in the swarm or
 * the swarm's `generation` changes. The string is empty if both have their default values.
 */
function targetHashSuffix({ resourceName, name, cluster }: StackContext): string {
  return `${name === resourceName ? "" : name}${cluster?.generation ? ` ${cluster.generation}` : ""}`;
}

/**
 * Returns a hash for each config, secret and folder, and for each service that contains a secret value. The hashes let a
 * preview show which of them changed without revealing their contents.
 */
function hashesOfSecretParts(real: Compose, redacted: Compose, versionOf: VersionOf): object {
  const services = Object.entries(real.file.services).filter(
    ([name, service]) => !isDeepStrictEqual(service, redacted.file.services[name]),
  );
  const folders = Object.entries(real.folders).map(([key, { path }]) => [key, path] as const);

  return mapValues<Record<string, unknown>, object>(
    // The next `pulumi up` reads `folders` from Pulumi's state, to learn which bind mounts of local folders have already
    // been replaced by volumes.
    {
      ...real.contents,
      services: Object.fromEntries(services),
      ...(folders.length > 0 && { folders: Object.fromEntries(folders) }),
    },
    part => mapValues(part, versionOf),
  );
}

/**
 * Returns the value for `replaceOnChanges` that redeploys a stack when the user points it at another swarm. If the cluster
 * is in another program, the value is `["connection"]`. If it is in this program, the value is empty, because
 * `connection` would also change with every node pool. Another swarm is then detected by its different SSH key, which
 * changes the hashes in the triggers.
 */
export const replaceOnNewSwarm = (cluster?: ProgramCluster): string[] => (cluster ? [] : ["connection"]);
