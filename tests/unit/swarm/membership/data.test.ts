import { type SwarmClusterArgs, SwarmStack, type WorkerPoolOptions } from "../../../../components";
import { readCompose } from "../../../../components/applications/stack/compose/compose";
import { reservedPortErrors } from "../../../../components/applications/stack/ports";
import { resolve } from "../../../../components/cluster/resolve";
import { runPreflightChecks } from "../../../../components/guards/guards";
import { CLUSTER, faultsOf, makeCluster } from "../../helpers/cluster";
import { CLUSTER_ID, COMMAND, DROPLET, quiet, startRecording, valueOf } from "../../helpers/mocks";
import { sentTo } from "../../helpers/script-input";

const ID = "11111111-1111-1111-1111-111111111111";
const VOLUME = "digitalocean:index/volume:Volume";
const data = { size: 1 };

/** Returns the answers of an engine whose last state has these resources: parent, type, name and outputs. */
const lastState = (...resources: (readonly [string, string, string, object])[]) => ({
  getVolume: () => ({ id: ID }),
  readStackResourceOutputs: () => ({
    outputs: Object.fromEntries(
      resources.map(([parent, type, name, outputs]) => [
        `urn:pulumi:test::p::digitalocean-swarm:index:${parent}$${type}::${name}`,
        { outputs },
      ]),
    ),
  }),
});
const ownVolume = (name: string) =>
  ["NodePool", VOLUME, name, { id: ID, initialFilesystemType: "ext4" }] as const;
const WITH_VOLUME = lastState(ownVolume("demo-db-0-data"), [
  "NodePool",
  DROPLET,
  "demo-db-0",
  { volumeIds: [ID] },
]);

async function check(
  workers: Record<string, WorkerPoolOptions>,
  deleteData: string[] = [],
  answers = WITH_VOLUME,
) {
  await startRecording({ answers });
  const { unmatched, released } = await runPreflightChecks(
    "demo",
    resolve("demo", { ...CLUSTER, workers, deleteData }),
    {},
  );
  return { unmatched, released };
}

describe("a block volume", () => {
  test.each<[string, Record<string, WorkerPoolOptions>]>([
    ["a renamed pool", { pg: { count: 1, volumes: { data } } }],
    ["a renamed volume", { db: { count: 1, volumes: { rows: data } } }],
    ["a lower count", { db: { count: 0, volumes: { data } } }],
    ["a skip", { db: { count: 1, skip: [0], volumes: { data } } }],
    ["a pool without volumes", { db: { count: 1 } }],
    [
      "a former name of another volume that exists",
      { db: { count: 1, volumes: { old: { existing: ID.replaceAll("1", "2"), formerName: "data" } } } },
    ],
  ])("is not deleted by %s, unless deleteData names it", async (_, workers) => {
    await expect(check(workers)).rejects.toThrow(
      /nothing is deleted: db-0-data\n[^]*deleteData: \["db-0-data"\]/,
    );
    expect(await check(workers, ["db-0-data", "shop_rows"])).toEqual({
      unmatched: ["shop_rows"],
      released: [],
    });
  });

  test("keeps its data under another name, and in a pool with another name", async () => {
    const pg = { count: 1, formerName: "db", volumes: { rows: { ...data, formerName: "data" } } };
    expect(await check({ pg })).toEqual({ unmatched: [], released: [] });
  });

  test("is not taken for renamed if a volume has the new name already", async () => {
    const answers = lastState(ownVolume("demo-db-0-data"), ownVolume("demo-db-0-rows"));
    const db = { count: 1, volumes: { rows: { ...data, formerName: "data" } } };
    await expect(check({ db }, [], answers)).rejects.toThrow("nothing is deleted: db-0-data");
  });

  test("is never deleted if the program names its id, and not given to a second droplet", async () => {
    const volumes = { data: { existing: ID } };
    expect((await check({ pg: { count: 0, volumes } }, ["db-0-data"])).released).toEqual([
      { name: "demo-db-0-data", id: ID },
    ]);
    await expect(check({ pg: { count: 1, volumes } })).rejects.toThrow(
      /is attached to the droplet demo-db-0/,
    );
  });

  test("of a cluster whose name begins with this one's is left to that cluster", async () => {
    const other = ["Parent", "digitalocean-swarm:index:SwarmCluster", "demo-two", {}] as const;
    expect((await check({}, [], lastState(other, ownVolume("demo-two-db-0-data")))).released).toEqual([]);
  });
});

test.each<[Partial<SwarmClusterArgs>, string]>([
  [{ workers: { db: { count: 1 }, pg: { count: 1, formerName: "db" } } }, "workers.pg.formerName"],
  [{ workers: { pg: { count: 1, formerName: "manager" } } }, "workers.pg.formerName"],
  [
    { workers: { db: { count: 1, volumes: { a: data, b: { ...data, formerName: "a" } } } } },
    "workers.db.volumes.b.formerName",
  ],
  [
    {
      workers: { db: { count: 1, volumes: { a: { ...data, docker: true }, b: { ...data, docker: true } } } },
    },
    "workers.db.volumes",
  ],
])("%j is an error", (args, path) => {
  expect(faultsOf("demo", { ...CLUSTER, ...args }).map(fault => fault.path)).toEqual([path]);
});

