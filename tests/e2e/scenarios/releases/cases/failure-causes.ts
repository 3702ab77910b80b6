/** A broken release ends at its first certain failure, and names the cause. */
import * as assert from "node:assert/strict";

import type { DirectStack } from "../../../clients/direct-stack";
import { routed, serving } from "../../../fixtures/small-apps";
import { FOREVER, shell } from "../../../fixtures/workloads";

const RUBY_TRACE = `echo Booting; seq 30; echo 'the class is not defined'; seq 40 | sed "s|.*|/app/boot.rb:&:in 'step'|"`;

/** Like Rails and Sidekiq, both crash for the same reason. */
export async function crashOfBoth(stack: DirectStack): Promise<void> {
  const file = (start: string) => ({
    services: {
      web: shell(`sleep 5; ${start}; ${serving(200)}`, routed(stack)),
      worker: shell(`sleep 4; ${start}; ${FOREVER}`),
    },
  });
  await stack.deploy(file("true"));
  const log = await stack.fails(file(`${RUBY_TRACE}; exit 1`));
  assert.equal(await crashesOf(stack), 1);
  assert.match(log, /_web failed.*\n +\| Booting\n.*29 similar.*\n +\| the class is not defined/);
}

/** Like a JVM, it outlasts the swarm's own monitoring, and never listens. */
export async function crashBeforeListening(stack: DirectStack): Promise<void> {
  await stack.deploy({ services: { web: shell(serving(200), routed(stack)) } });
  const log = await stack.fails({
    services: { web: shell("sleep 12; echo bad SQL; exit 1", routed(stack)) },
  });
  assert.equal(await crashesOf(stack), 1);
  assert.match(log, /failed in its update: task: non-zero exit \(1\)\n +\| bad SQL/);
}

async function crashesOf({ world, name }: DirectStack): Promise<number> {
  return (await world.onControl(`docker service ps --no-trunc ${name}_web`)).split("exit (1)").length - 1;
}

export async function cleanExitAfterHealthCheck(stack: DirectStack): Promise<void> {
  const file = (test: string) => {
    const more = { stop_signal: undefined, restart: "always", healthcheck: { test, interval: "2s" } };
    return { services: { web: shell("trap 'exit 0' TERM; sleep 9999 & wait", more) } };
  };
  await stack.deploy(file("true"));
  const log = await stack.fails(file("curl localhost"));
  assert.match(log, /runs `curl localhost`, which exits with 127:\n.*curl: not found[^]*start_period/);
  assert.doesNotMatch(log, /exits with status 0/);
}

export async function lackOfMemory(stack: DirectStack): Promise<void> {
  const file = (script: string) => ({ services: { web: shell(script, { mem_limit: "16m" }) } });
  await stack.deploy(file(FOREVER));
  assert.match(
    await stack.fails(file("sleep 1; exec tail /dev/zero")),
    /_web failed[^]*Raise the service's memory limit/,
  );
}

export async function recyclingWorker(stack: DirectStack): Promise<void> {
  const file = (script: string) => ({
    services: { worker: shell(script, { restart: "always", deploy: { replicas: 2 } }) },
  });
  for (const seconds of [3, 2])
    assert.match(
      await stack.deploy(file(`sleep ${seconds}`)),
      /warning: \S+ has exited with status 0, and is restarted/,
    );
  assert.match(await stack.fails(file("true")), /was rolled back[^]*exits with status 0/);
}
