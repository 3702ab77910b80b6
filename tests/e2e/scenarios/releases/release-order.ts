import * as assert from "node:assert/strict";

import { type DirectStack, onManager, onThreeNodes, onWorker, sideBySide } from "../../clients/direct-stack";
import { sleeper } from "../../fixtures/workloads";
import {
  commandsEndWithConnections,
  commandsOfAllKinds,
  commandThroughReleases,
} from "../commands/run-command";

const FOREVER = "exec sleep 100000";
const volumes = { log: null };

/** Returns a service that adds a line to a file in the volume, and then runs `rest`. */
const noting = (line: string, rest: string, more: object = {}) =>
  sleeper({ command: ["sh", "-c", `echo ${line} >>/log/events; ${rest}`], volumes: ["log:/log"], ...more });
/** Returns the lines that were added since the last call. */
const events = async (stack: DirectStack) =>
  (await stack.exec("api", "cat /log/events; : >/log/events")).split("\n");

export const RELEASE_ORDER = onThreeNodes(
  "release: migrations and steps run once and in order, and `up` waits until all is as the file says",
  world =>
    sideBySide(world, {
      "awaited-migration": waitsForMigration,
      "pre-start": runsStepsOnce,
      "scaled-by-hand": keepsScale,
      "quick-migration": runsQuickMigrationOnce,
      "late-failure": waitsForMonitor,
      ...onManager({ run: commandThroughReleases, "run-kinds": commandsOfAllKinds }),
      ...onWorker({ run: commandThroughReleases, "run-ends": commandsEndWithConnections }),
    }),
);

async function runsQuickMigrationOnce(stack: DirectStack): Promise<void> {
  for (const version of [1, 2]) {
    const migrate = noting(`migrate-${version}`, "true", { restart: "on-failure" });
    await stack.deploy({ services: { migrate, api: noting("api", FOREVER) }, volumes });
  }
  assert.deepEqual((await events(stack)).sort(), ["api", "migrate-1", "migrate-2"]);
}

async function waitsForMigration(stack: DirectStack): Promise<void> {
  for (const version of [1, 2]) {
    const services = {
      // This one is slow, as the migration of a large table is.
      migrate: noting(`begins-${version}`, `sleep 12; echo ends-${version} >>/log/events`),
      api: noting(`api-${version}`, FOREVER, {
        depends_on: { migrate: { condition: "service_completed_successfully" } },
      }),
    };
    await stack.deploy({ services, volumes });
    assert.deepEqual(
      await events(stack),
      ["begins", "ends", "api"].map(what => `${what}-${version}`),
    );
  }
}

async function runsStepsOnce(stack: DirectStack): Promise<void> {
  const step = (name: string, rest = "true") => ({
    command: ["sh", "-c", `echo ${name}-$$V-$$(cat /run/secrets/password) >>/log/events; ${rest}`],
  });
  const file = (V: number, second = "true", others = {}) => {
    const api = noting("api-$$V", FOREVER, {
      environment: { V },
      secrets: ["password"],
      pre_start: [step("one"), step("two", second)],
    });
    const secrets = { password: { file: "./password" } };
    return stack.save({ services: { api, ...others }, volumes, secrets }, { password: "hunter2" });
  };
  await stack.deploy(file(1));
  assert.deepEqual(await events(stack), ["one-1-hunter2", "two-1-hunter2", "api-1"]);
  await stack.deploy(file(1, "true", { other: sleeper() }));
  const log = await stack.fails(file(2, "echo no table; exit 4"));
  assert.match(log, /_api-pre-start-2 has failed: task: non-zero exit \(4\)\s+\| no table/);
  assert.deepEqual(await events(stack), ["one-2-hunter2", "two-2-hunter2"]);
  assert.deepEqual(await stack.names("service"), ["api", "other"]);
  await stack.deploy(file(3));
  assert.deepEqual(await events(stack), ["one-3-hunter2", "two-3-hunter2", "api-3"]);
  assert.deepEqual(await stack.names("service"), ["api"]);
}

/** The service is slow to stop, so its containers show whether a deployment has waited for that. */
async function keepsScale(stack: DirectStack): Promise<void> {
  const environment = { TEXT: "{{ .Title }} a{{b {{{", SLOT: "{{.Task.Slot}} {{x}}" };
  const slow = { stop_signal: "SIGTERM", stop_grace_period: "6s" };
  const containersAfter = async (services: object) => {
    await stack.deploy({ services });
    return (await stack.containers("api")).length;
  };
  const api = (more: object = {}) => ({ api: sleeper({ environment, ...slow, ...more }) });
  assert.equal(await containersAfter(api()), 1);
  assert.equal(await stack.exec("api", 'echo "$TEXT|$SLOT"'), `${environment.TEXT}|1 {{x}}`);
  await stack.world.onControl(`docker service scale --detach ${stack.name}_api=2`);
  assert.equal(await containersAfter(api({ labels: { a: "b" } })), 2);
  assert.equal(await containersAfter(api({ labels: { a: "b" }, scale: 0 })), 0);
  assert.equal(await containersAfter(api()), 1);
  assert.equal(await containersAfter({ other: sleeper() }), 0);
}

async function waitsForMonitor(stack: DirectStack): Promise<void> {
  const late = sleeper({
    command: "sh -c 'sleep 8; exit 3'",
    restart: "no",
    deploy: { update_config: { monitor: "30s" } },
  });
  assert.match(await stack.fails({ services: { late } }), /_late has failed, and will not be restarted/);
}
