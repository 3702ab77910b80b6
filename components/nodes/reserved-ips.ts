import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { assignReservedIp, type IpAssignment } from "../network/assignment";
import { type IpOwner, reservedIpOptions } from "../network/reserved-ip-options";
import type { SwarmNode } from "./node";

/**
 * A node's reserved IP. The IP is tied to the node's number in the pool rather than to its droplet, so it stays the
 * same when the droplet is replaced.
 */
export interface ReservedAddress {
  readonly ip: pulumi.Output<string>;
  /** Assigns the IP to the node's current droplet, after the given resources have been created or updated. */
  assign(after: readonly pulumi.Resource[]): IpAssignment;
}

/**
 * Creates the reserved IP of a node.
 *
 * @param name - A name without the node's revision, so that the address outlives the droplet.
 */
export function reserveAddress(
  name: string,
  { region, ...owner }: IpOwner & { readonly region: pulumi.Input<string> },
  droplet: digitalocean.Droplet,
  { parent, aliases, dependsOn }: pulumi.CustomResourceOptions & { readonly parent: pulumi.Resource },
): ReservedAddress {
  const reservedIp = new digitalocean.ReservedIp(
    name,
    { region },
    pulumi.mergeOptions(reservedIpOptions(name, owner, parent), {
      aliases,
      dependsOn,
      ignoreChanges: ["dropletId", "region"],
    }),
  );
  return {
    ip: reservedIp.ipAddress,
    assign(after) {
      return assignReservedIp(name, reservedIp, droplet.id.apply(Number), {
        parent,
        aliases,
        dependsOn: [...after],
      });
    },
  };
}

/** Returns a copy of the node with `host.reservedIp` set to the given IP. Without an IP, returns the node unchanged. */
export function withAddress(node: SwarmNode, address?: ReservedAddress): SwarmNode {
  if (!address) return node;
  return {
    ...node,
    host: pulumi.all([node.host, address.ip]).apply(([facts, reservedIp]) => ({ ...facts, reservedIp })),
  };
}
