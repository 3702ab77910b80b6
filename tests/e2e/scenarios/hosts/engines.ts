import * as assert from "node:assert/strict";

import type * as pulumi from "@pulumi/pulumi";

import type { DockerApiOutput as Outputs } from "../../../../components/swarm/docker-api/docker-api";
import { askEngine } from "../../clients/docker-api";
import { settled, wellFormed } from "../../clients/swarm";
import { AppStack } from "../../fixtures/app-stack";
import { imageKey, versions } from "../../fixtures/prepared-droplet";
import { underLoad } from "../../fixtures/service";
import { sleeper } from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

type DockerApiOutput = pulumi.Unwrap<Outputs>;

/** The engine series of nodes 0, 1 and 2 of each pool. */
const SERIES = ["20.10", "26.1", "newest"];

/** One cluster with a mix of old and new engines. */
export const ENGINES: readonly Scenario[] = [
  {
    name: `engines: the cluster formed, its first manager replaced, scaled, its Docker API on, on ${SERIES.join(", ")}, mixed`,
    async run(world) {
      // The newest comes from the package repository.
      await versions(world);
      const images = await Promise.all(
        SERIES.map(one => imageKey(world, `lab-docker-${one.replace(".", "-")}`)),
      );
      const nodes = (count: number) =>
        Object.fromEntries(images.slice(0, count).map((image, i) => [i, { image }]));
      const pools = (workerCount: number) => ({
        managers: managers(3, { nodes: nodes(3) }),
        workers: workers(workerCount, { nodes: nodes(workerCount) }),
      });
      const { log } = await world.up(pools(2));
      assert.match(log, /warning: this node has Docker [\d.]+.*, but the manager/);
      const clusterId = world.output("clusterId");
      await haveTheirs(world);
      await deploysAndRollsBack(world);
      const load = await underLoad(world, 9);
      await world.up(pools(3), { replace: ["swarm-manager-0"] });
      await wellFormed(world, clusterId);
      const withApi = {
        ...pools(2),
        firewall: { sshFrom: ["198.18.0.0/15"], publish: ["80/tcp"], dockerApiFrom: ["198.18.0.0/15"] },
      };
      await world.up(withApi);
      await apiAnswers(world);
      await settled(world);
      await wellFormed(world, clusterId);
      await haveTheirs(world);
      await load.check();
    },
  },
];

/** Deploys a stack to all engines. The first manager has the oldest one. */
async function deploysAndRollsBack(world: World): Promise<void> {
  const app = new AppStack(world);
  const compose = (more: object) => ({ services: { one: sleeper({ deploy: { mode: "global" }, ...more }) } });
  await app.up(compose({}));
  assert.match(await app.upFails(compose({ command: "false" })), /The stack was rolled back/);
  await app.destroy();
}

/** Asserts that every node has the engine of its image. */
async function haveTheirs(world: World): Promise<void> {
  const { oldest, middle, newest } = await versions(world);
  for (const node of await wellFormed(world)) {
    const { name } = world.nodes.find(({ nodeId }) => nodeId === node.id) ?? { name: "" };
    const expected = [oldest, middle, newest][Number(/-(\d)/.exec(name)?.[1])] ?? assert.fail(name);
    assert.ok(node.version.startsWith(expected), `${name} has ${node.version}, not ${expected}`);
  }
}

async function apiAnswers(world: World): Promise<void> {
  const { ca, certificate, key } = world.outputs.dockerApi as DockerApiOutput;
  for (const node of world.nodes.filter(({ name }) => name.startsWith("manager"))) {
    const answer = await askEngine(node.publicAddress, ca, { certificate, key });
    assert.deepEqual(answer, { nodeId: node.nodeId }, node.name);
  }
}
