import { createHmac } from "node:crypto";
import { isDeepStrictEqual } from "node:util";

import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import type { OwnCluster } from "../ssh/access";
import { relayWarnings } from "../swarm/commands/result";
import { ARCHIVE, scriptArchive } from "../swarm/commands/script-copy";
import type { Compose } from "./compose/compose";
import { mapValues } from "./compose/tree";
import type { StackContext } from "./context";
import { foldersForManager } from "./folders";
import { loginsIn } from "./logins";
import type { Plan } from "./plan";

/**
 * The upper limit of the time that waits such as `stop_grace_period` add to `timeoutSeconds`. See
 * scripts/deploy/plan/order.py.
 */
const MAX_EXTRA_SECONDS = 3600;

/**
 * Returns a short HMAC of a value. It changes with the value, but reveals nothing to anyone who lacks the SSH private key.
 */
type VersionOf = (value: unknown) => string;

/**
 * Creates the Command that deploys the stack. Every change replaces the Command, and Pulumi deletes the old one first. After
 * a failed deployment, the next `pulumi up` therefore deploys again, even if the change was reverted.
 *
 * @param removal - The Command that removes the stack. It must be in Pulumi's state before anything is deployed.
 */
export function deploy(
  context: StackContext,
  { real, shown }: Plan,
  removal: pulumi.Resource,
): remote.Command {
  const { resourceName, name, args, parent, connection, seconds } = context;
  const { redeploy = "", prune = true, rollback = true } = args;
  const registries = pulumi
    .output({ named: args.registries ?? [], config: args.dockerConfig })
    .apply(({ named, config }) => [
      ...named,
      ...(config === undefined ? [] : loginsIn(config, context.subject)),
    ]);
  const settings = { redeploy, prune, rollback, seconds };
  const asked = {
    ...settings,
    owner: context.owner,
    compose: real.file,
    contents: real.contents,
    hidden: real.hidden,
    registries,
  };
  // These values are left out of the triggers, because they only affect how a change is applied. Editing only `depends_on`,
  // or the local files of a folder that became a volume, does not redeploy the stack.
  const { release, plain, built } = real;
  const stdin = pulumi
    .all([asked, real.apply(compose => foldersForManager(name, compose))])
    .apply(([values, folders]) => pulumi.jsonStringify({ ...values, ...folders, release, plain, built }));
  // Prefer the cluster's own key output: `access` depends on the pools, so using it in the triggers would redeploy the stack
  // whenever a pool changes.
  const key = context.cluster?.privateKey ?? pulumi.output(args.cluster).privateKey;
  const versions = pulumi.unsecret(
    pulumi.output({ key, real, shown, asked: pulumi.jsonStringify(asked) }).apply(known => {
      const versionOf: VersionOf = value =>
        createHmac("sha256", known.key).update(JSON.stringify(value)).digest("hex").slice(0, 12);
      return {
        all: versionOf(known.asked + targetOf(context)),
        parts: hiddenParts(known.real, known.shown, versionOf),
      };
    }),
  );
  const attempt = pulumi.interpolate`${versions.all} #${context.history.then(last => last.attempt)}`;
  const copied = copyScripts(context, attempt);
  const deployed = new remote.Command(
    `${resourceName}-stack-deploy`,
    {
      connection,
      create: context.history.then(({ removed }) => {
        const names = [name, ...removed.map(stack => stack.name)].join(" ");
        // The time limit covers waiting for other deployments, removing network aliases, deploying, checking routes and
        // rolling back.
        const limit = 12 * (seconds + MAX_EXTRA_SECONDS) + 600;
        return `cd ${folderOf(name)} &&\ntar -xmf ${ARCHIVE} &&\ntimeout ${limit} python3 -ES deploy-stack.py ${names}`;
      }),
      stdin,
      // Pulumi masks all of stdin because it contains secrets, so these triggers are what `pulumi preview --diff` shows.
      triggers: [shown.file, { versions: versions.parts, ...settings }, attempt],
      logging: remote.Logging.Stderr,
      addPreviousOutputInEnv: false,
    },
    {
      parent,
      protect: false,
      dependsOn: [removal, copied],
      deleteBeforeReplace: true,
      // Only the triggers cause a redeployment. `create` lists removed stacks, and a change of that list must not redeploy
      // this stack.
      ignoreChanges: ["create", "stdin"],
      replaceOnChanges: onMove(context.cluster),
    },
  );
  relayWarnings(
    deployed,
    context.history.then(last => last.deployedFor),
  );
  return deployed;
}

/**
 * Returns two more values whose change redeploys a stack: a custom name in the swarm, and the swarm's `generation`. The
 * result is empty if both have their defaults.
 */
function targetOf({ resourceName, name, cluster }: StackContext): string {
  return `${name === resourceName ? "" : name}${cluster?.generation ? ` ${cluster.generation}` : ""}`;
}

/**
 * Returns a hash for each config, secret and folder, and for each service that contains a secret value. The hashes let a
 * preview show which of them changed without revealing their contents.
 */
function hiddenParts(real: Compose, shown: Compose, versionOf: VersionOf): object {
  const services = Object.entries(real.file.services).filter(
    ([name, service]) => !isDeepStrictEqual(service, shown.file.services[name]),
  );
  const folders = Object.entries(real.folders).map(([key, { path }]) => [key, path] as const);
  return mapValues<Record<string, unknown>, object>(
    // The next `pulumi up` reads `folders` from the state to learn which local folders are already volumes.
    {
      ...real.contents,
      services: Object.fromEntries(services),
      ...(folders.length > 0 && { folders: Object.fromEntries(folders) }),
    },
    part => mapValues(part, versionOf),
  );
}

/**
 * Returns the inputs whose change means that the stack has moved to another swarm. For a cluster in the same program, the
 * SSH key in the triggers detects a move instead, because Pulumi treats the connection as changed whenever a pool changes.
 */
const onMove = (cluster?: OwnCluster): string[] => (cluster ? [] : ["connection"]);

/**
 * Each stack has its own script folder on the manager, because one stack may upload its scripts while another is running
 * them.
 */
const folderOf = (stack: string): string => `swarm-stacks/${stack}`;

/** Uploads the scripts before each deployment attempt, because the address may point to a different manager by now. */
function copyScripts(
  { resourceName, name, parent, cluster, connection }: StackContext,
  attempt: pulumi.Output<string>,
): pulumi.Resource {
  return new remote.CopyToRemote(
    `${resourceName}-stack-scripts`,
    {
      connection,
      source: scriptArchive(),
      remotePath: `${folderOf(name)}/${ARCHIVE}`,
      triggers: [attempt],
    },
    { parent, protect: false, dependsOn: cluster?.resource, replaceOnChanges: onMove(cluster) },
  );
}
