import * as digitalocean from "@pulumi/digitalocean";
import type * as pulumi from "@pulumi/pulumi";

import type { SwarmNode } from "./node";

/** The reserved IP of a node's number. */
export interface ReservedAddress {
  readonly ip: pulumi.Output<string>;
  /** Moves the address to the node's present droplet, once these resources are done. */
  assign(after: readonly pulumi.Resource[]): digitalocean.ReservedIpAssignment;
}

/**
 * Creates the reserved IP of a node.
 *
 * @param name - A name without the node's revision, so that the address outlives the droplet.
 */
export function reserveAddress(
  name: string,
  region: pulumi.Input<string>,
  droplet: digitalocean.Droplet,
  opts: Pick<pulumi.CustomResourceOptions, "parent" | "aliases">,
): ReservedAddress {
  const { ipAddress } = new digitalocean.ReservedIp(
    name,
    { region },
    { ...opts, ignoreChanges: ["dropletId", "region"] },
  );
  return {
    ip: ipAddress,
    assign(after) {
      return new digitalocean.ReservedIpAssignment(
        name,
        { ipAddress, dropletId: droplet.id.apply(Number) },
        // An assignment ends with the next one or with its address. Deleting it fails if the droplet is gone.
        { ...opts, dependsOn: [...after], retainOnDelete: true },
      );
    },
  };
}

/** Returns a node whose host has the address as `reservedIp`. */
export function withAddress(node: SwarmNode, address?: ReservedAddress): SwarmNode {
  if (!address) return node;
  return {
    ...node,
    host: node.host.apply(facts => address.ip.apply(reservedIp => ({ ...facts, reservedIp }))),
  };
}
