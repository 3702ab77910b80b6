/** Block volumes that are full, grown in the control panel or restored, and the advice for them. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import { ask, askToAct } from "../../clients/account-api";
import { command, pulumi } from "../../clients/commands";
import { advised, DirectStack } from "../../clients/direct-stack";
import { must } from "../../faults/fault";
import { loadImage } from "../../fixtures/public-images/images";
import { runTables } from "../../fixtures/status-cases";
import { addOrder, orders, postgres } from "../../fixtures/workloads";
import { ofItsOwnCluster } from "../../runner/scenario";
import type { World } from "../../runner/world";

interface Volume {
  readonly id: string;
  readonly name: string;
  readonly size_gigabytes: number;
  readonly droplet_ids: readonly number[];
}

/** A cluster with two nodes in the pool `db`, and with an `existing` XFS volume in the pool `files`. */
interface Cluster {
  readonly world: World;
  readonly existing: string;
  /** The `revision` of db-1. */
  revision?: string;
}

const REFRESH = { refresh: true };
const LEGACY_DIFF = { PULUMI_ENABLE_LEGACY_REFRESH_DIFF: "true" };

const CASES = {
  "xfs-at-boot": xfsAtBoot,
  "full-existing-volume": fullExistingVolume,
  "mount-point-database": mountPointDatabase,
  "restore-in-pool": restoreInPool,
  "grown-in-console": grownInConsole,
};

export const GROWN_AND_RESTORED = ofItsOwnCluster(
  "data: a grown or restored block volume blocks nothing, and advice fits the storage",
  async world => {
    const existing = await world.selection.once("volume", () => createGrownXfsVolume(world));
    const cluster: Cluster = { world, existing };
    await world.up(configOf(cluster));

    await runTables(cluster, { volumes: CASES });
    await world.destroy();
    await world.lab.removeLeftovers();
  },
);

/** @param data - Replaces settings of the volume `data` of the pool `db`. */
function configOf({ existing, revision }: Cluster, data: object = {}, otherVolumes: object = {}) {
  const volumes = { data: { size: 1, docker: true, ...data }, ...otherVolumes };
  return {
    managers: { count: 1 },
    workers: {
      db: { count: 2, volumes, ...(revision && { nodes: { 1: { revision } } }) },
      files: { count: 1, volumes: { data: { existing } } },
    },
  };
}

/** Creates a volume of 2 GiB with a file system of 1 GiB, and returns the volume's ID. */
async function createGrownXfsVolume(world: World): Promise<string> {
  const settings = { name: "uploads", region: "fra1", size_gigabytes: 1, filesystem_type: "xfs" };
  const { volume } = await ask<{ volume: Volume }>(world, "POST", "volumes", settings);
  await resize(world, volume.id, 2);
  return volume.id;
}

const resize = (world: World, id: string, gib: number) =>
  askToAct(world, `volumes/${id}`, { type: "resize", size_gigabytes: gib });

/** Returns a volume of the cluster by its short name, such as `db-0-data`. */
async function volumeOf(world: World, name: string): Promise<Volume> {
  const { volumes } = await ask<{ volumes: Volume[] }>(world, "GET", "volumes");
  return volumes.find(volume => volume.name.startsWith(`swarm-${name}-`)) ?? assert.fail(`no ${name}`);
}

const sizesOf = (world: World, volume: string) =>
  Promise.all([0, 1].map(async node => (await volumeOf(world, `db-${node}-${volume}`)).size_gigabytes));

async function takeSnapshot(world: World, { id }: Volume): Promise<string> {
  const body = { name: "nightly" };
  return (await ask<{ snapshot: { id: string } }>(world, "POST", `volumes/${id}/snapshots`, body)).snapshot
    .id;
}

/** Returns a column of `df` for a node's block volume, in MiB. */
async function mibOf(world: World, node: string, column: "size" | "avail"): Promise<number> {
  return Number(await must(world, world.node(node), `df -m --output=${column} /mnt/data | tail -n 1`));
}

