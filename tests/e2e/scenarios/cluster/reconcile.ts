import * as assert from "node:assert/strict";

import { members, settled, wellFormed } from "../../clients/swarm";
import { leader, must } from "../../faults/fault";
import { drop, NO_NEW_CONNECTIONS } from "../../faults/network";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { faulty } from "../failures/under-load";
import { managers, workers } from "./configs";
import { DESTROY_AFTER_LOSS } from "./destroy";

const GROWN = { managers: managers(3), workers: workers(3) };
const reconciled = (value: string) => ({ ...GROWN, swarm: { reconcile: value } });

/** Demotes a manager, and waits until it is no longer a manager. */
async function demoted(world: World, name: string): Promise<void> {
  const by = world.node(name === "manager-0" ? "manager-1" : "manager-0");
  const { nodeId } = world.node(name);
  await must(world, by, `docker node demote ${nodeId}`);
  await engineReports(world, name, "ControlAvailable", "false", 60);
}

/** Waits until a field of `docker info`'s section on the swarm has a value. */
async function engineReports(
  world: World,
  name: string,
  field: string,
  value: string,
  seconds: number,
): Promise<void> {
  await world.eventually(seconds, `${name} to report ${field} as ${value}`, async () => {
    const { stdout } = await world.inside(world.node(name), `docker info --format '{{.Swarm.${field}}}'`);
    assert.equal(stdout.trim(), value);
  });
}

/** Scenarios in which another value of `swarm.reconcile` undoes changes by hand. Each starts where the previous one ends. */
export const RECONCILE: readonly Scenario[] = [
  faulty(
    "a worker and a demoted manager are removed by hand: their hosts join again in their roles with another `reconcile`",
    async world => {
      const removed = [world.node("worker-2"), world.node("manager-2")];
      // A manager that is removed before it has its certificate as a worker ends up with an engine in the state "error".
      const heal = await drop(world, world.node("manager-2"), NO_NEW_CONNECTIONS);
      await demoted(world, "manager-2");
      for (const { nodeId } of removed) await world.onControl(`docker node rm --force ${nodeId}`);
      await engineReports(world, "manager-2", "LocalNodeState", "error", 180);
      // A host keeps its state as long as it could not join again.
      assert.match(
        await world.upFails(reconciled("after-removal")),
        /manager-2: error: .* keeps its state, because its connections .* fail/,
      );
      await heal();
      const { log } = await world.up(reconciled("after-removal"));
      // The removed manager may have rejoined the Raft group meanwhile. docs/troubleshooting.md has this advice.
      if (/warning: the removed manager at \S+ still counts toward the quorum/.test(log))
        await must(world, await leader(world), "systemctl restart docker");
      for (const { name, nodeId } of removed) assert.notEqual(world.node(name).nodeId, nodeId);
    },
    { from: GROWN, elections: 1 },
  ),
  faulty(
    "a manager demoted by hand, and a worker promoted: each has its role again with another `reconcile`",
    async world => {
      await demoted(world, "manager-1");
      await world.onControl(`docker node promote ${world.node("worker-0").nodeId}`);
      const before = world.nodes;
      await world.up(reconciled("roles"), { refresh: true });
      assert.deepEqual(world.nodes, before);
    },
    { from: reconciled("after-removal") },
  ),
  faulty(
    "the first manager demoted by hand: it is a manager again with another `reconcile`",
    async world => {
      await demoted(world, "manager-0");
      await world.up(reconciled("first"));
    },
    { from: reconciled("roles"), elections: 2 },
  ),
  {
    name: "a drain by hand stays when the pool is scaled; another `reconcile` takes it back, with labels of ours",
    async run(world) {
      await world.ensure(reconciled("first"));
      const drained = world.node("worker-1").nodeId;
      const seen = async () => (await members(world)).find(({ id }) => id === drained);
      await world.onControl(`docker node update --availability drain --label-rm tier ${drained}`);
      await world.up({ ...reconciled("first"), workers: workers(4) });
      assert.equal((await seen())?.availability, "drain");
      await world.onControl(`docker node update --label-add by-hand=yes ${drained}`);
      await world.up(reconciled("after-maintenance"));
      const now = await seen();
      assert.deepEqual(
        { availability: now?.availability, tier: now?.labels.tier, hand: now?.labels["by-hand"] },
        { availability: "active", tier: "web", hand: "yes" },
      );
      await settled(world);
      await wellFormed(world);
    },
  },
  {
    name: "autolock is asked for while a manager is off, which fails, and is taken back: the swarm is not locked",
    async run(world) {
      const config = reconciled("after-maintenance");
      await world.ensure(config);
      const off = world.node("manager-2");
      await must(world, off, "systemctl stop docker.socket docker.service");
      const swarm = { ...config.swarm, autolock: true };
      const log = await world.upFails({ ...config, swarm, timeouts: { boot: 60 } });
      // The swarm shows a node as down only some seconds after it has become unreachable.
      assert.match(
        log,
        /manager-2: error: is (down in the swarm, not ready|not reachable by the other managers)/,
      );
      await must(world, off, "systemctl start docker.service");
      await settled(world);
      await world.up(config);
      const setting = "docker info --format '{{.Swarm.Cluster.Spec.EncryptionConfig.AutoLockManagers}}'";
      assert.equal(await world.onControl(setting), "false");
    },
  },
  DESTROY_AFTER_LOSS,
];
