/** Backups of volumes on a manager and a worker. first-example.ts has the drill for a lost droplet. */
import * as assert from "node:assert/strict";
import { readdir, readFile, writeFile } from "node:fs/promises";

import type { BackupList } from "../../../../commands/verbs/volumes/backups";
import { run } from "../../clients/commands";
import { advised, DirectStack } from "../../clients/direct-stack";
import { findSecrets } from "../../clients/secrets";
import { must } from "../../faults/fault";
import { loadImage } from "../../fixtures/public-images/images";
import { Storage } from "../../fixtures/storage";
import { mounting, onNode } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";
import { commandDuringBackups } from "../commands/run-command";
import { BANK_NAMES, banksOn, transactionsIn } from "./banks";
import { damagedBackup, rehearsalWithoutMemory, stoppedServices, wrapProgram } from "./volume-emergencies";

const UNIT = "digitalocean-swarm-volume-backups";
const PAUSED = "docker ps --quiet --filter status=paused";

const configOf = (storage: Storage, changes: object = {}) => ({
  managers: managers(1),
  workers: workers(1),
  cloudInit: storage.cloudInit(),
  volumeBackups: { ...storage.forVolumes, schedule: "2099-01-01", maxPauseSeconds: 300, ...changes },
});

const scenario = (name: string, run: (world: World, storage: Storage) => Promise<void>) =>
  ofItsOwnCluster(`volume backups: ${name}`, world => Storage.with(world, storage => run(world, storage)));

export const VOLUME_BACKUPS: readonly Scenario[] = [
  scenario(
    "three databases under load are restored with correct sums, and a new cluster only reads their history",
    async (world, storage) => {
      await databases(world, storage);
      await settings(world, storage);
    },
  ),
  scenario(
    "each fault is reported, resumes the application, and leaves no bad copy",
    async (world, storage) => {
      await world.up({ ...configOf(storage), workers: workers(1, { size: "s-1vcpu-1gb" }) });
      // The name of a stack is new in each run, so that a step can be repeated on a kept cluster.
      const newStack = (name: string) => new DirectStack(world, `${name}-${Date.now() % 10_000}`);
      const steps = {
        run: () => commandDuringBackups(new DirectStack(world, newStack("run").name, "worker-0")),
        reboots: () => stoppedServices(newStack("stops")),
        memory: () => rehearsalWithoutMemory(newStack("memory")),
        damage: () => damagedBackup(newStack("damage"), storage),
        faults: async () => {
          const stack = new DirectStack(world, "shop");
          await restores(stack, storage);
          await faults(stack, storage);
        },
      };
      await world.selection.runSteps(steps, async step => {
        await withoutFirstBackups(world);
        await step();
      });
    },
  ),
];

/** These scenarios count the backups that they take. */
const withoutFirstBackups = (world: World) =>
  Promise.all(
    world.nodes.map(node => must(world, node, "systemctl stop digitalocean-swarm-first-backups.timer")),
  );

const backupsOf = async (world: World, name: string) =>
  (JSON.parse(await run(world, `volumes backups --json ${name}`)) as BackupList).backups;

async function databases(world: World, storage: Storage): Promise<void> {
  await world.up({ ...configOf(storage), workers: {} });
  const { log } = await world.up(configOf(storage));
  await withoutFirstBackups(world);
  const worker = [world.node("worker-0")];
  await loadImage(world, "postgres", "17", worker);
  await loadImage(world, "databases", "1", worker);
  assert.doesNotMatch(await new DirectStack(world, "bank").deploy(banksOn("worker-0")), /no backup/);
  let printed = "";
  for (let i = 0; i < 5; i++) printed = await run(world, "volumes backup");
  assert.match(printed, /bank_live is backed up .*paused/);
  say([printed, await run(world, "volumes"), await run(world, "volumes backups bank_postgres")].join("\n"));
  await world.onControl("docker service ls --quiet | xargs docker service rm");
  for (const bank of BANK_NAMES) {
    const counts: number[] = [];
    for (const [i, { time }] of (await backupsOf(world, `bank_${bank}`)).entries()) {
      await run(world, `volumes restore bank_${bank} worker-0 --at ${time} --as ${bank}-${i}`);
      counts.push(await transactionsIn(world, "worker-0", bank, `${bank}-${i}`));
    }
    say(`       ${bank}: ${counts.join(", ")} transactions`);
    assert.equal(new Set(counts).size, 5);
  }
  const secrets = { password: "of $restic", key: storage.forVolumes.secretAccessKey };
  assert.deepEqual(await findSecrets(world, { log, printed }, secrets), []);
}

