/** A new task must do what the old one did. */
import * as assert from "node:assert/strict";

import { command } from "../../../clients/commands";
import type { DirectStack } from "../../../clients/direct-stack";
import { assertStatus, limit, routed, serving } from "../../../fixtures/small-apps";
import { FOREVER, shell } from "../../../fixtures/workloads";

/** Nothing in the file says that `a` passes some requests to `b`. */
const backend = (stack: DirectStack, script: string, more: object = {}) => ({
  services: { a: shell(serving(200), routed(stack)), b: shell(script, more) },
});

export async function silentBackend(stack: DirectStack): Promise<void> {
  await stack.deploy(backend(stack, serving(200)));
  const log = await stack.fails(backend(stack, "exec httpd -f -p 127.0.0.1:8000"), limit(stack));
  assert.match(log, /warning: this release of services.b interrupts/);
  assert.match(
    log,
    /was rolled back[^]*_b is not healthy .* does not listen on any port[^]*listens: "false"/,
  );
  await assertStatus(stack, "b", 200);

  assert.doesNotMatch(
    await stack.deploy(backend(stack, "sleep 15; exec httpd -f -p 9000")),
    /could be checked/,
  );
  assert.match(await stack.exec("b", "netstat -ltn"), /:9000/);

  const labels = { "digitalocean-swarm.listens": "false" };
  assert.match(
    await stack.deploy(backend(stack, FOREVER, { deploy: { labels } })),
    /could be checked for \S+_b\./,
  );
}

export async function checkedBackend(stack: DirectStack): Promise<void> {
  await stack.deploy(backend(stack, serving(200), { restart: "no" }));
  assert.match(await stack.fails(backend(stack, "true", { restart: "no" })), /_b .*exits with status 0/);
  await stack.deploy(backend(stack, FOREVER, { healthcheck: { test: "true" } }));
}

export async function wrongAddress(stack: DirectStack): Promise<void> {
  // `$HOSTNAME` has an address in each network, and their order is not fixed. httpd takes no name.
  const file = (end: string, more: object = {}) => {
    const address = `$(grep -w $HOSTNAME /etc/hosts | cut -f1 | grep '^10' | sort | ${end} -1)`;
    const script = `address=${address}; exec httpd -f -p \${address:-$HOSTNAME}:8000`;
    return { services: { a: shell(script, { ...routed(stack), ...more }) } };
  };
  const outcomes = [];
  for (const end of ["head", "tail"]) {
    const { code, stderr } = await stack.attempt(file(end));
    assert.match(stderr, /listens only on [\d.]+:8000[^]*`HOSTNAME: 0.0.0.0`/);
    assert.doesNotMatch(stderr, /timeoutSeconds/);
    outcomes.push(code);
  }
  assert.deepEqual(outcomes.sort(), [0, 1]);
  const advised = file("head", { environment: { HOSTNAME: "0.0.0.0" } });
  assert.doesNotMatch(await stack.deploy(advised), /listens only/);
}

/** `b` starts for as long as the first task of `a` lives, which excuses that task's exit. */
export async function lateCrash(stack: DirectStack): Promise<void> {
  const file = (V: number) => ({
    services: {
      a: shell(`sleep 8; [ ${V} = 1 ] && ${FOREVER}`, { restart: "always" }),
      b: shell(`sleep 14; touch /ready; ${FOREVER}`, {
        environment: { V },
        healthcheck: { test: "test -e /ready", start_period: "10m" },
      }),
    },
  });
  assert.match(await stack.deploy(file(1)), /note: only "running" could be checked for \S+_a[ .]/);
  assert.match(await stack.fails(file(2)), /was rolled back[^]*_a (failed in its update|has exited 5 times)/);
}

export async function slowDependency(stack: DirectStack): Promise<void> {
  const services = {
    a: shell(`wget -qO- -T 2 b:8000 && ${FOREVER}`),
    b: shell(`sleep 14; ${serving(200)}`, {
      healthcheck: { test: "wget -qO- 127.0.0.1:8000", start_period: "10m" },
    }),
  };
  assert.doesNotMatch(await stack.deploy({ services }), /keeps failing/);
}

export async function busyWorker(stack: DirectStack): Promise<void> {
  const script = 'trap "sleep 15; exit" TERM; while sleep 1; do :; done';
  const release = (V: number, more: object = {}) =>
    stack.deploy({
      services: { a: shell(script, { init: true, stop_signal: undefined, environment: { V }, ...more }) },
    });
  const advised = { stop_grace_period: "2m" };
  await release(1);
  assert.match(
    await release(2),
    /warning: .*work may be lost. If the program was busy, set the service's `stop_grace_period`/,
  );
  assert.match(await release(3, advised), /warning: .*applies from the next release on/);
  assert.doesNotMatch(await release(4, advised), /warning: .*an old task/);
}

/** Breaks three running services in ways that leave their tasks running, and follows the advice of `status`. */
export async function laterFailures(stack: DirectStack, env: NodeJS.ProcessEnv): Promise<void> {
  const { world, name } = stack;
  await stack.deploy({
    services: {
      a: shell(serving(200), { ...routed(stack), deploy: { replicas: 3 } }),
      b: shell(`httpd -p 8000; ${FOREVER}`),
      c: shell(FOREVER, { mem_limit: "16m" }),
    },
  });
  await stack.onHost(
    `docker exec $(docker ps --quiet --filter name=${name}_a.2) sh -c 'echo 500 >/status.tmp'`,
  );
  await stack.exec("b", "killall httpd");
  await stack.exec("c", "tail /dev/zero || true");

  const printed = await command(world, "status", 1, { env });
  assert.match(
    printed,
    new RegExp(`server error from the task ${name}_a.2, out of 3 tasks[^]*restart ${name}_a`),
  );
  assert.match(printed, new RegExp(`no longer listens on any port, in the task ${name}_b.1`));
  assert.match(printed, new RegExp(`${name}_c runs, but one of its processes ran out of memory`));
  for (const key of ["a", "b", "c"]) await command(world, `restart ${name}_${key}`);
  await command(world, "status", 0, { env });
}
