import * as pulumi from "@pulumi/pulumi";

import { legacyUrn } from "../../common/legacy-urns";
import { assignReservedIp } from "../../network/assignment";
import type { HostFacts } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";

/**
 * Assigns the reserved IP to the first manager. In an existing cluster, the IP moves only after the new first manager has
 * joined the swarm: if all managers are replaced at once, the IP is the only way to reach the old ones, which are still
 * members. In a new cluster, the IP is assigned while the first host boots, because the provider needs at least 13 s for the
 * assignment.
 *
 * @param joinedHost - The first manager's host. Resolves once that host has joined the swarm.
 * @returns The control endpoint. Resolves once the swarm is reachable there.
 */
export function assignToFirstManager(
  { namePrefix, args, parent, isNew, firstManager }: SwarmContext,
  joinedHost: pulumi.Output<HostFacts>,
): pulumi.Output<string> {
  const { reservedIp } = args;
  if (!reservedIp) return pulumi.output(args.controlAddress);

  const name = `${namePrefix}-control`;
  const targetHost = isNew.apply(isUnassigned => (isUnassigned ? firstManager.host : joinedHost));
  const dropletId = targetHost.apply(host => Number(host.dropletId));
  const assignment = assignReservedIp(name, reservedIp, dropletId, {
    parent,
    deletedWith: reservedIp,
    aliases: [legacyUrn("reservedIpAssignment", name, parent)],
  });

  args.cluster?.onAssigned(assignment);
  return pulumi.all([assignment.resource.ipAddress, joinedHost]).apply(([address]) => address);
}
