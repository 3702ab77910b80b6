/** Lets a released commit abandon a copy of a volume and of a host path, and keeps a sample of the marks. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import { must } from "../../e2e/faults/fault";
import { stacks } from "../../e2e/fixtures/with-stacks";
import { mounting, onNode } from "../../e2e/fixtures/workloads";
import type { World } from "../../e2e/runner/world";
import { managers, workers } from "../../e2e/scenarios/cluster/configs";
import { save } from "../../unit/helpers/compose/folder";
import { programFor } from "../released-program";
import { SAMPLES } from "../samples";

const HOST_PATH = "/srv";

/** The commands that print what the Engine API returns. `docker info` omits the join tokens. */
const OBJECTS = {
  swarm: "docker info --format '{{json .Swarm.Cluster}}'",
  nodes: "docker node inspect $(docker node ls --quiet)",
  services: "docker service inspect notes_db",
  tasks: "docker inspect $(docker service ps --quiet notes_db)",
};

const withDatabaseOn = (node: string, more: object = {}) => ({
  managers: managers(1),
  workers: workers(1),
  ...stacks({
    notes: {
      compose: {
        services: { db: mounting(["rows:/data", `${HOST_PATH}:/uploads`], onNode(node)) },
        volumes: { rows: null },
      },
    },
  }),
  ...more,
});

/** @param dir - The folder with the commit's program. */
export async function keepAbandoned(world: World, commit: string, dir: string): Promise<void> {
  const first = withDatabaseOn("worker-0");
  const second = withDatabaseOn("manager-0", { deleteData: ["notes_rows", HOST_PATH] });
  for (const config of [first, second]) await world.upgrade(programFor(config, dir), config);

  const worker = world.nodes.find(node => node.name === "worker-0") ?? assert.fail();
  const sample: Record<string, unknown> = {
    list: Buffer.from(
      await must(world, worker, "base64 /var/lib/digitalocean-swarm/abandoned"),
      "base64",
    ).toString(),
  };
  for (const [kind, command] of Object.entries(OBJECTS))
    sample[kind] = JSON.parse(await world.onControl(command));

  save(path.join(SAMPLES, commit), { "abandoned.json": `${JSON.stringify(sample, null, 2)}\n` });
  await world.destroy();
}
