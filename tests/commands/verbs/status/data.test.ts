import type { Copy } from "../../../../commands/inspect/data";
import { withUnlistedDroplets } from "../../../../commands/pulumi/current-cluster";
import type { StateResource } from "../../../../commands/pulumi/state";
import { diagnose } from "../../../../commands/verbs/status/diagnose";
import { buildReport, formatReport } from "../../../../commands/verbs/status/report";
import { checked, CLUSTER, engineNode, found, HOST, NOW } from "../../helpers/fixtures";

const NODES = CLUSTER.nodes.map(({ name }) => engineNode(name));
const ROWS: Copy = {
  name: "shop_rows",
  hostname: engineNode("web-0").Description.Hostname ?? "",
  nodeId: "id-of-web-0",
  services: ["shop_db"],
  state: "current",
  isPinned: true,
  outlivesNode: false,
  holdsNode: true,
  mayBeDeleted: false,
};
const having = (changes: Partial<Copy> = {}) => ({
  data: checked({ copies: [{ ...ROWS, ...changes }] }),
});
const mounted = (free?: number) => ({
  "web-0": { ...HOST, mounts: [{ folder: "/mnt/data", ...(free ? { share: { total: 100, free } } : {}) }] },
});

test("the report says where data is, how full that is, and whether it outlives its node", () => {
  expect(formatReport(buildReport(CLUSTER, found(having()), NOW), NOW)).toMatch(
    /^shop_rows +web-0 +40 % +shop_db +no\n\nNothing is wrong/m,
  );
  const onBlock = found(having({ name: "/mnt/data/pg", outlivesNode: true }), mounted(30));
  expect(formatReport(buildReport(CLUSTER, onBlock, NOW), NOW)).toMatch(
    /^\/mnt\/data\/pg +web-0 +70 % +shop_db +yes$/m,
  );
});

const old = {
  ...engineNode("web-0"),
  ID: "old",
  Spec: { Role: "worker", Availability: "active", Labels: { "digitalocean-swarm.node": "web-0" } },
} as const;
test.each([
  [
    found({ nodes: [...NODES, old], ...having({ nodeId: "old" }) }),
    /has data: shop_rows.*volumes move shop_rows/,
  ],
  [found({ nodes: [...NODES, old] }), /a deployment has not finished/],
])("case %# of data is the only problem, and comes with advice that loses none", (look, text) => {
  const findings = diagnose(CLUSTER, look, NOW).map(({ what, todo }) => `${what}. ${todo}`);
  expect(findings).toEqual([expect.stringMatching(text)]);
  expect(findings.join()).not.toContain("node rm");
});

test("a node that is down is not to be replaced if it has data", () => {
  const nodes = NODES.map(node =>
    node.ID === "id-of-web-0" ? engineNode("web-0", { Status: { State: "down" } }) : node,
  );
  const { findings } = buildReport(CLUSTER, found({ nodes, ...having() }, { "web-0": "timeout" }), NOW);
  expect(findings[0]?.todo).toBe("Power on its droplet, because this node has data that no other node has");
});

test("anonymous volumes with files are listed, and are a problem", () => {
  const volume = { hostname: ROWS.hostname, service: "shop_db", path: "/state", container: "c0ffee" };
  const volumes = [
    { ...volume, name: "a".repeat(64), isCurrent: true },
    { ...volume, name: "b".repeat(64), isCurrent: false },
  ];
  const problems = [{ about: "shop_db", what: "shop_db has files in an anonymous volume", todo: "Name it" }];
  const report = buildReport(CLUSTER, found({ anonymous: { volumes, problems } }), NOW);

  expect(formatReport(report, NOW)).toMatch(
    /TASK\na{12} +web-0 +shop_db +\/state +current\nb{12} +web-0 +shop_db +\/state +earlier\n\n/,
  );
  expect(report).toMatchObject({ healthy: false, findings: problems, anonymous: volumes });
});

test("a volume with a template is listed under the names that its host has", () => {
  const template = having({
    name: "{{.Service.Name}}-{{.Task.Slot}}",
    patterns: { shop_db: "^shop_db-\\d+$" },
  });
  const names = (volumes: string[]) =>
    buildReport(CLUSTER, found(template, { "web-0": { ...HOST, inventory: { volumes } } }), NOW).data.map(
      ({ name }) => name,
    );
  expect(names(["shop_db-10", "other-1", "shop_db-2"])).toEqual(["shop_db-2", "shop_db-10"]);
  expect(names([])).toEqual(["{{.Service.Name}}-{{.Task.Slot}}"]);
});

test("droplets that only the state has are found with their host keys, by hostname if their name is taken", () => {
  const droplet = (name: string, id?: string, parent = "urn::shop-web"): StateResource => ({
    urn: `urn::shop-${name}`,
    type: "digitalocean:index/droplet:Droplet",
    id,
    parent,
    outputs: { name: `shop-${name}-old`, ipv4Address: "192.0.2.1" },
  });
  const state = [
    { urn: "urn::shop-web", type: "NodePool", parent: "urn::shop" },
    // A rename has moved this pool's key to another pool.
    { urn: "urn::shop-old", type: "NodePool", parent: "urn::shop", outputs: { hostKey: "MOVED\n" } },
    { urn: "urn::other-web", type: "NodePool", parent: "urn::other" },
    {
      urn: "key",
      type: "tls:index/privateKey:PrivateKey",
      parent: "urn::shop-web",
      outputs: { publicKeyOpenssh: "KEY\n" },
    },
    ...[
      droplet("web-0", CLUSTER.nodes.at(-1)?.dropletId),
      droplet("web-0", "a"),
      droplet("web-7", "b"),
      droplet("web-8", "c", "urn::other-web"),
      droplet("old-0", "d", "urn::shop-old"),
    ],
  ];
  expect(withUnlistedDroplets(CLUSTER, state).unlisted).toMatchObject([
    { name: "shop-web-0-old", sshHostKey: "KEY", pool: "web" },
    { name: "web-7", hostname: "shop-web-7-old" },
    { name: "old-0", sshHostKey: "MOVED" },
  ]);
});
