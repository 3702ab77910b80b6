/** The manager's part of the command `volumes`. Each run gets all that the command would say, at once. */
import type { SwarmView } from "../../../commands/inspect/swarm";
import type { OnDisk } from "../../../commands/remote/disk";
import { DATA, PIN, records, ROWS, swarmWith } from "../helpers/data-host";
import type { NodeState } from "../helpers/engine-objects";
import type { FakeHost } from "../helpers/fake-host";
import type { ServiceSpec, ServiceState } from "../helpers/fake-services";
import { expectRefusal } from "../helpers/refusal";
import { talk } from "../helpers/talk";

const MOVE = { action: "move", name: "shop_rows", to: "host-web-1", source: "" };

const EXPORT = { action: "export", name: "shop_rows", source: "", stop: true };
const IMPORT = { action: "import", name: "shop_rows", to: "" };
const LIFECYCLE = "digitalocean-swarm.lifecycle";
const TMPFS = {
  Type: "volume",
  Source: "sockets",
  Target: "/sockets",
  VolumeOptions: { DriverConfig: { Options: { type: "tmpfs", device: "tmpfs" } } },
};
const READS = { Type: "volume", Source: "shop_rows", Target: "/data", ReadOnly: true };
const replicas = (Replicas: number) => ({ Replicated: { Replicas } });

/** Sets what the hosts of some nodes have under every name. */
function withDisks(host: FakeHost, disks: Record<string, Partial<OnDisk>>): FakeHost {
  const entries = Object.entries(disks).map(([node, found]) => [`host-${node}`, found]);
  return host.write("disks.json", JSON.stringify(Object.fromEntries(entries)));
}

/** Adds a service that writes to the database's volume and is pinned to it, unless `state` says otherwise. */
function addUser(host: FakeHost, name: string, state: ServiceState = {}, task: object = {}): ServiceSpec {
  host.engine.specs.add(name, { mounts: ["shop_rows"], constraints: [PIN], ...state });
  const spec = host.engine.specs.all.get(name)?.Spec;
  if (!spec) throw new Error(`${name} was not added`);
  Object.assign(spec.TaskTemplate, task);
  return spec;
}

/** Lets the tasks of a service exit with 0. */
function complete({ engine }: FakeHost, name: string): void {
  for (const task of engine.specs.tasks.filter(({ ServiceID }) => ServiceID === name)) {
    task.DesiredState = "shutdown";
    task.Status.State = "complete";
  }
}

const refusalOf = async (host: FakeHost, request: object) => (await talk(host, request, "go", "done")).stderr;

function withDatabase(constraints: string[] = [], nodes: Record<string, NodeState> = {}): FakeHost {
  const host = swarmWith({ "web-0": { labels: { [ROWS]: "here" } }, ...nodes });
  host.engine.specs.add("shop_db", { mounts: ["shop_rows"], constraints: [...constraints, PIN] });
  return host;
}
const state = (host: FakeHost) => [
  ...records(host),
  `runs on ${host.engine.specs.placesOf("shop_db").join()}`,
];

test("a move stops the service, and starts it on the new copy", async () => {
  const host = withDatabase();
  const places = new Set<string>();
  host.engine.when(/./, () => void places.add(host.engine.specs.placesOf("shop_db").join()));
  expect((await talk(host, MOVE, "go", "", "done")).answers).toEqual([
    { from: "host-web-0", names: ["shop_rows"], uncreated: [], stops: ["shop_db"] },
    { stopped: ["shop_db"], seconds: 120, completed: [] },
    { excluded: [], failures: [], wentBack: false },
  ]);
  expect([...places]).toEqual(["web-0", "", "web-1"]);
  expect(state(host)).toEqual(["web-0 shop_rows=moved", "web-1 shop_rows=here", "runs on web-1"]);
});

test("if the command ends before it is done, the service runs on the old copy, and the next move goes through", async () => {
  const host = withDatabase();
  expect(await talk(host, MOVE, "go")).toMatchObject({ code: 1 });
  expect(state(host)).toEqual(["web-0 shop_rows=here", "web-1 shop_rows=incoming", "runs on web-0"]);
  await talk(withDisks(host, { "web-1": { content: "files" } }), MOVE, "go", "done");
  expect(state(host)).toEqual(["web-0 shop_rows=moved", "web-1 shop_rows=here", "runs on web-1"]);
});

