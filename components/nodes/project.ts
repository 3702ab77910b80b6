import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { newResourceRetries } from "../account/retries";
import type { NodePool } from "./node-pool";

/**
 * Assigns the pools' droplets and volumes to a DigitalOcean project. Reserved IPs are not listed: a reserved IP is
 * always in the project of its droplet, and cannot be moved separately.
 *
 * The assignment is retained on deletion, because deleting it would move the droplets back to the default project. No
 * cleanup is needed: a deleted droplet leaves its project automatically, and after a change of `project` the droplets
 * are already in the new project.
 */
export function assignToProject(
  name: string,
  project: pulumi.Input<string>,
  pools: readonly NodePool[],
  opts: pulumi.ComponentResourceOptions,
): void {
  const resources = pulumi.all(pools.flatMap(({ urns }) => urns));
  new digitalocean.ProjectResources(
    name,
    { project, resources },
    { ...opts, ...newResourceRetries(), protect: false, retainOnDelete: true },
  );
}
