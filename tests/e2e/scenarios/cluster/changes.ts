import * as assert from "node:assert/strict";

import type { UpResult } from "../../../../lab/drivers";
import { asAsked } from "../../clients/asked";
import { members, wellFormed } from "../../clients/swarm";
import { type Mode, underLoad } from "../../fixtures/service";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { BASE, managers, workers } from "./configs";

type Config = Readonly<Record<string, unknown>>;

/** One `up` of a running cluster. */
interface Step {
  readonly config: Config;
  /** The resources to replace. */
  readonly replace?: readonly string[];
  /** The names of the nodes that this step removes or replaces. @default none */
  readonly removes?: readonly string[];
  /** Further assertions about the result. */
  readonly check?: (world: World, result: UpResult) => Promise<void>;
}

/**
 * Makes a scenario that changes a running cluster, and checks what holds for every change: the same cluster, exactly the
 * expected nodes Ready with their roles and labels, no other node, no loss of quorum, and no failed request.
 */
function change(name: string, from: Config, steps: readonly Step[], mode?: Mode): Scenario {
  return {
    name,
    async run(world) {
      await world.ensure(from);
      const clusterId = world.output("clusterId");
      const load = await underLoad(world, 0, mode);
      for (const { config, replace, removes = [], check } of steps) {
        const before = world.nodes;
        const result = await world.up(config, { replace });
        await wellFormed(world, clusterId);
        await asAsked(world);
        assert.deepEqual(touched(world, before).sort(), removes);
        await check?.(world, result);
      }
      await load.check();
    },
  };
}

/** Returns the names of the earlier nodes whose IDs are gone. */
function touched(world: World, before: World["nodes"]): string[] {
  return before.filter(node => !world.nodes.some(now => now.nodeId === node.nodeId)).map(node => node.name);
}

const withManagers = (count: number, more: object = {}) => ({ ...BASE, managers: managers(count, more) });
const secondPool = (more: object = {}) => ({ second: { count: 2, ...more } });
const EDIT = { size: "s-2vcpu-4gb", image: "ubuntu-22-04-x64" };
const REVISED = {
  managers: managers(3, { revision: "r2" }),
  workers: secondPool({ ...EDIT, revision: "r2" }),
};

/** Scenarios that scale, edit and replace the nodes of a running cluster. Each starts where the previous one ends. */
export const CHANGES: readonly Scenario[] = [
  change("replace the only manager of a one-manager swarm", withManagers(1, { revision: "r1" }), [
    { config: withManagers(1, { revision: "r2" }), removes: ["manager-0-r1"] },
    // The second replacement finds the swarm through the control endpoint alone: the manager that initialised it is gone.
    { config: withManagers(1), removes: ["manager-0-r2"] },
  ]),
  change("scale managers 1 to 3 to 5 to 3", withManagers(1), [
    { config: withManagers(3) },
    { config: withManagers(5) },
    { config: withManagers(3), removes: ["manager-3", "manager-4"] },
  ]),
  change("replace the first manager", BASE, [
    {
      config: BASE,
      replace: ["swarm-manager-0"],
      removes: ["manager-0"],
      check: world => world.unchanged(BASE),
    },
  ]),
  change(
    "labels and availability change in place; workers are added, and removed from the middle; a pool replaces another",
    BASE,
    [
      {
        config: {
          managers: managers(3, { availability: "drain" }),
          workers: workers(3, { labels: { tier: "db", disk: "an 'ssd' $HOME" } }),
        },
      },
      {
        config: { ...BASE, workers: { ...workers(2, { skip: [1] }), ...secondPool() } },
        removes: ["worker-1"],
        async check(world) {
          for (const { labels } of await members(world))
            assert.equal(labels.disk, undefined, "a label that was removed from the pool is still there");
        },
      },
      { config: { ...BASE, workers: secondPool() }, removes: ["worker-0", "worker-2"] },
    ],
  ),
  change(
    "edits of size, image, user data and SSH keys only give a warning; a revision then replaces every droplet, under a slow global service",
    { ...BASE, workers: secondPool() },
    [
      {
        config: {
          managers: managers(3, EDIT),
          workers: secondPool(EDIT),
          dockerVersion: "distribution",
          // The account does not have this key, so the API would refuse it if it were sent.
          ssh: { additionalKeys: ["512190"] },
        },
        check: changesNoDroplet,
      },
      {
        config: REVISED,
        removes: ["manager-0", "manager-1", "manager-2", "second-0", "second-1"],
        async check(world) {
          const droplets = (await world.lab.droplets()).filter(({ hostname }) => hostname.includes("second"));
          assert.deepEqual(
            droplets.map(({ size, image }) => ({ size, image })),
            [EDIT, EDIT],
          );
        },
      },
    ],
    "global",
  ),
  change(
    "scale managers 3 to 1",
    REVISED,
    [
      {
        config: { ...REVISED, managers: managers(1, { revision: "r2" }) },
        removes: ["manager-1-r2", "manager-2-r2"],
      },
    ],
    "global",
  ),
];

/** Asserts that an `up` has changed nothing, and has warned of the size and image that each node keeps. */
async function changesNoDroplet(world: World, { log, changes }: UpResult): Promise<void> {
  for (const { name } of world.nodes) {
    assert.match(
      log,
      new RegExp(
        `${name} keeps size s-1vcpu-2gb, not s-2vcpu-4gb and image ubuntu-24-04-x64, not ubuntu-22-04-x64`,
      ),
    );
  }
  assert.deepEqual({ ...changes, same: 0 }, { create: 0, update: 0, replace: 0, delete: 0, same: 0 });
  assert.deepEqual(
    (await world.lab.droplets()).map(({ hostname, size }) => `${hostname} ${size}`).sort(),
    world.nodes.map(({ hostname }) => `${hostname} s-1vcpu-2gb`).sort(),
  );
}
