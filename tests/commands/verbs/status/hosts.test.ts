/** `status` quotes a host's evidence, and gives one problem for one cause. */
import type { HostView } from "../../../../commands/inspect/host";
import type { ClusterView } from "../../../../commands/inspect/inspect";
import type { Failure } from "../../../../commands/inspect/swarm";
import type { AccountView } from "../../../../commands/verbs/status/account-view";
import { buildReport, formatReport } from "../../../../commands/verbs/status/report";
import { CLUSTER, engineNode, found, HOST, NOW } from "../../helpers/fixtures";

const NAMES = CLUSTER.nodes.map(({ name }) => name);
const NODES = NAMES.map(name => engineNode(name, name === "web-0" ? { Status: { State: "down" } } : {}));
const WAITING = {
  about: "shop_db",
  what: "the service shop_db runs 0 of 1 tasks",
  todo: "See `docker service ps`",
  awaitedNodes: ["id-of-web-0"],
};
const refused = (error: string): Failure => ({ kind: "commandRefused", error });
const EXPIRED = refused("Password change required but no TTY available.");

/** Returns the problems, each as one line. */
const said = (view: ClusterView, account?: AccountView, cluster = CLUSTER) =>
  buildReport(cluster, view, NOW, account).findings.map(({ what, todo }) => `${what}. ${todo}`);
const one = (pattern: RegExp) => [expect.stringMatching(pattern) as string];
/** Returns a cluster in which web-0 is down, and its database waits. */
const withDown = (host: HostView | Failure | string, nodes = NODES) =>
  found({ nodes, violations: [WAITING] }, { "web-0": host });
const failed = (error: string, stack = ""): HostView => ({
  ...HOST,
  engine: undefined,
  engineUnit: { state: "failed", error, stack },
  dataRoot: "/mnt/docker",
});
const inSwarm = (Swarm: NonNullable<HostView["engine"]>["Swarm"]): HostView => ({
  ...HOST,
  engine: { ServerVersion: "28.5.2", Swarm },
});

test.each([
  [
    failed("panic: bad page", "go.etcd.io/bbolt.Open github.com/moby/swarmkit/v2/node."),
    /panic: bad page.*swarm\.reconcile/,
  ],
  [
    failed("panic: bad page", "go.etcd.io/bbolt.Open github.com/moby/buildkit/cache."),
    /panic: bad page.*not helped, replace the node/,
  ],
  [failed("unknown flag: --x"), /^Docker has failed on web-0: unknown flag: --x\..*swarm\.reconcile/],
  [{ ...failed(""), engineUnit: { state: "masked", error: "", stack: "" } } as const, /systemctl unmask/],
  [inSwarm({ LocalNodeState: "error", Error: "invalid database" }), /invalid database.*swarm\.reconcile/],
])(
  "an engine that cannot start is one problem, with its error and the waiting service (%#)",
  (host, pattern) => {
    expect(said(withDown(host))).toEqual(one(pattern));
    expect(said(withDown(host))).toEqual(one(/The service shop_db cannot run without that node/));
  },
);

test("a service that also waits for a node without a known problem keeps its own problem", () => {
  const violations = [{ ...WAITING, awaitedNodes: ["id-of-web-0", "id-of-web-1"] }];
  expect(said(found({ nodes: NODES, violations }, { "web-0": failed("x") }))).toHaveLength(2);
});

test.each([
  [EXPIRED, /`digitalocean-swarm ssh web-0`, and change the password/],
  [refused("sudo: a password is required"), /sudo: a password is required.*fix that error/],
  ["root@203.0.113.60: Permission denied (publickey).", /authorized_keys/],
  ["Host key verification failed.", /Another SSH server/],
  ["ssh: connect to host 203.0.113.60 port 22: Connection refused", /restart ssh/],
  ["Connection closed by 203.0.113.60 port 22", /restart ssh/],
])("a host that answers with %j is not down", (error, advice) => {
  for (const view of [found({}, { "web-0": error }), withDown(error)]) {
    expect(said(view)).toEqual(one(advice));
    expect(said(view).join()).not.toMatch(/is down|power|sshFrom/i);
  }
});

test("a bastion's report of a silent host is no answer of that host", () => {
  expect(said(withDown("Connection closed by UNKNOWN port 65535"))).toEqual(one(/^web-0 is down/));
});

test.each([EXPIRED, failed("unknown flag: --x")])(
  "the only manager's fault is the only problem (%#)",
  host => {
    const cluster = { ...CLUSTER, nodes: CLUSTER.nodes.slice(0, 1) };
    const hosts = new Map([...found({}, { "manager-0": host }).hosts].slice(0, 1));
    const view = { hosts, swarm: { error: "no answer" }, controlError: "no answer" };

    expect(said(view, undefined, cluster)).toEqual(one(/manager-0/));
    expect(buildReport(cluster, view, NOW).looked).toBe(true);
  },
);

