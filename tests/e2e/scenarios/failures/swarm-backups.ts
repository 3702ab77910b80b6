import * as assert from "node:assert/strict";

import { swarm } from "../../clients/commands";
import { lose, members, settled, wellFormed } from "../../clients/swarm";
import { versions } from "../../fixtures/prepared-droplet";
import { underLoad } from "../../fixtures/service";
import { ageKey, Storage } from "../../fixtures/storage";
import type { Scenario } from "../../runner/scenario";
import type { OutputNode, World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";
import { SWARM_RESTORES } from "./swarm-restores";

const LABEL = "digitalocean-swarm.backup";
const UNIT = "digitalocean-swarm-backup.service";

/** Backups of the swarm's state, to a real S3 server. */
export const BACKUPS: readonly Scenario[] = [
  {
    name: "backups: a storage outage is reported; backups are taken on schedule; a swarm that has lost all managers is restored",
    async run(world) {
      // Nodes get age from the lab's cache of Debian's packages.
      await versions(world);
      const storage = await Storage.ready(world);
      await storage.start();
      try {
        const base = { managers: managers(3), workers: workers(2), cloudInit: storage.cloudInit() };
        await storageDown(world, storage, base);
        await restored(world, storage, base);
      } finally {
        await storage.stop();
      }
    },
  },
  SWARM_RESTORES,
];

async function restored(world: World, storage: Storage, base: object): Promise<void> {
  const config = { ...base, backup: { ...storage.options, schedule: "*:*:00/15" } };
  await world.up(config);
  const clusterId = world.output("clusterId");
  const load = await underLoad(world);
  await world.onControl("docker secret create the-secret -", "kept");
  await backupSince(world, storage);
  await backupSince(world, storage);
  await load.check();
  await noted(world, storage);

  await lose(world, "manager-0", "manager-1", "manager-2");
  const again = (identity: string) => ({
    ...config,
    swarm: { generation: 1 },
    backup: { ...config.backup, restore: { identity } },
  });
  const refused = await world.upFails(again((await ageKey()).identity), { refresh: true });
  assert.match(refused, /could not be decrypted: .*no identity matched/);
  await world.up(again(storage.key.identity));
  assert.equal(world.output("clusterId"), clusterId);
  assert.match(await world.onControl("docker service ls --format '{{.Name}}'"), /^web$/m);
  assert.match(await world.onControl("docker secret ls --format '{{.Name}}'"), /^the-secret$/m);
  await settled(world);
  await wellFormed(world, clusterId);
  await world.eventually(90, "the service to have its replicas again", async () =>
    assert.equal(await world.onControl("docker service ls --format '{{.Replicas}}'"), "2/2 (max 1 per node)"),
  );
  // The restored swarm is like any other: `restore` can be removed, and it takes backups of its own.
  const next = { ...config, swarm: { generation: 1 } };
  await world.unchanged(next);
  await backupSince(world, storage);

  await storage.stop();
  await world.eventually(120, "status to miss backups", async () =>
    assert.match((await swarm(world, ["status"])).stdout, /^ {2}the last two scheduled backups were missed/m),
  );
}

async function storageDown(world: World, storage: Storage, base: object): Promise<void> {
  const config = { ...base, backup: { ...storage.options, schedule: "yearly" } };
  await world.up(config);
  const taker = await chosen(world);
  const take = () => world.inside(taker, `systemctl start ${UNIT}`);
  await storage.stop();
  assert.notEqual((await take()).code, 0);
  const { stdout } = await world.inside(taker, `journalctl --unit ${UNIT} --output cat`);
  assert.match(stdout, /error: the storage at \S+ refused PUT \S+, or did not answer: .*refused/);
  assert.equal((await world.inside(taker, "systemctl is-failed " + UNIT)).stdout.trim(), "failed");
  assert.deepEqual(await notes(world), []);
  await storage.start();
  const { code, stderr } = await take();
  assert.equal(code, 0, stderr);
  assert.equal((await storage.backups()).length, 1);
  await noted(world, storage);
  await world.up({ ...base });
  assert.equal((await world.inside(taker, "find /etc -path '*digitalocean-swarm*backup*'")).stdout, "");
}

/** Waits for a backup that was begun after this call. */
async function backupSince(world: World, storage: Storage): Promise<void> {
  const now = new Date().toISOString().replace(/[-:]|\.\d+/g, "");
  await world.eventually(60, "another backup", async () =>
    assert.ok((await storage.backups()).some(name => name > now)),
  );
}

/** Returns the notes about backups in the nodes' labels. */
async function notes(world: World): Promise<string[]> {
  return (await members(world)).flatMap(({ labels }) => labels[LABEL] ?? []);
}

/** Asserts that the newest backup is noted in the swarm. */
async function noted(world: World, storage: Storage): Promise<void> {
  await world.eventually(30, "the backup to be noted", async () => {
    const newest = (await storage.backups()).at(-1);
    const times = (await notes(world)).map(time => time.replace(/[-:]/g, ""));
    assert.ok(
      times.some(time => newest?.startsWith(time)),
      `${newest} was not taken at ${times.join(", ")}`,
    );
  });
}

/** Returns the manager that takes the next backup. */
async function chosen(world: World): Promise<OutputNode> {
  const followers = await world.onControl(
    "docker node ls --filter role=manager --format '{{.ManagerStatus}} {{.ID}}' | grep Reachable | sort",
  );
  const id = followers.split("\n")[0]?.split(" ")[1];
  const found = world.nodes.find(({ nodeId }) => nodeId === id);
  assert.ok(found, followers);
  return found;
}
