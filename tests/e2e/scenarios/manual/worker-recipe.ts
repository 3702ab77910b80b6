/** Runs the recipe "Background workers" with a real Celery and a real Redis. */
import * as assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { parse } from "yaml";

import { quote } from "../../../../components/common/quote";
import type { DirectStack } from "../../clients/direct-stack";
import { blockOf } from "../../clients/reader";
import { loadImage } from "../../fixtures/public-images/images";

const IMAGE = "celery-app:1";
const PASSWORD = "firstMadeUp1234";
/** Longer than Docker's default grace period, and than the start of the next worker. */
const JOB_SECONDS = 60;

async function buildApplication(stack: DirectStack): Promise<void> {
  await loadImage(stack.world, "celery", "5", [stack.node]);
  await loadImage(stack.world, "redis", "7", [stack.node]);
  const program = readFileSync(path.join(__dirname, "celery-app.py"), "utf8");
  const script = `mkdir /app && touch /app/manage.py && printf %s ${quote(program)} >/app/shop.py`;
  const changes = ["WORKDIR /app", 'CMD ["python", "-m", "http.server"]', "STOPSIGNAL SIGTERM"];
  await stack.onHost(
    `docker run --name ${stack.name} celery:5 sh -c ${quote(script)} &&
     docker commit ${changes.map(change => `--change ${quote(change)}`).join(" ")} ${stack.name} ${IMAGE} &&
     docker rm ${stack.name}`,
  );
}

/** Returns the recipe with an image in place of its builds, and with the queue that the reader already has. */
function recipe(environment: object = {}): object {
  const printed = blockOf("docs/recipes.md", "celery --app shop worker");
  const { services } = parse(printed.replaceAll("build: .", `image: ${IMAGE}`)) as {
    services: Record<"web" | "worker", object>;
  };
  const redis = {
    image: "redis:7",
    command: `redis-server --requirepass ${PASSWORD} --dir /data`,
    volumes: ["queue:/data"],
    // The lab's kernel may lack IPVS.
    deploy: { endpoint_mode: "dnsrr" },
  };
  const worker = { ...services.worker, environment: { REDIS_URL: urlWith(PASSWORD), ...environment } };
  return { services: { ...services, worker, redis }, volumes: { queue: null } };
}

const urlWith = (password: string) => `redis://:${password}@redis:6379`;

export async function workerRecipe(stack: DirectStack): Promise<void> {
  const enqueue = (seconds: number) =>
    stack.exec("worker", `python -c 'import shop; shop.export.delay(${seconds})'`);
  const counted = (step: string, count: number) =>
    stack.world.eventually(120, `${count} jobs to have ${step}`, async () =>
      assert.equal(await stack.exec("redis", `REDISCLI_AUTH=${PASSWORD} redis-cli get ${step}`), `${count}`),
    );
  await buildApplication(stack);
  assert.doesNotMatch(await stack.deploy(recipe()), /warning|only "running"/);

  await enqueue(JOB_SECONDS);
  await counted("started", 1);
  assert.doesNotMatch(await stack.deploy(recipe({ RELEASE: 2 })), /warning/);
  await counted("finished", 1);

  const oldWorker = await stack.container("worker");
  const log = await stack.fails(recipe({ RELEASE: 2, REDIS_URL: urlWith("wrongMadeUp99") }));
  assert.match(log, /The stack was rolled back[^]*invalid username-password pair/);
  assert.deepEqual(await stack.containers("worker"), [oldWorker]);
  await enqueue(0);
  await counted("finished", 2);
}