test("a key that all hosts refuse is one problem", () => {
  const view = found({}, Object.fromEntries(NAMES.map(name => [name, "Permission denied (publickey)."])));
  expect(said({ ...view, swarm: { error: "no answer" } })).toEqual(one(/any node over SSH.*authorized_keys/));
});

test("a disk on which Docker cannot run is the node's one problem, and its advice frees the reserve", () => {
  const stuck = { kind: "stuck", about: "web-0", what: "the disk is full", todo: "Run `status`" };
  expect(said(withDown({ ...failed("no space left"), fullDisk: "space", problems: [stuck] }))).toEqual(
    one(/^the disk is full.*'rm -f \/mnt\/docker\/digitalocean-swarm-reserve; .*restart containerd docker'/),
  );
});

test("a droplet that the account lists as running needs no power", () => {
  const account = { findings: [], running: NAMES };
  const view = withDown("Connection timed out");
  expect(said(view, account)).toEqual(one(/as running.*power-cycle 7060/));
  expect(said({ ...view, swarm: { error: "no leader" } }, account).join()).not.toMatch(/power on/i);
});

test.each([
  ["with its old entry", NODES],
  ["without its old entry", NODES.filter(({ ID }) => ID !== "id-of-web-0")],
  ["twice", [...NODES, engineNode("web-0", { ID: "between", Status: { State: "down" } })]],
])("a node that has rejoined by hand %s is one problem", (_, nodes) => {
  const host = inSwarm({ LocalNodeState: "active", NodeID: "new" });
  const view = withDown(host, [...nodes, engineNode("web-0", { ID: "new" })]);
  expect(said(view)).toEqual(one(/^web-0 has left the swarm and rejoined.*swarm\.reconcile/));
});

test("a flushed ruleset is one problem, whose repair restores both kinds of rules", () => {
  const host: HostView = {
    ...HOST,
    lostRules: "nat",
    lacking: "does not keep its containers from the ports",
    isUnguarded: true,
  };
  expect(said(found({}, { "web-0": host }))).toEqual(
    one(/NAT rules.*restart digitalocean-swarm-guard docker/),
  );
});

test("a node without the tunnel is a problem only if the swarm should have the tunnel", () => {
  const hosts = Object.fromEntries(
    CLUSTER.nodes.map(({ name }) => [name, { ...HOST, hasTunnel: name !== "web-0" }]),
  );
  expect(said(found({ hasTunnel: true }, hosts))).toEqual(one(/^the tunnel .* on web-0, .*swarm\.reconcile/));
  expect(said(found({ hasTunnel: false }, hosts))).toEqual([]);
});

describe("the overlay networks", () => {
  const problem = { about: "web-0", what: "no packets", todo: "Open the port", nodeId: "id-of-web-0" };
  const overlay = { problems: [problem], unchecked: [] };

  test("are a problem only if no other problem explains their failure", () => {
    const firewall = { about: "firewall", what: "the firewall lacks 4789/udp", todo: "Refresh" };
    expect(said(found({ overlay }))).toEqual(
      one(/^no packets\. Open the port\. If the problem remains, restart Docker/),
    );
    expect(said(found({ overlay }), { findings: [firewall], blocked: ["overlay"] })).toEqual(
      one(/^the firewall/),
    );
    expect(said(found({ overlay }, { "web-0": failed("x") }))).toEqual(one(/^Docker has failed/));
    expect(said(found({ overlay }, { "web-1": failed("x") }))).toHaveLength(2);
  });

  test.each([
    [504, 1],
    [500, 2],
  ])("explain a URL's gateway timeout, and no other error (%d)", (status, count) => {
    const problems = [{ kind: "answer", what: `it responds with ${status}`, todo: "See the log" }] as const;
    const urls = [{ url: "https://shop.example.org", service: "shop_web", status, problems }];
    expect(buildReport(CLUSTER, found({ overlay }), NOW, undefined, [], urls).findings).toHaveLength(count);
    expect(buildReport(CLUSTER, found(), NOW, undefined, [], urls).findings).toHaveLength(1);
  });

  test("and the NAT rules may be unchecked, which is printed and is no problem", () => {
    const unchecked = ["the overlay networks are unchecked: no sandbox"];
    const view = found(
      { overlay: { problems: [], unchecked } },
      { "web-0": { ...HOST, uncheckedRules: "no iptables" } },
    );
    const report = buildReport(CLUSTER, view, NOW);

    expect(report.healthy).toBe(true);
    expect(formatReport(report, NOW)).toMatch(/unchecked: no sandbox[^]*on web-0 are unchecked: no iptables/);
  });
});
