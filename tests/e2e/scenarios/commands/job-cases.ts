/** What a job must not be affected by, on one droplet: another job's faults, a migration and a reboot. */
import * as assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { swarm } from "../../clients/commands";
import { advised, type DirectStack, sideBySide } from "../../clients/direct-stack";
import { powerOff, powerOn } from "../../faults/disaster";
import { type Ping, withHeartbeat } from "../../fixtures/heartbeat";
import { sleeper } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster } from "../../runner/scenario";
import { managers } from "../cluster/configs";

const UNIT = "digitalocean-swarm-minute";
const RUN_TIMER = `systemctl reset-failed ${UNIT}; systemctl start ${UNIT} || { journalctl -n 30 -u ${UNIT} >&2; false; }`;
const MINUTE_MS = 60_000;
const image = "lab/workload:1";

export const JOB_CASES = ofItsOwnCluster(
  "a job waits for migrations and for its database, and its faults stop no other job",
  world =>
    withHeartbeat(world, async (url, pings) => {
      await world.up({ managers: managers(1), workers: {}, alerts: { url } });
      // The cases share the timer and the droplet, so they run one after the other.
      await sideBySide(world, { "job-after-migration": afterMigration });
      await sideBySide(world, { "late-run": lateRun });
      await sideBySide(world, { "missing-zone": stack => missingZone(stack, pings) });
    }),
);

async function afterMigration(stack: DirectStack): Promise<void> {
  const file = (version: string, migration: string) => ({
    services: {
      migrate: { image, command: ["sh", "-c", migration] },
      web: sleeper({
        environment: { version },
        depends_on: { migrate: { condition: "service_completed_successfully" } },
      }),
    },
    jobs: { plain: { image, command: `echo ${version}`, triggers: { schedule: ["0 3 1 1 *"] } } },
  });
  const versionOfRun = async () => (await swarm(stack.world, ["run", `${stack.name}_plain`])).stdout;
  await stack.deploy(file("1", "true"));

  const release = stack.deploy(file("2", "until [ -e /tmp/done ]; do sleep 1; done"));
  await stack.container("migrate");
  const duringMigration = await versionOfRun();
  await stack.exec("migrate", "touch /tmp/done");
  await release;

  assert.equal(duringMigration, "1", "the job ran its new version during the migration");
  assert.equal(await versionOfRun(), "2");
}

async function lateRun(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const db = {
    image,
    command: "sh -c 'sleep 25; echo rows > /tmp/index.html; exec httpd -f -p 5432 -h /tmp'",
    healthcheck: { test: "wget -qO- 127.0.0.1:5432", interval: "3s", start_period: "1m" },
    deploy: { endpoint_mode: "dnsrr" },
  };
  await stack.deploy({ services: { db } });

  // The timer is started again by the boot. Until then, it must not start the run on time.
  await stack.onHost(`systemctl stop ${UNIT}.timer`);
  let due = new Date(0);
  // A slow deployment may end after the chosen time, and then gets a later time.
  for (let margin = 10_000; due.getTime() <= Date.now(); margin *= 2) {
    due = new Date(Math.ceil((Date.now() + margin) / MINUTE_MS) * MINUTE_MS);
    const missed = {
      image,
      command: "wget -qO- db:5432",
      depends_on: { db: { condition: "service_healthy" } },
      triggers: { schedule: [`${due.getUTCMinutes()} ${due.getUTCHours()} * * *`] },
    };
    await stack.deploy({ services: { db }, jobs: { missed } });
  }

  await powerOff(world, [stack.node]);
  await sleep(Math.max(0, due.getTime() + MINUTE_MS / 2 - Date.now()));
  await powerOn(world, [stack.node]);
  await world.eventually(420, "the late run to end", async () => {
    await sleep(3000);
    await stack.onHost(`${RUN_TIMER} && docker config ls | grep ${name}_missed-log`);
  });

  const journal = await stack.onHost(`journalctl -u ${UNIT} | grep ${name}_missed`);
  say(journal);
  assert.match((await swarm(world, ["logs", `${name}_missed`])).stdout, /rows$/);
  assert.doesNotMatch(journal, /waits no longer/);
}

async function missingZone(stack: DirectStack, pings: readonly Ping[]): Promise<void> {
  const { world, name } = stack;
  const file = (timezone: string) => ({
    jobs: {
      east: { image, command: "true", triggers: { schedule: [{ cron: "0 3 1 1 *", timezone }] } },
      edited: { image, command: "true", triggers: { schedule: ["0 3 1 1 *"] } },
      tick: { image, command: "echo ticked", triggers: { schedule: ["* * * * *"] } },
    },
  });

  // The package tzdata-legacy has this link, and the manager's successor lacks that package.
  const folder = "/usr/share/zoneinfo/US";
  await stack.onHost(`mkdir ${folder} && ln -s ../America/New_York ${folder}/Eastern`);
  await stack.deploy(file("US/Eastern")).finally(() => stack.onHost(`rm -r ${folder}`));
  await stack.onHost(RUN_TIMER);
  await stack.onHost(
    `docker service update --detach --label-add digitalocean-swarm.job=daily ${name}_edited`,
  );

  await world.eventually(300, "a run of the sound job, and an alert", async () => {
    await sleep(3000);
    await stack.onHost(`${RUN_TIMER} && docker config ls | grep ${name}_tick-log`);
    assert.match(pings.at(-1)?.body ?? "", /_east cannot be scheduled[^]*_edited cannot be scheduled/);
  });
  const { stdout: status } = await swarm(world, ["status"]);
  say(status);
  assert.match(status, /_east +never +unknown[^]*_tick +\S+Z +succeeded/);
  assert.match(status, /_edited cannot be scheduled/);
  await world.eventually(60, "the log of the sound job", async () =>
    assert.match((await swarm(world, ["logs", `${name}_tick`])).stdout, /ticked/),
  );

  const log = await stack.deploy(file("US/Eastern"));
  assert.match(log, /warning: \S+_east cannot be scheduled/);
  await stack.refuses(file("US/Pacific"), /`timezone` to America\/Los_Angeles,/);
  await stack.deploy(file(advised(log, /`timezone` to (\S+),/)));
  assert.doesNotMatch((await swarm(world, ["status"])).stdout, /cannot be scheduled/);
}