async function settings(world: World, storage: Storage): Promise<void> {
  await world.unchanged(configOf(storage));
  assert.match(await world.upFails(configOf(storage, { password: "new" })), /have another password/);
  assert.match(await world.upFails(configOf(storage, { bucket: "absent" })), /404 .* Check the bucket/);
  storage.fault = "append-only";
  assert.match(await world.upFails(configOf(storage, { prefix: "unused" })), /refused DELETE/);
  storage.fault = undefined;
  await world.up({ ...configOf(storage), volumeBackups: undefined });
  await must(
    world,
    world.node("worker-0"),
    "! ls /etc/digitalocean-swarm /etc/systemd/system | grep volume-backups",
  );
  // Without the setting, the cluster has lost its ID, so it is like a new one.
  const log = await world.upFails(configOf(storage));
  const [, takeOver] = /belong to another cluster.* to (cluster-\w+)/.exec(log) ?? assert.fail(log);
  await world.up(configOf(storage, { takeOver }));
  assert.equal((await backupsOf(world, "bank_sqlite")).length, 5);
}

const shop = (VERSION: string, more: object = {}) => ({
  services: { db: mounting("rows:/data", { environment: { VERSION } }), ...more },
  volumes: { rows: null, skipped: { labels: { "digitalocean-swarm.backup": "off" } } },
});

