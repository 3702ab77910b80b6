/** What the README promises for daily work. Each part leaves a working site, and needs no earlier part. */
import * as assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import * as path from "node:path";

import { quote } from "../../../components/common/quote";
import { must } from "../faults/fault";
import { containerOf } from "../fixtures/data";
import type { OutputNode } from "../runner/world";
import type { Shop } from "./shop";

export const DAILY_WORK = { outputs, env, release, broken, hold, logs, restore, alerts };

/** Another Pulumi project reads the cluster's outputs through a StackReference, and logs in with them. */
async function outputs({ world, reader }: Shop): Promise<void> {
  const printed = await reader.run(`
    consumer=$(mktemp -d ~/consumer-XXXX)
    cp -R ${quote(path.join(__dirname, "consumer"))}/. $consumer && ln -s "$PWD/node_modules" $consumer && cd $consumer
    { pulumi stack select --create dev && pulumi up --yes --skip-preview; } >&2
    pulumi stack output --json --show-secrets`);
  const consumed = JSON.parse(printed) as {
    listedNodeIds: string;
    managers: OutputNode[];
    workers: OutputNode[];
    workerToken: string;
  };

  const nodes = [...consumed.managers, ...consumed.workers];
  assert.deepEqual(
    nodes.map(({ name }) => name),
    ["manager-0", "worker-0"],
  );
  assert.deepEqual(
    consumed.listedNodeIds.trim().split("\n").sort(),
    nodes.map(({ nodeId }) => nodeId).sort(),
  );
  assert.equal(consumed.workerToken, await world.onControl("docker swarm join-token --quiet worker"));
}

/** `env set` encrypts a value, and `deploy` brings the value to the service. */
async function env(shop: Shop): Promise<void> {
  const secret = randomBytes(12).toString("hex");
  const printed = (await shop.swarm(`env set GREETING <<<${secret}`)) + (await shop.swarm("deploy --yes"));

  assert.equal((await shop.page()).greeting, secret);
  const stored = await shop.reader.run("cat Pulumi.prod.yaml && pulumi stack export");
  assert.ok(!(printed + stored).includes(secret), "the new value is printed or stored in clear");
}

/** `deploy` asks in a terminal, builds the image, and serves the new version over HTTPS. */
async function release(shop: Shop): Promise<void> {
  const before = await shop.tasks("shop_db");
  const version = await shop.editSource("good");

  const screen = await shop.reader.paste("digitalocean-swarm deploy");
  assert.match(screen, /web[^]*yes\/no[^]*Release \d+ is live:\s+https:\/\/shop\.example\.org/);
  assert.equal((await shop.page()).version, version);
  assert.deepEqual(await shop.tasks("shop_db"), before);
}

/** The new version runs and listens, so only the check of its URL can fail the release. */
async function broken(shop: Shop): Promise<void> {
  const { version } = await shop.page();
  await shop.editSource("broken");

  const printed = await shop.swarm("deploy --yes", 1);
  assert.match(printed, /responds with 500/);
  assert.match(printed, /rolled back/);
  assert.equal((await shop.page()).version, version);
}

/** `rollback` restores the previous version. A deployment keeps that version until the source is fixed. */
async function hold(shop: Shop): Promise<void> {
  const { version: previous } = await shop.page();
  await shop.release();

  await shop.swarm("rollback shop --yes");
  assert.equal((await shop.page()).version, previous);

  const migrations = await shop.tasks("shop_migrate");
  const greeting = randomBytes(12).toString("hex");
  await shop.swarm(`env set GREETING <<<${greeting}`);
  await shop.swarm("deploy --yes");
  assert.deepEqual(await shop.page(), { version: previous, greeting });
  assert.deepEqual(await shop.tasks("shop_migrate"), migrations);

  const fixed = await shop.release();
  assert.equal((await shop.page()).version, fixed);
}

/** The last release has started the first tasks. Their lines remain after Docker has deleted their containers. */
async function logs(shop: Shop): Promise<void> {
  const { world } = shop;
  if ((await shop.page()).version === "first") await shop.release();
  for (const node of world.nodes) await must(world, node, "docker container prune --force");

  assert.doesNotMatch(await shop.swarm("logs web"), /version first has started/);
  assert.match(await shop.swarm("logs web --since 7d"), /version first has started/);
}

/** The timer's unit takes a backup. `volumes restore` then brings back a table that was dropped afterwards. */
async function restore(shop: Shop): Promise<void> {
  const { world } = shop;
  const title = randomBytes(6).toString("hex");
  await shop.sql(`DROP TABLE IF EXISTS books; CREATE TABLE books AS SELECT '${title}' AS title`);
  for (const node of world.nodes)
    await must(world, node, "systemctl start digitalocean-swarm-volume-backups");
  await shop.sql("DROP TABLE books");

  await shop.swarm("volumes restore shop_data --yes");
  await containerOf(world, "shop_db");
  await world.eventually(60, "the restored table", async () =>
    assert.equal(await shop.sql("TABLE books"), title),
  );
}

/** After all of that, neither `status` nor the alerts find a problem. */
async function alerts(shop: Shop): Promise<void> {
  await shop.swarm("status");

  const since = Date.now();
  await shop.world.onControl("systemctl start digitalocean-swarm-minute.service");
  const pings = shop.surroundings.pings.filter(({ time }) => time >= since);
  assert.match(pings.at(-1)?.body ?? "no heartbeat has arrived", /^Nothing is wrong/);
}
