/** Finds the network interfaces of a machine: one on the public network, and one in its VPC. */
import type { HostSpec } from "../hosts/hosts";
import { gatewayOf, parseRange } from "./addresses";
import type { Settings } from "./settings";
import type { Store } from "./store";

/** Returns the interfaces of a droplet's or load balancer's machine, and its VPC. @throws If the VPC no longer exists. */
export function networksOf(
  store: Store,
  { publicRange }: Settings,
  machine: { readonly vpcId: string; readonly publicAddress: string; readonly privateAddress: string },
): Pick<HostSpec, "publicInterface" | "privateInterface" | "vpc"> {
  const vpc = store.vpcs.get(machine.vpcId);
  if (vpc === undefined) throw new Error(`the machine's VPC ${machine.vpcId} no longer exists`);
  return {
    publicInterface: {
      address: machine.publicAddress,
      prefix: parseRange(publicRange).prefix,
      gateway: gatewayOf(publicRange),
    },
    privateInterface: { address: machine.privateAddress, prefix: parseRange(vpc.range).prefix },
    vpc: { id: vpc.id, range: vpc.range },
  };
}
