/** Describes droplets that are deleted or powered off, in the same words for `pulumi up`, `status` and `doctor`. */
import type { Problem } from "../common/problem";
import { REVERT_FIRST } from "../common/rollback";
import type { AccountDroplet } from "./checks";

/** The first step of a restore of the swarm's state. */
export const SET_IDENTITY = "set `backup.restore.identity` to the private key of the swarm's backup";

/** A node, with its droplet unless that was deleted. */
export interface NodeInAccount {
  readonly name: string;
  readonly droplet?: AccountDroplet;
}

/**
 * Returns an outage for each node whose droplet is deleted or powered off.
 * @param managers - All managers of the swarm.
 * @param hasBackups - Whether the setting `backup` saves the swarm's state.
 */
export function outagesOf(
  nodes: readonly NodeInAccount[],
  managers: readonly NodeInAccount[],
  hasBackups = false,
): Problem[] {
  return nodes.flatMap(({ name, droplet }) => {
    if (!droplet)
      return {
        about: name,
        what: `the droplet of ${name} was deleted`,
        todo: adviceAfterDeletion(managers, hasBackups),
      };
    if (droplet.status !== "off") return [];

    return {
      about: name,
      what: `the droplet of ${name}, ${droplet.name}, is powered off`,
      todo: `Its data is still on its disk. Power it on: \`doctl compute droplet-action power-on ${droplet.id}\`. If it does not start, see docs/recovery.md`,
    };
  });
}

/** Returns the advice for a deleted droplet, which depends on whether enough managers are left for a quorum. */
function adviceAfterDeletion(managers: readonly NodeInAccount[], hasBackups: boolean): string {
  const remainingManagers = managers.filter(({ droplet }) => droplet).length;
  if (2 * remainingManagers > managers.length) return "Run `pulumi up --refresh` to create a new droplet";
  const recover = "raise swarm.generation by one, and run `pulumi up --refresh`";
  if (remainingManagers > 0)
    return `Too few managers are left for a quorum. To recover, ${recover}; see docs/recovery.md`;

  const purpose = hasBackups ? `To restore the swarm, ${SET_IDENTITY}` : "To form a new swarm";
  return `No manager is left, unless the API token belongs to another account. ${purpose}, ${recover}. ${REVERT_FIRST}. Services wait until you have imported their data; see docs/recovery.md`;
}