test("if the service fails on the new node, it goes back", async () => {
  const host = withDatabase();
  host.engine.specs.rejecting.add("web-1");
  expect((await talk(host, MOVE, "go", "done")).answers[2]).toMatchObject({
    failures: ["shop_db: No such image"],
    wentBack: true,
  });
  expect(state(host)).toEqual(["web-0 shop_rows=here", "web-1 shop_rows=moved", "runs on web-0"]);
});

test("a service whose constraints exclude the new node stays stopped", async () => {
  const host = withDatabase(["node.hostname==host-web-0"]);
  expect((await talk(host, MOVE, "go", "done")).answers[2]).toMatchObject({
    excluded: ["shop_db"],
    wentBack: false,
  });
  expect(state(host)).toEqual(["web-0 shop_rows=moved", "web-1 shop_rows=here", "runs on "]);
});

test("all data of the services goes along, and a service that was made by hand is pinned", async () => {
  const host = withDatabase();
  host.engine.specs.add("own", { mounts: ["shop_rows", "files"] });
  expect((await talk(host, MOVE, "go", "done")).answers[0]).toMatchObject({ names: ["shop_rows", "files"] });
  expect(host.engine.specs.placesOf("own")).toEqual(["web-1"]);
});

test("a volume that was made by hand is moved, although it has no data label yet", async () => {
  const host = swarmWith();
  expect(await talk(host, MOVE, "go", "done")).toMatchObject({ code: 0 });
  expect(records(host)).toEqual(["web-0 shop_rows=moved", "web-1 shop_rows=here"]);
});

test.each<[string, Record<string, NodeState>, object, RegExp]>([
  ["an unknown name", {}, { name: "rows" }, /no node is known to have rows/],
  ["a node that is down", { "web-1": { State: "down" } }, {}, /host-web-1 is down/],
  ["a node without the data", {}, { source: "host-manager-0" }, /host-manager-0 has no copy of shop_rows/],
])("a move is refused for %s", async (_, nodes, more, reason) => {
  const host = withDisks(withDatabase([], nodes), { "web-0": { content: "missing" } });
  await expectRefusal(host, reason, () => refusalOf(host, { ...MOVE, ...more }));
});

test.each<[string, Record<string, NodeState>]>([
  ["releases a copy that is still held", { "web-1": { labels: { [ROWS]: "held:here" } } }],
  [
    "chooses one of two copies",
    { "web-0": { labels: { [ROWS]: "web-0" } }, "web-1": { labels: { [ROWS]: "web-1" } } },
  ],
])("a move to where the data is %s", async (_, nodes) => {
  const host = withDisks(withDatabase([], { "web-0": {}, ...nodes }), { "web-1": { content: "files" } });
  expect((await talk(host, MOVE)).answers).toEqual([{ isThere: true, old: [] }]);
  expect(host.engine.specs.placesOf("shop_db")).toEqual(["web-1"]);
});

test.each<[string, NodeState]>([
  ["is gone", {}],
  [
    "is down, and no longer in the program",
    { State: "down", labels: { [ROWS]: "here", [`${DATA}.retiring`]: "true" } },
  ],
])("an import starts a service whose node %s, but only when it is complete", async (_, lost) => {
  const host = withDatabase([], { "web-0": lost });
  const request = { action: "import", name: "shop_rows", to: "host-web-1" };
  await talk(host, request, "go");
  expect(state(host).slice(-2)).toEqual(["web-1 shop_rows=incoming", "runs on "]);
  await talk(host, request, "go", "done");
  expect(state(host).slice(-2)).toEqual(["web-1 shop_rows=here", "runs on web-1"]);
});

