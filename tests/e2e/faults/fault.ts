import * as assert from "node:assert/strict";

import { members, settled } from "../clients/swarm";
import type { OutputNode, World } from "../runner/world";

/** A fault that is caused on purpose, and the way to mend it. */
export interface Fault {
  /** A noun phrase, by which the scenario is named. */
  readonly name: string;
  /** The change that `up` makes while the fault lasts. */
  readonly meanwhile: "a worker joins" | "a worker leaves";
  /** The output of `up` at which the fault strikes. @default it strikes before `up` */
  readonly at?: string;
  /**
   * Causes the fault, waits until it shows, and returns the function that mends it.
   * @param first - The first manager, which leads the swarm.
   */
  readonly inject: (world: World, first: OutputNode) => Promise<Heal>;
  /**
   * The error of `up` while the fault lasts. `done`: it completes all the same; `interrupted`: it would wait for as long as the
   * fault lasts, and somebody ends it.
   */
  readonly ends: "done" | "interrupted" | RegExp;
  /**
   * How many times the managers may be without a leader. They elect one when the fault strikes, and another one when a
   * manager that was cut off is back with a later term.
   * @default 2
   */
  readonly elections?: number;
}

/** Ends a fault. It is called once, whatever the outcome of `up`. */
export type Heal = () => Promise<unknown>;

/** Runs a script as root in a droplet, bypassing SSH and the firewall. The script must succeed. */
export async function must(world: World, node: OutputNode, script: string): Promise<string> {
  const { code, stdout, stderr } = await world.inside(node, script);
  assert.equal(code, 0, `${node.name}: ${stderr}`);
  return stdout.trim();
}

/** Strikes several nodes at once, and mends them together. */
export async function onAll(
  nodes: readonly OutputNode[],
  inject: (node: OutputNode) => Promise<Heal>,
): Promise<Heal> {
  const heals = await Promise.all(nodes.map(inject));
  return () => Promise.all(heals.map(heal => heal()));
}

/**
 * Makes the first manager, on which `up` does its work, the leader, and returns it. Nobody can choose the winner of an election,
 * so if another manager leads, all others are demoted and then promoted again.
 */
export async function leader(world: World): Promise<OutputNode> {
  const first = world.node("manager-0");
  // A demoted node stays a manager until it has left the others.
  const managers = async () => (await members(world)).filter(({ reachability }) => reachability);
  if ((await managers()).some(({ id, isLeader }) => isLeader && id === first.nodeId)) return first;
  const others = world.nodes.filter(({ name }) => name.startsWith("manager-") && name !== first.name);
  const ids = others.map(({ nodeId }) => nodeId).join(" ");
  await world.eventually(120, "the first manager to be the only one", async () => {
    await must(world, first, `docker node demote ${ids}`);
    assert.deepEqual(
      (await managers()).map(({ id, isLeader }) => [id, isLeader]),
      [[first.nodeId, true]],
    );
  });
  await must(world, first, `docker node promote ${ids}`);
  await settled(world);
  return first;
}

/** Waits until a manager sees a node as down. */
export async function seenDown(world: World, by: OutputNode, node: OutputNode): Promise<void> {
  await world.eventually(60, `${node.name} to be down`, async () => {
    const state = await must(world, by, `docker node inspect --format '{{.Status.State}}' ${node.nodeId}`);
    assert.equal(state, "down");
  });
}
