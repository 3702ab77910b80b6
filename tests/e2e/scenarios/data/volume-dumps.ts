/** Follows docs/backups.md on one droplet: a large database after a lost droplet, and a small one after a destroy. */
import * as assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { parse } from "yaml";

import type { BackupList } from "../../../../commands/verbs/volumes/backups";
import { command } from "../../clients/commands";
import { advised } from "../../clients/direct-stack";
import { Ledger } from "../../clients/ledger";
import { blockOf } from "../../clients/reader";
import { lose } from "../../clients/swarm";
import { nextGeneration } from "../../faults/disaster";
import { containerOf, containersOf, inContainer } from "../../fixtures/data";
import { awaiting, provide } from "../../fixtures/public-images/images";
import { Storage } from "../../fixtures/storage";
import { stacks, withStacks } from "../../fixtures/with-stacks";
import { say } from "../../runner/make-world";
import type { World } from "../../runner/world";
import { managers } from "../cluster/configs";

const ROWS = 1_000_000;

interface Recipe {
  readonly services: { readonly db: object };
  readonly jobs: { readonly dump: object; readonly load: object };
  readonly volumes: object;
}

/** Returns the manual's compose file, with changes to the job `dump`. */
function recipe(changes: object = {}): Recipe {
  const file = parse(
    blockOf("docs/backups.md", "pg_restore").replaceAll("$PASSWORD", "of-the-lab"),
  ) as Recipe;
  // A kernel without IPVS has no virtual IPs.
  const db = { ...file.services.db, deploy: { endpoint_mode: "dnsrr" } };
  return { ...file, services: { db }, jobs: { ...file.jobs, dump: { ...file.jobs.dump, ...changes } } };
}

const configOf = (storage: Storage, compose: object, backups: object = {}) => ({
  managers: managers(1),
  workers: {},
  cloudInit: storage.cloudInit(awaiting("postgres:17")),
  volumeBackups: { ...storage.forVolumes, schedule: "2099-01-01", ...backups },
  ...stacks({ shop: { compose } }),
});

const sql = (world: World, text: string) =>
  inContainer(
    world,
    "shop_db",
    `PGPASSWORD=of-the-lab psql --host 127.0.0.1 --username postgres -Atq --command "${text}"`,
  );

const dumpsOf = async (world: World) =>
  (JSON.parse(await command(world, "volumes backups --json shop_dumps")) as BackupList).backups;

export const DUMPS = withStacks(
  "volume backups: dumps are complete, and the messages lead back to the data after a lost droplet and a destroy",
  world =>
    Storage.with(world, async storage => {
      await provide(world, "postgres", "17");
      await collisions(world, storage);
      await failedRuns(world);
      await lostDroplet(world, storage);
      await destroyed(world, storage);
    }),
);

async function collisions(world: World, storage: Storage): Promise<void> {
  await world.up(configOf(storage, recipe()));
  await world.eventually(120, "the table", () =>
    sql(world, `CREATE TABLE orders AS SELECT md5(n::text) FROM generate_series(1, ${ROWS}) n`),
  );
  await world.up(
    configOf(storage, recipe({ triggers: { schedule: ["* * * * *"] } }), { schedule: "minutely" }),
  );
  await world.eventually(600, "two scheduled backups", async () => {
    const { successes } = JSON.parse(
      await readFile(storage.file("results/here.volume.shop_dumps.json"), "utf8"),
    ) as { successes: number };
    assert.ok(successes >= 2);
  });
  await world.up(configOf(storage, recipe(), { schedule: "minutely" }));
  await world.onControl("systemctl stop digitalocean-swarm-volume-backups.timer");
  for (const { time, isIncomplete } of await dumpsOf(world)) {
    assert.ok(!isIncomplete);
    await command(world, `volumes restore shop_dumps --at ${time} --as check`);
    const dump =
      "docker run --rm --network none --volume check:/dumps --entrypoint pg_restore postgres:17 --file - /dumps/db.dump";
    assert.equal(await world.onControl(`${dump} | grep -cE '^[0-9a-f]{32}$'`), String(ROWS));
    await command(world, "volumes remove --yes check");
  }
}

