/** The procedures of docs/recovery.md, mostly on one droplet with PostgreSQL. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import { programFor, releasedProgram } from "../../../upgrade/released-program";
import { command } from "../../clients/commands";
import { Ledger } from "../../clients/ledger";
import { lose } from "../../clients/swarm";
import { type Config, damage, engineSays, nextGeneration, powerOff, powerOn } from "../../faults/disaster";
import { must } from "../../faults/fault";
import { AppStack } from "../../fixtures/app-stack";
import { containersOf, exported, hasFile, inContainer, on, write } from "../../fixtures/data";
import { awaiting, provide } from "../../fixtures/public-images/images";
import { Storage } from "../../fixtures/storage";
import { stacks, WITH_STACKS } from "../../fixtures/with-stacks";
import { keeper } from "../../fixtures/workloads";
import { needsRelease, type Scenario } from "../../runner/scenario";
import { failing, type OutputNode, type World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const postgres = {
  image: "postgres:17",
  environment: { POSTGRES_PASSWORD: "of-the-lab" },
  volumes: ["./data:/var/lib/postgresql/data"],
};
const store = (services: object = {}, volumes: object = {}) =>
  stacks({ store: { compose: { services: { postgres, ...services }, volumes } } });
const ONE = { managers: managers(1), workers: {}, cloudInit: awaiting("postgres:17"), ...store() };
/** A replacement cannot join a dead manager, so the wait for that is kept short. */
const HASTY = { ...ONE, timeouts: { join: 15 } };
const REPLACE = { replace: ["swarm-manager-0"] };
const REFRESH = { refresh: true };
const WAITS = /services.postgres: waits for store_data/;
const OFF = /the droplet of manager-0, \S+, is powered off\.\s+Its data is still on its disk/;

/** Creates the cluster, and a client that writes to any PostgreSQL that starts on any droplet. */
async function begin(world: World, config: Config, program = WITH_STACKS): Promise<[Ledger, OutputNode]> {
  await provide(world, "postgres", "17");
  await world.use(WITH_STACKS);
  await world.upgrade(program, config);
  const ledger = new Ledger(world);
  await ledger.open(4000);
  await ledger.check();
  return [ledger, world.node("manager-0")];
}

/** Asserts that `status` and `doctor` name a situation, and that `status` blames nothing else. */
async function diagnosed(world: World, situation: RegExp, status: number): Promise<void> {
  const printed = await command(world, "status", status);
  assert.match(printed.split("One thing is wrong:")[1] ?? assert.fail(printed), situation);
  assert.match(await command(world, "doctor --address 198.18.0.1", 1), situation);
}

/** Returns the `volumes export` or `volumes import` that an error advises. */
const advised = (log: string, verb: string): string =>
  new RegExp(`digitalocean-swarm (volumes ${verb} .*) [<>]data.tar`).exec(log)?.[1] ?? assert.fail(log);

/** Follows the errors of a new swarm whose predecessor's droplet still has the data, until that droplet is deleted. */
async function rescue(
  world: World,
  ledger: Ledger,
  old: OutputNode,
  config: Config,
  revive: () => Promise<unknown>,
): Promise<void> {
  const exists = async () => (await world.lab.droplets()).some(({ hostname }) => hostname === old.hostname);
  const log = await world.upFails(config);
  assert.match(log, WAITS);
  assert.ok(await exists());
  await revive();
  const rows = await ledger.check();
  const input = await exported(world, advised(log, "export").replace("DROPLET", old.hostname));
  // The export has resumed the old database.
  await ledger.check();
  await powerOff(world, [old]);
  ledger.rewind(rows);
  await command(world, advised(log, "import"), 0, { input });
  for (const attempt of [
    () => command(world, "deploy --yes", 1),
    () => world.upFails(config),
    () => world.upFails(config, REFRESH),
  ]) {
    assert.match(await attempt(), new RegExp(`add ${old.hostname} to the cluster's deleteData`));
    assert.ok(await exists());
  }
  await ledger.check();
  const permitted = { ...config, deleteData: [old.hostname] };
  assert.doesNotMatch((await world.up(permitted)).log, /no node has such data/);
  assert.ok(!(await exists()));
  await world.unchanged(permitted);
  await ledger.check();
}

