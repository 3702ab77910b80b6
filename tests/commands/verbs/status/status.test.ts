import { parseUsage } from "../../../../commands/inspect/usage";
import { diagnose } from "../../../../commands/verbs/status/diagnose";
import { buildReport, formatReport } from "../../../../commands/verbs/status/report";
import { topologyOf } from "../../../../commands/verbs/topology/model";
import {
  checked,
  CLUSTER,
  counted,
  engineNode,
  found,
  HOST,
  NOW,
  service,
  task,
} from "../../helpers/fixtures";

const NODES = CLUSTER.nodes.map(({ name }) => engineNode(name));
const withNode = (name: string, changes: Parameters<typeof engineNode>[1]) => ({
  nodes: NODES.map(node => (node.ID === `id-of-${name}` ? engineNode(name, changes) : node)),
});
const down = { Status: { State: "down" } } as const;
const backedUp = {
  Spec: {
    Role: "manager",
    Availability: "active",
    Labels: { "digitalocean-swarm.backup": "2026-06-01T09:00:00Z" },
  },
} as const;
const inSwarm = (state: string) => ({
  ...HOST,
  engine: { ServerVersion: "28.5.2", Swarm: { LocalNodeState: state } },
});

test.each([
  [
    "an engine that hangs",
    found(withNode("web-1", down), { "web-1": { ...HOST, engine: undefined } }),
    "web-1",
    /engine that does not respond/,
    /swarm\.reconcile/,
  ],
  [
    "a host that is not whole",
    found(
      {},
      { "web-1": { ...HOST, lacking: "has not finished its first boot: its last step was starting" } },
    ),
    "web-1",
    /^web-1 has not finished its first boot: its last step was starting$/,
    /swarm\.reconcile/,
  ],
  [
    "a host that has left by hand",
    found(withNode("web-0", down), { "web-0": inSwarm("inactive") }),
    "web-0",
    /^web-0 has left the swarm/,
    /reconcile/,
  ],
  [
    "a node that the managers do not reach",
    found({
      ...withNode("web-0", down),
      violations: [
        { about: "web-0", what: "web-0 is down in the swarm", todo: "See journalctl", nodeId: "id-of-web-0" },
      ],
    }),
    "web-0",
    /^web-0 is down in the swarm, but its host is up/,
    /swarm\.reconcile/,
  ],
  [
    "a host whose SSH port is blocked",
    found({}, { "web-0": "Connection timed out" }),
    "web-0",
    /^web-0 does not respond to SSH/,
    /sshFrom/,
  ],
  [
    "a node that was removed by hand",
    found({ nodes: NODES.filter(({ ID }) => ID !== "id-of-web-0") }),
    "web-0",
    /^web-0 is not in the swarm$/,
    /swarm\.reconcile/,
  ],
  [
    "a node that the program does not have",
    found({ nodes: [...NODES, engineNode("stranger")] }),
    "swarm-stranger-0a1b2c3",
    /not in the program/,
    /docker node rm --force id-of-stranger/,
  ],
  [
    "a manager that was demoted by hand",
    found(withNode("manager-2", { Spec: { Role: "worker", Availability: "active" }, ManagerStatus: null })),
    "manager-2",
    /^manager-2 is a worker, but the program wants a manager/,
    /swarm\.reconcile/,
  ],
  [
    "a manager that Docker has mixed up with a worker",
    found(withNode("manager-2", { Description: engineNode("web-1").Description })),
    "manager-2",
    /^manager-2 has the hostname, resources and engine labels of web-1 in the swarm/,
    /ssh manager-2 '.*systemctl restart docker'/,
  ],
  [
    "a disk that is nearly full",
    found(
      {},
      {
        "web-0": {
          ...HOST,
          problems: [{ about: "web-0", what: "the disk of web-0 is 96 % full", todo: "prune" }],
        },
      },
    ),
    "web-0",
    /^the disk of web-0 is 96 % full/,
    /prune/,
  ],
  [
    "a certificate that was not renewed",
    found({}, { "web-0": { ...HOST, certificate: { from: new Date(0), to: new Date(NOW.getTime() - 1) } } }),
    "web-0",
    /^the certificate of web-0 has expired/,
    /restart docker/,
  ],
  [
    "a control endpoint that leads nowhere",
    { ...found(), controlError: "Connection refused" },
    "swarm",
    /198\.51\.100\.1, does not lead to a manager that works: Connection refused/,
    /first manager/,
  ],
  ["another swarm", found({ clusterId: "other" }), "swarm", /in swarm other/, /raise `swarm.generation`/],
])("%s is the only problem, and comes with advice", (_, look, about, what, todo) => {
  expect(buildReport(CLUSTER, look, NOW).findings).toEqual([
    { about, what: expect.stringMatching(what) as string, todo: expect.stringMatching(todo) as string },
  ]);
});

test("the table and the picture count tasks as the checks do", () => {
  const look = found({ services: [service("web")], data: checked({ services: [counted("web", 2, 3)] }) });
  const drawn = "view" in look.swarm ? topologyOf(CLUSTER, look.swarm.view).services : [];
  expect([...drawn, ...buildReport(CLUSTER, look, NOW).services]).toMatchObject(
    Array(2).fill({ running: 2, desired: 3 }),
  );
});

test("a swarm without a leader is reported with the managers that are down; if no host responds, `looked` is false", () => {
  const swarm = { error: "the swarm has no leader" };
  const names = CLUSTER.nodes.map(({ name }) => name);
  const two = { "manager-1": "No route to host", "manager-2": "No route to host" };
  const report = buildReport(CLUSTER, { ...found({}, two), swarm }, NOW);
  expect(report.findings.map(({ about }) => about)).toEqual(["swarm", "manager-1", "manager-2"]);
  expect([report.healthy, report.looked]).toEqual([false, true]);
  const none = Object.fromEntries(names.map(name => [name, "Connection timed out"]));
  expect(buildReport(CLUSTER, { ...found({}, none), swarm }, NOW).looked).toBe(false);
});

