import { NO_LEADER, type NodeState, refuse } from "../helpers/engine-objects";
import { FakeHost } from "../helpers/fake-host";
import { ROLE_REPORT, roster, variables } from "../helpers/pool-input";

const member = (name: string, address: string, state: NodeState = {}): NodeState => ({
  Role: "manager",
  Hostname: `swarm-${name}`,
  Address: address,
  Reachability: "reachable",
  labels: { "digitalocean-swarm.node": name, "digitalocean-swarm.availability": "active" },
  ...state,
});
/** Returns a node that has just joined: a worker without a name, at `address`. */
const joined = (address: string): NodeState => ({ Hostname: "swarm-node-1-new", Address: address });
const DEAD = { State: "down", Reachability: "unreachable" } as const;

/** Makes two managers, of which the second was replaced, and the node that its predecessor left behind. */
const replaced = (predecessor: NodeState, address = "127.0.0.12") =>
  new FakeHost()
    .manager()
    .node("m0", member("node-0", "127.0.0.10"))
    .node("m1", joined(address))
    .node("old", predecessor);
const reconcile = (host: FakeHost, bounds = {}) =>
  host.run("reconcile-pool", variables("manager", roster({ nodeId: "m0" }, { nodeId: "m1" })), { bounds });
const REMOVED = "node-1: removed node old, whose host is lost\n";
const GOES = ["locked update old Role=worker", "locked update swarm Labels", "locked remove old by force"];
const PROMOTED = "locked update m1 Role=manager Labels";

test.each<[string, NodeState, string]>([
  [
    "is down, and no member of the managers",
    member("node-1", "", { State: "down", Reachability: "" }),
    "127.0.0.12",
  ],
  // Its successor answers in its place.
  ["seems reachable at its successor's address", member("node-1", "127.0.0.12"), "127.0.0.12"],
  [
    "is unreachable at another manager's address",
    member("node-1", "127.0.0.10", { Reachability: "unreachable" }),
    "127.0.0.12",
  ],
])(
  "a predecessor that %s is demoted and removed, under the lock, before the promotion",
  async (_, old, address) => {
    const host = replaced(old, address);
    expect(await reconcile(host)).toEqual({
      code: 0,
      stdout: ROLE_REPORT,
      stderr: `${REMOVED}node-1: promoted\n`,
    });
    expect(host.engine.changes).toEqual([...GOES, PROMOTED]);
  },
);

test.each<[string, NodeState]>([
  ["a predecessor that lives", member("node-1", "127.0.0.11")],
  ["another pool's node, though it is dead", member("web-1", "127.0.0.11", DEAD)],
  ["a node whose name ours starts with, though it is dead", member("node", "127.0.0.11", DEAD)],
  ["a dead node without a name", member("", "127.0.0.11", { ...DEAD, labels: {} })],
  ["a worker that lives", member("node-1", "127.0.0.11", { Role: "worker", Reachability: "" })],
])("%s is left alone", async (_, state) => {
  const host = replaced(state);
  expect(await reconcile(host)).toEqual({ code: 0, stdout: ROLE_REPORT, stderr: "node-1: promoted\n" });
  expect(host.engine.changes).toEqual([PROMOTED]);
});

/** Makes a predecessor whose host has just died: it is still ready, and no longer reachable. */
const dying = () => replaced(member("node-1", "127.0.0.11", { Reachability: "unreachable" }));

test("a predecessor whose state is not clear yet is waited for, and removed when it is down", async () => {
  const host = dying();
  host.engine.when(/^GET \/nodes\/old$/, times => {
    if (times === 3) host.engine.node("old").Status.State = "down";
  });
  expect(await reconcile(host)).toMatchObject({ code: 0, stderr: `${REMOVED}node-1: promoted\n` });
});

test("a predecessor whose state does not become clear is left alone, with a message", async () => {
  const host = dying();
  const { code, stderr } = await reconcile(host);
  expect(code).toBe(0);
  const what = "the swarm to report whether node old, which is no longer in the program, is up or down";
  expect(stderr).toBe(
    `node-1: waiting up to 45 s more for ${what}\nnode-1: waited 60 s for ${what}\nnode-1: promoted\n`,
  );
  expect(host.hasNode("old")).toBe(true);
});

test("all predecessors are removed, each under the lock", async () => {
  const host = replaced(member("node-1", "127.0.0.11", DEAD)).node(
    "older",
    member("node-0", "127.0.0.9", DEAD),
  );
  const { code, stderr } = await reconcile(host);
  expect(code).toBe(0);
  expect(stderr).toContain("node-0: removed node older, whose host is lost\n");
  expect(stderr).toContain(REMOVED);
  expect(host.engine.changes).toEqual([...GOES, ...GOES.map(step => step.replace("old", "older")), PROMOTED]);
});

test.each(["node-1", "node-7", "node-7-r2"])(
  "a worker that was %s is removed when its host is lost",
  async name => {
    const host = replaced(member(name, "", { State: "down", Role: "worker", Reachability: "" }));
    const { code, stderr } = await host.run("reconcile-pool", variables("worker", roster({ nodeId: "m1" })), {
      node: "node",
    });
    expect({ code, stderr }).toEqual({ code: 0, stderr: `${name}: removed node old, whose host is lost\n` });
    expect(host.engine.changes).toContain("locked remove old by force");
  },
);

describe("nothing is promoted", () => {
  const refused = async (host: FakeHost) => {
    const { code, stderr } = await reconcile(host, { LOCK_SECONDS: 1 });
    expect(code).toBe(1);
    expect(host.engine.changes).toEqual([]);
    return stderr;
  };

  test("if the demotion is refused", async () => {
    const host = replaced(member("node-1", "127.0.0.11", DEAD));
    host.engine.when(/^POST \/nodes\/old/, () => refuse("it would lose quorum"));
    expect(await refused(host)).toMatch(/node-1: error: could not be demoted: .*it would lose quorum/);
  });

  test("if another change holds the lock", async () => {
    const host = await replaced(member("node-1", "127.0.0.11", DEAD)).heldLock();
    expect(await refused(host)).toMatch(/node-1: error: another change of nodes or volumes has not finished/);
  });
});

test.each([/^GET \/nodes$/, /^GET \/nodes\/old/, /^POST \/nodes\/old/, /^DELETE/])(
  "the request %s is tried again if the swarm has no leader for a moment",
  async what => {
    const host = replaced(member("node-1", "127.0.0.12"));
    host.engine.when(what, times => (times === 1 ? NO_LEADER : undefined));
    expect(await reconcile(host)).toMatchObject({ code: 0, stderr: `${REMOVED}node-1: promoted\n` });
  },
);
