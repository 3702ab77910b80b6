/** Restores of data that belongs together, on a manager and a worker with a block volume. */
import * as assert from "node:assert/strict";

import { command } from "../../clients/commands";
import { advised, DirectStack } from "../../clients/direct-stack";
import { must } from "../../faults/fault";
import { withHeartbeat } from "../../fixtures/heartbeat";
import { loadImage } from "../../fixtures/public-images/images";
import { Storage } from "../../fixtures/storage";
import { withStacks } from "../../fixtures/with-stacks";
import { mounting, onNode, postgres, script, sql } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";
import { restoresBesideAbandonedCopy } from "./abandoned-copies";

export const VOLUME_RESTORES = withStacks(
  "volume backups: a restore leaves a consistent application, and an idle cluster rarely reads the bucket",
  world =>
    Storage.with(world, storage =>
      withHeartbeat(world, async url => {
        const cluster = {
          managers: managers(1),
          workers: workers(1, { volumes: { data: { size: 1 } } }),
          cloudInit: storage.cloudInit("mkdir -p /srv/files /srv/site/db"),
          volumeBackups: { ...storage.forVolumes, schedule: "2099-01-01", maxPauseSeconds: 300 },
          alerts: { url },
        };
        await world.up(cluster);
        for (const node of world.nodes)
          await must(world, node, "systemctl stop digitalocean-swarm-first-backups.timer");
        await deletions(new DirectStack(world, "notes"), storage);
        await paths(new DirectStack(world, "paths"));
        await nested(new DirectStack(world, "nested"));
        await twoVolumes(new DirectStack(world, "shop"));
        await idle(world, storage);
        await restoresBesideAbandonedCopy(new DirectStack(world, "again"), (...deleteData) =>
          world.up({ ...cluster, deleteData }),
        );
      }),
    ),
);

/** Does what a timer of each node does next, the manager's first. */
async function tick(world: World, timer = "first-backups", nodes = world.nodes): Promise<void> {
  const unit = `digitalocean-swarm-${timer}`;
  // systemd limits how often a unit starts, until it is reset.
  for (const node of nodes)
    await must(world, node, `systemctl reset-failed ${unit}; systemctl start ${unit}`);
}

async function deletions(stack: DirectStack, storage: Storage): Promise<void> {
  const { world } = stack;
  const file = (volume = "data", more: object = {}) => ({
    services: { db: mounting(`${volume}:/data`), ...more },
    volumes: { [volume]: null, added: null },
  });
  const broken = { web: script("exit 1") };
  await stack.fails(file("data", broken), { rollback: false });
  await tick(world);
  assert.match(await command(world, "volumes backups"), /No backup/);
  await stack.deploy(file());
  await stack.exec("db", "head -c 1000000 /dev/urandom >/data/file");
  await tick(world);
  const first = advised(await command(world, "volumes"), /notes_data .* (\S+Z)/);
  await stack.exec("db", "echo wiped >/data/file");
  assert.match(await command(world, "volumes backup"), /has shrunk/);
  assert.match(await command(world, "volumes restore notes_data", 2), new RegExp(`shrank .* --at ${first}`));

  storage.fault = "hangs";
  await stack.deploy(file("data", { web: mounting([]) }));
  await stack.refuses(file("data", { web: mounting("added:/data") }), /notes_added would start empty/);
  await stack.deploy({ services: { web: mounting([]) } });
  assert.match(await command(world, "volumes remove --yes notes_data"), /is removed/);
  storage.fault = undefined;
  assert.match(await command(world, "volumes restore"), /notes_data is skipped, because you have deleted it/);
  await stack.deploy(file());
  assert.equal(await stack.exec("db", "ls /data"), "");
}

async function paths(stack: DirectStack): Promise<void> {
  const { world } = stack;
  const global = onNode("manager-0", { mode: "global" });
  await must(world, world.node("worker-0"), "mkdir /mnt/data/files");
  const services = {
    files: mounting("/srv/files:/data", onNode("manager-0")),
    reader: mounting("/srv/files:/data:ro", global),
    agent: mounting(["agent:/data", "/var/log:/logs:ro"], global),
    block: mounting("/mnt/data/files:/data"),
  };
  const file = { services, volumes: { agent: null } };
  assert.match(await stack.deploy(file), /paths_agent is not backed up/);
  assert.match(await command(world, "volumes"), /paths_agent .* not backed up/);
  // The sparse file is longer than the block volume.
  await stack.exec("block", "echo one >/data/file; truncate -s 1500M /data/sparse");
  await stack.exec("files", "echo one >/data/file");
  await tick(world);
  for (const service of ["files", "block"]) await stack.exec(service, "echo two >/data/file");
  const log = await command(world, "volumes restore /srv/files/ /mnt/data/files --yes");
  say(log);
  for (const service of ["files", "reader", "block"])
    assert.equal(await stack.exec(service, "cat /data/file"), "one");
  assert.doesNotMatch(await stack.state(), /held/);
  await removeKept(world, log);
  assert.equal(await world.onControl("ls /srv"), "files\nsite");
}