async function restores(stack: DirectStack, storage: Storage): Promise<void> {
  const { world } = stack;
  const files = mounting(
    ["/srv:/data", "skipped:/skipped"],
    onNode("manager-0", { labels: { "digitalocean-swarm.backup": "live" } }),
  );
  await stack.deploy(shop("1", { files }));
  const read = "cat /data/file; stat -c %u:%a /data";
  for (const service of ["db", "files"])
    await stack.exec(service, "echo yesterday >/data/file; chown 7 /data; chmod 750 /data");
  const printed = await run(world, "volumes backup");
  assert.match(printed, /\/srv is backed up \(1 MiB\)/);
  assert.match(printed, /shop_rows is backed up \(1 MiB, paused/);
  assert.doesNotMatch(printed, /skipped/);
  assert.match(await run(world, "volumes restore shop_rows", 2), /add `--yes`/);
  await stack.exec("db", "echo today >/data/file");
  storage.fault = "read-only";
  const log = await run(world, "volumes restore shop_rows --yes");
  await run(world, "volumes restore /srv manager-0 --as /opt/rehearsal");
  storage.fault = undefined;
  say(log);
  assert.equal(await stack.exec("db", read), "yesterday\n7:750");
  assert.equal(await world.onControl("cat /opt/rehearsal/file"), "yesterday");
  const [, kept = ""] = /volumes remove (\S+)/.exec(log) ?? [];
  assert.match(await run(world, `volumes export ${kept}`), /today/);
  assert.match(await run(world, "volumes remove --yes shop_rows", 2), /shop_db uses shop_rows/);
  await stack.deploy(shop("1"));
  for (const name of [kept, "/srv", "/opt/rehearsal", "shop_skipped"])
    await run(world, `volumes remove --yes ${name}`);
}

async function faults(stack: DirectStack, storage: Storage): Promise<void> {
  const { world } = stack;
  const node = world.node("worker-0");
  const onWorker = (script: string) => must(world, node, script);
  const reported = (reason: RegExp) =>
    world.eventually(120, `status to report ${String(reason)}`, async () => {
      assert.match(await run(world, "status", 1), reason);
      await onWorker(`[ -z "$(${PAUSED})" ] && [ ! -e /var/lib/docker/volume-backups ]`);
    });
  const fails = async (reason: RegExp) => {
    assert.match(await run(world, "volumes backup", 2), reason);
    await reported(reason);
  };
  await wrapProgram(world, "cp", `while [ -e /run/hold ] && [ "$(${PAUSED})" ]; do sleep 1; done`);
  const inPause = async (act: () => Promise<unknown>, reason: RegExp) => {
    await onWorker("touch /run/hold");
    await world.onControl(`systemctl start ${UNIT}`);
    await onWorker(`systemctl start --no-block ${UNIT}`);
    await world.eventually(120, "the pause", () => onWorker(`${PAUSED} | grep .`));
    await act();
    await reported(reason);
  };

  storage.fault = "read-only";
  await onWorker(`systemctl start --no-block ${UNIT}`);
  assert.match(await run(world, "volumes backup", 2), /403 Access Denied/);
  await world.eventually(600, "the refusal", () => onWorker(`systemctl is-failed ${UNIT}`));
  await reported(/volumes on worker-0 failed: .*403 Access Denied/);
  storage.fault = "hangs";
  await fails(/timed out/);
  storage.fault = undefined;

  // The lab's droplets share this machine's disk, so the data is made to seem larger than that.
  await wrapProgram(world, "du", "echo 9000000000000000; exit");
  await fails(/MiB free, so nothing was paused/);
  await onWorker("rm /usr/local/bin/du");

  const interrupted = /shop_rows on \S+ failed: it was interrupted/;
  const discarded = /was started or stopped during the copy/;
  await inPause(() => onWorker(`systemctl kill --signal KILL ${UNIT}`), interrupted);
  await inPause(() => stack.deploy(shop("2")), discarded);
  await inPause(() => world.lab.act(node.hostname, "power_cycle"), interrupted);
  await stack.container("db");
  assert.equal((await backupsOf(world, "shop_rows")).length, 1);

  // A job that starts in the pause makes the backup repeat its copy. This one also makes the paused service fail its health check.
  await stack.deploy({
    ...shop("2", {
      db: mounting("rows:/data", { healthcheck: { test: "[ ! -e /data/stuck ]", interval: "1s" } }),
    }),
    jobs: { spoil: mounting("rows:/data", { command: "touch /data/stuck", triggers: { manual: true } }) },
  });
  const unhealthy = /shop_db\S+ on worker-0 is unhealthy[^]*`digitalocean-swarm (ssh .*)`/;
  await inPause(() => run(world, "run spoil").then(() => onWorker("rm /run/hold")), unhealthy);
  await world.eventually(120, "the repeated copy", async () =>
    assert.equal((await backupsOf(world, "shop_rows")).length, 2),
  );
  const advice = advised(await run(world, "status", 1), unhealthy);
  await onWorker("rm /var/lib/docker/volumes/shop_rows/_data/stuck");
  await run(world, advice);
  await stack.deploy(shop("2"));

  await inPause(() => run(world, "volumes move shop_rows manager-0"), discarded);
  assert.equal((await backupsOf(world, "shop_rows")).length, 2);
  await run(world, "volumes backup");
  await run(world, "status");

  const packs = await readdir(storage.file("data/here.volume.shop_rows/data"), {
    recursive: true,
    withFileTypes: true,
  });
  for (const { parentPath, name } of packs.filter(entry => entry.isFile()))
    await writeFile(`${parentPath}/${name}`, (await readFile(`${parentPath}/${name}`)).fill(0, 20, 30));
  const { time } = (await backupsOf(world, "shop_rows")).at(-1) ?? assert.fail();
  assert.match(await run(world, "volumes backup"), /their repository \S+shop_rows is damaged/);
  assert.equal((await backupsOf(world, "shop_rows")).length, 4);
  await stack.exec("db", "echo today >/data/file");
  say(await run(world, `volumes restore shop_rows --yes --at ${time}`, 2));
  assert.equal(await stack.exec("db", "cat /data/file"), "today");
  await run(world, "volumes restore shop_rows --yes");
  assert.equal(await stack.exec("db", "cat /data/file"), "yesterday");
}
