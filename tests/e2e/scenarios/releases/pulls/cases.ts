/** Releases and rollbacks while a registry fails. The cases need a manager, one worker and an ingress. */
import * as assert from "node:assert/strict";

import { run } from "../../../clients/commands";
import { advised, type DirectStack } from "../../../clients/direct-stack";
import { READY, routed, serving } from "../../../fixtures/small-apps";
import { deriveImage, mounting, onNode, shell, sleeper } from "../../../fixtures/workloads";
import { say } from "../../../runner/make-world";
import { FailingRegistry } from "./registry";

const fileOf = (image: string, more: object = {}) => ({ services: { app: sleeper({ image, ...more }) } });
const versionOf = (stack: DirectStack) => stack.exec("app", "echo $VERSION");

/** Asserts that a change leaves the containers of `app` running, and returns the change's log. */
async function withoutStop(stack: DirectStack, change: () => Promise<string>): Promise<string> {
  const ids = async () => (await stack.containers("app")).map(({ id }) => id).sort();
  const before = await ids();
  const log = await change();
  assert.deepEqual(await ids(), before, `a task was stopped:\n${log}`);
  return log;
}

async function refusingRegistry(stack: DirectStack): Promise<void> {
  const registry = await FailingRegistry.start(stack.world, 5101);
  const file = (tag: number) => ({
    services: { app: mounting("rows:/data", { image: registry.image(tag) }) },
    volumes: { rows: null },
  });
  await stack.deploy(file(1));

  for (const fault of ["limit", "login"] as const) {
    await registry.setFault(fault);
    assert.match(await withoutStop(stack, () => stack.fails(file(2))), /_app was not stopped[^]*Try again/);
  }

  await registry.setFault("");
  await stack.deploy(file(2));
  assert.equal(await versionOf(stack), "2");
}

async function failedDownload(stack: DirectStack): Promise<void> {
  const registry = await FailingRegistry.start(stack.world, 5102);
  const settings = { ...routed(stack), ...onNode("worker-0", { endpoint_mode: "dnsrr" }) };
  const file = (tag: number) => ({
    services: { app: shell(serving(200), { image: registry.image(tag), ...settings }) },
  });
  await stack.deploy(file(1), READY);

  await registry.setFault("blob");
  assert.doesNotMatch(await stack.deploy(file(2), READY), /could not run \/bin\/sh|interrupts/);
  const format = "{{.Spec.UpdateConfig.Order}} {{.Spec.TaskTemplate.ContainerSpec.Healthcheck}}";
  assert.match(
    await stack.world.onControl(`docker service inspect --format '${format}' ${stack.name}_app`),
    /^start-first [^]*readiness/,
  );

  await registry.setFault("limit");
  assert.match(await withoutStop(stack, () => stack.fails(file(3), READY)), /The pull failed/);
}

async function oneNodeCannotPull(stack: DirectStack): Promise<void> {
  const registry = await FailingRegistry.start(stack.world, 5103);
  const file = (tag: number) => fileOf(registry.image(tag), { deploy: { mode: "global" } });
  await stack.deploy(file(1));

  await registry.setFault("limit", ["worker-0"]);
  const log = await withoutStop(stack, () => stack.fails(file(2)));
  assert.match(log, /could not be pulled on worker-0/);
  assert.doesNotMatch(log, /could not be pulled on manager-0/);
}

async function imageOfOneNode(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const image = (tag: number) => `127.0.0.1:5104/${name}:${tag}`;
  for (const tag of [1, 2]) {
    await deriveImage(world, world.node("worker-0"), "lab/workload:1", image(tag), [`ENV VERSION=${tag}`]);
    await stack.deploy(fileOf(image(tag), onNode("worker-0")));
  }
  assert.equal(await versionOf(stack), "2");

  // The image is unchanged, but the service moves to a node that cannot get it.
  await stack.refuses(fileOf(image(2), onNode("manager-0")), /needs \S+ on manager-0.* does not respond/);
}

async function silentRegistry(stack: DirectStack): Promise<void> {
  const registry = await FailingRegistry.start(stack.world, 5106);
  await stack.deploy(fileOf(registry.image(1)));

  for (const fault of ["silent", "stall"] as const) {
    await registry.setFault(fault);
    const start = Date.now();
    const log = await stack.refuses(
      fileOf(registry.image(2)),
      /on manager-0.*, worker-0.*, but the registry 127.0.0.1:5106 does not respond \(timeout\)/,
    );
    say(`     the fault "${fault}" was refused after ${Math.round((Date.now() - start) / 1000)} s`);
    assert.doesNotMatch(log, /push the image, or correct its tag/);
  }

  // The manager's view does not decide for a worker.
  await registry.setFault("", ["worker-0"]);
  await stack.deploy(fileOf(registry.image(2), onNode("worker-0")));
  assert.equal(await versionOf(stack), "2");
}

/** Only the manager has the old image. This case pauses the worker, so it must run alone. */
export async function rollbackWithoutRegistry(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const registry = await FailingRegistry.start(world, 5105);
  await stack.deploy(fileOf(registry.image(1), onNode("manager-0")));
  await stack.deploy(fileOf(registry.image(2), { deploy: { replicas: 2 } }));
  await registry.stop();

  const log = await withoutStop(stack, () => run(world, `rollback ${name} --yes`, 1));
  world.report(log);
  const pause = advised(log, /`(docker node update .*?)`/);
  await world.onControl(pause);
  try {
    await run(world, `rollback ${name} --yes`);
  } finally {
    await world.onControl(pause.replace("pause", "active"));
  }
  assert.deepEqual(await stack.execInAll("app", "echo $VERSION"), ["1", "1"]);

  assert.match(await withoutStop(stack, () => run(world, `restart ${name}_app`, 1)), /does not respond/);
}

export const FAILING_PULLS = {
  "refused-pull": refusingRegistry,
  "failed-download": failedDownload,
  "one-cannot-pull": oneNodeCannotPull,
  "local-image": imageOfOneNode,
  "silent-registry": silentRegistry,
};