/** Follows the advice to delete the former files. */
async function removeKept(world: World, log: string): Promise<void> {
  for (const [, line = ""] of log.matchAll(/digitalocean-swarm ((?:volumes remove|ssh) [^&\n]*[^&\s])/g))
    await command(world, line.replace("remove", "remove --yes").replaceAll("'", ""));
}

async function nested(stack: DirectStack): Promise<void> {
  const { world } = stack;
  const services = {
    outer: mounting("/srv/site:/data", onNode("worker-0")),
    inner: mounting("/srv/site/db:/data", onNode("worker-0")),
  };
  const write = (text: string) => stack.exec("outer", `echo ${text} | tee /data/file /data/db/file`);
  const restores = async (names: string, outer: string, inner: string) => {
    const log = await command(world, `volumes restore ${names}`.trim());
    assert.equal(
      await stack.exec("outer", "cd /data; echo * $(cat file db/file)"),
      `db file ${outer} ${inner}`,
    );
    assert.equal(await stack.exec("inner", "cat /data/file"), inner);
    await removeKept(world, log);
    await write("new");
    return log;
  };
  await stack.deploy({ services });
  await write("old");
  await tick(world);
  await write("new");
  assert.match(
    await restores("/srv/site --yes", "old", "new"),
    /\/srv\/site\/db, which will not be restored/,
  );
  await restores("/srv/site/db --yes", "new", "old");
  await restores("/srv/site /srv/site/db --yes", "old", "old");

  // The services then wait, as they do after the loss of their node.
  const lose = async () => {
    const labels = ["/srv/site", "/srv/site/db"].map(
      path => `--label-rm digitalocean-swarm.data.hex.${Buffer.from(path).toString("hex")}`,
    );
    await world.onControl(`docker node update ${labels.join(" ")} ${world.node("worker-0").nodeId}`);
    await world.eventually(60, "the services to stop", async () =>
      assert.deepEqual(await stack.containers("(outer|inner)"), []),
    );
    await must(world, world.node("worker-0"), "rm -r /srv/site");
  };
  await lose();
  assert.doesNotMatch(await restores("", "old", "old"), /former files/);
  await lose();
  await command(world, "volumes restore /srv/site");
  await restores("/srv/site/db --yes", "old", "old");
}

async function twoVolumes(stack: DirectStack): Promise<void> {
  const { world } = stack;
  await loadImage(world, "postgres", "17", [world.node("manager-0")]);
  const services = {
    db: postgres("postgres:17", "manager-0", {
      environment: { POSTGRES_PASSWORD: "of-the-lab" },
      volumes: ["rows:/var/lib/postgresql/data", "space:/space"],
    }),
    migrate: mounting([], { command: "echo migrated" }),
  };
  const file = { services, volumes: { rows: null, space: null } };
  const add =
    "INSERT INTO orders SELECT FROM generate_series(1, 1000); INSERT INTO items SELECT FROM generate_series(1, 1000); CHECKPOINT";
  await stack.deploy(file);
  await stack.exec("db", "chown postgres /space");
  await sql(stack, "CREATE TABLESPACE space LOCATION '/space'");
  await sql(
    stack,
    `CREATE TABLE orders (id serial); CREATE TABLE items (id serial PRIMARY KEY) TABLESPACE space; ${add}`,
  );
  await command(world, "volumes backup");
  await sql(stack, add);
  const question = await command(world, "volumes restore shop_rows", 2);
  const log = await command(
    world,
    `${advised(question, /shop_space, which will not be restored.*`digitalocean-swarm (.*)`/)} --yes`,
  );
  say(`${question}\n${log}`);
  assert.equal(log.match(/stopping shop_db/g)?.length, 1);
  await world.eventually(120, "the restored rows", async () =>
    assert.equal(await sql(stack, "SELECT count(*) FROM orders UNION SELECT count(*) FROM items"), "1000"),
  );
  assert.equal(await command(world, advised(log, /digitalocean-swarm (run \S+)/)), "migrated");
  assert.match(await command(world, "run shop_db", 2), /is a service, so add a command.* shop_migrate/);
  const runs = () => world.onControl("docker service ps --quiet shop_migrate");
  const before = await runs();
  await stack.deploy(file);
  assert.equal(await runs(), before);
  await removeKept(world, log);
}

async function idle(world: World, storage: Storage): Promise<void> {
  const minute = () => tick(world, "minute", [world.node("manager-0")]).then(() => tick(world));
  await command(world, "volumes backup");
  await minute();
  const before = storage.requests;
  for (let i = 0; i < 5; i++) await minute();
  assert.equal(storage.requests, before);
  await command(world, "status");
  assert.ok(storage.requests > before + 5);
}
