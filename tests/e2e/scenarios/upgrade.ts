import * as assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { rm } from "node:fs/promises";
import * as path from "node:path";

import { withEditedScripts } from "../../upgrade/edited-scripts";
import { clustersOf, hasReleased, RELEASED, releasedProgram } from "../../upgrade/released-program";
import { must } from "../faults/fault";
import { powerOff } from "../faults/host";
import { say } from "../make-world";
import { type Scenario, Skipped } from "../scenario";
import { secured } from "../security/cluster";
import { operatorAddress } from "../security/hosts";
import { underLoad } from "../service";
import type { World } from "../world";

const CLEANS_IMAGES = "systemctl is-active digitalocean-swarm-images.timer";

/** Returns the PID of each node's engine, by the node's name. */
async function engines(world: World): Promise<Record<string, string>> {
  const pids = world.nodes.map(async node => {
    const { stdout } = await world.inside(node, "systemctl show --property MainPID docker.service");
    assert.match(stdout, /^MainPID=[1-9]/);
    return [node.name, stdout.trim()] as const;
  });
  return Object.fromEntries(await Promise.all(pids));
}

/** Returns the facts that an upgrade must not change. */
async function identity(world: World): Promise<object> {
  const { clusterId, controlEndpoint, workerToken, managerToken, unlockKey, dockerApi } = world.outputs;
  const secrets = JSON.stringify([workerToken, managerToken, unlockKey, dockerApi]);
  return {
    ...{ clusterId, controlEndpoint, secrets: createHash("sha256").update(secrets).digest("hex") },
    droplets: (await world.lab.droplets()).map(({ id, hostname }) => `${id} ${hostname}`).sort(),
    nodes: world.nodes.map(({ name, nodeId, publicAddress }) => `${name} ${nodeId} ${publicAddress}`),
    engines: await engines(world),
  };
}

const TAKEOVERS = RELEASED.flatMap(commit =>
  Object.keys(clustersOf(commit, "")).map((cluster): Scenario => ({
    name: `upgrade: the ${cluster} cluster of ${commit} is taken over as it is, while its service answers`,
    async run(world) {
      if (!hasReleased(commit)) throw new Skipped(`git has no commit ${commit} here: this clone is shallow`);
      await world.destroy();
      const before = await world.lab.leftovers();
      const dir = path.join(world.dir, "released");
      const program = releasedProgram(commit, dir);
      const configs = clustersOf(commit, `${await operatorAddress(world.lab)}/32`)[cluster] ?? [];
      try {
        for (const config of configs) await world.upgrade(program, config);
        const load = await underLoad(world);
        const found = await identity(world);
        say(`     ${commit}, ${cluster}, before: ${JSON.stringify(found)}`);
        const config = configs.at(-1);
        await world.up(config);
        const after = await identity(world);
        say(`     ${commit}, ${cluster}, after: ${JSON.stringify(after)}`);
        assert.deepEqual(after, found);
        for (const node of world.nodes) await must(world, node, CLEANS_IMAGES);
        await world.unchanged(config);
        await load.check();
        await world.destroy();
        assert.deepEqual(await world.lab.leftovers(), before);
      } finally {
        await rm(dir, { recursive: true, force: true });
      }
    },
  })),
);

/** An upgrade touches no running node: scripts that run again check first, and find nothing to do. */
export const UPGRADE: readonly Scenario[] = [
  ...TAKEOVERS,
  {
    name: "upgrade: a worker that is off holds nothing up, neither in a cluster of 05cfbd2 nor later",
    async run(world) {
      const commit = "05cfbd2";
      if (!hasReleased(commit)) throw new Skipped(`git has no commit ${commit} here: this clone is shallow`);
      await world.destroy();
      const [released, edited] = [path.join(world.dir, "released"), path.join(world.dir, "edited")];
      const config = clustersOf(commit, `${await operatorAddress(world.lab)}/32`).default?.at(-1) ?? {};
      try {
        await world.upgrade(releasedProgram(commit, released), config);
        const heal = await powerOff(world, world.node("worker-1"));
        assert.match((await world.up(config)).log, /worker-1 does not answer SSH, so it gets `imageCleanup`/);
        await world.unchanged(config);
        await world.upgrade(withEditedScripts(edited), config);
        await heal();
        // The worker gets the scripts when something is to run there.
        await world.up({ ...config, swarm: { reconcile: "1" } });
        await must(world, world.node("worker-1"), CLEANS_IMAGES);
      } finally {
        for (const dir of [released, edited]) await rm(dir, { recursive: true, force: true });
      }
    },
  },
  {
    name: "an upgrade that has another edition of every script: no node is replaced, no engine restarts, no token changes",
    async run(world) {
      const config = await secured(world);
      await world.up(config);
      const before = { outputs: world.outputs, engines: await engines(world) };
      const copy = path.join(world.dir, "program");
      try {
        const { outputs, changes } = await world.upgrade(withEditedScripts(copy), config);
        assert.deepEqual({ outputs, engines: await engines(world) }, before);
        // The three managers get a new copy of the scripts. The two workers get theirs when something is to run there.
        assert.deepEqual([changes.create, changes.replace, changes.delete], [0, 3, 2]);
        assert.ok(changes.update > 0, "no script was another one");
      } finally {
        await rm(copy, { recursive: true, force: true });
      }
    },
  },
];
