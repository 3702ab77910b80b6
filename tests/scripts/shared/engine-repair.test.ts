/** The repair of an engine whose own files are damaged, as it runs on the only manager. The scenarios run real engines. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, rmSync, statSync, symlinkSync } from "node:fs";

import { refuse } from "../helpers/engine-objects";
import { FakeHost } from "../helpers/fake-host";

const NETWORKS = "root/network/files/local-kv.db";
const CACHE = "root/buildkit/cache.db";
const IMAGES = "containerd/io.containerd.metadata.v1.bolt/meta.db";
const KEPT = ["root/swarm/docker-state.json", "root/volumes/shop_rows/_data/rows"];
const TASK = { "com.docker.swarm.task.id": "task" };

function withContainer(host: FakeHost, name: string, Labels: object): FakeHost {
  const config = {
    ID: `id-${name}`,
    Name: `/${name}`,
    Created: "2027",
    Config: { Labels },
    State: { Pid: 0 },
  };
  return host
    .write(`root/containers/${name}/config.v2.json`, JSON.stringify(config))
    .write(`root/containers/${name}/hostconfig.json`, "{}");
}

/** Makes a manager whose engine does not start while one of these files is in its place. */
function hostWithDamaged(...damaged: string[]): FakeHost {
  const host = new FakeHost().manager().install("ps").install("journalctl");
  for (const file of [NETWORKS, CACHE, IMAGES, ...KEPT])
    host.write(file, damaged.includes(file) ? "damaged" : "intact");
  host.write("damaged", damaged.map(file => host.path(file)).join("\n"));
  host.write("started", "ActiveState=failed").write("out-journalctl", "Starting\ninvalid database\n");
  host.engine.when(/./, () => void host.is({ down: !existsSync(host.path("active")) }));
  return withContainer(host.is({ down: true }), "shop_db.1", TASK);
}

const repair = (host: FakeHost, more = {}) =>
  host.run(
    "repair-node",
    {
      CLUSTER: "the-cluster",
      IS_FORMER_MEMBER: "true",
      IS_FIRST: "true",
      IS_REPAIR: "true",
      ADVERTISE: "127.0.0.10:2377",
      BOOT_SECONDS: 1,
      ...more,
    },
    { bounds: { WAIT_SECONDS: 2 } },
  );

const pathsOn = (host: FakeHost): string[] =>
  readdirSync(host.directory, { recursive: true, encoding: "utf8" })
    .filter(file => /^(root|containerd)(?!\.toml)/.test(file))
    .sort();
const setAside = (host: FakeHost) =>
  pathsOn(host).flatMap(file => /^(.*)\.damaged-\w+$/.exec(file)?.[1] ?? []);
const inodesOn = (host: FakeHost) => pathsOn(host).map(file => `${file} ${statSync(host.path(file)).ino}`);

test.each([
  [[NETWORKS], [NETWORKS]],
  [[CACHE], ["root/buildkit"]],
  [
    [NETWORKS, CACHE],
    ["root/buildkit", NETWORKS],
  ],
  [[IMAGES], ["containerd", "root/containers"]],
  [
    [IMAGES, NETWORKS],
    ["containerd", "root/buildkit", "root/containers", NETWORKS],
  ],
])(
  "for damage to %j, the repair sets aside %j, and keeps the volumes and the swarm",
  async (damaged, expected) => {
    const host = hostWithDamaged(...damaged);
    const { code, stderr } = await repair(host);
    expect([code, setAside(host)]).toEqual([0, expected]);
    expect(stderr).toContain("note: Docker works again without");
    expect(KEPT.map(file => host.read(file))).toEqual(["intact", "intact"]);
  },
);

test("an engine that only needs a restart keeps all its files", async () => {
  const host = hostWithDamaged(NETWORKS).write("bin/journalctl", `#!/bin/sh\necho mended >$FAKE/${NETWORKS}`);
  expect([(await repair(host)).code, setAside(host)]).toEqual([0, []]);
});

test("an engine that responds, but cannot create a container, is repaired too", async () => {
  const host = hostWithDamaged();
  host.engine.when(/^docker create/, () => (host.read(IMAGES) ? refuse("invalid database") : undefined));
  const { code, stderr } = await repair(host);
  expect([code, setAside(host)]).toEqual([0, ["containerd", "root/containers"]]);
  expect(stderr).toMatch(/Docker cannot create containers: .*invalid database/);
});

test.each([
  [[], /warning: .* could not be saved from these containers on web-0: shop_db\.1\./],
  [["shop_db.1"], /^(?![^]*could not be saved)/],
])("only the containers that are gone are named, if %j remain", async (taskContainers, expected) => {
  const host = hostWithDamaged(NETWORKS).is({ taskContainers });
  expect((await repair(host)).stderr).toMatch(expected);
});

