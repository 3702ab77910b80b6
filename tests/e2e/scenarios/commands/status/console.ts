/** Edits the cluster's resources as somebody would in DigitalOcean's console. */
import * as assert from "node:assert/strict";

import { ask } from "../../../clients/account-api";
import type { World } from "../../../runner/world";

interface Rule {
  readonly action?: string;
  readonly protocol: string;
  readonly ports: string;
}

export interface Rules {
  readonly inbound_rules: readonly (Rule & { readonly sources: object })[];
  readonly outbound_rules: readonly (Rule & { readonly destinations: object })[];
}

export async function editFirewall(world: World, edit: (rules: Rules) => Rules): Promise<void> {
  const path = `firewalls/${world.output("firewallId")}`;
  const { firewall } = await ask<{ firewall: Rules }>(world, "GET", path);
  await ask(world, "PUT", path, { ...firewall, ...edit(firewall) });
}

interface Balancer {
  readonly id: string;
  readonly forwarding_rules: readonly { readonly entry_port: number }[];
}

export async function editBalancer(world: World, edit: (balancer: Balancer) => object): Promise<void> {
  const { load_balancers: all } = await ask<{ load_balancers: Balancer[] }>(world, "GET", "load_balancers");
  const [balancer = assert.fail("there is no load balancer")] = all;
  await ask(world, "PUT", `load_balancers/${balancer.id}`, { ...balancer, region: "", ...edit(balancer) });
}

/** Returns the path of a node's droplet in the API, and the droplet's features. */
export async function dropletOf(world: World, node: string): Promise<{ path: string; features: string[] }> {
  const { id } =
    (await world.lab.droplets()).find(({ hostname }) => hostname === world.node(node).hostname) ??
    assert.fail();
  const path = `droplets/${id}`;
  const { droplet } = await ask<{ droplet: { features: string[] } }>(world, "GET", path);
  return { path, features: droplet.features };
}