const DELETED: Scenario = {
  name: "recovery: the only droplet is deleted, and stacks of two projects wait for their data",
  async run(world) {
    const [ledger] = await begin(world, HASTY);
    const app = new AppStack(world);
    const file = (more: object = {}) => ({
      services: { db: keeper("rows"), ...more },
      volumes: { rows: null, added: null },
    });
    await app.up(file());
    const rows = await ledger.check();
    const input = await exported(world, "volumes export --stop store_data");
    await lose(world, "manager-0");
    ledger.rewind(rows);
    const deleted =
      /the droplet of manager-0 was deleted\.?\s+No manager is left.* raise swarm.generation by one/;
    await diagnosed(world, deleted, 2);
    assert.match(await world.upFails(HASTY), deleted);
    const next = nextGeneration(HASTY);
    assert.match(await world.upFails(next), /still in Pulumi's state. Run `pulumi up --refresh`/);
    assert.deepEqual(await world.lab.droplets(), []);

    const log = await world.upFails(next, REFRESH);
    assert.match(log, WAITS);
    assert.match(
      await command(world, "status", 1),
      /the stack store is in Pulumi's state, but has no service/,
    );
    await command(world, advised(log, "import"), 0, { input });
    await command(world, "deploy --yes");
    await ledger.check();
    await world.unchanged(next);

    // The volume `added` has never had data, although a failed deployment has recorded it.
    const grown = file({ other: keeper("added") });
    for (const compose of [file(), grown]) assert.match(await app.upFails(compose), /waits for shop_rows/);
    assert.deepEqual(await containersOf(world, "shop_db"), []);
    await world.up({ ...next, deleteData: ["shop_rows"] });
    assert.match((await app.up(grown)).log, /shop_rows is listed in deleteData, so it starts empty/);
    assert.equal(await inContainer(world, "shop_db", "ls /data"), "");
    assert.equal((await app.up(grown)).changes.replace, 0);
  },
};

const DEAD: Scenario = {
  name: "recovery: the only manager is off or dead, and its droplet stays until deleteData names it",
  gate: "long",
  async run(world) {
    const [ledger, old] = await begin(world, HASTY);
    const next = nextGeneration(HASTY);
    await powerOff(world, [old]);
    assert.match(await world.upFails(HASTY, REPLACE), OFF);
    assert.match(await world.upFails(next, REFRESH), OFF);
    await diagnosed(world, /the droplet of manager-0, \S+, is powered off/, 2);
    await powerOn(world, [old]);
    await ledger.check();

    // DigitalOcean's API cannot see this failure.
    await must(world, old, "systemctl stop docker.socket docker");
    assert.match(await world.upFails(HASTY, REPLACE), /raise swarm.generation by one/);
    assert.match(await world.upFails(next, REFRESH), WAITS);
    await rescue(world, ledger, old, next, () => must(world, old, "systemctl start docker"));
  },
};

const DEAD_BEFORE_UPGRADE: Scenario = {
  name: "recovery: the first `up` after 0.5.0 keeps a dead manager's droplet that is pending deletion",
  async run(world) {
    needsRelease("0.5.0");
    const dir = path.join(world.dir, "released");
    releasedProgram("0.5.0", dir);
    const program = programFor(HASTY, dir);
    const [ledger, old] = await begin(world, HASTY, program);
    const next = nextGeneration(HASTY);
    await powerOff(world, [old]);
    await failing("up", world.upgrade(program, HASTY, REPLACE));
    assert.match(await world.upFails(next, REFRESH), OFF);
    // After this refusal, the next `up` of 0.5.0 would delete the droplet.
    assert.match(await failing("up", world.upgrade(program, next, REFRESH)), /so they were not deleted/);
    await rescue(world, ledger, old, next, () => powerOn(world, [old]));
  },
};

/** Restarts a damaged engine until it keeps the swarm's port open, which Docker does at random. */
async function leavePortOpen(world: World, node: OutputNode): Promise<void> {
  for (let restarts = 0; restarts < 20; restarts++) {
    if (await must(world, node, "ss --no-header --listening --tcp sport 2377")) return;
    await must(world, node, "systemctl reset-failed; systemctl restart docker");
  }
  world.report("this engine has always closed its port, so the scenario goes on with a closed one");
}

const DAMAGED: Scenario = {
  name: "recovery: the only manager's Raft log is damaged, and later SSH is blocked",
  async run(world) {
    const services = {
      path: keeper("/srv"),
      cache: keeper("cache"),
      slot: keeper("slot"),
      idle: keeper("idle"),
    };
    const config = (cache: object = {}, more: object = {}) => ({
      ...ONE,
      ...store({ ...services, ...more }, { cache, slot: { name: "slot-{{.Task.Slot}}" }, idle: null }),
    });
    const [ledger, manager] = await begin(
      world,
      config({ labels: { "digitalocean-swarm.disposable": "true" } }),
    );
    // Docker keeps the label on the volume.
    await world.up(config());
    const writers = ["store_path", "store_cache", "store_slot"];
    for (const service of writers) await write(world, service);
    await inContainer(
      world,
      "store_cache",
      `mkdir /app && printf 'SQLite format 3\\000%04096d' 0 >/app/app.db`,
    );
    const withDatabase = await must(world, manager, "docker ps -q -f name=store_cache");
    // A real cluster is older than one minute.
    await must(world, manager, "systemctl start digitalocean-swarm-minute.service");
    assert.ok(await damage(world, manager));
    await leavePortOpen(world, manager);
    // Docker sometimes deletes the containers of tasks when it stops.
    await must(world, manager, "docker ps -aq -f name=store_path -f name=store_idle | xargs -r docker rm");
    await engineSays(world, manager, /^error .*WAL/);
    await diagnosed(world, /the swarm's state on manager-0 is damaged: .*WAL/, 1);
    const release = config({}, { web: keeper("", { volumes: [] }) });
    assert.match(await world.upFails(release), /is damaged .* raise swarm.generation by one/);
    assert.ok((await exported(world, "volumes export --from manager-0 store_data")).includes("PG_VERSION"));
    assert.match(
      await command(world, "volumes export --from manager-0 data", 2),
      /whose volumes are: .*store_data/,
    );

    const hasContainer = await must(world, manager, `docker ps -aq -f id=${withDatabase}`);
    const { log } = await world.up(nextGeneration(config()));
    if (hasContainer) assert.match(log, /warning: a container of store_cache .*app\.db/);
    assert.match(log, /warning: initialised a new swarm, which has no service, secret/);
    const [, kept] = /Its former swarm folder is kept as (\S+)/.exec(log) ?? assert.fail(log);
    await must(world, manager, `ls ${kept}/raft/*/*.wal`);
    await ledger.check();
    await ledger.close();
    for (const service of writers) await hasFile(world, service);

    const blocked = { ...nextGeneration(release), firewall: { sshFrom: ["192.0.2.1/32"] } };
    assert.match(await world.upFails(blocked), /no response to SSH .* firewall.sshFrom allows 192.0.2.1/);
    await diagnosed(world, /reports that droplet as running\.?\s+If `firewall.sshFrom` lacks/, 2);
    await world.up(nextGeneration(release));
  },
};

const WORKER_PATHS: Scenario = {
  name: "recovery: a worker's host path is found by its container or by the advised command, and no abandoned copy is used",
  async run(world) {
    const onWorker = on("node.role==worker");
    const onManager = on("node.role==manager");
    const placed = (media: object, others: object) => {
      const services = {
        kept: keeper("/srv", onWorker),
        pruned: keeper("/media", media),
        stopped: keeper("/var/opt", others),
        named: keeper("rows", others),
      };
      const compose = { services, volumes: { rows: null } };
      return { managers: managers(1), workers: workers(1), ...stacks({ store: { compose } }) };
    };
    await world.use(WITH_STACKS);
    await world.up(placed(onManager, onWorker));
    const manager = world.node("manager-0");
    const worker = world.node("worker-0");
    const list = "/var/lib/digitalocean-swarm/abandoned";
    const marksOn = (node: OutputNode) => must(world, node, `[ ! -e ${list} ] || cat ${list}`);
    const runTimer = () => must(world, manager, "systemctl start digitalocean-swarm-minute.service");

    for (const service of ["store_pruned", "store_stopped", "store_named"])
      await inContainer(world, service, "echo outdated >/data/file");
    await runTimer();
    const deleteData = ["/media", "/var/opt", "store_rows"];
    await world.up({ ...placed(onWorker, onManager), deleteData });
    const marksOfDeployment = [await marksOn(manager), await marksOn(worker)];
    const writers = ["store_kept", "store_pruned", "store_stopped"];
    for (const service of writers) await write(world, service);

    // Version 0.9.0 gave copies up without these labels and this list. The timer must mark those copies.
    await must(world, manager, "systemctl stop digitalocean-swarm-minute.timer");
    await runTimer();
    await must(world, worker, `rm -f ${list}`);
    await world.onControl(
      `docker node inspect ${worker.hostname} | grep -o 'digitalocean-swarm.data.abandoned[a-z-]*' |
        xargs -I KEY docker node update --label-rm KEY ${worker.hostname}`,
    );
    await runTimer();

    // The new swarm finds only abandoned copies: in the manager's list, in a stopped container, and as a named volume.
    assert.ok(await damage(world, manager));
    await must(world, manager, "docker ps -aq | xargs -r docker rm --force && docker volume rm store_rows");
    await must(world, worker, "docker ps -aq -f name=store_pruned | xargs docker rm --force");
    assert.ok(await must(world, worker, "docker ps -q -f status=exited -f name=store_stopped"));

    const next = nextGeneration(placed({}, {}));
    const refusal = await world.upFails(next);
    const namesAfter = (words: string) =>
      deleteData.filter(name => new RegExp(`${words} ${name}[,.]`).test(refusal));
    assert.deepEqual(namesAfter("waits for"), deleteData);
    assert.deepEqual(namesAfter("has an abandoned copy of"), deleteData);
    assert.doesNotMatch(refusal, /waits for \/srv/);
    assert.deepEqual(marksOfDeployment, ["/media", "/var/opt\nstore_rows"]);

    const advice = (pattern: string) => new RegExp(pattern).exec(refusal)?.[1] ?? assert.fail(refusal);
    for (const [folder, node] of Object.entries({ "/media": worker, "/var/opt": manager })) {
      const label = advice(`current files of ${folder}.*\\n +(docker node update .*) HOSTNAME`);
      await command(world, `ssh manager-0 ${label} ${node.hostname}`);
    }
    assert.ok((await exported(world, advice("(volumes export /media --from \\S+)"))).includes("outdated"));
    await command(world, advice("(volumes move store_rows \\S+)"));
    assert.equal(await marksOn(worker), "/var/opt");

    await world.up(next);
    for (const service of writers) await hasFile(world, service);
    assert.equal(await inContainer(world, "store_named", "cat /data/file"), "outdated");
    await command(world, `${advice("(volumes remove /media --from \\S+)")} --yes`);
  },
};

const RESTORED: Scenario = {
  name: "recovery: the swarm of the only droplet is restored from a backup, and its database waits",
  run: world =>
    Storage.with(world, async storage => {
      const backup = { ...storage.options, schedule: "yearly" };
      const config = { ...ONE, backup, cloudInit: storage.cloudInit(ONE.cloudInit) };
      const [ledger, old] = await begin(world, config);
      const rows = await ledger.check();
      const input = await exported(world, "volumes export --stop store_data");
      await ledger.check();
      await must(world, old, "systemctl start digitalocean-swarm-backup.service");
      await lose(world, "manager-0");
      ledger.rewind(rows);
      const next = nextGeneration({
        ...config,
        backup: { ...backup, restore: { identity: storage.key.identity } },
      });
      const { log } = await world.up(next, REFRESH);
      assert.match(log, /store_postgres does not run, as the node with its store_data is gone/);
      assert.equal(await world.onControl("docker volume ls --quiet"), "");
      await command(world, "volumes import store_data", 0, { input });
      await ledger.check();
    }),
};

/** Each of them needs a cluster of its own. */
export const RECOVERY: readonly Scenario[] = [
  DELETED,
  DEAD,
  DAMAGED,
  DEAD_BEFORE_UPGRADE,
  WORKER_PATHS,
  RESTORED,
];
