import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { formerly } from "../../common/former-urns";
import type { HostFacts } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";

/**
 * Assigns the reserved IP to the first manager. If the IP may lead to another host, it moves only when the new first manager is
 * in the swarm: if all managers are replaced at once, the IP is the only way to the old ones, which are still members. In a new
 * cluster it is assigned while the first host boots, because the provider takes at least 13 s for it.
 *
 * @param member - The first manager's host, known when it is in the swarm.
 * @returns The control endpoint, known when the swarm answers there.
 */
export function leadToFirstManager(
  { stem, args, parent, isNew, firstManager }: SwarmContext,
  member: pulumi.Output<HostFacts>,
): pulumi.Output<string> {
  const { reservedIp } = args;
  if (!reservedIp) return pulumi.output(args.controlAddress);
  const name = `${stem}-control`;
  const holder = isNew.apply(leadsNowhere => (leadsNowhere ? firstManager.host : member));
  const assignment = new digitalocean.ReservedIpAssignment(
    name,
    { ipAddress: reservedIp.ipAddress, dropletId: holder.apply(({ dropletId }) => Number(dropletId)) },
    // An assignment ends with the next one, its droplet or its address. Deleting it fails if one of these is gone.
    {
      parent,
      retainOnDelete: true,
      deletedWith: reservedIp,
      aliases: [formerly("reservedIpAssignment", name, parent)],
    },
  );
  args.cluster?.onAssigned(assignment);
  return pulumi.all([assignment.ipAddress, member]).apply(([address]) => address);
}
