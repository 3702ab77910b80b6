import { readlinkSync } from "node:fs";

import { PLACE } from "../../components/swarm/commands/script-copy";
import { DATA, disk, DISPOSABLE, PIN, record, records, ROWS, swarmWith } from "./helpers/data-host";
import { type FakeHost, SCRIPTS } from "./helpers/fake-host";

const DB = { mounts: ["shop_rows"], stack: "shop" };
const LOST = { State: "down", labels: { [ROWS]: "here" } } as const;

test("a running service of a stack is pinned where it runs; a job and a service made by hand only get data labels", async () => {
  const host = swarmWith();
  const { specs } = host.engine;
  specs.add("shop_db", { ...DB, on: ["web-1"] });
  specs.add("shop_job", { ...DB, mounts: ["dumps"], mode: { ReplicatedJob: {} } });
  specs.add("own", { mounts: ["/srv/own"] });
  expect(await record(host)).toMatchObject({ code: 0, stderr: "" });
  expect(records(host)).toEqual(["web-0 dumps=here", "web-0 /srv/own=here", "web-1 shop_rows=here"]);
  expect(host.engine.changes.filter(one => /shop_|own/.test(one))).toEqual(["update shop_db"]);
  expect([specs.constraintsOf("shop_db"), specs.tasks.length]).toEqual([[PIN], 3]);
});

test("two services that have a volume of one name on two nodes keep their own copies", async () => {
  const host = swarmWith();
  host.engine.specs.add("one", { ...DB, on: ["web-0"] });
  host.engine.specs.add("two", { ...DB, on: ["web-1"] });
  await record(host);
  expect(records(host)).toEqual(["web-0 shop_rows=here", "web-1 shop_rows=web-1"]);
  expect(host.engine.specs.constraintsOf("two")).toEqual([`node.labels.${ROWS}==web-1`]);
});

test.each<[string, string[], string[]]>([
  ["one host has found it", ["web-1"], ["web-1"]],
  ["two hosts have found it", ["web-0", "web-1"], []],
  ["no host has found it", [], []],
])("a service that waits for its data, if %s", async (_, finders, places) => {
  const host = swarmWith();
  host.engine.specs.add("shop_db", { ...DB, constraints: [PIN] });
  const { stderr } = await record(host, { DISKS: finders.map(id => disk(id, { found: ["shop_rows"] })) });
  expect(host.engine.specs.placesOf("shop_db")).toEqual(places);
  expect(stderr.includes("warning: shop_db does not run")).toBe(places.length === 0);
  expect(records(host)).toHaveLength(finders.length);
});

test("a service that waits for its data gets the copy that is not abandoned", async () => {
  const host = swarmWith();
  host.engine.specs.add("shop_db", { ...DB, constraints: [PIN] });
  const marks = ["shop_rows", "/srv", "deleted"].map(name => `abandoned:${name}`);
  const DISKS = [
    disk("web-0", { found: [...marks, "shop_rows", "bound\t/srv/\tbind"] }),
    disk("web-1", { found: ["shop_rows"] }),
  ];
  await record(host, { DISKS });
  expect(records(host).sort()).toEqual([
    "web-0 /srv=abandoned",
    "web-0 shop_rows=abandoned",
    "web-1 shop_rows=here",
  ]);
  expect(host.engine.specs.placesOf("shop_db")).toEqual(["web-1"]);
});

test("what a join has found counts once, and not if it is a cache", async () => {
  const host = swarmWith();
  host.engine.specs.add("cache", { mounts: ["cache"], labels: DISPOSABLE });
  const DISKS = [disk("web-0", { found: ["shop_rows", "cache"] })];
  await record(host, { DISKS });
  expect(records(host)).toEqual(["web-0 shop_rows=here"]);
  Object.assign(host.engine.node("web-0").Spec.Labels ?? {}, { [ROWS]: undefined });
  await record(host, { DISKS });
  expect(JSON.stringify(host.engine.node("web-0").Spec.Labels)).not.toContain(ROWS);
});

test.each([
  [[], true],
  [["web-2"], false],
])("a node that is down keeps its data label unless its droplet is gone: %j", async (GONE, stays) => {
  const host = swarmWith({ "web-2": LOST });
  host.engine.specs.add("shop_db", { ...DB, constraints: [PIN] });
  const { stderr } = await record(host, { GONE });
  expect([host.hasNode("web-2"), stderr.includes("shop_rows is lost with the droplet of web-2")]).toEqual([
    stays,
    !stays,
  ]);
  expect(host.engine.specs.placesOf("shop_db")).toEqual([]);
});

test("deleteData lets a service begin anew whose data is gone, and a name that matches nothing is warned of", async () => {
  const host = swarmWith({}, ["shop_rows", "shop_rose"]);
  host.engine.specs.add("shop_db", { ...DB, constraints: [PIN] });
  const { stderr } = await record(host, { UNMATCHED: ["shop_rows", "shop_rose"] });
  expect(stderr.match(/warning: deleteData names \w+/g)).toEqual(["warning: deleteData names shop_rose"]);
  expect(host.engine.specs.placesOf("shop_db")).toEqual(["web-0"]);
});

