/** Cases for the edits that move a mount, or that give data a second writer or an empty copy. */
import * as assert from "node:assert/strict";

import { command } from "../../clients/commands";
import { advised, DirectStack, THREE_NODES } from "../../clients/direct-stack";
import { must } from "../../faults/fault";
import { exported } from "../../fixtures/data";
import { Storage } from "../../fixtures/storage";
import { APPLICATION, mounting, onNode, sleeper } from "../../fixtures/workloads";
import { ofItsOwnCluster } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { workers } from "../cluster/configs";

const WRITE = "echo orders >/data/file";
const READ = "cat /data/file";
const GLOBAL = { mode: "global" };

const fileOf = (deploy: object, mount = "rows:/data", more: object = {}) => ({
  services: { db: mounting(mount, { deploy, ...more }) },
  volumes: { rows: null },
});

export function advisedLabel(log: string): object {
  return { [advised(log, /add the label `(\S+): /)]: advised(log, /add the label `\S+: (\S+)`/) };
}

export async function movedMount(stack: DirectStack): Promise<void> {
  await stack.deploy(fileOf({}));
  await stack.exec("db", WRITE);
  const moved = fileOf({}, "rows:/srv");
  assert.match(await stack.preview(moved), /would be refused: .* would no longer find it at that path/);
  const log = await stack.refuses(moved, /has data in \S+_rows at \/data, and would no longer find it/);

  await stack.deploy(fileOf({}, `rows:${advised(log, /mount \S+ at (\S+) again/)}`));
  await stack.deploy(fileOf({ labels: advisedLabel(log) }, "rows:/srv"));
  assert.equal(await stack.exec("db", "cat /srv/file"), "orders");

  // A revert needs no label.
  assert.match(await stack.deploy(fileOf({})), /returns to its earlier mount/);
  assert.equal(await stack.exec("db", READ), "orders");
}

export async function secondServer(stack: DirectStack): Promise<void> {
  await stack.deploy(fileOf({}));
  await stack.exec("db", WRITE);
  assert.match(await stack.preview(fileOf({ replicas: 2 })), /would be refused: .* may be a database/);
  const log = await stack.refuses(fileOf({ replicas: 2 }), /its 2 replicas write to the same files/);

  await stack.deploy(fileOf({ replicas: Number(advised(log, /Set `deploy.replicas: (\d)`/)) }));
  const withWeb = ({ services, volumes }: ReturnType<typeof fileOf>, VERSION: number) => ({
    services: { ...services, web: sleeper({ environment: { VERSION } }) },
    volumes,
  });
  await stack.deploy(withWeb(fileOf({ replicas: 2, labels: advisedLabel(log) }), 1));
  assert.deepEqual(await stack.execInAll("db", READ), ["orders", "orders"]);

  // Without the label, the running service is what earlier versions have deployed.
  const hotfix = await stack.deploy(withWeb(fileOf({ replicas: 2 }), 2));
  assert.match(hotfix, /warning: services.db: may be a database/);
  await command(stack.world, `rollback ${stack.name} --yes`);
  assert.equal(await stack.exec("web", "echo $VERSION"), "1");
  assert.deepEqual(await stack.execInAll("db", READ), ["orders", "orders"]);
}

export async function spreadReplicas(stack: DirectStack): Promise<void> {
  const labels = APPLICATION;
  const spread = { replicas: 2, labels, placement: { max_replicas_per_node: 1 } };
  await stack.deploy(fileOf({ labels, ...onNode("worker-1").deploy }));
  await stack.exec("db", WRITE);
  assert.match(await stack.preview(fileOf(spread)), /would be refused: .* spreads its replicas/);
  const log = await stack.refuses(fileOf(spread), /_rows is on worker-1.* Remove that setting/);

  await stack.deploy(fileOf({ replicas: 2, labels }));
  assert.deepEqual(await stack.execInAll("db", READ), ["orders", "orders"]);

  const cache = { [advised(log, /the label (\S+)=true/)]: "true" };
  await stack.deploy(fileOf({ ...spread, labels: cache }, "rows:/data", { environment: { VERSION: 1 } }));
  assert.equal(new Set((await stack.containers("db")).map(({ hostname }) => hostname)).size, 2);

  const hotfix = await stack.deploy(fileOf(spread, "rows:/data", { environment: { VERSION: 2 } }));
  assert.match(hotfix, /warning: services.db: `deploy.placement.max_replicas_per_node` spreads/);
}

export async function globalOnAnotherNode(stack: DirectStack): Promise<void> {
  await stack.deploy(fileOf(onNode("worker-1", GLOBAL).deploy));
  await stack.exec("db", WRITE);
  const log = await stack.refuses(
    fileOf(onNode("worker-0", GLOBAL).deploy),
    /is global, and starts on worker-0/,
  );

  const placement = { constraints: [advised(log, /the placement constraint `(.*?)`/)] };
  await stack.deploy(fileOf({ ...GLOBAL, placement }));
  assert.equal(await stack.exec("db", READ), "orders");
}

export const GLOBAL_SERVICES = ofItsOwnCluster(
  "volume rules: a global database is backed up and holds its node, and a log collector does not",
  world =>
    Storage.with(world, async storage => {
      const cluster = {
        ...THREE_NODES,
        cloudInit: storage.cloudInit(),
        volumeBackups: { ...storage.forVolumes, schedule: "2099-01-01", maxPauseSeconds: 300 },
      };
      await world.up(cluster);
      for (const node of world.nodes)
        await must(world, node, "systemctl stop digitalocean-swarm-first-backups.timer");
      await restoresGlobalDatabase(new DirectStack(world, "saved"));
      await removesNodeOfGlobalServices(world, cluster);
    }),
);

async function restoresGlobalDatabase(stack: DirectStack): Promise<void> {
  await stack.deploy(fileOf(onNode("worker-0", GLOBAL).deploy));
  await stack.exec("db", WRITE);
  await command(stack.world, "volumes backup");
  await stack.exec("db", "echo wiping >/data/file");
  await command(stack.world, `volumes restore ${stack.name}_rows --yes`);
  assert.equal(await stack.exec("db", READ), "orders");
}

/**
 * Removes the last of three nodes, which runs a global database and a log collector.
 * @param cluster - The configuration of the running cluster.
 */
async function removesNodeOfGlobalServices(world: World, cluster: object): Promise<void> {
  const stack = new DirectStack(world, "global");
  const collector = mounting(["positions:/data", "/var/log:/logs:ro"], { deploy: GLOBAL });
  const { services, volumes } = fileOf(GLOBAL);
  await stack.deploy({ services: { ...services, collector }, volumes: { ...volumes, positions: null } });
  await stack.execInAll("db", WRITE);

  const smaller = { ...cluster, workers: workers(1) };
  const log = await world.upFails(smaller);
  assert.match(log, /stays in the swarm, as it has data[^]*global_rows, of the service global_db/);
  assert.doesNotMatch(log, /global_positions/);
  const move = `volumes move global_rows worker-0 --from ${world.node("worker-1").hostname}`;
  assert.match(await command(world, move, 2), /belongs to the global service global_db/);

  const archive = await exported(world, advised(log, /digitalocean-swarm (volumes export .*?) >/));
  assert.ok(archive.includes("orders\n"));
  await world.eventually(90, "the database to run on each node again", async () =>
    assert.deepEqual(await stack.execInAll("db", READ), ["orders", "orders", "orders"]),
  );
  await world.up({ ...smaller, deleteData: [advised(log, /add (\S+) to the cluster's deleteData/)] });
  assert.deepEqual(await stack.execInAll("db", READ), ["orders", "orders"]);
}
