/** Backups on one droplet that are not what they seem: a truncated dump, a bucket without backups, and a restore's leftovers. */
import * as assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import type { BackupList } from "../../../../commands/verbs/volumes/backups";
import { isBefore, RELEASED } from "../../../upgrade/released-program";
import { run, swarm } from "../../clients/commands";
import { advised, DirectStack } from "../../clients/direct-stack";
import { type Ping, withHeartbeat } from "../../fixtures/heartbeat";
import { uploadScriptsOf } from "../../fixtures/released-scripts";
import { Storage } from "../../fixtures/storage";
import { shell } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import { needsRelease, ofItsOwnCluster } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers } from "../cluster/configs";

const RELEASES = RELEASED.filter(version => !isBefore(version, "0.6.0"));
const LOST = /the bucket backups has lost its backups under of-the-lab/;

const configOf = (storage: Storage, backups: object = {}) => ({
  managers: managers(1),
  workers: {},
  cloudInit: storage.cloudInit(),
  volumeBackups: { ...storage.forVolumes, schedule: "2099-01-01", maxPauseSeconds: 300, ...backups },
});

/** Only the job writes to `dumps`. The database mounts `shared` too, and does not stop while it has the file /hold. */
const bank = (job: object = {}) => ({
  services: {
    db: shell("trap 'while [ -e /hold ]; do sleep 1; done; exit' TERM; sleep 100000 & wait", {
      volumes: ["shared:/b"],
      stop_signal: "SIGTERM",
      stop_grace_period: "10m",
    }),
  },
  jobs: {
    dump: shell(
      "echo BEGIN | tee /a/db.sql /b/db.sql; ! rm /b/fail && echo END | tee -a /a/db.sql /b/db.sql",
      {
        volumes: ["dumps:/a", "shared:/b"],
        triggers: { manual: true },
        ...job,
      },
    ),
  },
  volumes: { dumps: null, shared: null },
});
const PAUSED = bank({ profiles: ["later"] });

const fileOf = (volume: string) => `/var/lib/docker/volumes/${volume}/_data/db.sql`;
const lastLine = (world: World, volume: string) => world.onControl(`tail -1 ${fileOf(volume)}`);
const startUnit = (world: World, name: string) =>
  world.onControl(`systemctl reset-failed; systemctl start digitalocean-swarm-${name}`);

async function up(world: World, config: Record<string, unknown>): Promise<void> {
  await world.up(config);
  await world.onControl("systemctl stop digitalocean-swarm-first-backups.timer");
}

async function failDump(stack: DirectStack): Promise<void> {
  await stack.exec("db", "touch /b/fail");
  await run(stack.world, "run bank_dump", 1);
}

export const VOLUME_DOUBTS = ofItsOwnCluster(
  "volume backups: a failed dump stays in doubt, an interrupted restore says what is where, and a lost bucket is filled again",
  async world => {
    RELEASES.forEach(needsRelease);
    await Storage.with(world, storage =>
      withHeartbeat(world, async (url, pings) => {
        const stack = new DirectStack(world, "bank");
        await up(world, configOf(storage));
        await releasedBackups(stack);
        await failedDump(stack);
        await interruptedRestore(stack);

        const { id: takeOver } = JSON.parse(await readFile(storage.file("owner.json"), "utf8")) as {
          id: string;
        };
        await world.destroy();
        await up(world, { ...configOf(storage, { takeOver }), alerts: { url } });
        await newCluster(stack);
        await lostBackups(world, storage, pings);
      }),
    );
  },
);

/** The oldest release creates the repositories, which all later steps use. */
async function releasedBackups(stack: DirectStack): Promise<void> {
  const { world } = stack;
  await stack.deploy(bank());
  await run(world, "run bank_dump");
  for (const version of RELEASES) {
    const scripts = await uploadScriptsOf(world, version);
    await world.onControl(`echo ${version} >${fileOf("bank_shared")}`);
    await world.onControl(
      `systemd-run --unit backup-${version}.service python3 -ES ~/${scripts}/take-volume-backups.py manager-0`,
    );
    await world.eventually(600, `the backup of ${version}`, () =>
      world.onControl(`! systemctl is-active backup-${version}.service`),
    );
    await world.onControl(`rm ${fileOf("bank_shared")}`);

    const log = await run(world, "volumes restore bank_shared --yes");
    assert.doesNotMatch(log, /incomplete/);
    assert.equal(await stack.exec("db", "cat /b/db.sql"), version);
    await run(world, `volumes remove --yes ${advised(log, /volumes remove (\S+)/)}`);
  }
}

