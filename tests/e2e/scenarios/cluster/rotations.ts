import * as assert from "node:assert/strict";

import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { faulty } from "../failures/under-load";
import { managers, workers } from "./configs";

const FIRST = { managers: managers(1), workers: workers(2) };

/** Rotations cannot be undone, so this group has a cluster of its own. */
export const ROTATIONS: readonly Scenario[] = [
  faulty(
    "each join token is rotated once, and an old token is refused",
    async world => {
      const old = { worker: world.output("workerToken"), manager: world.output("managerToken") };
      const rotated = { ...FIRST, swarm: { workerTokenRotation: 1 } };
      await world.up(rotated);
      assert.notEqual(world.output("workerToken"), old.worker);
      assert.equal(world.output("managerToken"), old.manager);
      const both = {
        ...FIRST,
        workers: workers(3),
        swarm: { workerTokenRotation: 1, managerTokenRotation: 1 },
      };
      const { secretOutputs } = await world.up(both);
      assert.notEqual(world.output("managerToken"), old.manager);
      assert.ok(["workerToken", "managerToken"].every(name => secretOutputs.includes(name)));
      for (const role of ["worker", "manager"] as const) {
        assert.equal(
          await world.onControl(`docker swarm join-token -q ${role}`),
          world.output(`${role}Token`),
        );
      }
      const tokens = () => [world.output("workerToken"), world.output("managerToken")];
      const before = tokens();
      await world.up(both, { replace: ["swarm-read-tokens"] });
      assert.deepEqual(tokens(), before, "a Command that ran again made its rotation again");
      const labels = "docker info --format '{{json .Swarm.Cluster.Spec.Labels}}'";
      assert.deepEqual(JSON.parse(await world.onControl(labels)), {
        "digitalocean-swarm.worker-token": "1",
        "digitalocean-swarm.manager-token": "1",
        "digitalocean-swarm.root-ca": "0",
        "digitalocean-swarm.unlock-key": "0",
        "digitalocean-swarm.maintenance": "",
        "digitalocean-swarm.data.known": "true",
      });
      await refusesToken(world, old.worker);
      await world.up({ ...both, workers: workers(2) });
    },
    { from: FIRST },
  ),
];

/** Asserts that an old token does not let anybody in: a worker that left cannot come back with it. */
async function refusesToken(world: World, token: string): Promise<void> {
  const node = world.node("worker-2");
  const manager = world.node("manager-0").privateAddress;
  assert.equal((await world.inside(node, "docker swarm leave")).code, 0);
  const { code, stderr } = await world.inside(
    node,
    `timeout 30 docker swarm join --token ${token} ${manager}:2377`,
  );
  assert.notEqual(code, 0, "the old token let a node in");
  assert.match(stderr, /valid join token/);
}
