/** Components that are renamed or moved with Pulumi's option `aliases`. */
import * as pulumi from "@pulumi/pulumi";

import { Swarm, SwarmCluster, type SwarmClusterArgs, SwarmIngress, SwarmStack } from "../../../components";
import { lastCluster } from "../../../components/last-state/last-cluster";
import { lastSwarm } from "../../../components/last-state/swarm";
import { waitForProgram } from "../../../components/testing";
import { CLUSTER } from "../helpers/cluster";
import { BACKUP, VOLUME_BACKUPS } from "../helpers/invalid-arguments/backup-cases";
import { type Recording, startRecording } from "../helpers/mocks";
import { after } from "../helpers/next-up";

type Options = pulumi.ComponentResourceOptions;

const ROOT = "urn:pulumi:test::digitalocean-swarm::";
const ARGS: SwarmClusterArgs = {
  ...CLUSTER,
  managers: { count: 1 },
  workers: { db: { count: 1, volumes: { data: { size: 1 } } } },
  firewall: { sshFrom: ["192.0.2.7/32"], dockerApiFrom: ["192.0.2.7/32"] },
};
const compose = JSON.stringify({ services: { web: { image: "nginx" } } });

const group = (name: string, opts?: Options) =>
  new pulumi.ComponentResource("team:index:Group", name, {}, opts);

interface Monitor {
  newUrn(parent: string, type: string, name: string): string;
  registerResource(request: Request, callback: unknown): Promise<void>;
}
interface Request {
  getParent(): string;
  getType(): string;
  getName(): string;
  getAliasesList(): { getUrn(): string }[];
}

/** Runs a program after the update `last`. `claimed` has the URNs of its resources, and their aliases that are URNs. */
async function up(program: () => unknown, last?: Recording): Promise<Recording & { claimed: string[] }> {
  const urnsByResource = new Map<string, string[]>();
  // The mocks make a droplet's ID from its pool, its number and its generation.
  const options = { answers: last && after(last), generations: { "old-eu-manager-0": 1, "old-eu-db-0": 1 } };
  const world = await startRecording(options, async ({ type, name }, create) => {
    const stored = urnsByResource
      .get(`${type} ${name}`)
      ?.map(urn => last?.state[urn]?.outputs)
      .find(Boolean);
    return stored && type.startsWith("digitalocean:") ? { id: String(stored.id), state: stored } : create();
  });
  const monitor = pulumi.runtime.getMonitor() as unknown as Monitor;
  // Pulumi's engine puts the types of all ancestors into a URN, and its mock only the parent's type.
  monitor.newUrn = (parent, type, name) => `${ROOT}${parent && `${parent.split("::")[2]}$`}${type}::${name}`;

  const register = monitor.registerResource.bind(monitor);
  monitor.registerResource = (request, callback) => {
    const urns = [
      monitor.newUrn(request.getParent(), request.getType(), request.getName()),
      ...request.getAliasesList().map(alias => alias.getUrn()),
    ];
    urnsByResource.set(`${request.getType()} ${request.getName()}`, urns);
    return register(request, callback);
  };
  await waitForProgram(program);
  return { ...world, claimed: [...urnsByResource.values()].flat() };
}

/** Returns the resources below a cluster that the next update would delete if they inherited no alias. */
const deleted = (last: Recording, { claimed }: { claimed: string[] }): string[] =>
  Object.keys(last.state).filter(urn => urn.includes(":SwarmCluster$") && !claimed.includes(urn));

describe.each<[string, () => [string, Options?], () => [string, Options]]>([
  ["a new name", () => ["old"], () => ["new", { aliases: [{ name: "first" }, { name: "old" }] }]],
  ["a name that begins with the old name", () => ["old"], () => ["old-eu", { aliases: [{ name: "old" }] }]],
  [
    "a new name and parent",
    () => ["old"],
    () => ["new", { parent: group("all"), aliases: [{ name: "old", parent: pulumi.rootStackResource }] }],
  ],
  [
    "an alias that is a URN",
    () => ["old", { parent: group("all") }],
    () => ["new", { aliases: [`${ROOT}team:index:Group$digitalocean-swarm:index:SwarmCluster::old`] }],
  ],
  [
    "a renamed grandparent",
    () => ["old-eu-swarm", { parent: group("old-eu", { parent: group("old") }) }],
    () => [
      "new-eu-swarm",
      { parent: group("new-eu", { parent: group("new", { aliases: [{ name: "old" }] }) }) },
    ],
  ],
])("a cluster with %s", (_, before, now) => {
  const declare = (identity: typeof before, args?: Partial<SwarmClusterArgs>) => () => {
    const [name, opts] = identity();
    return new SwarmCluster(name, { ...ARGS, ...args }, opts);
  };
  let last: Recording;
  beforeAll(async () => void (last = await up(declare(before))));

  test("is refused a new region and the loss of a volume", async () => {
    await expect(up(declare(now, { region: "ams3" }), last)).rejects.toThrow(
      /region: is ams3, and the running/,
    );
    await expect(up(declare(now, { workers: {} }), last)).rejects.toThrow(/deleteData: \["db-0-data"\]/);
  });

  test("keeps its resources and its certificate authority, without a warning", async () => {
    const next = await up(declare(now), last);
    expect(deleted(last, next)).toEqual([]);
    expect(next.warnings).toEqual([]);
    expect(next.resources.find(({ type }) => type.endsWith(":SelfSignedCert"))?.ignoreChanges).toEqual([
      "subject",
    ]);
  });
});

