import * as assert from "node:assert/strict";

import type { UpOptions } from "../../../lab/drivers";
import type { Kind } from "../fixtures/swarm-objects";
import type { OutputNode, World } from "../runner/world";

/** The program's configuration keys for a cluster. */
export type Config = Readonly<Record<string, unknown>>;

/** An event that stops a swarm, or nearly so, and the documented way back. */
export interface Disaster {
  /** What happens. It is printed if the recovery fails. */
  readonly name: string;
  /** Causes the disaster. */
  readonly strike: (world: World) => Promise<unknown>;
  /** An `up` by a user who has not noticed the disaster, and its error, which names the way back. */
  readonly unaware?: {
    /** Returns the keys of the configuration that the user edits. */
    readonly changes?: (config: Config) => Config;
    readonly options?: UpOptions;
    readonly says: RegExp;
  };
  /**
   * Takes the way back, and returns the cluster's configuration from then on.
   * @param said - The log of the `unaware` run.
   */
  readonly back: (world: World, config: Config, said: string) => Promise<Config>;
  /** The kinds of object that are lost for good. @default none */
  readonly lost?: readonly Kind[];
}

/** Disasters that strike the same cluster, one after the other. */
export interface Series {
  /** The scenario's name. */
  readonly name: string;
  /** Configuration in addition to three managers and two workers. */
  readonly config?: Config;
  /** Changes the new cluster before the first disaster. Returns its configuration from then on. */
  readonly prepare?: (world: World, config: Config) => Promise<Config>;
  readonly disasters: readonly Disaster[];
}

/** Returns a configuration with other settings of the swarm. */
export function withSwarm(config: Config, swarm: Config): Config {
  return { ...config, swarm: { ...(config.swarm as Config | undefined), ...swarm } };
}

/** Returns a configuration in which `swarm.generation` is one higher. */
export function nextGeneration(config: Config): Config {
  const { generation = 0 } = (config.swarm ?? {}) as { generation?: number };
  return withSwarm(config, { generation: generation + 1 });
}

/** Runs `up`, and returns its configuration. */
export async function apply(world: World, config: Config, options: UpOptions = {}): Promise<Config> {
  await world.up(config, options);
  return config;
}

/** Returns all managers, in the order of their names. */
export const managersOf = (world: World) => world.nodes.filter(({ name }) => name.startsWith("manager-"));

/** Cuts the power of some nodes, and waits until they are off. */
export async function powerOff(world: World, nodes: readonly OutputNode[]): Promise<void> {
  for (const { hostname } of nodes) await world.lab.act(hostname, "power_off");
  await becomes(world, nodes, "off");
}

/** Starts nodes that are off. */
export async function powerOn(world: World, nodes: readonly OutputNode[]): Promise<void> {
  for (const { hostname } of nodes) await world.lab.act(hostname, "power_on");
  await becomes(world, nodes, "active");
}

async function becomes(world: World, nodes: readonly OutputNode[], status: string): Promise<void> {
  const hostnames = new Set(nodes.map(({ hostname }) => hostname));
  await world.eventually(120, `${nodes.map(({ name }) => name).join(", ")} to be ${status}`, async () => {
    const droplets = (await world.lab.droplets()).filter(({ hostname }) => hostnames.has(hostname));
    assert.deepEqual(
      droplets.map(droplet => droplet.status),
      nodes.map(() => status),
    );
  });
}

/** Waits until an engine's swarm state, followed by its error if it has one, matches `expected`. */
export async function engineSays(world: World, node: OutputNode, expected: RegExp): Promise<void> {
  await world.eventually(90, `the engine of ${node.name} to say ${String(expected)}`, async () => {
    const { stdout } = await world.inside(
      node,
      "docker info --format '{{.Swarm.LocalNodeState}} {{.Swarm.Error}}'",
    );
    assert.match(stdout, expected);
  });
}

/** Unlocks the managers over SSH, all at once: no unlock ends before more than half of them are unlocked. */
export async function unlock(world: World, nodes: readonly OutputNode[], key: string): Promise<void> {
  await Promise.all(nodes.map(({ publicAddress }) => world.on(publicAddress, "docker swarm unlock", key)));
}

/** Overwrites a part of a manager's Raft log while its engine is stopped. Returns false if the host has no such log. */
export async function damage(world: World, { hostname }: Pick<OutputNode, "hostname">): Promise<boolean> {
  const script = `set -e; logs=$(ls /var/lib/docker/swarm/raft/wal-v3-encrypted/*.wal) || exit 9
    systemctl stop docker.socket docker
    for log in $logs; do printf %064d 0 | dd of=$log bs=1 seek=600 conv=notrunc,fsync; done
    systemctl reset-failed; systemctl start docker`;
  const { code, stderr } = await world.lab.exec(hostname, ["bash", "-c", script], 120 * world.patience);
  assert.ok(code === 0 || code === 9, stderr);
  return code === 0;
}