test("an inspection changes nothing, and lists volumes that have no data label yet", async () => {
  const host = swarmWith();
  host.engine.specs.add("own", { mounts: ["rows"] });
  const copy = {
    name: "rows",
    hostname: "host-web-0",
    services: ["own"],
    isPinned: false,
    outlivesNode: false,
    holdsNode: true,
  };
  expect((await talk(host, { action: "look" })).answers).toMatchObject([{ copies: [copy], missed: [] }]);
  expect(host.engine.changes).toEqual([]);
});

test("readers, all replicas and the users of a shared tmpfs volume follow, and that volume is not copied", async () => {
  const record = `${DATA}.volume.sockets`;
  const host = withDatabase([], { "web-0": { labels: { [ROWS]: "here", [record]: "in-memory" } } });
  const shared = `node.labels.${record}==in-memory`;
  addUser(host, "web", { mounts: [READS, TMPFS], constraints: [PIN, shared], mode: replicas(2) });
  addUser(host, "proxy", { mounts: [TMPFS], constraints: [shared] });
  expect((await talk(host, { action: "look" })).answers).toMatchObject([{ copies: [{ name: "shop_rows" }] }]);
  for (const request of [MOVE, EXPORT, IMPORT])
    await expectRefusal(host, /is a tmpfs volume/, () => refusalOf(host, { ...request, name: "sockets" }));
  expect((await talk(host, MOVE, "go", "done")).answers).toMatchObject([
    { names: ["shop_rows"] },
    { stopped: ["proxy", "shop_db", "web"] },
    { failures: [] },
  ]);
  expect(["web", "proxy"].flatMap(name => host.engine.specs.placesOf(name))).toEqual([
    "web-1",
    "web-1",
    "web-1",
  ]);
  expect(records(host)).toEqual(["web-0 shop_rows=moved", "web-1 shop_rows=here", "web-1 sockets=in-memory"]);
});

test("a healthy reader does not keep the data on a node where its writer fails", async () => {
  const host = withDatabase();
  addUser(host, "web", { mounts: [READS] });
  host.engine.specs.fateOf = ({ ContainerSpec }) =>
    records(host).includes("web-1 shop_rows=here") && !JSON.stringify(ContainerSpec).includes("ReadOnly")
      ? "rejected"
      : "runs";
  expect((await talk(host, MOVE, "go", "done")).answers[2]).toMatchObject({ wentBack: true });
  expect(state(host)).toEqual(["web-0 shop_rows=here", "web-1 shop_rows=moved", "runs on web-0"]);
});

const writer = (service: string) => ({ containers: [{ name: "by-hand", service, writes: true }] });
const reserving = { Resources: { Reservations: { MemoryBytes: 600 } } };
const onHost = { Ports: [{ PublishedPort: 80, PublishMode: "host" }] };
type RefusalCase = [string, (host: FakeHost) => unknown, RegExp];

