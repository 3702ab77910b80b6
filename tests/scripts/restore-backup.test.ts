import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";

import { input, type Inputs } from "../../components/swarm/commands/script";
import {
  backupHost,
  KEY,
  KEY_FILE,
  LOCKED_KEY,
  manager,
  RAFT_LOG,
  restoring,
  take,
} from "./helpers/backup-host";
import { BOOTSTRAP, LABELS, REPORT } from "./helpers/bootstrap-input";
import type { FakeHost } from "./helpers/fake-host";
import type { FakeStorage } from "./helpers/fake-storage";

const MARK = "root/swarm/digitalocean-swarm-restoring";

/** The objects that another manager's backup has put into a bucket. They are made once. */
let backups: FakeStorage["objects"] | undefined;

/** Makes a host in no swarm, and a bucket with that backup. Its engine knows what is in the backup. */
async function fresh(): Promise<{ host: FakeHost; storage: FakeStorage }> {
  if (!backups) {
    const old = await manager({ "a-leader": "reachable", "z-node": "reachable" });
    await take(old.host, old.storage);
    backups = old.storage.objects;
  }
  const { host, storage } = await backupHost();
  for (const [key, content] of backups) storage.objects.set(key, content);
  const labels = {
    "digitalocean-swarm.node": "manager-2",
    "digitalocean-swarm.backup": "then",
    "by-hand": "yes",
  };
  host.node("kept-node", { Role: "manager", Reachability: "reachable", labels });
  host.node("lost-manager", { Role: "manager", State: "down" }).node("worker", { State: "down" });
  host.engine.swarm.Spec.Labels = LABELS;
  host.write("root/swarm/left-over", "x");
  return { host, storage };
}
const bootstrap = (host: FakeHost, storage: FakeStorage, more: Partial<ReturnType<typeof restoring>> = {}) =>
  host.run(
    "bootstrap",
    {
      ...BOOTSTRAP,
      GENERATION: 1,
      RESTORE: input({ ...restoring(storage), ...more } satisfies Inputs["restore-backup"]),
    },
    { node: "manager-0" },
  );
