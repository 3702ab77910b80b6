import * as assert from "node:assert/strict";

import { lose } from "../../../clients/swarm";
import {
  apply,
  damage,
  type Disaster,
  engineSays,
  managersOf,
  nextGeneration,
  powerOff,
  powerOn,
  type Series,
  withSwarm,
} from "../../../faults/disaster";
import { ALL } from "../../../fixtures/swarm-objects";
import type { World } from "../../../runner/world";

/** The error of an `up` that finds droplets gone, and makes new ones. */
const NAMES_GENERATION = {
  // The new hosts can never join, so the wait is kept short.
  changes: () => ({ timeouts: { join: 15 } }),
  options: { refresh: true },
  says: /raise swarm\.generation by one/,
} as const;
const EVERYTHING = {
  firewall: { sshFrom: ["198.18.0.0/15"], dockerApiFrom: ["198.18.0.0/15"] },
  swarm: { autolock: true, workerTokenRotation: 1, managerTokenRotation: 1, caRotation: 1 },
};

const FIRST_SURVIVES: Disaster = {
  name: "two of three managers are deleted, the first one lives",
  strike: world => lose(world, "manager-1", "manager-2"),
  unaware: NAMES_GENERATION,
  back: (world, config) => apply(world, nextGeneration(config)),
};

const LAST_SURVIVES: Disaster = {
  name: "two of three managers are deleted, the first one too",
  strike: world => lose(world, "manager-0", "manager-1"),
  unaware: NAMES_GENERATION,
  back: (world, config) => apply(world, nextGeneration(config)),
};

const LOCKED_SURVIVES: Disaster = {
  name: "two of three managers are deleted, with autolock",
  strike: world => lose(world, "manager-1", "manager-2"),
  unaware: NAMES_GENERATION,
  async back(world, config) {
    const next = nextGeneration(config);
    const { nodeId } = world.node("manager-0");
    // It is tried twice: if the first try made the engine forget its state, the second one would delete it.
    for (let tries = 0; tries < 2; tries++) {
      assert.match(await world.upFails(next), /as swarm\.autolock is on/);
      const { stdout } = await world.inside(
        world.node("manager-0"),
        "docker info --format '{{.Swarm.LocalNodeState}} {{.Swarm.NodeID}}'",
      );
      assert.equal(stdout.trim(), `active ${nodeId}`);
    }
    await lose(world, "manager-0");
    return apply(world, next, { refresh: true });
  },
  lost: ALL,
};

const NONE_SURVIVES: Disaster = {
  name: "all three managers are deleted, with Docker API, autolock and rotations",
  strike: world => lose(world, "manager-0", "manager-1", "manager-2"),
  unaware: NAMES_GENERATION,
  back: (world, config) => apply(world, nextGeneration(config), { refresh: true }),
  lost: ALL,
};

const ONLY_OFF: Disaster = {
  name: "two of three managers are only off, and the generation is raised",
  async strike(world) {
    await powerOff(world, managersOf(world).slice(1));
    // Until the first manager notices the loss, the swarm seems to work, and a higher generation would change nothing.
    await world.eventually(60, "the quorum to be lost", async () => {
      assert.notEqual((await world.inside(world.node("manager-0"), "timeout 5 docker node ls")).code, 0);
    });
  },
  unaware: {
    changes: config => ({ ...nextGeneration(config), timeouts: { boot: 30 } }),
    says: /the swarm was left unchanged, because manager-1 is off/,
  },
  async back(world, config) {
    await powerOn(world, managersOf(world).slice(1));
    // `up` waits one minute for a leader. On a slow machine, the boot and the election take longer.
    await world.eventually(120, "the managers to have a leader again", async () => {
      assert.equal((await world.inside(world.node("manager-0"), "timeout 5 docker node ls")).code, 0);
    });
    // A higher generation changes nothing in a swarm that has its quorum.
    const before = world.nodes;
    const next = await apply(world, nextGeneration(config));
    assert.deepEqual(world.nodes, before);
    return next;
  },
};

const FORCED_BY_HAND: Disaster = {
  name: "the quorum was lost, and somebody has made the first manager the only one by hand",
  strike: forceByHand,
  back: (world, config) => apply(world, withSwarm(config, { reconcile: "again" })),
};

async function damageAll(world: World, ...names: string[]): Promise<void> {
  for (const name of names) assert.ok(await damage(world, world.node(name)));
  for (const name of names) await engineSays(world, world.node(name), /^error .*WAL/);
}

const FIRST_DAMAGED: Disaster = {
  name: "the first manager's Raft log is damaged, and the others have a leader",
  strike: world => damageAll(world, "manager-0"),
  // A higher generation is needless here, and must not replace the swarm of the other managers.
  back: (world, config) => apply(world, nextGeneration(config)),
};

const OTHERS_DAMAGED: Disaster = {
  name: "only the first manager's Raft log is intact",
  strike: world => damageAll(world, "manager-1", "manager-2"),
  back: (world, config) => apply(world, nextGeneration(config)),
};

/** Managers that are gone for good, or only seem to be. */
export const LOST_MANAGERS: readonly Series[] = [
  {
    name: "the quorum is recovered after managers were damaged or off, after two were deleted, and after a new cluster was forced by hand",
    disasters: [FIRST_DAMAGED, OTHERS_DAMAGED, ONLY_OFF, FIRST_SURVIVES, LAST_SURVIVES, FORCED_BY_HAND],
  },
  {
    name: "with autolock, the Docker API and rotations, a new swarm is formed after all three managers, or two, were deleted",
    config: EVERYTHING,
    disasters: [NONE_SURVIVES, LOCKED_SURVIVES],
  },
];

/** Forces a new cluster, as Docker's own documentation says. */
async function forceByHand(world: World): Promise<void> {
  const [first, ...others] = managersOf(world);
  assert.ok(first && others.length === 2);
  for (const node of others)
    assert.equal((await world.inside(node, "systemctl stop docker.socket docker")).code, 0);
  const forced = await world.inside(
    first,
    `docker swarm init --force-new-cluster --advertise-addr ${first.privateAddress}`,
  );
  assert.equal(forced.code, 0, forced.stderr);
  for (const node of others) {
    const left = await world.inside(node, "systemctl start docker && docker swarm leave --force");
    assert.equal(left.code, 0, left.stderr);
  }
}