const AGAINST_BOTH: RefusalCase[] = [
  [
    "a plain container that writes",
    host => withDisks(host, { "web-0": writer("") }),
    /the container by-hand writes/,
  ],
  [
    "a global service that writes",
    host => withDisks(host, { "web-0": writer("agent") }),
    /the service agent writes/,
  ],
  ["a single file", host => withDisks(host, { "web-0": { content: "file" } }), /is a single file/],
  [
    "a volume with a device",
    host => withDisks(host, { "web-0": { content: "device" } }),
    /a driver or a device/,
  ],
  [
    "a running one-off",
    host => addUser(host, "migrate", { labels: { [LIFECYCLE]: "one-off" } }),
    /migrate is a one-off that is still running/,
  ],
  [
    "a running job",
    host => addUser(host, "job", { mode: { ReplicatedJob: {} } }),
    /job is a one-off that is still running/,
  ],
  [
    "an unpinned writer on two nodes",
    host => addUser(host, "many", { constraints: [], on: ["web-0", "web-1"] }),
    /many mounts shop_rows, and is not pinned to that data's node: the service also runs on web-1/,
  ],
  ["a paused node", host => (host.engine.node("web-0").Spec.Availability = "pause"), /is paused/],
];
const AGAINST_MOVE: RefusalCase[] = [
  [
    "an unpinned reader on two nodes",
    host => addUser(host, "web", { mounts: [READS], constraints: [], on: ["web-0", "manager-0"] }),
    /web mounts shop_rows, and is not pinned/,
  ],
  ["a drained target", host => (host.engine.node("web-1").Spec.Availability = "drain"), /accepts no tasks/],
  [
    "a small disk",
    host => withDisks(host, { "web-0": { size: 2 ** 31 } }),
    /needs 2064 MiB, and web-1 .* has 1024 MiB free/,
  ],
  [
    "other files on the target",
    host => withDisks(host, { "web-1": { content: "files" } }),
    /already exists on .* and contains files/,
  ],
  [
    "a template",
    host => addUser(host, "shard", { mounts: ["shop_rows", "s-{{.Task.Slot}}"] }),
    /is used with s-{{.Task.Slot}}, which is named by a template/,
  ],
  [
    "a port that is taken",
    host => {
      addUser(host, "web").EndpointSpec = onHost;
      addUser(host, "other", { mounts: [], constraints: [], on: ["web-1"] }).EndpointSpec = onHost;
    },
    /web needs the port 80\/tcp, as other does/,
  ],
  [
    "too little memory",
    host => {
      Object.assign(host.engine.node("web-1").Description, { Resources: { MemoryBytes: 1500 } });
      addUser(host, "web", { mode: replicas(2) }, reserving);
      addUser(host, "other", { mounts: [], constraints: [], on: ["web-1"] }, reserving);
    },
    /would reserve more memory than is left/,
  ],
];

describe.each([
  ["a move", { ...MOVE, source: "host-web-0" }, [...AGAINST_BOTH, ...AGAINST_MOVE]],
  ["an export with --stop", { ...EXPORT, source: "host-web-0" }, AGAINST_BOTH],
])("%s changes nothing", (_, request, cases) => {
  test.each(cases)("for %s", async (_name, arrange, reason) => {
    const host = withDatabase();
    arrange(host);
    await expectRefusal(host, reason, () => refusalOf(host, request));
  });
});

test("an export stops pinned services, and leaves an unpinned reader alone", async () => {
  const host = withDatabase();
  addUser(host, "pinned", { mounts: [READS], mode: replicas(2) });
  addUser(host, "loose", { mounts: [READS], constraints: [], on: ["web-0", "web-1"] });
  expect((await talk(host, EXPORT, "go", "done")).answers).toMatchObject([
    { stopsServices: true },
    { stopped: ["pinned", "shop_db"] },
  ]);
  expect(host.engine.specs.placesOf("pinned")).toEqual(["web-0", "web-0"]);
  expect(host.engine.specs.constraintsOf("loose")).toEqual([]);
});

test.each<[string, ServiceState, object]>([
  ["job", { mode: { ReplicatedJob: { TotalCompletions: 1 } } }, { ReplicatedJob: { TotalCompletions: 0 } }],
  ["unpinned one-off", { constraints: [], labels: { [LIFECYCLE]: "one-off" } }, replicas(0)],
  ["pinned one-off", { labels: { [LIFECYCLE]: "one-off" } }, replicas(1)],
])("a completed %s gets the replicas with which a move cannot run it again", async (_, user, Mode) => {
  const host = withDatabase();
  addUser(host, "seed", user, { RestartPolicy: { Condition: "none" } });
  complete(host, "seed");
  expect((await talk(host, MOVE, "go", "done")).answers[1]).toMatchObject({ stopped: ["shop_db"] });
  expect(host.engine.specs.all.get("seed")?.Spec.Mode).toEqual(Mode);
  expect(host.engine.specs.constraintsOf("seed")).toEqual([PIN]);
});

test.each<[string, object, string]>([
  ["a move", MOVE, "web-1"],
  ["an import", IMPORT, "web-0"],
  ["an import to another node", { ...IMPORT, to: "host-web-1" }, "web-1"],
])("a data label without a volume does not block %s", async (_, request, node) => {
  const host = withDisks(withDatabase(), { "web-0": { content: "missing" } });
  expect(await talk(host, request, "go", "done")).toMatchObject({ code: 0 });
  expect(state(host)).toEqual([`${node} shop_rows=here`, `runs on ${node}`]);
});

