import { DATA, DISPOSABLE, PIN, records, ROWS, swarmWith } from "../helpers/data-host";
import type { NodeState } from "../helpers/engine-objects";
import { deploy } from "../helpers/fake-stacks";

const service = (volumes: string[], deploy: object = {}) => ({ image: "image", volumes, deploy });
const on = (node: string) => ({ placement: { constraints: [`node.hostname==host-${node}`] } });
const file = (services: object, volumes: object = { rows: null }) => ({ services, volumes });
const PLAIN = file({ db: service(["rows:/data"]) });
const HAS_ROWS: NodeState = { labels: { [ROWS]: "here" } };
const DB = { mounts: ["shop_rows"], stack: "shop", constraints: [PIN] };

test.each<[string, Record<string, NodeState>, object, string]>([
  ["a worker", { "web-0": { Availability: "drain" } }, {}, "web-1"],
  ["a node whose volumes last", { "web-1": { labels: { [`${DATA}.lasting`]: "volumes" } } }, {}, "web-1"],
  ["a node that stays", { "web-0": { labels: { [`${DATA}.retiring`]: "true" } } }, {}, "web-1"],
  ["a node with less data", { "web-0": { labels: { [`${DATA}.volume.other`]: "here" } } }, {}, "web-1"],
  ["a node that fits its constraints", {}, on("manager-0"), "manager-0"],
  [
    "a node with room",
    { "web-1": { memory: 2 ** 32 } },
    { resources: { reservations: { memory: "3g" } } },
    "web-1",
  ],
  ["the node that has it from an earlier stack", { "web-1": HAS_ROWS }, {}, "web-1"],
])("a volume goes to %s", async (_, nodes, more, node) => {
  const host = swarmWith(nodes);
  expect(await deploy(host, file({ db: service(["rows:/data"], more) }))).toMatchObject({ code: 0 });
  expect(records(host)).toContain(`${node} shop_rows=here`);
  expect(host.engine.specs.constraintsOf("shop_db")).toContain(PIN);
  expect(host.engine.specs.placesOf("shop_db")).toEqual([node]);
});

test("services that share volumes get one node, also those that only read", async () => {
  const host = swarmWith();
  const services = {
    a: service(["rows:/a:ro"]),
    b: service(["rows:/a"]),
    c: service(["rows:/a", "more:/b"]),
    d: service(["more:/b"], on("web-1")),
  };
  await deploy(host, file(services, { rows: null, more: null }));
  expect(Object.keys(services).flatMap(key => host.engine.specs.placesOf(`shop_${key}`))).toEqual(
    Array(4).fill("web-1"),
  );
});

test("services that share a volume are refused if their constraints keep them apart, but may each have a path", async () => {
  const host = swarmWith();
  const apart = (source: string) =>
    file({ a: service([`${source}:/a`], on("web-0")), b: service([`${source}:/a`], on("web-1")) });
  expect((await deploy(host, apart("rows"))).stderr).toContain("no node meets the constraints of all");
  expect(await deploy(host, apart("/srv"))).toMatchObject({ code: 0 });
  expect(await deploy(host, apart("/srv"))).toMatchObject({ code: 0 });
  expect(records(host)).toEqual(["web-0 /srv=here", "web-1 /srv=web-1"]);
});

test("a running service is pinned where it runs, without a restart; one with a new path once it runs", async () => {
  const host = swarmWith();
  const { specs } = host.engine;
  const { Spec } = host.engine.node("web-0");
  Spec.Availability = "pause";
  await deploy(host, PLAIN);
  // As a version without pins has left it.
  Reflect.deleteProperty(host.engine.node("web-1").Spec.Labels ?? {}, ROWS);
  specs.constraintsOf("shop_db")?.splice(0);
  Spec.Availability = "active";
  await deploy(host, file({ db: service(["rows:/data"]), files: service(["/srv:/data"]) }));
  expect(specs.tasks.map(({ ServiceID, NodeID }) => `${ServiceID} ${NodeID}`)).toEqual([
    "shop_db web-1",
    "shop_files web-0",
  ]);
  expect(specs.constraintsOf("shop_files")).toEqual([`node.labels.${DATA}.hex.2f737276==here`]);
});

describe.each<[string, Record<string, NodeState>, object, string, RegExp]>([
  [
    "a constraint leads away",
    { "web-1": HAS_ROWS },
    file({ db: service(["rows:/data"], on("web-0")) }),
    "shop",
    /is on web-1 .* constraints exclude/,
  ],
  [
    "so does that of a renamed service",
    { "web-1": HAS_ROWS },
    file({ pg: service(["rows:/data"], on("web-0")) }),
    "shop",
    /constraints exclude/,
  ],
  ["the data's node is gone", {}, PLAIN, "shop", /the node with its volume shop_rows is gone/],
  [
    "it is gone, and another one has an old copy",
    { "web-0": { labels: { [ROWS]: "web-0" } } },
    PLAIN,
    "shop",
    /is gone/,
  ],
  [
    "the data's node is down",
    { "web-1": { ...HAS_ROWS, State: "down" } },
    PLAIN,
    "shop",
    /is on web-1 .*, which is down/,
  ],
  [
    "a volume is renamed",
    { "web-1": HAS_ROWS },
    file({ db: service(["orders:/data"]) }, { orders: null }),
    "shop",
    /`name: shop_rows`/,
  ],
  [
    "the stack is renamed",
    { "web-1": HAS_ROWS },
    PLAIN,
    "store shop",
    /volumes.rows: would begin empty.*set `name` to shop/,
  ],
])("if %s", (_, nodes, compose, line, reason) => {
  test("the deployment stops before it changes anything", async () => {
    const host = swarmWith(nodes);
    host.engine.specs.add("shop_db", DB);
    const { code, stderr } = await deploy(host, compose, line);
    expect([code, stderr, host.engine.changes]).toEqual([1, expect.stringMatching(reason), []]);
  });

  test("deleteData lets it go on", async () => {
    const host = swarmWith(nodes, ["shop_rows"]);
    host.engine.specs.add("shop_db", DB);
    expect(await deploy(host, compose, line)).toMatchObject({ code: 0 });
  });
});