test("a working host with its own container is not restarted for a defect", async () => {
  const host = withContainer(hostWithDamaged(), "mine", {});
  host.engine.when(/^docker create/, () => refuse("invalid database"));
  const { code, stderr } = await repair(host);
  expect([code, host.calls().filter(call => /^systemctl (stop|kill)/.test(call))]).toEqual([0, []]);
  expect(stderr).toMatch(/warning: .* was not repaired, because .* not tasks of the swarm: mine/);
});

test("a mount point stays in its place", async () => {
  const host = hostWithDamaged(IMAGES);
  host.write("mounts", `30 1 8:1 / ${host.path("containerd")} rw - ext4 /dev/sda rw\n`);
  await repair(host);
  expect(setAside(host)).toEqual(["containerd/io.containerd.metadata.v1.bolt", "root/containers"]);
});

describe("a container that has outlived its engine", () => {
  const ID = "1".repeat(64);
  const CONFIG = `root/containers/${ID}/config.v2.json`;
  const servers: ChildProcess[] = [];
  afterEach(() => servers.splice(0).forEach(server => server.kill("SIGKILL")));

  /** Starts the process of the task `shop_db.1`. */
  function serverOn(host: FakeHost, isListedAsRunning: boolean): ChildProcess {
    const server = spawn("sleep", ["600"]);
    servers.push(server);
    const State = { Pid: isListedAsRunning ? server.pid : 0 };
    const Config = { Labels: TASK, StopSignal: "SIGINT" };
    host
      .write(CONFIG, JSON.stringify({ ID, Name: "/shop_db.1", Created: "2027", Config, State }))
      .write(`root/containers/${ID}/hostconfig.json`, "{}")
      .write(`runc/${ID}/state.json`, "{}")
      .write(`proc/${server.pid}/cgroup`, `0::/system.slice/docker-${ID}.scope`);
    symlinkSync(`/proc/${server.pid}/stat`, host.path(`proc/${server.pid}/stat`));
    // The script's clock does not wait for the process to end.
    host.write("clock.py", host.read("clock.py").replace(/^time\.(monotonic|sleep) = .*$/gm, ""));
    return server;
  }

  const removeFolder = (host: FakeHost) => rmSync(host.path(`root/containers/${ID}`), { recursive: true });

  test.each<[string, string[], boolean, string, ((host: FakeHost) => unknown)?]>([
    ["containerd is about to forget it", [IMAGES], true, "SIGINT"],
    ["Docker has recorded it as stopped", [NETWORKS], false, "SIGINT"],
    ["its file is damaged", [NETWORKS], true, "SIGTERM", host => host.write(CONFIG, "damaged")],
    ["its folder is lost", [NETWORKS], true, "SIGTERM", removeFolder],
  ])("is stopped before the engine starts, if %s", async (_, damaged, isListed, signal, prepare = Object) => {
    const host = hostWithDamaged(...damaged);
    const server = serverOn(host, isListed);
    const ended = once(server, "exit");
    prepare(host);
    const atStart: unknown[] = [];
    host.engine.when(/^docker create/, () => void atStart.push(server.signalCode));

    expect((await repair(host)).code).toBe(0);
    expect([await ended, atStart]).toEqual([[null, signal], [signal]]);
  });

  test("is stopped beside an engine that has started again by itself", async () => {
    const host = hostWithDamaged().write("active", "");
    const ended = once(serverOn(host, false), "exit");
    const { code, stderr } = await repair(host);
    expect([code, await ended]).toEqual([0, [null, "SIGINT"]]);
    expect(stderr).toMatch(/note: .* without Docker's knowledge, and were stopped: shop_db\.1/);
  });

  test.each<[string, (host: FakeHost) => unknown]>([
    ["Docker lists it as running", host => host],
    [
      "it belongs to another engine",
      host => {
        removeFolder(host);
        rmSync(host.path("runc"), { recursive: true });
      },
    ],
  ])("keeps running if %s", async (_, prepare) => {
    const host = hostWithDamaged().write("active", "");
    const server = serverOn(host, true);
    prepare(host);
    expect([(await repair(host)).code, server.signalCode]).toEqual([0, null]);
  });
});

test("the next engine removes the container of a task that has never run, and no other", async () => {
  const host = hostWithDamaged(NETWORKS);
  for (const [ID, HasBeenStartedBefore] of Object.entries({ waiting: false, ended: true })) {
    const config = { ID, Name: `/${ID}`, Created: "2027", Config: { Labels: TASK }, State: { Pid: 0 } };
    host.write(`root/containers/${ID}/config.v2.json`, JSON.stringify({ ...config, HasBeenStartedBefore }));
    host.write(`root/containers/${ID}/hostconfig.json`, '{"Memory":1}');
  }

  expect((await repair(host)).code).toBe(0);
  const settingsOf = (id: string) => JSON.parse(host.read(`root/containers/${id}/hostconfig.json`)) as object;
  expect(["waiting", "ended"].map(settingsOf)).toEqual([{ Memory: 1, AutoRemove: true }, { Memory: 1 }]);
});

describe("the interface of an overlay network that is left on the host", () => {
  const withInterfaces = (host: FakeHost) =>
    host
      .install("ip")
      .write("proc/net/dev", "  eth0: 1 2\nvx-001001-k3x9a: 0 0\nvx-mine: 0 0\nvxlan0: 0 0\n");
  const deletions = (host: FakeHost) => new Set(host.calls().filter(call => call.startsWith("ip ")));
  const DELETION = "ip link delete vx-001001-k3x9a";

  test("is removed after each stop, before the engine starts again", async () => {
    const host = withInterfaces(hostWithDamaged(NETWORKS));
    expect((await repair(host)).code).toBe(0);
    const steps = host.calls().filter(call => /^(ip |systemctl (stop|start) docker\.service)/.test(call));
    const afterStops = steps.filter((_, i) => steps[i - 1] === "systemctl stop docker.service");
    expect([afterStops, deletions(host)]).toEqual([[DELETION, DELETION], new Set([DELETION])]);
  });

  test("is removed beside a running engine, without a restart", async () => {
    const host = withInterfaces(hostWithDamaged().write("active", ""));
    expect((await repair(host)).code).toBe(0);
    expect(deletions(host)).toEqual(new Set([DELETION]));
    expect(host.calls()).not.toContain("systemctl stop docker.service");
  });
});

test("a repaired engine starts at the next boot", async () => {
  const host = hostWithDamaged().write("unit-state", "disabled");
  await repair(host);
  expect(host.calls()).toContain("systemctl enable --quiet docker.service");
});

test("if nothing helps, all files are put back, and the error names the next step", async () => {
  const host = hostWithDamaged(NETWORKS).write("refused", "/");
  const before = inodesOn(host);
  const { code, stderr } = await repair(host);
  expect([code, inodesOn(host)]).toEqual([1, before]);
  expect(stderr).toMatch(
    /error: Docker has failed: invalid database\. .*replace the node: see 'Docker cannot be repaired'/,
  );
});

test.each<[string, (host: FakeHost) => unknown, RegExp]>([
  [
    "daemon.json has an error",
    host => host.write("out-journalctl", "Starting\nunable to configure the Docker daemon with file\n"),
    /Docker's configuration is wrong: unable to configure/,
  ],
  ["its unit is masked", host => host.write("unit-state", "masked"), /unit is masked/],
  ["the disk is full", host => host.write("bin/df", "#!/bin/bash\necho; echo 4096 12%"), /is full/],
  [
    "a block volume is missing",
    host =>
      host
        .write("fstab", "/dev/disk/by-id/scsi-0DO_Volume_a /mnt/a ext4\n")
        .write("bin/mountpoint", "#!/bin/sh\nexit 1"),
    /block volume is not mounted at \/mnt\/a/,
  ],
  [
    "the host has its own container",
    host => withContainer(host, "mine", {}),
    /not tasks of the swarm: mine\./,
  ],
  [
    "another program uses containerd",
    host => host.write("containerd-tasks/k8s.io/pod/pid", ""),
    /pod in containerd's namespace k8s\.io/,
  ],
  [
    "the swarm component has panicked",
    host =>
      host.write(
        "out-journalctl",
        "panic: x\ngoroutine 1 [running]:\ngo.etcd.io/raft/v3.(*raftLog).commitTo()\n",
      ),
    /fails on a file in its swarm folder/,
  ],
])("nothing is set aside if %s", async (_, prepare, reason) => {
  const host = hostWithDamaged(NETWORKS);
  prepare(host);
  const { code, stderr } = await repair(host);
  expect([code, setAside(host)]).toEqual([1, []]);
  expect(stderr).toMatch(reason);
  expect(stderr).not.toContain("trying Docker without");
});

test("nothing is set aside on a host that this Pulumi stack has never joined", async () => {
  const host = hostWithDamaged(NETWORKS);
  await repair(host, { IS_FORMER_MEMBER: "" });
  expect([setAside(host), host.calls().filter(call => call.startsWith("systemctl"))]).toEqual([[], []]);
});