test("a path on a block volume is pinned by the node's name, and follows a renamed pool", async () => {
  const host = swarmWith();
  const { specs } = host.engine;
  specs.add("shop_db", { ...DB, mounts: ["/mnt/data/pg"], on: ["web-1"] });
  await record(host, { DISKS: [disk("web-1", { lasting: ["/mnt/data"] })] });
  expect(specs.constraintsOf("shop_db")).toEqual(["node.labels.digitalocean-swarm.node==web-1"]);
  Object.assign(host.engine.node("web-1").Spec.Labels ?? {}, { "digitalocean-swarm.node": "pg-1" });
  await record(host, { DISKS: [disk("web-1", { lasting: ["/mnt/data"], former_name: "web-1" })] });
  expect([specs.constraintsOf("shop_db"), specs.placesOf("shop_db")]).toEqual([
    ["node.labels.digitalocean-swarm.node==pg-1"],
    ["web-1"],
  ]);
});

test("it refuses for a node with data that the script of an earlier release would remove", async () => {
  const host = swarmWith({ "web-2": {} });
  host.engine.specs.add("own", { mounts: ["rows"], on: ["web-2"] });
  const { code, stderr } = await record(host, { UNGUARDED: ["web-2"] });
  expect([code, stderr]).toEqual([
    1,
    expect.stringContaining("web-2: error: stays in the swarm, as it has data"),
  ]);
});

test("deleteData is written to the swarm, and the leave.py of an earlier version gives way to this one's", async () => {
  const host = swarmWith({}, ["before"]);
  // The script looks beside its own folder, so that must not be a link into the repository.
  await host.bash(["-c", `rm ${PLACE} && cp -r ${SCRIPTS} ${PLACE}`]);
  host
    .write("swarm-steps/0000001/leave.py", "old")
    .write("swarm-steps/0000001/drain/departure.py", "")
    .write("swarm-steps/0000002/leave.py", "new")
    .write("swarm-steps/0000002/model/consent.py", "");
  for (const NAMES of [["shop_rows"], []]) {
    const input = { CLUSTER: "the-cluster", NAMES, IS_PROTECTED: NAMES.length > 0 };
    expect(await host.run("permit-deletion", input)).toMatchObject({ code: 0 });
    expect(host.engine.swarm.Spec.Labels?.[`${DATA}.protected`]).toBe(NAMES[0] && "true");
    expect(host.engine.swarm.Spec.Labels?.[`${DATA}.delete`]).toBe(NAMES[0] && '["shop_rows"]');
  }
  expect(readlinkSync(host.path("swarm-steps/0000001/leave.py"))).toBe(host.path(`${PLACE}/leave.py`));
  expect(host.read("swarm-steps/0000002/leave.py")).toBe("new");
});

test("of a host's report, devices and bound folders are data, and network shares and system paths are not", async () => {
  const host = swarmWith();
  const found = ["disk\t/dev/sda", "bound\t/srv/x/\tbind", "share\t:/export", "/var/run/docker.sock"];
  await record(host, { DISKS: [disk("web-0", { found })] });
  expect(records(host)).toEqual(["web-0 /srv/x=here", "web-0 disk=here"]);
});

describe.each([
  ["of an earlier swarm", "earlier", "old"],
  ["that was removed by hand", "the-cluster", "old"],
  ["whose ID the control host took in a restore", "the-cluster", "control-node"],
  ["whose ID another host took in a restore", "the-cluster", "web-1"],
])("a member %s", (_, CLUSTER, NODE_ID) => {
  async function leave(host: FakeHost, droplet: string) {
    await record(host.write("state/membership", "1 \n"), { FORMER: { [NODE_ID]: droplet } });
    return host.run("leave", { CLUSTER, GENERATION: 0, NODE_ID, DRAIN_SECONDS: 1 });
  }

  test("is refused each time, until its droplet is gone or has joined again", async () => {
    const host = swarmWith({}, ["shop_rows", "web-0"]);
    for (let run = 0; run < 2; run++) {
      const { code, stderr } = await leave(host, "droplet-1");
      expect([code, stderr]).toEqual([1, expect.stringContaining("--from droplet-1 NAME")]);
    }
    expect(await leave(host, "")).toMatchObject({ code: 0 });
  });

  test("is given up if deleteData names its droplet", async () => {
    expect(await leave(swarmWith({}, ["droplet-1"]), "droplet-1")).toMatchObject({ code: 0 });
  });
});

test("it refuses an unlisted node that the script of an earlier release would remove", async () => {
  const { code, stderr } = await record(swarmWith(), { UNGUARDED: ["old"], FORMER: { old: "droplet-1" } });
  expect([code, stderr]).toEqual([1, expect.stringContaining("droplet-1 may have data")]);
});