test.each<[string, Record<string, NodeState>, RegExp]>([
  [
    "is on two nodes",
    { "web-0": { labels: { [ROWS]: "web-0" } }, "web-1": { labels: { [ROWS]: "web-1" } } },
    /Choose the node with the right copy/,
  ],
  ["is being copied", { "web-0": { labels: { [ROWS]: "held:here" } } }, /is being copied/],
])("a deployment stops if the data %s", async (_, nodes, reason) => {
  expect((await deploy(swarmWith(nodes), PLAIN)).stderr).toMatch(reason);
});

test("a stack beside another one gets its own volume", async () => {
  const host = swarmWith({ "web-1": HAS_ROWS });
  host.engine.specs.add("shop_db", DB);
  expect(await deploy(host, PLAIN, "staging")).toMatchObject({ code: 0 });
});

test.each<[object, RegExp]>([
  [
    file(
      { db: service(["rows:/data"], { replicas: 2, placement: { max_replicas_per_node: 1 } }) },
      { rows: { name: "rows-{{.Task.Slot}}" } },
    ),
    /warning: services.db is not pinned to rows-\S+, because the service's placement settings spread it/,
  ],
  [file({ db: service(["/data"]) }), /warning: services.db has a volume without a name at \/data/],
  [file({ db: service(["rows:/data", "/cache"], { labels: DISPOSABLE }) }), /^(?![^]*warning)/],
  [file({ db: service(["rows:/data"]) }, { rows: { labels: DISPOSABLE } }), /^(?![^]*warning)/],
])("is not pinned: %j", async (compose, said) => {
  const host = swarmWith();
  expect(await deploy(host, compose)).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(said) as string,
  });
  expect(host.engine.specs.constraintsOf("shop_db")).toEqual([]);
});

test("a first deployment that has started no container leaves no data label", async () => {
  const host = swarmWith();
  host.engine.specs.rejecting.add("web-0");
  expect([(await deploy(host, PLAIN)).code, records(host)]).toEqual([1, []]);
});

test.each(["2222:22", "2370-2379:2370-2379", "4789:1/udp"])(
  "the manager refuses to publish %s",
  async port => {
    const host = swarmWith();
    const { stderr } = await deploy(host, { services: { git: { image: "image", ports: [port] } } });
    expect([stderr, host.engine.changes]).toEqual([
      expect.stringMatching(/services.git.ports: the nodes need/),
      [],
    ]);
  },
);

test.each<[string, Record<string, NodeState>, object, number]>([
  ["is refused while its volume would be new", {}, {}, 1],
  ["is refused for a global service, too", {}, { mode: "global" }, 1],
  ["is the volume that a node has", { "web-1": HAS_ROWS }, {}, 0],
])("a folder with files %s", async (_, nodes, more, code) => {
  const filled = [{ key: "rows", at: "services.db.volumes", path: "./rows", command: "import" }];
  const result = await deploy(swarmWith(nodes), file({ db: service(["rows:/data"], more) }), "shop", {
    filled,
  });
  expect([result.code, result.stderr.includes("./rows has files")]).toEqual([code, code === 1]);
});

test.each([
  ["follows a block volume to its new mount point", "/mnt/data", "/mnt/rows", 0],
  ["keeps its path while that exists", "", "/mnt/rows", 1],
  ["keeps its path if another one is missing", "/mnt/data/cache", "/mnt/rows", 1],
  ["does not exchange a missing path for one on the droplet's disk", "/mnt/data", "/srv/rows", 1],
])("a service %s", async (_, missing, path, code) => {
  const host = swarmWith({ "web-1": { labels: { [`${DATA}.lasting`]: "/mnt/rows /mnt/data" } } });
  const { specs } = host.engine;
  await deploy(host, file({ db: service(["/mnt/data:/data"]) }));
  if (missing) {
    specs.rejection = `invalid mount config for type "bind": bind source path does not exist: ${missing}`;
    specs.fateOf = spec => (JSON.stringify(spec).includes('"Source":"/mnt/data"') ? "rejected" : "runs");
    specs.tasks = [];
  }
  const result = await deploy(host, file({ db: service([`${path}:/data`]) }));
  expect([result.code, result.stderr.includes("would no longer mount it")]).toEqual([code, code === 1]);
});