const renamed = (args?: Partial<SwarmClusterArgs>) =>
  new SwarmCluster("new", { ...ARGS, ...args }, { aliases: [{ name: "old" }] });

test("the saved volumes and the Commands of a renamed cluster have their new names", async () => {
  await up(renamed, await up(() => new SwarmCluster("old", ARGS)));
  expect((await lastCluster("new")).savedNodes.get("new-db-0")?.volumes).toMatchObject([
    { resource: "new-db-0-data" },
  ]);
  expect((await lastSwarm("new")).leaves.map(({ name }) => name).sort()).toEqual(["db-0", "manager-0"]);
});

test("after an interrupted rename, the remaining resources are guarded and kept", async () => {
  const old = await up(() => new SwarmCluster("old", ARGS));
  const isLeft = (urn: string) => /::(old|new)-db-0/.test(urn);
  const entries = [
    ...Object.entries(old.state).filter(([urn]) => isLeft(urn)),
    ...Object.entries((await up(renamed, old)).state).filter(([urn]) => !isLeft(urn)),
  ];
  const last = { ...old, state: Object.fromEntries(entries) };

  await expect(up(() => renamed({ workers: {} }), last)).rejects.toThrow(/db-0-data/);
  expect(deleted(last, await up(renamed, last))).toEqual([]);
});

test("a renamed cluster takes nothing from a cluster whose name begins with its old name", async () => {
  const last = await up(() => [new SwarmCluster("old", ARGS), new SwarmCluster("old-eu", ARGS)]);
  const next = await up(() => [renamed(), new SwarmCluster("old-eu", ARGS)], last);
  expect([...(await lastCluster("new")).volumes.keys()]).toEqual(["new-db-0-data"]);
  expect(next.claimed.filter(urn => urn.endsWith("::old-eu-db-0"))).toHaveLength(1);
});

test("a cluster and its pool can be renamed in one edit", async () => {
  const last = await up(() => new SwarmCluster("old", ARGS));
  const pg = { count: 1, volumes: { data: { size: 1 } }, formerName: "db" };
  const next = await up(() => renamed({ workers: { pg } }), last);
  expect(deleted(last, next).filter(urn => /:(Droplet|Volume|PrivateKey)::|-leave$/.test(urn))).toEqual([]);
});

test("a renamed cluster guards a pool that has the name of another cluster", async () => {
  const sibling = () => new SwarmCluster("old-db", { ...ARGS, workers: {} });
  const last = await up(() => [new SwarmCluster("old", ARGS), sibling()]);
  await expect(up(() => [renamed({ workers: {} }), sibling()], last)).rejects.toThrow(/db-0-data/);
});

