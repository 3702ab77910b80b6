import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import type { NodePool } from "./node-pool";

/**
 * Puts the droplets and volumes of pools into a DigitalOcean project. A reserved IP is always in the project of the
 * droplet that holds it, and cannot be moved by itself.
 *
 * The deletion of this resource moves nothing back, and need not: deleted droplets leave their project, and if you choose
 * another project, the droplets are already there.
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
    { ...opts, protect: false, retainOnDelete: true },
  );
}
