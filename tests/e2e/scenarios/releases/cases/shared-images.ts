/** Rollbacks of a release that upgrades a database together with a job and a service that share its image. */
import * as assert from "node:assert/strict";

import { run } from "../../../clients/commands";
import { advised, type DirectStack } from "../../../clients/direct-stack";
import { deriveImage, FOREVER, mounting, onNode, shell, sleeper } from "../../../fixtures/workloads";

const KEPT = { app: "1", db: "2", dump: "2", vacuum: "2" };

/** Makes the image of a version, and returns the version's compose file. */
async function release(stack: DirectStack, version: number, application = FOREVER): Promise<object> {
  const image = `127.0.0.1:5104/${stack.name}:${version}`;
  await deriveImage(stack.world, stack.node, "lab/workload:1", image, [`ENV VERSION=${version}`]);

  const common = { image, ...onNode("manager-0") };
  const declared = onNode("manager-0", { labels: { "digitalocean-swarm.role": "application" } });
  return {
    services: {
      db: mounting("rows:/data", common),
      vacuum: sleeper(common),
      app: shell(application, { image, ...declared, depends_on: ["db"] }),
    },
    jobs: { dump: { image, command: "true", volumes: ["dumps:/dumps"], triggers: { manual: true } } },
    volumes: { rows: null, dumps: null },
  };
}

async function versions({ world, name }: DirectStack): Promise<object> {
  const listed = await world.onControl(
    `docker service ls --filter label=com.docker.stack.namespace=${name} --format '{{.Name}} {{.Image}}'`,
  );
  return Object.fromEntries([...listed.matchAll(/_(\w+) .*:(\d)$/gm)].map(([, key = "", tag]) => [key, tag]));
}

async function manualRollback(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  for (const version of [1, 2]) await stack.deploy(await release(stack, version));

  const printed = await run(world, `rollback ${name} --yes`);
  world.report(printed);
  assert.deepEqual(await versions(stack), KEPT);

  const include = advised(printed, /_dump, which shares its image with \S+_db\. `(.*?)`/);
  const included = await run(world, `rollback ${name} --to 1 ${include} --yes`);
  assert.doesNotMatch(included, /_dump will run on the service's present files/);
  assert.deepEqual(await versions(stack), { app: "1", db: "1", dump: "1", vacuum: "1" });
}

async function automaticRollback(stack: DirectStack): Promise<void> {
  await stack.deploy(await release(stack, 1));
  const log = await stack.fails(await release(stack, 2, "exit 1"));
  assert.deepEqual(await versions(stack), KEPT);
  assert.match(log, /_dump keeps its new version, because it shares its image with \S+_db/);
}

export const SHARED_IMAGES = { "dump-manual": manualRollback, "dump-automatic": automaticRollback };
