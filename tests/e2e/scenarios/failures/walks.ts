import * as assert from "node:assert/strict";

import { plan } from "../../../walk/plan";
import { walk } from "../../../walk/walk";
import { members, wellFormed } from "../../clients/swarm";
import { must } from "../../faults/fault";
import { DEAF, drop } from "../../faults/network";
import type { Scenario } from "../../runner/scenario";
import { SEED } from "../../runner/seed";
import { BASE, managers, workers } from "../cluster/configs";

const STEPS = 12;

const reconciled = (value: string) => ({ ...BASE, swarm: { reconcile: value } });

/** Faults that walks have found, and that no other scenario shows. */
const FOUND: readonly Scenario[] = [
  {
    name: "a node has left, its droplet is not deleted, and it is asked for again: `up` says why it fails, and another `reconcile` takes it in",
    async run(world) {
      await world.ensure(BASE);
      await world.lab.setFault({
        method: "DELETE",
        path: "^/v2/droplets/",
        status: 422,
        message: "the droplet has a pending event",
        times: 1,
      });
      // The provider mistakes the refusal for the start of the deletion, and waits for a minute.
      const log = await world.upFails({ ...BASE, workers: workers(1) });
      assert.match(log, /pending event|Error deleting droplet: timeout/);
      assert.match(await world.upFails(BASE), /by an interrupted update/);
      await world.up(reconciled("again"));
      await wellFormed(world);
    },
  },
  {
    name: "Docker calls a node's swarm an error for good, though it runs: another `reconcile` goes through",
    async run(world) {
      await world.ensure(reconciled("again"));
      const worker = world.node("worker-0");
      const view = (expected: RegExp) =>
        world.eventually(60, `the engine to say ${expected}`, async () => {
          const format = "{{.Swarm.LocalNodeState}} {{.Swarm.ControlAvailable}} {{.Swarm.Error}}";
          assert.match(await must(world, worker, `docker info --format '${format}'`), expected);
        });
      // The managers cannot dial the promoted worker, so its engine gives up and tries again.
      const heal = await drop(world, worker, DEAF);
      await world.onControl(`docker node promote ${worker.nodeId}`);
      await view(/^error false .*/);
      await heal();
      await view(/^error true *$/);
      await world.up(reconciled("once-more"));
      await view(/^error false *$/);
      await wellFormed(world);
    },
  },
  {
    name: "three managers become one while the last one is off: it leaves first",
    async run(world) {
      await world.ensure(reconciled("once-more"));
      const { hostname, nodeId } = world.node("manager-2");
      await world.lab.act(hostname, "power_off");
      await world.eventually(60, "the managers to miss it", async () => {
        assert.equal((await members(world)).find(({ id }) => id === nodeId)?.reachability, "unreachable");
      });
      await world.up({ ...reconciled("once-more"), managers: managers(1) });
      await wellFormed(world);
    },
  },
];

/** A random walk, and the scenarios for the faults that walks have found. */
export const WALKS: readonly Scenario[] = [
  {
    name: `a walk: ${STEPS} changes and faults at random, and each \`up\` keeps its promises`,
    random: true,
    run: async world =>
      walk(world, await plan(SEED, STEPS), (step, seconds) => world.report(`${step} (${seconds} s)\n`)),
  },
  ...FOUND,
];
