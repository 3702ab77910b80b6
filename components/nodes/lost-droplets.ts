import * as digitalocean from "@pulumi/digitalocean";
import type * as pulumi from "@pulumi/pulumi";

/** Returns those of the ids that no droplet of the account has. A droplet that is off, renamed or without its tag is not lost. */
export async function lostDroplets(ids: readonly string[], opts: pulumi.InvokeOptions): Promise<string[]> {
  const { droplets } = await digitalocean.getDroplets({}, opts);
  const there = new Set(droplets.map(({ id }) => String(id)));
  return ids.filter(id => !there.has(id));
}
