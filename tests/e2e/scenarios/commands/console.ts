import * as assert from "node:assert/strict";

import { ask, askToAct } from "../../clients/account-api";
import { command, pulumi } from "../../clients/commands";
import { settled } from "../../clients/swarm";
import { hasFile, inContainer, write } from "../../fixtures/data";
import { stacks, WITH_STACKS } from "../../fixtures/with-stacks";
import { keeper } from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers } from "../cluster/configs";

const cluster = (data: object = {}, pool: object = {}) => ({
  managers: managers(1),
  workers: { db: { count: 1, volumes: { data: { size: 1, ...data } }, ...pool } },
  ...stacks({ shop: { compose: { services: { db: keeper("/mnt/data") } } } }),
});
const REFRESH = { refresh: true };

/** Detaches the volume of db-0, and returns its id. */
async function detach(world: World): Promise<string> {
  const { volumes } = await ask<{ volumes: { id: string; name: string; droplet_ids: number[] }[] }>(
    world,
    "GET",
    "volumes",
  );
  const { id, droplet_ids: holders } = volumes.find(({ name }) => name.startsWith("swarm-")) ?? assert.fail();
  await askToAct(world, `volumes/${id}`, { type: "detach", droplet_id: holders[0] });
  return id;
}

const isWell = (world: World) =>
  world.eventually(120, "all to be well", () => command(world, "status").then());

/** Changes made in DigitalOcean's console are reported, and can be undone. */
export const CONSOLE: readonly Scenario[] = [
  {
    name: "console: a deleted or moved reserved IP, a deleted firewall and tag, and a detached or deleted block volume are reported and recovered",
    async run(world) {
      await world.use(WITH_STACKS);
      await world.up(cluster());
      await write(world, "shop_db");
      await reservedIpIsDeletedAndMoved(world);
      await tagIsRemoved(world, cluster());
      await firewallAndTagAreDeleted(world);
      await volumeIsDetached(world);
      await volumeIsDeleted(world);
    },
  },
];

async function reservedIpIsDeletedAndMoved(world: World): Promise<void> {
  const first = world.output("controlEndpoint");
  await ask(world, "DELETE", `reserved_ips/${first}`);
  const said = await command(world, "status", 1);
  assert.match(said, new RegExp(`One thing is wrong:\\s+the reserved IP ${first} of manager-0 was deleted`));
  assert.match(await world.upFails(cluster(), REFRESH), /Error retrieving reserved IP.*404/);
  await pulumi(world, ["refresh", "--yes", "--target", /--target '(\S+)'/.exec(said)?.[1] ?? ""]);
  assert.match(
    (await world.up(cluster())).log,
    /the reserved IP \S+ of manager-0 was deleted outside of Pulumi/,
  );
  await isWell(world);

  const second = world.output("controlEndpoint");
  const other = (await world.lab.droplets()).find(({ hostname }) => hostname.includes("-db-"));
  await askToAct(world, `reserved_ips/${second}`, { type: "assign", droplet_id: other?.id });
  assert.match(
    await command(world, "status", 1),
    /One thing is wrong:\s+the reserved IP \S+ of manager-0 leads to swarm-db-0/,
  );
  assert.match((await world.up(cluster(), REFRESH)).log, /was unassigned from manager-0 outside of Pulumi/);
  assert.equal(world.output("controlEndpoint"), second);
  await isWell(world);
  await hasFile(world, "shop_db");
}

async function tagIsRemoved(world: World, config: Parameters<World["up"]>[0]): Promise<void> {
  const tag = world.output("tag");
  const id = String((await world.lab.droplets()).at(-1)?.id);
  const hasTag = async () =>
    (await ask<{ droplet: { tags: string[] } }>(world, "GET", `droplets/${id}`)).droplet.tags.includes(tag);
  await ask(world, "DELETE", `tags/${tag}/resources`, {
    resources: [{ resource_id: id, resource_type: "droplet" }],
  });

  assert.match((await world.driver.preview(world.config(config))).log, /This `up` restores the tag/);
  assert.equal(await hasTag(), false);
  assert.match((await world.up(config)).log, /The tag was restored/);
  assert.equal(await hasTag(), true);
  await isWell(world);
}

async function firewallAndTagAreDeleted(world: World): Promise<void> {
  const [tag, nodes] = [world.output("tag"), world.nodes];
  await ask(world, "DELETE", `tags/${tag}`);
  await ask(world, "DELETE", `firewalls/${world.output("firewallId")}`);
  const untagged = /the tag \S+ was removed from \S*manager-0\S*, \S*db-0/;
  const said = await command(world, "status", 1);
  const { log } = await world.up(cluster(), REFRESH);
  for (const text of [said, log]) {
    assert.match(text, untagged);
    assert.match(text, /the firewall (\S+ )?was deleted/);
  }
  assert.deepEqual([world.output("tag"), world.nodes], [tag, nodes]);
  await isWell(world);
  await world.unchanged(cluster());
}

async function volumeIsDetached(world: World): Promise<void> {
  await detach(world);
  const detached = /the block volume db-0-data was detached from db-0/;
  assert.match(await world.upFails(cluster(), REFRESH), detached);
  // The refresh has taken the volume from the droplet's state.
  assert.match(await command(world, "status", 1), detached);
  const [, id, droplet] = /volume-action attach (\S+) (\d+)/.exec(await world.upFails(cluster())) ?? [];
  await askToAct(world, `volumes/${id}`, { type: "attach", droplet_id: Number(droplet) });
  await askToAct(world, `droplets/${droplet}`, { type: "reboot" });
  await settled(world);
  await isWell(world);
  await world.up(cluster(), REFRESH);
  await hasFile(world, "shop_db");
}

/** The first time, the volume is restored from a snapshot. The second time, an empty volume replaces it. */
async function volumeIsDeleted(world: World): Promise<void> {
  const id = await detach(world);
  const { snapshot } = await ask<{ snapshot: { id: string } }>(world, "POST", `volumes/${id}/snapshots`, {
    name: "nightly",
  });
  await ask(world, "DELETE", `volumes/${id}`);
  const deleted = /the block volume db-0-data of db-0 was deleted/;
  assert.match(await world.upFails(cluster(), REFRESH), deleted);
  assert.match(await command(world, "status", 1), deleted);
  const restored = { snapshot: snapshot.id };
  assert.match(await world.upFails(cluster(restored), REFRESH), /only with a new droplet/);
  await world.up(cluster(restored, { revision: "r2" }), REFRESH);
  await hasFile(world, "shop_db");
  await world.unchanged(cluster({}, { revision: "r2" }));

  await ask(world, "DELETE", `volumes/${await detach(world)}`);
  const empty = { ...cluster({}, { revision: "r3" }), deleteData: ["db-0-data"] };
  assert.match(await world.upFails(empty), deleted);
  await world.up(empty, REFRESH);
  assert.equal(await inContainer(world, "shop_db", "ls /data"), "lost+found");
}
