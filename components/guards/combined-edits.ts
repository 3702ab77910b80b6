/**
 * Refuses the edits with which a node could not be removed. Pulumi deletes a node's `leave` Command with the login that the
 * previous update has stored, so that login must still lead to another manager at the end of this update.
 */
import type { ExistingCluster } from "../account/existing-cluster";
import { UserError } from "../common/errors";
import { known } from "../common/run";
import type { LastLeave, LastSwarm } from "../last-state/swarm";
import { ControlEndpoint } from "../network/args";
import { isSameKey } from "../ssh/keys";
import { keptDropletOf } from "./kept-droplets";
import type { Wanted } from "./wanted";

/** @throws UserError that says in which order to apply the edits. */
export async function refuseCombinedEdits(
  wanted: Wanted,
  existingCluster: ExistingCluster,
  lastSwarm: LastSwarm,
): Promise<void> {
  const kept = wanted.nodes.map(node => keptDropletOf(node, existingCluster));
  const departing = lastSwarm.leaves.filter(({ identity }) => !kept.includes(identity));
  if (departing.length === 0) return;

  const [oldFirst] = existingCluster.last.nodes;
  const oldFirstId = oldFirst?.dropletId ?? "";
  const refuse = (problem: string, advice: string): never => {
    throw new UserError(`${wanted.errorPrefix}: ${problem}, so nothing was changed. ${advice}`);
  };

  const isOldFirstRemoved = !kept.includes(oldFirstId) && existingCluster.droplet(oldFirstId) !== undefined;
  // A recovery forms its swarm without the old first manager, and may be repeated.
  const isRecovery = !lastSwarm
    .managersOf(wanted.swarm.generation)
    .some(({ dropletId }) => dropletId === oldFirstId);
  if (wanted.network.controlEndpoint === ControlEndpoint.FirstManager && isOldFirstRemoved && !isRecovery)
    refuse(
      `this update would remove or replace ${oldFirst?.name}, whose address is the control endpoint`,
      'Undo that edit. To replace the first manager, move to a cluster with `controlEndpoint: reservedIp`: see "What cannot change" in docs/operate.md',
    );

  const changed = await changedLogin(wanted, existingCluster, departing, kept[0] === undefined);
  if (!changed) return;

  const nodes = [...new Set(departing.map(({ name }) => name))].join(", ");
  refuse(
    `one update cannot both change ${changed} and remove or replace ${nodes}, because the removal uses the previous login`,
    `First restore ${changed}, and run \`pulumi up\` with the other edits. Then set up the new login on any new droplet by hand, and change ${changed} in a second update`,
  );
}

/**
 * Returns the setting whose previous value no longer works at the end of this update. The firewall closes the previous port.
 * The previous user and key keep working on the existing droplets, but a new droplet has only the new ones.
 */
async function changedLogin(
  { ssh, args }: Wanted,
  { cluster, last }: ExistingCluster,
  departing: readonly LastLeave[],
  isFirstManagerNew: boolean,
): Promise<string | undefined> {
  const logins = departing.map(({ login }) => login);
  if (logins.some(({ port = ssh.port }) => port !== ssh.port)) return "`ssh.port`";
  if (!isFirstManagerNew) return undefined;

  const user = await known(ssh.user);
  if (user !== undefined && logins.some(login => (login.user ?? user) !== user)) return "`ssh.user`";

  const previousKeys = new Set(logins.flatMap(({ privateKey }) => privateKey ?? []));
  // The program generates a key if the state has none. A preview may not know a key that is an Output.
  const key =
    args.ssh?.privateKey === undefined
      ? (last.keys.get(`${cluster}-ssh`)?.privateKeyOpenssh ?? "")
      : await known(args.ssh.privateKey);
  const isKeyChanged = key !== undefined && [...previousKeys].some(previous => !isSameKey(previous, key));
  return isKeyChanged ? "the SSH key" : undefined;
}