test("after a power cut the advice is to unlock the managers, not to give them up", () => {
  const all = Object.fromEntries([0, 1, 2].map(i => [`manager-${i}`, inSwarm("locked")]));
  const findings = diagnose(CLUSTER, { ...found({}, all), swarm: { error: "it is locked" } }, NOW);
  expect(findings.map(({ about }) => about)).toEqual(["swarm", "manager-0", "manager-1", "manager-2"]);
  for (const { todo } of findings) expect(todo).toMatch(/`digitalocean-swarm unlock`$/);
});

test("the report shows the quorum, the backup, a line for each node, and sentences about what is wrong", () => {
  const look = found(
    {
      nodes: NODES.map(node =>
        node.ID === "id-of-manager-2"
          ? engineNode("manager-2", backedUp)
          : node.ID === "id-of-web-1"
            ? engineNode("web-1", { ...down, Description: { Engine: { EngineVersion: "27.0.1" } } })
            : node,
      ),
    },
    { "web-1": "No route to host" },
  );
  expect(formatReport(buildReport(CLUSTER, look, NOW), NOW)).toBe(
    `3 managers and 2 workers. 3 of 3 managers are reachable; the swarm tolerates the loss of 1. The swarm's state was backed up 3 hours ago.

NODE       ROLE     STATE  AVAILABILITY  ENGINE  DISK  MEMORY  CERTIFICATE
manager-0  manager  ready  active        28.5.2  40 %  25 %    58 days
manager-1  leader   ready  active        28.5.2  40 %  25 %    58 days
manager-2  manager  ready  active        28.5.2  40 %  25 %    58 days
web-0      worker   ready  active        28.5.2  40 %  25 %    58 days
web-1      worker   down   active        27.0.1

The nodes run different engines: 27.0.1, 28.5.2.

One thing is wrong:

  web-1 is down: its host does not respond (No route to host).
    Power on its droplet, or replace the node: \`digitalocean-swarm replace web-1\`.
`,
  );
});

test("the report says if nodes with the same engine version have different builds of containerd", () => {
  const built = (ID: string) => ({
    ...HOST,
    engine: { ServerVersion: "28.5.2", ContainerdCommit: { ID } },
  });
  const text = (first: string, second: string) =>
    formatReport(
      buildReport(CLUSTER, found({}, { "web-0": built(first), "web-1": built(second) }), NOW),
      NOW,
    );
  expect(text("05044ec", "ed07455")).toMatch(
    /different builds of containerd\. To update all nodes to the newest build, change the value of `maintenance`/,
  );
  expect(text("05044ec", "05044ec")).not.toContain("containerd");
});

test("a failure of the control endpoint is not blamed on the reserved IP without evidence", () => {
  const look = { ...found(), controlError: "timed out" };
  expect(diagnose(CLUSTER, look, NOW).map(({ todo }) => todo)).toEqual([
    expect.stringMatching(/^Wait a minute, and run `digitalocean-swarm status` again/),
  ]);
  const deleted = { about: CLUSTER.controlEndpoint, what: "it was deleted", todo: "Make another one" };
  expect(diagnose(CLUSTER, look, NOW, { findings: [deleted] })).toEqual([deleted]);
});

test("nobody is told to replace a node while no manager can say whether it has data", () => {
  const look = { ...found({}, { "manager-0": "timed out" }), swarm: { error: "the swarm has no leader" } };
  expect(JSON.stringify(diagnose(CLUSTER, look, NOW))).not.toContain("digitalocean-swarm replace");
});

test("a service's usage is the sum of its tasks, and unknown if one of them was not measured", () => {
  const sampled = (id: string, end: string) =>
    `sample\t${id} 2027-01-01T00:00:00Z 1000000000 1\nsample\t${id} ${end} 1300000000 ${2 ** 20}\n`;
  const later = "2027-01-01T00:00:00.500000001Z";
  const usage = parseUsage(
    sampled("a", later) + sampled("b", later) + sampled("gone", "0001-01-01T00:00:00Z"),
  );
  const running = (name: string, ContainerID: string) =>
    task(name, "running", {
      NodeID: "id-of-web-0",
      Status: { State: "running", ContainerStatus: { ContainerID } },
    });
  const tasks = [running("api", "a"), running("api", "b"), running("db", "a"), running("db", "gone")];
  const view = found({ services: [service("api"), service("db")], tasks }, { "web-0": { ...HOST, usage } });
  expect(formatReport(buildReport(CLUSTER, view, NOW))).toMatch(
    /^api .* 120 % +2.0 MiB\ndb .* unknown +unknown$/m,
  );
});

test("replicas on one node are a warning, which does not fail `status`", () => {
  const placement = [{ about: "shop_web", what: "all 2 replicas run on web-0", todo: "Restart them" }];
  const report = buildReport(CLUSTER, found({ placement }), NOW);

  expect(report).toMatchObject({ healthy: true, placement });
  expect(formatReport(report, NOW)).toMatch(
    /Warning: replicas share a node[^]*Restart them[^]*Nothing else is wrong/,
  );
});

test("a maintenance page is shown without its pass, and is no problem", () => {
  const report = buildReport(CLUSTER, found({ maintenancePages: ["shop"], pagePass: "the-pass" }), NOW);
  expect(report).toMatchObject({ healthy: true, maintenancePages: ["shop"] });
  expect(JSON.stringify(report)).not.toContain("the-pass");
  expect(formatReport(report, NOW)).toMatch(/page of shop is on.*page off shop`\.\n\nNothing else is wrong/);
});