const steps = (host: FakeHost) =>
  host.engine.changes.map(change => change.split(/[ {]/).slice(0, 2).join(" "));

test("a host in no swarm restores the newest backup as the only manager, and drops the old node's name", async () => {
  const { host, storage } = await fresh();
  storage.objects.set("prod/20260102T000000Z.tar.gz.age", Buffer.from("one of version 0.13.0"));
  storage.objects.set("prod/20260103T000000Z-swarm-20260101T000000Z.tar.gz.age", Buffer.from("an older one"));
  storage.objects.set(
    "prod/20260105T000000Z-swarm-20260104T000000Z.tar.gz.age",
    Buffer.from("of a swarm in between"),
  );
  const { code, stdout, stderr } = await bootstrap(host, storage);
  expect({ code, stderr }).toEqual({
    code: 0,
    stderr: expect.stringMatching(/^manager-0: restored the swarm of the backup prod\/2\S+\n$/) as string,
  });
  expect(JSON.parse(stdout)).toMatchObject({ clusterId: "kept-cluster", workerRotation: 3 });
  expect(host.engine.changes[0]).toBe(
    'init {"ForceNewCluster": true, "AdvertiseAddr": "10.110.0.10:2377", "ListenAddr": "0.0.0.0:2377", "DataPathAddr": ""}',
  );
  expect([...host.engine.nodes.keys()]).toEqual(["kept-node"]);
  expect(host.labels("kept-node")).toEqual(["by-hand=yes"]);
  expect(host.read(RAFT_LOG)).toBe("the log");
  // The script tells Raft this manager's address, with the certificate of the node that took the backup.
  expect(host.calls().filter(call => /^(key|join) /.test(call))).toEqual([
    "key -----BEGIN PRIVATE KEY----- MIGH -----END PRIVATE KEY----- ",
    "join 10.110.0.10:2377",
  ]);
  for (const file of [
    "swarm/left-over",
    "swarm/docker-state.json",
    "swarm/state.json",
    "swarm/worker",
    "swarm.restoring",
  ])
    expect([file, existsSync(host.path(`root/${file}`))]).toEqual([file, false]);
  expect(existsSync(host.path(MARK))).toBe(false);
});

test("the key of another recipient is refused, and nothing is changed", async () => {
  const { host, storage } = await fresh();
  const { code, stderr } = await bootstrap(host, storage, { IDENTITY: "SECRET\n" });
  expect(code).toBe(1);
  expect(stderr).toMatch(
    /error: the backup prod\/\S+ could not be decrypted: .*no identity matched.* Nothing was changed\n$/,
  );
  expect(stderr).not.toContain("SECRET");
  expect(host.engine.changes).toEqual([]);
  expect(host.read("root/swarm/left-over")).toBe("x");
  expect(existsSync(host.path("root/swarm.restoring"))).toBe(false);
});

test("a bucket without a backup is an error, and no new swarm is initialised", async () => {
  const { host, storage } = await fresh();
  storage.objects.clear();
  const { code, stderr } = await bootstrap(host, storage);
  expect(code).toBe(1);
  expect(stderr).toMatch(/error: there is no backup below prod\/ in the bucket the-bucket\n$/);
  expect(host.engine.changes).toEqual([]);
});

test("the backup that the program names is fetched", async () => {
  const { host, storage } = await fresh();
  const { stderr } = await bootstrap(host, storage, { BACKUP: "elsewhere/x" });
  expect(stderr).toMatch(/refused GET \/the-bucket\/elsewhere\/x, or did not answer: 404/);
});

test("a run that was interrupted after the swarm was restored continues", async () => {
  const { host, storage } = await fresh();
  host
    .is({ state: "active", manager: true, nodeId: "kept-node" }, "kept-cluster")
    .write(MARK, "")
    .write(KEY_FILE, KEY);
  expect(await bootstrap(host, storage)).toMatchObject({ code: 0 });
  expect(storage.asked).toEqual([]);
  expect(steps(host)).toEqual(["update kept-node", "remove lost-manager", "remove worker"]);
  expect(existsSync(host.path(MARK))).toBe(false);
});

test("the restore fails until Raft has the manager's new address, so that no node joins before", async () => {
  const { host, storage } = await fresh();
  host.write("grpc-status", "9");
  const { code, stderr } = await bootstrap(host, storage);
  expect(code).toBe(1);
  expect(stderr).toMatch(
    /waited 60 s for the swarm to find this manager at 10\.110\.0\.10:2377: .*grpc-status: 9\n/,
  );
  host.write("grpc-status", "0");
  expect(await bootstrap(host, storage)).toMatchObject({ code: 0 });
  expect(host.labels("kept-node")).toEqual(["by-hand=yes"]);
});

test("a swarm that is there stays as it is", async () => {
  const { host, storage } = await fresh();
  host.is({ state: "active", manager: true, nodeId: "kept-node" }, "the-cluster");
  expect(await bootstrap(host, storage)).toMatchObject({ code: 0 });
  expect(storage.asked).toEqual([]);
  expect(host.engine.changes).toEqual([]);
});

test("the backups of a swarm that began empty do not hide those of earlier swarms", async () => {
  const { host, storage } = await fresh();
  const [newest = ""] = storage.objects.keys();
  const second = "prod/20251202T000000Z-swarm-20251101T000000Z.tar.gz.age";
  const first = "prod/20251002T000000Z.tar.gz.age";
  for (const key of [first, second])
    for (const day of ["01T", "02T"])
      storage.objects.set(key.replace("02T", day), storage.objects.get(newest) ?? Buffer.of());

  const { code, stderr } = await bootstrap(host, storage);
  expect([code, stderr.match(/prod\/\S+/g), host.engine.changes]).toEqual([1, [newest, second, first], []]);
  expect(stderr).toContain("Set backup.restore.object to one of these keys");
  expect(await bootstrap(host, storage, { BACKUP: first })).toMatchObject({
    code: 0,
    stderr: `manager-0: restored the swarm of the backup ${first}\n`,
  });
});

test("a locked backup of an earlier version is refused, with advice that works", async () => {
  const { host, storage } = await fresh();
  const [earlier = ""] = storage.objects.keys();
  host.write(`locked/${KEY_FILE}`, LOCKED_KEY);
  const archive = execFileSync("tar", ["-czC", host.path("locked/root"), "swarm"]);
  storage.objects.set(
    "prod/29990101T000000Z.tar.gz.age",
    Buffer.concat([Buffer.from("for age1them\n"), archive]),
  );

  expect((await bootstrap(host, storage)).stderr).toMatch(
    /taken while autolock was on.* Set backup\.restore\.object/,
  );
  expect([host.engine.changes, host.read("root/swarm/left-over")]).toEqual([[], "x"]);
  expect(await bootstrap(host, storage, { BACKUP: earlier })).toMatchObject({ code: 0 });
});

test("a former manager has no timer for jobs while it restores, and no run of the backup starts again", async () => {
  const { host, storage } = await fresh();
  const timer = "units/digitalocean-swarm-minute.timer";
  host.write(timer, "[Timer]");
  host.engine.specs.add("shop_invoices-run", { labels: { "digitalocean-swarm.run-of": "shop_invoices" } });
  let timerAtInit: string | undefined;
  host.engine.when(/^POST \/swarm\/init/, () => void (timerAtInit = host.read(timer)));

  expect(await bootstrap(host, storage)).toMatchObject({ code: 0 });
  expect([timerAtInit, ...steps(host).slice(1, 2)]).toEqual(["", "remove shop_invoices-run"]);
});

test("a wrong port fails the bootstrap, before any node joins with it, and the corrected port passes", async () => {
  const { host, storage } = await fresh();
  const withPort = (DATA_PATH_PORT: number) =>
    host.run("bootstrap", {
      ...BOOTSTRAP,
      GENERATION: 1,
      IS_FORMER_MEMBER: "",
      RESTORE: input(restoring(storage)),
      REPORT: input({ ...REPORT, DATA_PATH_PORT }),
    });

  const { code, stdout, stderr } = await withPort(5789);
  expect([code, stdout]).toEqual([1, ""]);
  expect(stderr).toContain("Set swarm.dataPathPort to 4789");
  expect(await withPort(4789)).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining("restored") as string,
  });
});

test("an interrupted restore continues although the backup is of another swarm than the last one", async () => {
  const { host, storage } = await fresh();
  const values = {
    ...BOOTSTRAP,
    GENERATION: 1,
    IS_FORMER_MEMBER: "",
    RESTORE: input(restoring(storage)),
  } as const;
  expect(await host.write("grpc-status", "9").run("bootstrap", values)).toMatchObject({ code: 1 });
  expect(await host.write("grpc-status", "0").run("bootstrap", values)).toMatchObject({ code: 0 });
});