describe("without an alias that Pulumi would match", () => {
  const OLD_IN_GROUP = `${ROOT}team:index:Group$digitalocean-swarm:index:SwarmCluster::old`;
  const cluster = (name: string, opts?: Options) => new SwarmCluster(name, ARGS, opts);

  test.each<[string, () => unknown, (opts?: Options) => unknown, string, pulumi.Alias | string]>([
    ["renamed", () => cluster("old"), opts => cluster("new", opts), '{ name: "old" }', { name: "old" }],
    [
      "moved into a component",
      () => cluster("old"),
      opts => cluster("old", { parent: group("all"), ...opts }),
      '{ name: "old", parent: pulumi.rootStackResource }',
      { name: "old", parent: pulumi.rootStackResource },
    ],
    [
      "moved, with an alias for the name only",
      () => cluster("old"),
      opts => cluster("new", { parent: group("all"), aliases: [{ name: "old" }], ...opts }),
      '{ name: "old", parent: pulumi.rootStackResource }',
      { name: "old", parent: pulumi.rootStackResource },
    ],
    [
      "moved out of a component",
      () => cluster("old", { parent: group("all") }),
      opts => cluster("old", opts),
      `"${OLD_IN_GROUP}"`,
      OLD_IN_GROUP,
    ],
    [
      "renamed beside another cluster",
      () => [cluster("old-eu"), cluster("old")],
      opts => [cluster("new", opts), cluster("old-eu")],
      '{ name: "old" }',
      { name: "old" },
    ],
  ])(
    "a cluster that is %s is refused, and the advised alias keeps it",
    async (_, before, now, text, alias) => {
      const last = await up(before);
      await expect(up(now, last)).rejects.toThrow(`the option \`aliases: [${text}]\``);
      const next = await up(() => now({ aliases: [alias] }), last);
      expect(deleted(last, next)).toEqual([]);
    },
  );

  test("a cluster can be added before or after a running cluster, and a cluster can be removed", async () => {
    const last = await up(() => cluster("old"));
    const both = await up(() => [cluster("old-eu"), cluster("old")], last);
    expect(deleted(last, both)).toEqual([]);
    expect(deleted(last, await up(() => cluster("old-eu", { dependsOn: cluster("old") }), last))).toEqual([]);
    expect(deleted(both, await up(() => cluster("old-eu"), both))).toContainEqual(
      expect.stringMatching(/Droplet::old-db-0$/),
    );
  });

  test("a cluster can move between two parents of one type, which its URN does not tell apart", async () => {
    const last = await up(() => cluster("old", { parent: group("one") }));
    expect(deleted(last, await up(() => cluster("old", { parent: group("other") }), last))).toEqual([]);
  });

  test("a cluster that has no droplet and no volume left can get a new name", async () => {
    const old = await up(() => cluster("old"));
    const kept = Object.entries(old.state).filter(([urn]) => !/:(Droplet|Volume)::/.test(urn));
    const next = await up(() => cluster("new"), { ...old, state: Object.fromEntries(kept) });
    expect(next.claimed).toContainEqual(expect.stringMatching(/Droplet::new-db-0$/));
  });
});

test("a renamed cluster must keep the prefix of its backups", async () => {
  const last = await up(() => new SwarmCluster("old", { ...ARGS, backup: BACKUP }));
  const prefix = "digitalocean-swarm/test/old";
  await expect(up(() => renamed({ backup: BACKUP, volumeBackups: VOLUME_BACKUPS }), last)).rejects.toThrow(
    new RegExp(`backup.prefix: .*"${prefix}"\\n.*volumeBackups.prefix: .*"${prefix}"`),
  );
  await up(() => renamed({ backup: { ...BACKUP, prefix } }), last);
});

test("a renamed Swarm finds its Commands, and must keep the prefix of its backups", async () => {
  const host = pulumi.output({ hostname: "a", publicAddress: "203.0.113.1", privateAddress: "10.0.0.1" });
  const node = { name: "a-0", role: "manager", pool: "a", labels: {}, availability: "active" } as const;
  const swarm = (name: string, prefix?: string) => () =>
    new Swarm(
      name,
      {
        nodes: [{ ...node, identity: "1", host }],
        ssh: { user: "root", privateKey: pulumi.secret("key") },
        controlAddress: "203.0.113.1",
        deletedWith: group("hosts"),
        backup: { ...BACKUP, prefix },
      },
      { aliases: [{ name: "old" }] },
    );

  const last = await up(swarm("old"));
  await expect(up(swarm("new"), last)).rejects.toThrow(/Swarm "new"[^]*backup.prefix/);
  await up(swarm("new", "kept"), last);
  expect((await lastSwarm("new")).generations).toEqual([0]);
});

describe("an ingress and a stack in a renamed parent that depends on the cluster", () => {
  const site = (name: string, ingressName?: string) => () => {
    const cluster = new SwarmCluster("swarm", { ...ARGS, workers: {} });
    const parent = group(name, { dependsOn: cluster, aliases: [{ name: "old" }] });
    const args = { cluster: cluster.access, domain: "example.org", name: ingressName };
    const { access } = new SwarmIngress(`${name}-ingress`, args, { parent });
    return new SwarmStack(`${name}-shop`, { cluster: access, compose, name: "shop" }, { parent });
  };
  let last: Recording;
  beforeAll(async () => void (last = await up(site("old"))));

  test("must keep the name of the proxy", async () => {
    await expect(up(site("new"), last)).rejects.toThrow(/name: is not set.*Set it to "old-ingress"/);
  });

  test("keep their resources, and do not take their own DNS records for somebody else's", async () => {
    const next = await up(site("new", "old-ingress"), last);
    expect(Object.keys(last.state).filter(urn => !next.claimed.includes(urn))).toEqual([
      `${ROOT}team:index:Group::old`,
    ]);
    expect(next.calls.map(({ name }) => name)).not.toContain("getRecords");
  });
});
