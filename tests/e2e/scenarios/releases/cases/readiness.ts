/** Releases with `readinessCheck`, of services that have no health check. */
import * as assert from "node:assert/strict";

import { run } from "../../../clients/commands";
import type { DirectStack } from "../../../clients/direct-stack";
import type { Site } from "../../../clients/https";
import { visit } from "../../../fixtures/ingress-app/app";
import { loadImage } from "../../../fixtures/public-images/images";
import { limit, READY, routed, serving } from "../../../fixtures/small-apps";
import { FOREVER, shell } from "../../../fixtures/workloads";

const fileOf = (stack: DirectStack, script: string, more: object = {}) => ({
  services: { web: shell(script, { ...routed(stack), ...more }) },
  volumes: { rows: null },
});

const hasCheck = async ({ world, name }: DirectStack) =>
  (
    await world.onControl(
      `docker service inspect --format '{{.Spec.TaskTemplate.ContainerSpec.Healthcheck}}' ${name}_web`,
    )
  ).includes("readiness");

export async function oldTaskServes(stack: DirectStack, site: Site): Promise<void> {
  const offer = await stack.deploy(fileOf(stack, serving(200)));
  const old = await stack.container("web");
  assert.match(await stack.deploy(fileOf(stack, serving(200)), READY), /no task changes/);

  for (const [script, cause] of [
    ["echo broken; exit 1", /non-zero exit[^]*\| broken/],
    [FOREVER, /does not listen on any port/],
    ["exec httpd -f -p 3000", /waits for \S+ \(it listens on 3000, not on the 8000[^]*not healthy.*3000/],
  ] as const) {
    const log = await stack.fails(fileOf(stack, script), { ...READY, ...limit(stack) });
    assert.deepEqual(await stack.container("web"), old);
    assert.match(log, cause);
  }
  assert.match(offer, /interrupts.*set `readinessCheck` to true/);

  assert.doesNotMatch(await stack.deploy(fileOf(stack, serving(202)), READY), /warning/);
  assert.match(await stack.deploy(fileOf(stack, serving(202)), READY), /no task changes/);
  assert.doesNotMatch(await run(stack.world, `rollback ${stack.name} --yes`), /interrupts|healthcheck/);
  assert.match(await visit(site), /^200/);
  assert.ok(await hasCheck(stack));
  assert.match(
    await stack.deploy(fileOf(stack, serving(202)), READY),
    /no task changes[^]*keeps the rollback/,
  );
}

export async function slowServer(stack: DirectStack): Promise<void> {
  for (const seconds of [0, 70]) {
    const file = fileOf(stack, `sleep ${seconds}; exec httpd -f -p 8000`, { read_only: true, user: "1234" });
    assert.doesNotMatch(await stack.deploy(file, READY), /warning/);
  }
  assert.ok(await hasCheck(stack));
}

export async function imageWithoutShell(stack: DirectStack): Promise<void> {
  await stack.world.onControl(
    "id=$(docker create lab/workload:1 rm /bin/sh) && docker start --attach $id && docker commit $id no-shell:1",
  );
  for (const V of [1, 2]) {
    const web = {
      image: "no-shell:1",
      init: true,
      command: "httpd -f -p 8000",
      environment: { V },
      ...routed(stack),
    };
    assert.match(
      await stack.deploy({ services: { web } }, READY),
      /warning: .*interrupts.*could not run \/bin\/sh/,
    );
  }
}

/** A second task would find the SQLite database locked, and exit. */
export async function oneWriter(stack: DirectStack): Promise<void> {
  await loadImage(stack.world, "shop", "1");
  const program = `import sqlite3, http.server as web
db = sqlite3.connect("/data/db", timeout=0)
db.execute("BEGIN EXCLUSIVE")
web.test(web.SimpleHTTPRequestHandler)`;
  for (const V of [1, 2]) {
    const more = { image: "shop:1", entrypoint: "env", volumes: ["rows:/data"], environment: { V } };
    const log = await stack.deploy(fileOf(stack, `exec python3 -c '${program}'`, more), READY);
    assert.match(log, /interrupts .*because the service writes to \S+\. /);
  }
}

/** Like Gunicorn, the new version opens its port, and then hangs while it loads the application. */
export async function portBeforeApplication(stack: DirectStack): Promise<void> {
  await stack.deploy(fileOf(stack, serving(200)), READY);
  const old = await stack.container("web");
  const log = await stack.fails(fileOf(stack, "exec nc -ll -p 8000 -e sleep 999"), {
    ...READY,
    ...limit(stack),
  });
  assert.deepEqual(await stack.container("web"), old);
  assert.match(log, /does not respond on the port/);
}