test("a droplet that leaves first waits until the swarm knows deleteData", async () => {
  const args = { workers: { db: { count: 1, volumes: { data } } }, deleteData: ["/srv/"] };
  const world = await makeCluster(args, { answers: WITH_VOLUME, slow: ["demo-record-protection"] });
  expect(sentTo(world, "demo-record-protection")).toMatchObject({ NAMES: '["/srv"]' });
  expect(world.get("demo-db-0", "Droplet").started).toBeGreaterThan(
    world.get("demo-record-protection").finished,
  );
});

test("the swarm is told which of the nodes that leave have no droplet any more", async () => {
  const leave = (name: string, droplet: string, line: string) =>
    [
      "Swarm",
      COMMAND,
      `demo-${name}-leave`,
      { stdin: CLUSTER_ID, delete: `${line} ${name}`, triggers: [droplet, `id-of-${name}`] },
    ] as const;
  const answers = {
    ...lastState(leave("web-8", "8", "python3 -ES leave.py"), leave("web-9", "9", "python3 -I -S - leave")),
    getDroplets: () => ({ droplets: [{ id: 9, name: "demo-web-9", tags: [], volumeIds: [] }] }),
  };
  expect(sentTo(await makeCluster({}, { answers }), "demo-record-placement")).toMatchObject({
    GONE: '["id-of-web-8"]',
    FORMER: '{"id-of-web-8":"","id-of-web-9":"demo-web-9"}',
    UNGUARDED: '["id-of-web-9"]',
  });
});

describe("a host's report", () => {
  async function disksFor(...lines: string[]): Promise<unknown[]> {
    const shell = { before: lines.map(line => `disk: ${line}\n`).join(""), after: "" };
    return JSON.parse(
      sentTo(await makeCluster({}, { shell }), "demo-record-placement").DISKS ?? "",
    ) as unknown[];
  }

  test("has its details if it is complete, even if it lists nothing", async () => {
    const lines = ["found rows", "new rows", "empty idle", "written idle", "missing /srv/my files"];
    expect((await disksFor(...lines, "report complete"))[0]).toMatchObject({
      found: ["rows"],
      details: { new: ["rows"], empty: ["idle"], written: ["idle"], missing: ["/srv/my files"] },
    });
    expect((await disksFor("report complete"))[0]).toMatchObject({ found: [], details: { new: [] } });
  });

  // Any other text would run the Command again in an upgrade.
  test("is sent as version 0.11.0 has sent it if it is not complete", async () => {
    expect(await disksFor()).toEqual([]);
    expect(JSON.stringify((await disksFor("found rows", "new rows"))[0])).toMatch(
      /^\{"id":"\w+","lasting":\[\],"found":\["rows"\],"former_name":""\}$/,
    );
  });
});

test("a new stack is told which stacks go, and its removal is a new resource", async () => {
  const removal = [
    "SwarmStack",
    COMMAND,
    "shop-stack-remove",
    { delete: "timeout 660 bash -s shop 600 keep-volumes urn" },
  ] as const;
  const world = await startRecording({ answers: lastState(removal) });
  const stack = new SwarmStack("main", {
    name: "store",
    cluster: { host: "192.0.2.1", privateKey: "KEY" },
    compose: '{"services":{"a":{"image":"a"}}}',
  });
  await quiet();
  expect(await valueOf(stack.services)).toHaveLength(1);
  expect(world.get("main-stack-deploy").inputs.create).toMatch(/deploy-stack.py store shop$/);
  expect(world.get("main-stack-remove-store").inputs.delete).toContain("bash -s store ");
});

test.each<[unknown, string | undefined]>([
  ["22:22", "22/tcp for SSH"],
  ["20-25:20-25", "22/tcp for SSH"],
  [{ target: 1, published: "2377", mode: "host" }, "2377/tcp for the swarm's managers"],
  ["2376:80", "2376/tcp for the Docker API"],
  ["7946:1", "7946/tcp for the swarm's gossip"],
  ["7946:1/udp", "7946/udp for the swarm's gossip"],
  ["4789:1/UDP", "4789/udp for the swarm's overlay networks"],
  ["2222:22", undefined],
  ["22:22/udp", undefined],
  ["22", undefined],
])("the port %j takes %s", (port, taken) => {
  const files = [JSON.stringify({ services: { git: { image: "git", ports: [port] } } })];
  const faults = reservedPortErrors(readCompose({ name: "shop", files, variables: {}, profiles: [] }), {
    ssh: 22,
    listen: 2377,
    dataPath: 4789,
  });
  expect(faults.map(({ reason }) => /need (.*?), so/.exec(reason)?.[1])).toEqual(taken ? [taken] : []);
  if (port === "22:22") expect(faults[0]?.reason).toContain('as in "20022:22"');
});
