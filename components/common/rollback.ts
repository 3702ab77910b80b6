/** Describes a rollback, for the preview and the commands. See nodes-program/src/release/record.py. */

/** What a record says about a rollback. */
export interface Rollback {
  /** For a rollback: the release that it has restored, and the last one that `pulumi up` had made. */
  readonly restores?: number;
  readonly deployed?: number;
  /** What deployments keep rolled back, as in `shop_web: image`. LEGACY: version 0.8.0 did not record that. */
  readonly held?: readonly string[];
  /** The services that may be applications, and still run a later version. */
  readonly partial?: readonly string[];
}

export const ROLE_LABEL = "digitalocean-swarm.role";
export const REVERT_FIRST =
  "A new swarm does not remember a `rollback`, so first revert any commit that you have rolled back. Otherwise that commit's migration runs again";

/** Returns whether later deployments keep any part of the stack rolled back. */
export const hasHold = ({ restores, deployed, held }: Rollback): boolean =>
  held ? held.length > 0 : restores !== deployed;

/**
 * Says what stays rolled back, and how to undo the rollback. The text continues a sentence that begins with
 * "shop is" or "shop stays".
 */
export function describeHold(stack: string, { restores = 0, deployed = 0, held, partial }: Rollback): string {
  // `held` lists the settings that stay rolled back. `restores` is the restored release, and `deployed` is
  // the last release that `pulumi up` has made. `partial` lists the services that still run a later version.
  const parts = held ? ` (${held.join("; ")})` : "";
  const undo =
    restores === deployed
      ? "To try the interrupted release again, change the stack's `redeploy`"
      : `\`digitalocean-swarm rollback ${stack} --to ${deployed}\` undoes the rollback`;
  return `${partial?.length ? "partly " : ""}rolled back to release ${restores}, until a release changes what was rolled back${parts}. ${undo}`;
}
