import { Reader } from "../../../components/common/reader";
import { resolvePool } from "../../../components/nodes/resolve";
import { makeCluster, ONE_NODE, sharedCluster } from "../helpers/cluster";
import { DROPLET, nodeIdOf, type Recorded, type Recording } from "../helpers/mocks";
import { sentTo } from "../helpers/script-input";

const droplets = (world: Recording) =>
  world.resources.filter(({ type }) => type === DROPLET).map(({ name }) => name.slice("demo-".length));
const commands = (world: Recording) =>
  world
    .commands()
    .map(({ name }) => name.slice("demo-".length))
    .sort();

test.each([
  [1, 0, ["manager-0"]],
  [5, 1, ["manager-0", "manager-1", "manager-2", "manager-3", "manager-4", "web-0"]],
])("%i managers and %i workers are exactly the expected nodes", async (managers, workers, names) => {
  const world = await makeCluster({ managers: { count: managers }, workers: { web: { count: workers } } });
  expect(droplets(world)).toEqual(names);
  expect(commands(world)).toEqual(
    [
      "bootstrap",
      "read-tokens",
      "record-placement",
      "record-protection",
      "manager-reconcile",
      ...(workers ? ["web-reconcile"] : []),
      ...names.flatMap(name => ["join", "leave"].map(what => `${name}-${what}`)),
      ...names
        .filter(name => name.startsWith("manager"))
        .flatMap(name => [`${name}-backup`, `${name}-docker-api`]),
    ].sort(),
  );
});

test("adding a node changes the inputs of its pool's Command, the data labels' Command and the tokens' Command only", async () => {
  const before = await makeCluster({ ...ONE_NODE, workers: { web: { count: 1 }, db: { count: 1 } } });
  const after = await makeCluster({ ...ONE_NODE, workers: { web: { count: 2 }, db: { count: 1 } } });
  expect(changed(before, after)).toEqual(["demo-read-tokens", "demo-record-placement", "demo-web-reconcile"]);
});

test("`skip` and revisions name the nodes, and a node's own revision overrides its pool's", async () => {
  const web = { count: 2, skip: [1], revision: "r2", nodes: { "2": { revision: "x" } } };
  const world = await makeCluster({ managers: { count: 1 }, workers: { web } });
  expect(droplets(world)).toEqual(["manager-0", "web-0-r2", "web-2-x"]);
});

test("pools of the same program do not mix", async () => {
  const world = await makeCluster({
    managers: { count: 1 },
    workers: { web: { count: 1, labels: { tier: "web" } }, db: { count: 1, availability: "pause" } },
  });
  expect(droplets(world)).toEqual(["manager-0", "web-0", "db-0"]);
  const roster = (pool: string) => JSON.parse(sentTo(world, `demo-${pool}-reconcile`).ROSTER ?? "") as object;
  expect(roster("web")).toEqual([
    { id: nodeIdOf("10.110.0.60"), name: "web-0", availability: "active", labels: { tier: "web" } },
  ]);
  expect(roster("db")).toMatchObject([{ name: "db-0", availability: "pause", labels: {} }]);
});

test("a node's own settings override its pool's", () => {
  const nodes = resolvePool(new Reader("demo"), "workers.web", "web", "worker", {
    count: 2,
    size: "s-2",
    labels: { tier: "web", disk: "hdd" },
    nodes: { "1": { size: "s-4", labels: { disk: "ssd" }, availability: "drain", image: "debian-12-x64" } },
  });
  expect(nodes).toEqual([
    {
      name: "web-0",
      role: "worker",
      pool: "web",
      index: 0,
      droplet: { size: "s-2" },
      labels: { tier: "web", disk: "hdd" },
      availability: "active",
      revision: "",
    },
    {
      name: "web-1",
      role: "worker",
      pool: "web",
      index: 1,
      droplet: { size: "s-4", image: "debian-12-x64" },
      hasOwnImage: true,
      labels: { tier: "web", disk: "ssd" },
      availability: "drain",
      revision: "",
    },
  ]);
});

describe("replacing a host changes what it must and nothing else", () => {
  test.each<[string, string[]]>([
    [
      "manager-0",
      [
        "demo-control",
        // Nothing runs when these are replaced: the API is off, and there are no backups.
        "demo-manager-0-backup",
        "demo-manager-0-docker-api",
        "demo-manager-0-join",
        "demo-manager-0-leave",
        "demo-manager-0-scripts",
        "demo-manager-reconcile",
      ],
    ],
    [
      "manager-1",
      ["backup", "docker-api", "join", "leave", "scripts"]
        .map(what => `demo-manager-1-${what}`)
        .concat("demo-manager-reconcile"),
    ],
    ["web-0", ["demo-web-0-join", "demo-web-0-leave", "demo-web-0-scripts", "demo-web-reconcile"]],
  ])("%s", async (node, names) => {
    const before = await sharedCluster();
    const after = await makeCluster({}, { generations: { [`demo-${node}`]: 1 }, bornAt: "10.110.0.10:2377" });
    expect(changed(before, after)).toEqual(["demo-record-placement", "demo-read-tokens", ...names].sort());
    const triggers = (world: Recording, name: string) => world.get(name).inputs.triggers;
    for (const other of ["manager-0", "manager-1", "manager-2", "web-0", "web-1"])
      for (const name of [`demo-${other}-join`, `demo-${other}-leave`])
        expect([name, triggers(before, name) === undefined]).toEqual([name, false]);
    const replaced = before
      .commands()
      .map(one => one.name)
      .filter(name => JSON.stringify(triggers(before, name)) !== JSON.stringify(triggers(after, name)));
    const own = ["backup", "docker-api", "join", "leave"].map(what => `demo-${node}-${what}`);
    expect(replaced.sort()).toEqual(
      ["demo-record-placement", ...own.filter(name => names.includes(name)), "demo-read-tokens"].sort(),
    );
  });
});

/** Returns the names of the resources whose inputs differ, apart from the inputs that Pulumi ignores. */
function changed(before: Recording, after: Recording): string[] {
  const key = ({ type, name }: { type: string; name: string }) => `${type} ${name}`;
  const compared = ({ inputs, ignoreChanges }: Recorded) =>
    JSON.stringify(
      Object.entries(inputs).filter(
        ([name]) => !ignoreChanges.includes("*") && !ignoreChanges.includes(name),
      ),
    );
  const old = new Map(before.resources.map(one => [key(one), compared(one)]));
  return after.resources
    .filter(one => old.has(key(one)) && old.get(key(one)) !== compared(one))
    .map(one => one.name)
    .sort();
}
