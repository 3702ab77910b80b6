import * as assert from "node:assert/strict";

import { command } from "../../clients/commands";
import { wellFormed } from "../../clients/swarm";
import { serves } from "../../fixtures/service";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "./configs";

const BEFORE = { managers: managers(1), workers: workers(2), timeouts: { drain: 20 } };
/** Far longer than the whole `up` takes on a busy machine. */
const DRAIN = 600;

/** A node leaves only if no service is worse off. */
export const WORSE_OFF: readonly Scenario[] = [
  {
    name: "a pool is replaced whose service has an image that the new nodes cannot fetch: the old ones stay, and get their tasks back at once",
    async run(world) {
      const patient = { ...BEFORE, timeouts: { drain: DRAIN } };
      await world.up({ ...patient, workers: workers(2, { revision: "r1" }) });
      await tag(world);
      await deploy(world, "only/here:1");
      const began = Date.now();
      const log = await world.upFails(patient);
      assert.ok(Date.now() - began < DRAIN * 1000, "the service lacked a replica for all of timeouts.drain");
      assert.doesNotMatch(await command(world, "status", 1), /docker node rm/);
      assert.match(
        log,
        /error: stays in the swarm, .* without this node: web runs 1 of 2 tasks \((No such image: |failed to resolve reference .*)only/,
      );
      assert.match(log, /error: stays in the swarm, as an earlier node in this update could not be removed/);
      await serves(world);
      // The new droplets exist, but the outputs are still those of the last `up` that succeeded.
      await tag(world);
      await world.up(patient);
      await wellFormed(world);
      await serves(world);
    },
  },
  {
    name: "a pool gets smaller beside a service that never ran, a job, and one that is tied to the node; then one whose tasks may not share a node keeps it",
    async run(world) {
      await world.ensure({ ...BEFORE, workers: workers(3) });
      await removeServices(world);
      const last = world.node("worker-2").hostname;
      const create =
        "docker service create --quiet --detach --no-resolve-image --constraint node.role==worker";
      await world.onControl(`${create} --name broken nowhere/to-be-found:1`);
      await world.onControl(`${create} --name job --mode replicated-job lab/workload:1 sleep 10`);
      await world.onControl(
        `${create} --name tied --constraint node.hostname==${last} --stop-grace-period 1s lab/workload:1 sleep 100000`,
      );
      await deploy(world, "lab/workload:1", "--replicas-max-per-node 1");
      await world.up(BEFORE);
      await serves(world);
      assert.match(
        await world.upFails({ ...BEFORE, workers: workers(1) }),
        /worker-1: error: stays in the swarm, .*: web runs 1 of 2 tasks \(no suitable node \(.*max replicas per node limit exceed/,
      );
      await world.up(BEFORE);
      await wellFormed(world);
      await serves(world);
    },
  },
  {
    name: "a pool gets smaller, and its service has no room on the nodes that are left: the node stays, unless it is to go all the same",
    async run(world) {
      await world.ensure(BEFORE);
      await removeServices(world);
      const memory = Number(await world.onControl("docker info --format '{{.MemTotal}}'"));
      await deploy(world, "lab/workload:1", `--reserve-memory ${Math.round(0.6 * memory)}b`);
      const smaller = { ...BEFORE, workers: workers(1) };
      assert.match(
        await world.upFails(smaller),
        /worker-1: error: stays in the swarm, .*: web runs 1 of 2 tasks \(no suitable node \(.*insufficient resources on 1/,
      );
      await serves(world);
      const anyway = { ...smaller, swarm: { allowMissingReplicas: true } };
      await world.up(anyway);
      await wellFormed(world);
    },
  },
];

/** Gives an image that no registry has to all workers. */
async function tag(world: World): Promise<void> {
  for (const { hostname } of await world.lab.droplets())
    if (hostname.includes("worker"))
      assert.equal(
        (await world.lab.exec(hostname, ["docker", "tag", "lab/workload:1", "only/here:1"])).code,
        0,
      );
}

/** Removes the services that the previous scenario has left. */
async function removeServices(world: World): Promise<void> {
  await world.onControl("docker service ls --quiet | xargs --no-run-if-empty docker service rm");
}

async function deploy(world: World, image: string, more = ""): Promise<void> {
  await world.onControl(
    `docker service create --quiet --detach --no-resolve-image --name web --replicas 2 --stop-grace-period 1s ` +
      `--constraint node.role==worker ${more} ${image} sleep 100000`,
  );
  await serves(world);
}
