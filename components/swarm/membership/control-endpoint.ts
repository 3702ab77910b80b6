import * as pulumi from "@pulumi/pulumi";

import { legacyUrn } from "../../common/legacy-urns";
import { known } from "../../common/run";
import { wasSkipped } from "../../common/skipped";
import { assignReservedIp } from "../../network/assignment";
import type { HostFacts } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import type { Bootstrap } from "./bootstrap";
import type { Joined, Member } from "./join";
import { hasJoined } from "./joined-hosts";

export interface ControlEndpoint {
  /** The first manager's host. Resolves once that host is a manager of the swarm. */
  readonly firstHost: pulumi.Output<HostFacts>;
  /** The control endpoint. Resolves once it points to the first manager. */
  readonly controlAddress: pulumi.Output<string>;
}

/**
 * Points the control endpoint to the first manager.
 *
 * @param bootstrapped - The report of the swarm's initialisation, which names the host that ran it.
 * @param managersReconciled - The Command that reconciles the managers. It fails unless the first manager is a manager.
 */
export function pointToFirstManager(
  context: SwarmContext,
  { first, isFirstReady }: Joined,
  bootstrapped: pulumi.Output<Bootstrap>,
  managersReconciled: pulumi.CustomResource,
): ControlEndpoint {
  // An unfinished update may have demoted or removed a host from an earlier update. A new host joins as a manager.
  const proofs = isFromEarlierUpdate(context).then(isOld => (isOld ? [managersReconciled] : []));
  // A property that depends on the Command would make Pulumi replace the assignment together with that Command.
  const isManager = pulumi.output(
    proofs.then(async ([proof]) => (proof && (await wasSkipped(proof)) ? pulumi.unknown : true)),
  );

  const firstHost = pulumi
    .all([hostOnceJoined(context, first, bootstrapped), isManager])
    .apply(([host]) => host);
  const readyHost = pulumi.all([firstHost, isFirstReady]).apply(([host]) => host);
  return { firstHost, controlAddress: assignToFirstManager(context, readyHost, proofs) };
}

/** Returns whether the first manager's host existed before this update. */
async function isFromEarlierUpdate(context: SwarmContext): Promise<boolean> {
  const { firstManager, args } = context;
  const identity = await known(firstManager.identity);
  const droplets = (await args.cluster?.found)?.last.droplets.values() ?? [];
  return [...droplets].some(({ id }) => id === identity) || hasJoined(context, firstManager);
}

/**
 * Returns the first manager's name and addresses once its host has joined. The host that initialised the swarm
 * is a member at once. A replacement host waits for its node ID, which resolves when the host has joined.
 */
function hostOnceJoined(
  { last, settings: { generation } }: SwarmContext,
  { node, id }: Member,
  bootstrapped: pulumi.Output<Bootstrap>,
): pulumi.Output<HostFacts> {
  // A preview does not know the report of a swarm that is about to be initialised. Any manager may run a recovery.
  const mustJoin = Promise.all([known(bootstrapped), known(node.host), last]).then(
    ([report, host, lastSwarm]) =>
      lastSwarm.isRecoveryDue(generation) || (report !== undefined && report.hostname !== host?.hostname),
  );
  const joined = pulumi.output(mustJoin).apply(waits => pulumi.output(waits ? id : ""));
  return pulumi.all([node.host, bootstrapped, joined]).apply(([host]) => host);
}

/**
 * Assigns the reserved IP to the first manager. In an existing cluster, the IP moves only after the new first manager has
 * joined the swarm: if all managers are replaced at once, the IP is the only way to reach the old ones, which are still
 * members. In a new cluster, the IP is assigned while the first host boots, because the provider needs at least 13 s for the
 * assignment.
 *
 * @param joinedHost - The first manager's host. Resolves once that host has joined the swarm.
 * @returns The control endpoint. Resolves once the swarm is reachable there.
 */
function assignToFirstManager(
  { namePrefix, args, parent, isNew, firstManager }: SwarmContext,
  joinedHost: pulumi.Output<HostFacts>,
  dependsOn: Promise<pulumi.Resource[]>,
): pulumi.Output<string> {
  const { reservedIp } = args;
  if (!reservedIp) return pulumi.output(args.controlAddress);

  const name = `${namePrefix}-control`;
  const targetHost = isNew.apply(isUnassigned => (isUnassigned ? firstManager.host : joinedHost));
  const dropletId = targetHost.apply(host => Number(host.dropletId));
  const assignment = assignReservedIp(name, reservedIp, dropletId, {
    parent,
    dependsOn,
    deletedWith: reservedIp,
    aliases: [legacyUrn("reservedIpAssignment", name, parent)],
  });

  args.cluster?.onAssigned(assignment);
  return pulumi.all([assignment.resource.ipAddress, joinedHost]).apply(([address]) => address);
}
