import * as assert from "node:assert/strict";

import type { StackConfig } from "../../../lab/drivers";
import type { World } from "../runner/world";
import { members, type SeenNode } from "./swarm";

/** A node that a configuration asks for. It is computed without the component, which must not be its own judge. */
interface AskedNode {
  readonly name: string;
  readonly role: "manager" | "worker";
  readonly availability: string;
  readonly labels: Readonly<Record<string, string>>;
}

interface NodeConfig {
  readonly labels?: Readonly<Record<string, string>>;
  readonly availability?: string;
  readonly revision?: string | number;
}
interface PoolConfig extends NodeConfig {
  readonly count: number;
  readonly skip?: readonly number[];
  readonly nodes?: Readonly<Record<string, NodeConfig>>;
  readonly volumes?: object;
}

/** Returns the nodes that a stack's configuration asks for. */
export function askedNodes(config: StackConfig): AskedNode[] {
  const key = (name: string) => config[`digitalocean-swarm:${name}`];
  const pool = (name: string, role: AskedNode["role"], args: PoolConfig): AskedNode[] => {
    const found: AskedNode[] = [];
    for (let index = 0; found.length < args.count; index++) {
      if (args.skip?.includes(index)) continue;
      const own = args.nodes?.[String(index)] ?? {};
      // With its volumes, a node keeps its name.
      const revision = args.volumes ? undefined : (own.revision ?? args.revision);
      found.push({
        name: `${name}-${index}${revision === undefined ? "" : `-${revision}`}`,
        role,
        availability: own.availability ?? args.availability ?? "active",
        labels: { ...args.labels, ...own.labels },
      });
    }
    return found;
  };
  return [
    ...pool("manager", "manager", key("managers") as PoolConfig),
    ...Object.entries((key("workers") ?? {}) as Record<string, PoolConfig>).flatMap(([name, args]) =>
      pool(name, "worker", args),
    ),
  ];
}

/**
 * Asserts that the managers see the cluster that the last successful `up` asked for, if there is one: every node is Ready,
 * has its role, availability, labels and the ID in the outputs, and there is no other node.
 */
export async function asAsked(world: World): Promise<void> {
  const config = world.askedFor;
  if (!config) return;
  const asked = askedNodes(config);
  await world.eventually(90, "the swarm to be what the program asked for", async () => {
    const seen = await members(world);
    assert.deepEqual(seen.map(line).sort(), asked.map(node => wanted(world, node)).sort());
    // A manager that was removed can still count for the quorum. Only this list has it.
    const voters = await world.onControl("docker info --format '{{len .Swarm.RemoteManagers}}'");
    assert.equal(
      Number(voters),
      asked.filter(({ role }) => role === "manager").length,
      "managers in the quorum",
    );
    for (const { name, labels } of asked) {
      const { nodeId } = world.node(name);
      const has = seen.find(node => node.id === nodeId)?.labels ?? {};
      for (const [label, value] of Object.entries(labels))
        assert.equal(has[label], value, `${name}: ${label}`);
    }
  });
}

function line({ id, role, state, availability, reachability, labels }: SeenNode): string {
  return [labels["digitalocean-swarm.node"], id, role, state, availability, reachability].join(" ");
}

function wanted(world: World, { name, role, availability }: AskedNode): string {
  return [
    name,
    world.node(name).nodeId,
    role,
    "ready",
    availability,
    role === "manager" ? "reachable" : "",
  ].join(" ");
}
