import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../account/existing-cluster";
import { raise } from "../common/errors";
import { legacyUrn } from "../common/legacy-urns";
import { reservedIpOptions } from "./reserved-ip-options";

interface ControlArgs {
  readonly errorPrefix: string;
  readonly region: pulumi.Input<string>;
  readonly reservedIp?: pulumi.Input<string>;
  readonly found: Promise<ExistingCluster>;
  readonly tag: digitalocean.Tag;
}

/** Creates the reserved IP that points to the first manager, or reads the existing IP given in `reservedIp`. */
export function controlAddress(
  name: string,
  { errorPrefix, region, reservedIp, found: existingCluster, tag }: ControlArgs,
  parent: pulumi.Resource,
): digitalocean.ReservedIp {
  if (reservedIp === undefined)
    return new digitalocean.ReservedIp(
      name,
      { region },
      // A separate `ReservedIpAssignment` assigns the IP to a droplet. Ignoring `dropletId` keeps this resource from
      // undoing that.
      {
        ...reservedIpOptions(name, { found: existingCluster, sibling: tag }, parent),
        ignoreChanges: ["dropletId"],
        aliases: [legacyUrn("reservedIp", name, parent)],
      },
    );

  const validatedIp = pulumi.all([reservedIp, region]).apply(async ([ipAddress, clusterRegion]) => {
    const { account } = await existingCluster;
    if (!(await account.hasReservedIp(ipAddress, clusterRegion)))
      raise(errorPrefix, [
        {
          path: "reservedIp",
          reason: `the account has no reserved IP ${ipAddress} in ${clusterRegion}: \`doctl compute reserved-ip list\` lists your reserved IPs`,
        },
      ]);
    return ipAddress;
  });

  return digitalocean.ReservedIp.get(name, validatedIp, {}, { parent });
}
