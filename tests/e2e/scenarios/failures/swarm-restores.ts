/** What can go wrong between a backup of the swarm's state and its restore, on one droplet. */
import * as assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

import { command, run } from "../../clients/commands";
import { advised, DirectStack } from "../../clients/direct-stack";
import { lose } from "../../clients/swarm";
import { must } from "../../faults/fault";
import { Storage } from "../../fixtures/storage";
import { SelectionPassed } from "../../runner/case-selection";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers } from "../cluster/configs";

const BACK_UP = "systemctl start digitalocean-swarm-backup";
const MINUTE = "digitalocean-swarm-minute";
const MINUTE_MS = 60_000;

/** Returns the cluster's configuration, with further keys of `backup` and `swarm`. */
function configOf(storage: Storage, backup: object = {}, swarm: object = {}) {
  return {
    managers: managers(1),
    workers: {},
    cloudInit: storage.cloudInit(),
    backup: { ...storage.options, schedule: "yearly", ...backup },
    swarm,
  };
}

const onManager = (world: World, script: string) => must(world, world.node("manager-0"), script);

/** Takes a backup, and returns its key. */
async function takeBackup(world: World, storage: Storage): Promise<string> {
  await onManager(world, BACK_UP);
  return `${storage.options.prefix}/${(await storage.backups()).at(-1)}`;
}

async function locked(world: World, storage: Storage): Promise<void> {
  const before = await storage.backups();
  await onManager(world, "docker swarm update --autolock=true >/dev/null");
  try {
    const { code } = await world.inside(world.node("manager-0"), BACK_UP);
    assert.notEqual(code, 0, "the backup of a locked swarm has succeeded");
    assert.deepEqual(await storage.backups(), before);
    assert.match(await run(world, "status", 1), /not backed up.* autolock[^]*--autolock=false/);
  } finally {
    await onManager(world, "docker swarm update --autolock=false");
  }
  await world.eventually(60, "a backup of the unlocked swarm", () => onManager(world, BACK_UP));
}

/** Deploys a daily job that posts to `url`, and is due soon. Returns that time, in ms. */
async function deployJob(world: World, url: string): Promise<number> {
  // A schedule counts from its deployment, so a slow deployment needs a later time.
  for (const lead of [0.25, 2, 10]) {
    const due = new Date(Math.ceil(Date.now() / MINUTE_MS + lead) * MINUTE_MS);
    const invoices = {
      image: "lab/workload:1",
      command: `wget -qO- --post-data sent ${url}`,
      triggers: { schedule: [{ cron: `${due.getUTCMinutes()} ${due.getUTCHours()} * * *` }] },
    };
    await new DirectStack(world, "shop").deploy({ jobs: { invoices } });
    if (Date.now() < due.getTime()) return due.getTime();
  }
  return assert.fail("each deployment has ended after the job's time");
}

/** Lets the timer start what is due, and waits until no run is left. */
async function runDueJobs(world: World): Promise<void> {
  await world.eventually(120, "the runs of jobs to end", async () => {
    const runs = "docker service ls --quiet --filter label=digitalocean-swarm.run-of";
    assert.equal(await onManager(world, `systemctl start ${MINUTE}.service && ${runs}`), "");
  });
}

/** A job runs after the backup. The backup is then restored into an empty Pulumi stack, whose port is wrong at first. */
async function jobAndPort(world: World, storage: Storage): Promise<void> {
  let runs = 0;
  const host = new URL(storage.options.endpoint).hostname;
  const ledger = createServer((_, response) => response.end(String(++runs)));
  await once(ledger.listen(0, host), "listening");
  try {
    // The job must not run before the backup, however long that takes.
    await onManager(world, `systemctl stop ${MINUTE}.timer`);
    const due = await deployJob(world, `http://${host}:${(ledger.address() as AddressInfo).port}/`);
    const restore = { identity: storage.key.identity, object: await takeBackup(world, storage) };
    await world.eventually(900, "the job's time", () => {
      assert.ok(Date.now() > due + 1000);
      return Promise.resolve();
    });
    await runDueJobs(world);
    assert.equal(runs, 1);

    await world.destroy();
    const log = await world.upFails(configOf(storage, { restore }, { dataPathPort: 5789 }));
    const dataPathPort = Number(advised(log, /Set swarm\.dataPathPort to (\d+)/));
    await world.up(configOf(storage, { restore }, { dataPathPort }));
    await runDueJobs(world);

    const rules = "nft list chain inet digitalocean-swarm from-containers";
    const guardedPort = async (script: string) =>
      /udp dport \{ (\d+)/.exec(await onManager(world, script))?.[1];
    const now = await guardedPort(rules);
    const afterBoot = await guardedPort(`systemctl restart digitalocean-swarm-guard && ${rules}`);
    assert.deepEqual({ runs, now, afterBoot }, { runs: 1, now: "4789", afterBoot: "4789" });
    const time = new Date(due).toISOString().replace(".000", "");
    assert.match(log, new RegExp(`the job shop_invoices skips .* due at ${time}`));
  } finally {
    ledger.close();
    ledger.closeAllConnections();
  }
}

/** The user starts with an empty swarm after the loss of the droplet, and later returns to the earlier swarm. */
async function emptySwarm(world: World, storage: Storage): Promise<void> {
  const clusterId = world.output("clusterId");
  await world.onControl("docker secret create by-hand -", "kept");
  const earlier = await takeBackup(world, storage);
  await lose(world, "manager-0");

  const status = await command(world, "status", 2);
  const refusal = await world.upFails(configOf(storage, {}, { generation: 1 }), { refresh: true });
  assert.match(status, /No manager is left.* set `backup\.restore\.identity`/);
  const startEmpty = advised(refusal, /set backup\.startEmpty to (\w+)/);
  await world.up(configOf(storage, { startEmpty }, { generation: 1 }));
  assert.notEqual(world.output("clusterId"), clusterId);

  await takeBackup(world, storage);
  await onManager(world, "docker swarm leave --force");
  assert.match(
    await command(world, "status", 1),
    /Set `backup\.restore\.identity`.* raise `swarm\.generation`/,
  );
  const { identity } = storage.key;
  const choice = await world.upFails(
    configOf(storage, { startEmpty, restore: { identity } }, { generation: 2 }),
  );
  const object = advised(choice, /The last backup of an earlier swarm: (\S+)/);
  assert.equal(object, earlier);

  await world.up(configOf(storage, { startEmpty, restore: { identity, object } }, { generation: 2 }));
  assert.equal(world.output("clusterId"), clusterId);
  assert.match(await world.onControl("docker secret ls --format '{{.Name}}'"), /^by-hand$/m);
  await onManager(world, `systemctl is-active ${MINUTE}.timer`);
}

export const SWARM_RESTORES = ofItsOwnCluster(
  "backups: a locked swarm's backup fails, an empty swarm needs consent, and a restore repeats no job",
  world =>
    Storage.with(world, async storage => {
      const { selection } = world;
      await world.up(configOf(storage));

      // Each case leaves a working cluster, unless an update fails.
      const cases = selection.cases({ locked, "job-and-port": jobAndPort, "empty-swarm": emptySwarm });
      const failedBefore = selection.failed.length;
      for (const [name, runCase] of cases)
        try {
          await runCase(world, storage);
          say(`     ${name}: ok`);
        } catch (error) {
          say(`     ${name}: FAILS\n${world.explain(error)}`);
          selection.failed.push(`--case ${name}`);
        }
      assert.deepEqual(selection.failed.slice(failedBefore), []);
      if (selection.options.case && cases.length > 0) throw new SelectionPassed();
    }),
);
