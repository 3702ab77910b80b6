import { utimesSync } from "node:fs";

import { DATA, DISPOSABLE, PIN, records, ROWS, swarmWith } from "../helpers/data-host";
import type { NodeState } from "../helpers/engine-objects";
import type { FakeHost } from "../helpers/fake-host";
import type { ServiceState } from "../helpers/fake-services";

function leave(host: FakeHost, more: object = {}) {
  // The node has no files outside volumes.
  host.engine.asks.answers.set("web-0", () => ({}));
  return host.run("leave", {
    CLUSTER: "the-cluster",
    GENERATION: 0,
    NODE_ID: "web-0",
    DRAIN_SECONDS: 5,
    ...more,
  });
}
const volume = (options: object) => ({ Type: "volume", Source: "rows", VolumeOptions: options });
const local = (Options: object) => volume({ DriverConfig: { Name: "local", Options } });
const HAS_ROWS: NodeState = { labels: { [ROWS]: "here" } };

test.each<[string, ServiceState, string]>([
  ["a named volume", { mounts: ["rows"] }, "rows"],
  ["a path", { mounts: ["/srv//files/"] }, "/srv/files"],
  ["a path below /etc", { mounts: ["/etc/letsencrypt"] }, "/etc/letsencrypt"],
  ["a path below /mnt without a block volume", { mounts: ["/mnt/data"] }, "/mnt/data"],
  [
    "a volume that is a path",
    { mounts: [local({ type: "none", o: "rw,bind", device: "/srv/x" })] },
    "/srv/x",
  ],
  [
    "a volume that says it is not disposable",
    { mounts: [volume({ Labels: { "digitalocean-swarm.disposable": "false" } })] },
    "rows",
  ],
  ["a volume of several replicas", { mounts: ["rows"], on: ["web-1", "web-0"] }, "rows"],
  ["a volume of a job", { mounts: ["rows"], mode: { ReplicatedJob: {} } }, "rows"],
])("%s keeps its node from leaving, and its service runs on", async (_, service, name) => {
  const host = swarmWith();
  host.engine.specs.add("db", service);
  const { code, stderr } = await leave(host);
  expect(stderr).toContain(
    `web-0: error: stays in the swarm, as it has data that would be lost with its droplet, host-web-0:\n  - ${name}, of the service db\n`,
  );
  expect(stderr).toMatch(/volumes move [^]*disposable=true[^]*deleteData/);
  expect([code, host.engine.node("web-0").Spec.Availability]).toEqual([1, "active"]);
  expect(host.engine.changes.join()).not.toContain("drain");
  expect(host.engine.specs.placesOf("db")).toContain("web-0");
});

test("a node names its data, also if another one had to stay before it", async () => {
  const host = swarmWith().write("lock.stays", "");
  const later = new Date(Date.now() + 3_600_000);
  utimesSync(host.path("lock.stays"), later, later);
  host.engine.specs.add("db", { mounts: ["rows"] });
  expect((await leave(host)).stderr).toContain("stays in the swarm, as it has data");
});

test.each<[string, ServiceState]>([
  ["a read-only mount", { mounts: [{ Type: "volume", Source: "rows", ReadOnly: true }] }],
  ["a tmpfs", { mounts: [{ Type: "tmpfs" }] }],
  ["a volume without a name", { mounts: [{ Type: "volume" }] }],
  ["NFS", { mounts: [local({ type: "nfs", o: "addr=10.0.0.1", device: ":/share" })] }],
  ["another driver", { mounts: [volume({ DriverConfig: { Name: "rclone" } })] }],
  [
    "the system's paths",
    { mounts: ["/", "/var/run/docker.sock", "/tmp/x", "/var/log", "/etc/localtime", "/proc"] },
  ],
  ["a disposable volume", { mounts: [volume({ Labels: DISPOSABLE })] }],
  ["a volume of a disposable service", { mounts: ["rows"], labels: DISPOSABLE }],
])("%s is no data", async (_, service) => {
  const host = swarmWith();
  host.engine.specs.add("db", service);
  expect(await leave(host)).toEqual({ code: 0, stdout: "", stderr: "web-0: left the swarm\n" });
  expect(records(host)).toEqual([]);
});

