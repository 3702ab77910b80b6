import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { raise } from "../common/faults";
import { formerly } from "../common/former-urns";
import { lastOutputs } from "../common/last-state";

interface ControlArgs {
  readonly subject: string;
  readonly region: pulumi.Input<string>;
  readonly reservedIp?: pulumi.Input<string>;
}

/** Creates the reserved IP that leads to the first manager, or reads the one that `reservedIp` names. */
export function controlAddress(
  name: string,
  { subject, region, reservedIp }: ControlArgs,
  parent: pulumi.Resource,
): digitalocean.ReservedIp {
  if (reservedIp === undefined)
    return new digitalocean.ReservedIp(
      name,
      { region },
      // Another resource assigns the address to a droplet. This one must not take it away again.
      { parent, ignoreChanges: ["dropletId"], aliases: [formerly("reservedIp", name, parent)] },
    );
  const refuse = (reason: string): void => raise(subject, [{ path: "reservedIp", reason }]);
  const checked = pulumi.all([reservedIp, region]).apply(async ([ipAddress, wanted]) => {
    const last = await lastOutputs("digitalocean:index/reservedIpAssignment:ReservedIpAssignment", name);
    if (last && last.ipAddress !== ipAddress)
      refuse(
        `is ${ipAddress}, and a running cluster keeps its control address: set it to ${String(last.ipAddress)}`,
      );
    const found = await digitalocean.getReservedIp({ ipAddress }, { parent });
    if (found.region !== wanted)
      refuse(
        `the account has no reserved IP ${ipAddress} in ${wanted}: \`doctl compute reserved-ip list\` shows yours`,
      );
    return ipAddress;
  });
  return digitalocean.ReservedIp.get(name, checked, {}, { parent });
}
