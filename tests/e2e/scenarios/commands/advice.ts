import * as assert from "node:assert/strict";

import { command } from "../../clients/commands";
import { must } from "../../faults/fault";
import { hasFile, write } from "../../fixtures/data";
import { stacks, WITH_STACKS } from "../../fixtures/with-stacks";
import { keeper } from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const compose = {
  services: { db: keeper("rows"), idle: keeper("", { volumes: [] }) },
  volumes: { rows: null },
};
const cluster = (swarm: object = {}, stack: object = {}) => ({
  managers: managers(1),
  workers: workers(1),
  swarm,
  ...stacks({ shop: { compose, ...stack } }),
});

/** Waits until `status` gives a piece of advice. */
function advises(world: World, advice: RegExp): Promise<void> {
  return world.eventually(60, "status to give its advice", async () =>
    assert.match(await command(world, "status", 1), advice),
  );
}

/** Asserts that `status` finds nothing wrong, and that the data is there. */
async function nothingIsLost(world: World): Promise<void> {
  await world.eventually(120, "all to be well", () => command(world, "status").then());
  await hasFile(world, "shop_db");
}

/** Each of these breaks something on a cluster with data, and does what a message says. */
export const ADVICE: readonly Scenario[] = [
  {
    name: "advice: what `status` and `up` say about changes by hand loses no data",
    async run(world) {
      await world.use(WITH_STACKS);
      await world.up(cluster());
      await write(world, "shop_db");
      const [manager, worker] = [world.node("manager-0"), world.node("worker-0")];

      await must(world, worker, "systemctl stop docker.socket docker.service");
      await advises(world, /Docker is not running on worker-0[^]*Set `swarm.reconcile`/);
      await world.up(cluster({ reconcile: "stopped" }));
      await nothingIsLost(world);

      await world.onControl("docker service rm shop_idle");
      await advises(
        world,
        /shop_idle of the stack shop is gone\.\s+To create it again, give `stacks\.shop\.redeploy` another value/,
      );
      const again = { redeploy: "again" };
      await world.up(cluster({ reconcile: "stopped" }, again));

      const anew = (address: string) =>
        `docker swarm leave --force && docker swarm init --advertise-addr ${address} >/dev/null`;
      await must(world, worker, anew(worker.privateAddress));
      await advises(
        world,
        /worker-0 is in another swarm[^]*Set `swarm.reconcile`.* first save whatever you need from that swarm/,
      );
      await world.up(cluster({ reconcile: "first" }, again));
      await nothingIsLost(world);

      await must(world, manager, anew(manager.privateAddress));
      await advises(world, /the managers are in swarm [^]* raise `swarm.generation` by one/);
      await world.up(cluster({ reconcile: "first", generation: 1 }, again));
      await nothingIsLost(world);
    },
  },
];
