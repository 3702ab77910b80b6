import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { formerly } from "../common/former-urns";
import type { HostFacts } from "../nodes/node";

/** The first manager. */
interface FirstManager {
  /** Known when the droplet exists. */
  readonly host: pulumi.Output<HostFacts>;
  /** The same host, known when it is in the swarm. */
  readonly member: pulumi.Output<HostFacts>;
}

/**
 * Assigns the reserved IP to the first manager. If the IP may lead to another host, it moves only when the new first manager is
 * in the swarm: if all managers are replaced at once, the IP is the only way to the old ones, which are still members.
 *
 * @param reservedIp - The reserved IP. It is created earlier, because its address is part of many Commands.
 * @param isNew - Whether the cluster has no host yet. The IP then leads nowhere, and is assigned while the first host boots,
 *   because the provider takes at least 13 s for it.
 * @returns The address, known when the swarm answers there.
 */
export function leadToFirstManager(
  name: string,
  reservedIp: digitalocean.ReservedIp,
  { host, member }: FirstManager,
  isNew: pulumi.Output<boolean>,
  opts: { parent: pulumi.Resource },
): pulumi.Output<string> {
  const holder = isNew.apply(leadsNowhere => (leadsNowhere ? host : member));
  const { ipAddress } = new digitalocean.ReservedIpAssignment(
    name,
    { ipAddress: reservedIp.ipAddress, dropletId: holder.apply(({ dropletId }) => Number(dropletId)) },
    // Deleting the assignment fails if the droplet is already gone, and is not needed if the reserved IP is deleted too.
    { ...opts, deletedWith: reservedIp, aliases: [formerly("reservedIpAssignment", name, opts.parent)] },
  );
  return pulumi.all([ipAddress, member]).apply(([address]) => address);
}