/** Runs the `ssh` command in some advice. */
const followSsh = (world: World, advice: string) =>
  command(world, advised(advice, /digitalocean-swarm (ssh [^`\n]+)/).replaceAll("'", ""));

async function xfsAtBoot({ world }: Cluster): Promise<void> {
  const size = await mibOf(world, "files-0", "size");
  assert.ok(size > 1500, `the file system has ${size} MiB`);
}

async function fullExistingVolume({ world, existing }: Cluster): Promise<void> {
  const free = await mibOf(world, "files-0", "avail");
  await must(world, world.node("files-0"), `fallocate --length ${free - 50}M /mnt/data/filler`);
  assert.match(
    await command(world, "status", 1),
    /uploads must grow beyond 2 GiB.*`existing` volume, resize it/s,
  );

  await resize(world, existing, 3);
  const advice = await command(world, "status", 1);
  assert.match(advice, /The block volume uploads already has 3 GiB/);
  await followSsh(world, advice);
  await command(world, "status");
}

async function mountPointDatabase({ world }: Cluster): Promise<void> {
  await loadImage(world, "postgres", "17", [world.node("db-0")]);
  const stack = new DirectStack(world, "pg");
  const file = (folder: string) => ({
    services: {
      db: postgres("postgres:17", "db-0", {
        environment: { POSTGRES_PASSWORD: "made-up" },
        volumes: [`${folder}:/var/lib/postgresql/data`],
      }),
    },
  });

  const log = await stack.fails(file("/mnt/data"));
  assert.doesNotMatch(log, /volumes remove/);
  assert.match(log, /\/mnt\/data is the mount point of a block volume.* Do not empty it/);

  await followSsh(world, log);
  await stack.deploy(file(advised(log, /mkdir -p (\S+)'/)));
  await addOrder(stack);
  assert.equal(await orders(stack), "book");
}

async function restoreInPool(cluster: Cluster): Promise<void> {
  const { world } = cluster;
  const nodes = ["db-0", "db-1"];
  for (const node of nodes) await must(world, world.node(node), `echo ${node} >/mnt/data/note; sync`);
  const volume = await volumeOf(world, "db-1-data");
  const snapshot = await takeSnapshot(world, volume);
  await askToAct(world, `volumes/${volume.id}`, { type: "detach", droplet_id: volume.droplet_ids[0] });
  await ask(world, "DELETE", `volumes/${volume.id}`);

  cluster.revision = "restored";
  await world.up(configOf(cluster, { snapshot }), REFRESH);
  for (const node of nodes) assert.equal(await must(world, world.node(node), "cat /mnt/data/note"), node);
  await world.unchanged(configOf(cluster, { snapshot }));
}

/** Only the volume of db-0 is grown by hand, so the same updates must still resize the volume of db-1. */
async function grownInConsole(cluster: Cluster): Promise<void> {
  const { world } = cluster;
  const grown = await volumeOf(world, "db-0-data");
  await resize(world, grown.id, 3);

  // Until the refresh, Pulumi's state has 1 GiB.
  const planned = {
    env: { PULUMI_EXPERIMENTAL: "true" },
    flags: { plan: path.join(world.dir, "plan.json") },
  };
  await world.driver.preview(world.config(configOf(cluster, { size: 2 })), planned);
  await world.up(configOf(cluster, { size: 2 }), planned);
  assert.deepEqual(await sizesOf(world, "data"), [3, 2]);
  await pulumi(world, ["preview", "--refresh"], LEGACY_DIFF);
  await world.up(configOf(cluster, { size: 3 }));
  assert.deepEqual(await sizesOf(world, "data"), [3, 3]);

  const target = advised(await command(world, "status"), /grown from 1 to 3 GiB.*--target '(\S+)'/s);
  await pulumi(world, ["refresh", "--yes", "--target", target], LEGACY_DIFF);
  await pulumi(world, ["preview", "--refresh"]);
  assert.doesNotMatch(await command(world, "status"), /was grown/);

  const copy = { size: 1, snapshot: await takeSnapshot(world, grown) };
  await world.up(configOf(cluster, { size: 1 }, { copy }), REFRESH);
  assert.deepEqual(await sizesOf(world, "copy"), [3, 3]);
  await world.unchanged(configOf(cluster, { size: 1 }, { copy }));

  await world.up(configOf(cluster, { size: 4 }, { copy }));
  assert.deepEqual(await sizesOf(world, "data"), [4, 4]);
}
