import { NO_LEADER, type NodeState } from "../helpers/engine-objects";
import { FakeHost } from "../helpers/fake-host";
import { ROLE_REPORT, roster, variables } from "../helpers/pool-input";

const named = (name: string) => ({
  "digitalocean-swarm.node": name,
  "digitalocean-swarm.availability": "active",
});
/** The hostname of the droplet that was made for `node-0` of the pool `node`. */
const OWN = "swarm-node-0-aaaaaaa";
const FIRST: NodeState = {
  Role: "manager",
  Hostname: OWN,
  Reachability: "reachable",
  labels: named("node-0"),
};
/** A node without a name, whose host is gone. */
const LEFT: NodeState = { State: "down" };

const cluster = (nodes: Readonly<Record<string, NodeState>>) =>
  Object.entries(nodes).reduce(
    (host, [id, state]) => host.node(id, state),
    new FakeHost().manager().node("m0", FIRST),
  );
const reconcile = (host: FakeHost) =>
  host.run("reconcile-pool", variables("manager", roster({ nodeId: "m0" })), { node: "node" });
const UNWANTED = "whose droplet is no longer in the program";
const GOES = ["locked update swarm Labels", "locked remove left by force"];

test.each([
  ["a host that joined again", OWN, "which a failed join had left"],
  ["a droplet that was replaced", "swarm-node-0-bbbbbbb", UNWANTED],
  ["a droplet that was scaled away", "swarm-node-7-bbbbbbb", UNWANTED],
  ["a droplet of an earlier revision", "swarm-node-0-r1-bbbbbbb", UNWANTED],
])("the nameless node of %s is removed", async (_, Hostname, why) => {
  const host = cluster({ left: { ...LEFT, Hostname } });
  const stderr = `${Hostname}: removed node left, ${why}\n`;
  expect(await reconcile(host)).toEqual({ code: 0, stdout: ROLE_REPORT, stderr });
  expect(host.engine.changes).toEqual(GOES);
});

test.each<[string, NodeState]>([
  ["with another hostname", { ...LEFT, Hostname: "gpu-box" }],
  ["of another cluster's droplet", { ...LEFT, Hostname: "other-node-0-bbbbbbb" }],
  ["of another pool, whose turn may come", { ...LEFT, Hostname: "swarm-db-0-bbbbbbb" }],
  ["that only begins like ours", { ...LEFT, Hostname: "swarm-node-0-spare" }],
  ["that has another pool's name", { ...LEFT, Hostname: "swarm-node-7-bbbbbbb", labels: named("db-7") }],
  ["that lives, and may be of the pool node-0", { Hostname: "swarm-node-0-1-bbbbbbb" }],
])("a node %s stays", async (_, state) => {
  const host = cluster({ other: state });
  expect(await reconcile(host)).toEqual({ code: 0, stdout: ROLE_REPORT, stderr: "" });
  expect(host.engine.changes).toEqual([]);
});

test("hosts that this program did not make are matched by their whole hostnames", async () => {
  const host = new FakeHost()
    .manager()
    .node("m0", { ...FIRST, Hostname: "rack-0" })
    .node("left", { ...LEFT, Hostname: "rack-0" })
    .node("other", { ...LEFT, Hostname: "rack-1" });
  expect((await reconcile(host)).code).toBe(0);
  expect(host.engine.changes).toEqual(GOES);
});

describe("a droplet that is being replaced, and never got a name", () => {
  const replaced = { left: { Hostname: "swarm-node-0-bbbbbbb" } };

  test.each(["swarm-node-0-bbbbbbb", "swarm-node-0-r1-bbbbbbb", "swarm-node-3-bbbbbbb"])(
    "is drained before it is removed: %s",
    async Hostname => {
      const host = cluster({ left: { Hostname } });
      host.engine.specs.add("web", { on: ["left"] });
      host.engine.specs.hangs = true;
      host.engine.when(/^GET \/tasks/, times => {
        if (times === 4) host.engine.specs.setState("web", "shutdown");
      });
      expect((await reconcile(host)).code).toBe(0);
      expect(host.engine.changes).toEqual(["update left Availability=drain", ...GOES]);
      expect(host.engine.count(/^GET \/tasks/)).toBe(4);
    },
  );

  test("is demoted before it is removed", async () => {
    const host = cluster({ left: { ...FIRST, ...replaced.left, labels: {} } });
    expect((await reconcile(host)).code).toBe(0);
    expect(host.engine.changes).toEqual([
      "update left Availability=drain",
      "locked update left Role=worker",
      ...GOES,
    ]);
  });
});

describe("a node that a failed join left behind", () => {
  test("is waited for until the swarm shows it as down", async () => {
    const host = cluster({ left: { Hostname: OWN } });
    host.engine.when(/^GET \/nodes\/left/, times => {
      if (times === 2) host.engine.node("left").Status.State = "down";
    });
    expect((await reconcile(host)).code).toBe(0);
    expect(host.engine.changes).toEqual(GOES);
  });

  test("is left alone if it is up, with a message", async () => {
    const host = cluster({ left: { Hostname: OWN } });
    const { code, stderr } = await reconcile(host);
    expect(code).toBe(0);
    const what = "the swarm to mark this host's former node left as down";
    expect(stderr).toBe(`${OWN}: waiting up to 45 s more for ${what}\n${OWN}: waited 60 s for ${what}\n`);
    expect(host.engine.changes).toEqual([]);
  });

  test("may be removed by somebody else meanwhile", async () => {
    const host = cluster({ left: { ...LEFT, Hostname: OWN } });
    host.engine.when(/^DELETE/, () => host.engine.nodes.delete("left"));
    expect((await reconcile(host)).code).toBe(0);
    expect(host.engine.changes).toEqual(["locked update swarm Labels"]);
  });
});

describe("a node that was given a certificate, and has not reported", () => {
  const UNHEARD: NodeState = { Hostname: "", State: "unknown" };

  test("is removed after the time limit", async () => {
    const host = cluster({ left: UNHEARD });
    expect(await reconcile(host)).toEqual({
      code: 0,
      stdout: ROLE_REPORT,
      stderr:
        "node: waiting up to 15 s more for new hosts to finish joining\nnode: waited 30 s for new hosts to finish joining\nnode: removed node left, which a failed join had left\n",
    });
    expect(host.engine.changes).toEqual(GOES);
  });

  test("stays when it reports", async () => {
    const host = cluster({ left: UNHEARD });
    host.engine.when(/^GET \/nodes$/, times => {
      if (times === 4) host.engine.node("left").Description.Hostname = "somebody";
    });
    expect(await reconcile(host)).toEqual({ code: 0, stdout: ROLE_REPORT, stderr: "" });
    expect(host.engine.changes).toEqual([]);
  });

  test("is no reason to wait if it came while the pool was reconciled", async () => {
    const host = cluster({});
    host.engine.when(/^GET \/nodes$/, times => {
      if (times === 3) host.node("joining", UNHEARD);
    });
    expect(await reconcile(host)).toEqual({ code: 0, stdout: ROLE_REPORT, stderr: "" });
  });

  test("stays if the swarm does not respond", async () => {
    const host = cluster({ left: UNHEARD });
    host.engine.when(/^GET \/nodes$/, times => (times > 3 ? NO_LEADER : undefined));
    expect((await reconcile(host)).code).toBe(1);
    expect(host.engine.changes).toEqual([]);
  });
});