/** A lock keeps a run from ending, after it has emptied the file. */
async function failedRuns(world: World): Promise<void> {
  const { id } = await containerOf(world, "shop_db");
  await world.onControl(
    `docker exec --detach ${id} psql --username postgres --command 'LOCK orders; SELECT pg_sleep(9999)'`,
  );
  const hasLock = (isGranted: boolean) =>
    world.eventually(120, "a lock", async () =>
      assert.ok(
        await sql(
          world,
          `SELECT 1 FROM pg_locks WHERE relation = 'orders'::regclass AND granted = ${isGranted}`,
        ),
      ),
    );
  await hasLock(true);
  const run = command(world, "run dump", 137);
  await hasLock(false);
  assert.match(
    await command(world, "volumes backup", 2),
    /waiting until[^]*shop_dump was running during the copy/,
  );
  await world.onControl("docker kill $(docker ps --quiet --filter name=shop_dump-run)");
  await run;
  assert.match(await command(world, "volumes backup", 2), /the last run of shop_dump has failed/);
  say(await command(world, "volumes backups"));
  say(await command(world, "status", 1));
}

async function lostDroplet(world: World, storage: Storage): Promise<void> {
  const config = (compose: object) => nextGeneration(configOf(storage, compose));
  // A bucket at its storage cap refuses all writes.
  storage.fault = "read-only";
  await lose(world, "manager-0");
  const log = await world.upFails(config(recipe()), { refresh: true });
  assert.match(log, /waits for shop_data[^]*backups of shop_data are `off`.*"A large database"/);
  assert.doesNotMatch(log, /volumes restore shop_data/);
  const printed = await command(world, "volumes restore");
  say(printed);
  assert.match(printed, /shop_data is skipped, because its backups are off/);
  assert.match(printed, /has a newer backup, which is incomplete/);
  await world.up({ ...config(recipe({ profiles: ["later"] })), deleteData: ["shop_data"] });
  await world.eventually(120, "the dump to be loaded", () => command(world, "run load"));
  await world.up(config(recipe()));
  assert.equal(await sql(world, "SELECT count(*) FROM orders"), String(ROWS));

  const status = await command(world, "status", 1);
  say(status);
  assert.match(status, /403/);
  storage.fault = undefined;
  await command(world, "volumes backup");
  await command(world, "status");
}

async function destroyed(world: World, storage: Storage): Promise<void> {
  const compose = { services: recipe().services, volumes: { data: null } };
  await sql(world, "DROP TABLE orders");
  await world.up(nextGeneration(configOf(storage, compose)));
  const ledger = new Ledger(world, "shop_db");
  await ledger.open(2000);
  const rows = await ledger.check();
  await command(world, "volumes backup");
  await command(world, "volumes remove --yes shop_dumps");
  await world.destroy();
  ledger.rewind(rows);
  const forgotten = { deleteData: ["shop_data"] };
  const refusal = await world.upFails({ ...configOf(storage, compose), ...forgotten });
  const takeOver = advised(refusal, /takeOver` to (cluster-\w+)/);
  // An entry that was forgotten in the configuration does not give up the data in the bucket.
  const config = { ...configOf(storage, compose, { takeOver }), ...forgotten };
  await world.upFails(config);
  const log = await world.upFails(config);
  say(advised(log, /(services.db: waits for[^]*?no backup)/));
  assert.deepEqual(await containersOf(world, "shop_db"), []);
  await command(world, advised(log, /digitalocean-swarm (volumes restore.*)/).trim());
  await world.up(config);
  await ledger.check();
  await ledger.close();
  assert.match(await command(world, "volumes restore"), /shop_dumps is skipped, because you have deleted it/);
}