test.each<[string, Partial<OnDisk>]>([
  ["has files", {}],
  ["is empty and in use", { content: "empty", ...writer("shop_db") }],
])("an import is refused if the volume %s", async (_, found) => {
  const host = withDisks(withDatabase(), { "web-0": found });
  await expectRefusal(host, /nothing is overwritten/, () => refusalOf(host, IMPORT));
});

test("a volume with a template is exported by its real name", async () => {
  const host = swarmWith();
  host.engine.specs.add("db", { mounts: ["{{.Service.Name}}-{{ .Task.Slot }}"], on: ["web-0", "web-1"] });
  const exported = (name: string) => talk(host, { ...EXPORT, name, stop: false });
  expect((await exported("db-2")).answers).toEqual([{ from: "host-web-0", writers: [] }]);
  expect((await exported("web-2")).stderr).toMatch(/no node is known to have web-2/);
});

test.each<[string, ServiceState, number, RegExp | undefined]>([
  ["a server", { ports: [80] }, 1, /runs 0 of 1 tasks: it is a server, and has exited with status 0/],
  [
    "a service that may be a server",
    { labels: { [LIFECYCLE]: "undecided" } },
    1,
    /has exited with status 0, and is not started again/,
  ],
  ["a one-off", { labels: { [LIFECYCLE]: "one-off" } }, 0, undefined],
  [
    "a parked one-off",
    { labels: { [LIFECYCLE]: "one-off", "digitalocean-swarm.scale": "completed" }, mode: replicas(0) },
    0,
    undefined,
  ],
  [
    "a server that was scaled to 0 by hand",
    { stack: "shop", ports: [80], mode: replicas(0) },
    0,
    /is a server, and is scaled to 0/,
  ],
  [
    "a server whose file has no replicas",
    { stack: "shop", ports: [80], labels: { "digitalocean-swarm.scale": "file" }, mode: replicas(0) },
    0,
    undefined,
  ],
  [
    "a server that has handed its data over",
    { ports: [80], labels: { "digitalocean-swarm.scale": "stopped" }, mode: replicas(0) },
    0,
    /has passed its data to another service/,
  ],
])("an inspection counts the tasks of %s, once none runs", async (_, user, desired, what) => {
  const host = swarmWith();
  addUser(
    host,
    "app",
    { mounts: [], constraints: [], ...user },
    { RestartPolicy: { Condition: "on-failure" } },
  );
  complete(host, "app");
  const [view] = (await talk(host, { action: "status" })).answers as SwarmView[];
  expect(view?.data.services).toMatchObject([{ name: "app", running: 0, desired }]);
  expect(view?.violations.map(found => found.what)).toEqual(what ? [expect.stringMatching(what)] : []);
});

test.each([[replicas(1)], [{ Global: {} }]])(
  "a drain does not hide that a service with the mode %j has no task",
  async mode => {
    const host = withDatabase();
    addUser(host, "web", { mounts: [], mode });
    host.engine.node("web-0").Spec.Availability = "drain";
    const [view] = (await talk(host, { action: "status" })).answers as SwarmView[];
    expect(view?.violations.map(({ what }) => what)).toContainEqual(
      expect.stringMatching(/^the service web runs 0 of 1 tasks/),
    );
  },
);

test("the status has the facts for a repair, and hashes instead of the join tokens", async () => {
  const [view] = (await talk(swarmWith(), { action: "status" })).answers as SwarmView[];
  expect(view?.members.map(({ works }) => works)).toEqual([true, true, true]);
  expect(view?.tokenHashes?.worker).toMatch(/^[0-9a-f]{64}$/);
  expect(JSON.stringify(view)).not.toContain("SWMTKN");
});

test.each([
  [{ action: "status" }, undefined],
  [{ action: "status", checks_assets: true }, []],
] as const)("the request %j gives the asset problems %j", async (request, assets) => {
  const [view] = (await talk(swarmWith(), request)).answers as SwarmView[];
  expect([view?.nodes.length, view?.assets]).toEqual([3, assets]);
});