/** The job is paused before any backup has seen its failure. */
async function failedDump(stack: DirectStack): Promise<void> {
  const { world } = stack;
  await run(world, "run bank_dump");
  assert.doesNotMatch(await run(world, "volumes backup"), /incomplete/);
  await failDump(stack);
  await stack.deploy(PAUSED);

  const log = await run(world, "volumes backup", 2);
  const list = await run(world, "volumes backups");
  say(`${log}\n${list}`);
  assert.match(list, /bank_dumps .* (?<!possibly )incomplete: bank_dump had failed/);
  assert.match(list, /bank_shared .* possibly incomplete: bank_dump had failed/);
  assert.match(await run(world, "status", 1), /bank_dumps .* marked as incomplete/);
}

async function interruptedRestore(stack: DirectStack): Promise<void> {
  const { world } = stack;
  const { id } = await stack.container("db");
  await stack.exec("db", "touch /hold");
  const { stderr } = await swarm(world, "volumes restore bank_dumps bank_shared --yes".split(" "), {
    interruptAt: /stopping bank_db/,
  });
  say(stderr);
  await world.onControl(`docker exec ${id} rm /hold`);
  await world.eventually(120, "a new task", async () =>
    assert.notEqual((await stack.container("db")).id, id),
  );

  assert.match(stderr, /bank_dumps is unchanged\n.*bank_shared is unchanged/);
  assert.equal(await lastLine(world, "bank_dumps"), "BEGIN");
  assert.equal(await lastLine(world, advised(stderr, /(\S+) holds the backup of bank_dumps/)), "END");
  assert.match(await run(world, "volumes"), /bank_dumps-\d+T\d+Z .* the backup of bank_dumps of/);
  await run(world, `${advised(stderr, /(volumes remove bank_shared\S+)/)} --yes`);
  assert.match(await run(world, "volumes backup", 2), /bank_dumps-\S+ is backed up/);
}

async function newCluster(stack: DirectStack): Promise<void> {
  const { world } = stack;
  const log = await run(world, "volumes restore");
  say(log);
  assert.match(log, /bank_dumps-\S+ is skipped, because it is a spare copy/);
  assert.equal(await lastLine(world, "bank_dumps"), "END");
  assert.equal(await lastLine(world, "bank_shared"), "BEGIN");

  // Each volume has the doubt of the backup that it came from, in a swarm that has never seen the job.
  await stack.deploy(PAUSED);
  assert.match(await run(world, "volumes backup"), /bank_dump .* in bank_shared may be incomplete/);

  const advice = advised(log, /bank_shared may be incomplete.*`digitalocean-swarm (.*)`/);
  const kept = advised(await run(world, `${advice} --yes`), /volumes remove (\S+)/);
  assert.equal(await lastLine(world, "bank_shared"), "END");
  assert.match(await run(world, "volumes"), /bank_shared-\S+ .* the former files of bank_shared/);
  await run(world, `volumes remove --yes ${kept}`);

  // A successful run ends a doubt, also if its job is paused before the next backup.
  await stack.deploy(bank());
  await failDump(stack);
  assert.match(await run(world, "volumes backup", 2), /the last run of bank_dump has failed/);
  await run(world, "run bank_dump");
  await stack.deploy(PAUSED);
  assert.doesNotMatch(await run(world, "volumes backup"), /incomplete/);
  await run(world, "volumes remove --yes bank_dumps");
}

async function lostBackups(world: World, storage: Storage, pings: readonly Ping[]): Promise<void> {
  const isReported = async () => assert.match(await run(world, "status", 1), LOST);
  const fillAgain = async (count: number) => {
    const log = await run(world, "volumes backup");
    say(log);
    assert.match(log, LOST);
    await run(world, "status");
    assert.equal(
      (JSON.parse(await run(world, "volumes backups --json")) as BackupList).backups.length,
      count,
    );
  };

  await storage.delete("..");
  await isReported();
  const refusal = await run(world, "volumes backup", 2);
  say(refusal);
  assert.match(refusal, LOST);
  // Alerts reuse a good result for some minutes.
  await world.eventually(300, "an alert", async () => {
    await world.onControl("rm -f /run/digitalocean-swarm-backups/results.json");
    await startUnit(world, "minute");
    assert.match(pings.findLast(ping => ping.isFailure)?.body ?? "", LOST);
  });
  await storage.addBucket(storage.options.bucket);
  await fillAgain(1);

  // A scheduled backup fills an emptied prefix, but does not hide the loss.
  await storage.delete(".");
  await isReported();
  await startUnit(world, "volume-backups");
  await isReported();
  await fillAgain(2);

  await storage.delete("owner.json");
  await fillAgain(3);

  await storage.delete("data");
  await isReported();
  await fillAgain(1);
  await run(world, "volumes restore bank_shared --as check");
  assert.equal(await lastLine(world, "check"), "END");
}
