/**
 * Implements `deletionProtection`. Pulumi's option `protect` on the cluster would also forbid replacing and removing nodes,
 * so it is set on an empty marker resource instead. The marker fails the preview of `pulumi destroy`. Without a preview,
 * Pulumi deletes all that the marker does not depend on, so it depends on the cluster, the ingress and the stacks.
 */
import * as pulumi from "@pulumi/pulumi";

import { engineLacks } from "../common/engine-resources";
import { UserError } from "../common/errors";
import { known } from "../common/run";
import { protectedMarkers, unguardedRemovals } from "../last-state/protection";
import type { Wanted } from "./wanted";

/**
 * Refuses an update that would remove a stack without checking `deletionProtection`.
 * LEGACY: Pulumi removes a stack with the script in its state, and the scripts of earlier versions lack that check.
 *
 * @throws UserError if such a script would delete volumes.
 */
export async function refuseUnguardedRemovals(cluster: string, { errorPrefix, args }: Wanted): Promise<void> {
  const names = args.deletionProtection ? (await unguardedRemovals(cluster)).join(", ") : "";
  if (!names) return;

  throw new UserError(
    [
      `${errorPrefix} has \`deletionProtection\`, but an earlier version of this package deployed ${names} with \`removeVolumes\`, so a removal would delete the volumes despite the protection. Nothing was changed.`,
      `  - If you have removed ${names}, undo the removal, run \`pulumi up\`, and then repeat the removal. To keep the volumes, leave out \`removeVolumes\`. To delete the volumes, name them in \`deleteData\`.`,
      `  - If you have not removed ${names}, run \`pulumi up\` once without \`deletionProtection\`, and then turn the protection on again`,
    ].join("\n"),
  );
}

/** Protects a cluster, and the components that run on it. */
export class DeletionProtection {
  /** The components that share the cluster's marker; `undefined` once that list is final. */
  private shared?: pulumi.Resource[];

  /**
   * Protects the cluster through a marker: an empty resource with Pulumi's `protect` option, which depends on the
   * cluster and on the components in `shared`. If `isOn` is false, unprotects an existing marker instead.
   *
   * @param complete - Resolves when all of the cluster's resources have been constructed.
   */
  public constructor(
    name: string,
    cluster: pulumi.Resource,
    private readonly isOn: boolean,
    complete: pulumi.Input<unknown>,
  ) {
    const shared = (this.shared = [cluster]);
    // Reading the state is asynchronous, so the program has constructed its stacks by then.
    void protectedMarkers(cluster).then(() => {
      this.shared = undefined;
      return setProtectionMarker(name, cluster, isOn ? known(complete).then(() => shared) : undefined);
    });
  }

  /**
   * Protects a stack or an ingress. It shares the cluster's marker if it can, so that an edit can still remove it. A
   * component that is constructed later, as in all YAML and Python programs, needs a marker of its own.
   */
  public include(name: string, component: pulumi.Resource): void {
    this.shared?.push(component);
    void setProtectionMarker(name, component, this.isOn && !this.shared ? [component] : undefined);
  }
}

type Resources = pulumi.Input<pulumi.Resource[]>;

/**
 * Registers an empty, protected resource that depends on `resources`, so that Pulumi cannot destroy them. If
 * `resources` is omitted, unprotects an existing marker, which Pulumi can then delete in the next update.
 */
async function setProtectionMarker(
  namePrefix: string,
  parent: pulumi.Resource,
  resources?: Resources,
): Promise<void> {
  const name = `${namePrefix}-deletionProtection`;
  const wasOn = (await protectedMarkers(parent)).includes(name);
  if (!resources && !wasOn) return;

  const marker = new Marker(name, { parent, protect: Boolean(resources), dependsOn: resources });
  // With `--continue-on-error`, Pulumi skips the marker after a failure. Unless the program fails too, Pulumi then deletes
  // a removed stack that the marker still depends on, which corrupts the state.
  if (wasOn && !pulumi.runtime.isDryRun() && (await engineLacks(marker)))
    throw new UserError(
      `${namePrefix} has \`deletionProtection\`, so an update that has failed deletes nothing, despite \`--continue-on-error\`. Fix the other error, and run \`pulumi up\` again`,
    );
}

/**
 * The empty resource that has Pulumi's `protect` option. A custom resource would cause a deadlock: stacks
 * wait for all custom resources of their cluster, and the marker waits for the stacks.
 */
class Marker extends pulumi.ComponentResource {
  public constructor(name: string, opts: pulumi.ComponentResourceOptions) {
    super("digitalocean-swarm:index:DeletionProtection", name, {}, opts);
    this.registerOutputs({ isOn: opts.protect });
  }
}