test("a global database keeps its node in the swarm", async () => {
  const host = swarmWith();
  host.engine.specs.add("db", { mounts: ["rows"], mode: { Global: {} } });
  const { code, stderr } = await leave(host);
  expect(code).toBe(1);
  expect(stderr).toMatch(/rows, of the service db\n[^]*volumes export --stop rows --from /);
});

test("a volume of an agent goes with its node, and is named", async () => {
  const host = swarmWith();
  host.engine.specs.add("agent", { mounts: ["positions", "/var/log"], mode: { Global: {} } });
  expect((await leave(host)).stderr).toBe(
    "web-0: this data is deleted with the droplet: positions of agent\nweb-0: left the swarm\n",
  );
});

test.each<[string, NodeState, RegExp]>([
  ["no service mounts it", HAS_ROWS, /shop_rows, which no service mounts/],
  ["the node is down", { ...HAS_ROWS, State: "down" }, /Switch its droplet on/],
  ["it is being copied", { labels: { [ROWS]: "held:here" } }, /which is being copied/],
  ["the new copy is gone", { labels: { [ROWS]: "moved" } }, /which was moved/],
])("a data label protects its node, also if %s", async (_, state, reason) => {
  const host = swarmWith({ "web-0": state });
  expect((await leave(host)).stderr).toMatch(reason);
  expect(host.hasNode("web-0")).toBe(true);
});

test.each([
  [[PIN], false],
  [[PIN, "node.hostname==host-web-0"], true],
])("an old copy protects its node until the service runs on the new one: %j", async (constraints, stays) => {
  const host = swarmWith({ "web-0": { labels: { [ROWS]: "moved" } }, "web-1": HAS_ROWS });
  host.engine.specs.add("db", { mounts: ["shop_rows"], constraints });
  await leave(host);
  expect(host.hasNode("web-0")).toBe(stays);
});

test("deleteData gives up what it names, and its service begins anew elsewhere", async () => {
  const both = { labels: { [ROWS]: "here", [`${DATA}.volume.files`]: "here" } };
  const some = swarmWith({ "web-0": both }, ["shop_rows"]);
  expect((await leave(some)).stderr).toMatch(/host-web-0:\n {2}- files, which[^\n]*\nDo one/);
  const host = swarmWith({ "web-0": both }, ["shop_rows", "files"]);
  host.engine.specs.add("db", { mounts: ["shop_rows"], constraints: [PIN] });
  expect((await leave(host)).stderr).toMatch(
    /this data is deleted with the droplet: files, shop_rows[^]*starts empty on web-1/,
  );
  expect(host.engine.specs.placesOf("db")).toEqual(["web-1"]);
});

test.each([
  ["/mnt/data/pg", "/mnt/data", 0],
  ["shop_rows", "/mnt/data volumes", 0],
  ["shop_rows", "/mnt/data", 1],
  ["/mnt/data2", "/mnt/data", 1],
])("%s on a node whose block volumes have %s: exit status %i", async (mount, lasting, code) => {
  const host = swarmWith({ "web-0": { labels: { [`${DATA}.lasting`]: lasting } } });
  host.engine.specs.add("db", { mounts: [mount], stack: "shop" });
  expect(await leave(host, { LEAVES_FIRST: "true" })).toMatchObject({ code });
  // The service waits for the node's next droplet.
  expect(host.engine.specs.placesOf("db")).toEqual(code ? ["web-0"] : []);
});

test.each<[string, Record<string, NodeState>, string, object, number]>([
  [
    "a new revision",
    { "web-0-r2": { CreatedAt: "2027-01-01T00:00:00Z" } },
    "node.labels.digitalocean-swarm.node==web-0",
    {},
    1,
  ],
  ["a node that leaves first", {}, "node.hostname==host-web-0", { LEAVES_FIRST: "true" }, 1],
  [
    "a node that comes back under its name",
    {},
    "node.labels.digitalocean-swarm.node==web-0",
    { LEAVES_FIRST: "true" },
    0,
  ],
  ["a scale-in", {}, "node.labels.digitalocean-swarm.node==web-0", {}, 0],
])("a service that is tied by hand, and %s", async (_, nodes, constraint, more, code) => {
  const host = swarmWith(nodes);
  host.engine.specs.add("web", { constraints: [constraint] });
  const outcome = await leave(host, more);
  expect([
    outcome.code,
    outcome.stderr.includes(`web (${constraint}) can run only on web-0 (host-web-0)`),
  ]).toEqual([code, code === 1]);
});
