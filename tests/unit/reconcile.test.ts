import type { SwarmOptions } from "../../components";
import { matchingNodesText } from "../../components/swarm/membership/known-members";
import { makeCluster, sharedCluster } from "./cluster";
import { CLUSTER_ID, FIRST_TOKENS, type Recording } from "./mocks";
import { sentTo, tokenOf } from "./sent";

const NODES = ["manager-0", "manager-1", "manager-2", "web-0", "web-1"];
const sent = (world: Recording, name: string) => sentTo(world, `demo-${name}`);
/** Returns the names of the Commands that are new or whose inputs differ, except those that never run again. */
async function changed(before: SwarmOptions, after: SwarmOptions) {
  const [one, other] = [await sharedCluster({ swarm: before }), await sharedCluster({ swarm: after })];
  const names = (world: Recording) =>
    world
      .commands()
      .filter(({ ignoreChanges }) => !ignoreChanges.includes("*"))
      .map(({ name }) => name.slice("demo-".length));
  const inputs = (world: Recording, name: string) =>
    names(world).includes(name) && JSON.stringify(world.get(`demo-${name}`).inputs);
  return names(other)
    .filter(name => inputs(one, name) !== inputs(other, name))
    .sort();
}
const JOINS = NODES.map(node => `${node}-join`);
const LEAVES = NODES.map(node => `${node}-leave`);

describe("another value of `reconcile`", () => {
  test.each<[SwarmOptions, SwarmOptions]>([
    [{}, { reconcile: "1" }],
    [{ reconcile: "1" }, { reconcile: "r2" }],
  ])(
    "checks all members and all pools against the program, and touches nothing else: %j, %j",
    async (...options) => {
      expect(await changed(...options)).toEqual(
        ["data", "manager-reconcile", "members", "web-reconcile", ...JOINS].sort(),
      );
    },
  );

  test("is in the input of those Commands", async () => {
    const world = await sharedCluster({ swarm: { reconcile: "r2" } });
    expect(sent(world, "members")).toMatchObject({ CLUSTER: CLUSTER_ID, ASKED: "0 r2" });
    for (const name of [...JOINS, "manager-reconcile", "web-reconcile"])
      expect([name, sent(world, name).RECONCILE]).toEqual([name, "r2"]);
  });

  test("is empty by default, and the members are then not listed", async () => {
    const world = await sharedCluster();
    expect(world.list()).not.toContain("Command demo-members");
    for (const name of [...JOINS, "manager-reconcile"]) expect(sent(world, name).RECONCILE).toBe("");
  });
});

describe("another generation", () => {
  const options = { swarm: { generation: 2 } };

  test("changes the name of the bootstrap, and of no other resource", async () => {
    const names = (world: Recording) =>
      world.resources.map(({ type, name }) => `${type} ${name.replace(/-g2$/, "")}`).sort();
    const [first, later] = [await sharedCluster({ swarm: { reconcile: "1" } }), await sharedCluster(options)];
    expect(names(later)).toEqual(names(first));
    const own = later.resources.map(({ name }) => name).filter(name => name.endsWith("-g2"));
    expect(own.sort()).toEqual(["demo-bootstrap-g2"]);
    for (const name of own) expect(later.get(name).ignoreChanges).toEqual(["*"]);
  });

  test("is sent to every join and every leave", async () => {
    expect(await changed({}, options.swarm)).toEqual(
      ["data", "delete-data", "manager-reconcile", "members", ...JOINS, ...LEAVES].sort(),
    );
    const world = await sharedCluster(options);
    expect(sent(world, "members").ASKED).toBe("2 ");
    for (const name of ["bootstrap-g2", ...JOINS, ...LEAVES])
      expect([name, sent(world, name).GENERATION]).toEqual([name, "2"]);
  });

  test("has a bootstrap that knows the other managers and the control endpoint; the first one knows none", async () => {
    const later = sent(await sharedCluster(options), "bootstrap-g2");
    expect(later.OTHERS).toBe("manager-1 10.110.0.11:2377\nmanager-2 10.110.0.12:2377\n- 198.51.100.1:2377");
    expect(sent(await sharedCluster(), "bootstrap")).toMatchObject({ GENERATION: "0", OTHERS: "" });
  });

  test("rotates nothing: its swarm is initialised with the current rotations", async () => {
    const rotations = { workerTokenRotation: 3, caRotation: 1 };
    const world = await makeCluster(
      { swarm: { generation: 1, ...rotations } },
      { bootstrapped: { workerRotation: 3, caRotation: 1 } },
    );
    expect(world.get("demo-rotation").inputs.create).toBeUndefined();
    expect(tokenOf(world, "demo-web-0-join")).toBe(FIRST_TOKENS.worker);
    expect(tokenOf(world, "demo-manager-0-join")).toBe(FIRST_TOKENS.manager);
  });
});

describe("the managers' view of a host", () => {
  const members = JSON.stringify([
    { id: "a", role: "manager", hostname: "demo-manager-1-0000000", name: "manager-1" },
    { id: "b", role: "worker", hostname: "demo-web-0-0000000", name: "web-0" },
    { id: "c", role: "worker", hostname: "demo-web-0-older", name: "web-0" },
  ]);

  test("goes to its join; the first manager's join waits for no list, as its host must be a manager", async () => {
    const made = await makeCluster({ swarm: { reconcile: "1" } }, { members });
    expect(sent(made, "manager-1-join").KNOWN).toBe("a:manager");
    expect(sent(made, "web-0-join").KNOWN).toBe("b:worker c:worker");
    expect(sent(made, "web-1-join").KNOWN).toBe("nothing");
    expect(sent(made, "manager-0-join").KNOWN).toBe("manager");
    expect(made.get("demo-manager-0-join").dependencies).not.toContain("Command demo-members");
    for (const node of NODES.slice(1))
      expect(made.get(`demo-${node}-join`).dependencies).toContain("Command demo-members");
  });

  test.each([
    ["by its hostname if it has no name yet", "swarm-manager-1-b2", "manager-1", "m1:worker"],
    ["by its name alone if it was replaced", "swarm-web-0-new", "web-0", "w0:worker old:worker"],
    ["by no part of a name or hostname", "swarm-web-0-c", "web", "nothing"],
    ["by no node's id", "x", "m1", "nothing"],
  ])("finds the host %s", (_, hostname, name, expected) => {
    const list = JSON.stringify([
      { id: "m1", role: "worker", hostname: "swarm-manager-1-b2", name: "" },
      { id: "w0", role: "worker", hostname: "swarm-web-0-c3", name: "web-0" },
      { id: "old", role: "worker", hostname: "swarm-web-0-z9", name: "web-0" },
    ]);
    expect(matchingNodesText(list, hostname, name)).toBe(expected);
  });

  test("is not requested in a new cluster", async () => {
    const fresh = await sharedCluster();
    for (const node of NODES.slice(1)) expect(sent(fresh, `${node}-join`).KNOWN).toBe("");
  });
});
