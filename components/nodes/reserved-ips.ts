import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { assignmentRetries } from "../network/assignment-retries";
import { reservedIpProvider } from "../network/reserved-ip-provider";
import type { SwarmNode } from "./node";

/**
 * A node's reserved IP. The IP is tied to the node's number in the pool rather than to its droplet, so it stays the
 * same when the droplet is replaced.
 */
export interface ReservedAddress {
  readonly ip: pulumi.Output<string>;
  /** Assigns the IP to the node's current droplet, after the given resources have been created or updated. */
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
    { ...opts, provider: reservedIpProvider(droplet), ignoreChanges: ["dropletId", "region"] },
  );
  return {
    ip: ipAddress,
    assign(after) {
      return new digitalocean.ReservedIpAssignment(
        name,
        { ipAddress, dropletId: droplet.id.apply(Number) },
        // Never delete the assignment, because that would fail if the droplet no longer exists. It ends anyway when the
        // IP is reassigned or released.
        { ...opts, ...assignmentRetries(name), dependsOn: [...after], retainOnDelete: true },
      );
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
