import type { SwarmOptions } from "../../../../components";
import { makeCluster, sharedCluster } from "../../helpers/cluster";
import { FIRST_TOKENS, type Recording } from "../../helpers/mocks";
import { sentTo, tokenOf } from "../../helpers/script-input";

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
        ["record-placement", "manager-reconcile", "read-tokens", "web-reconcile", ...JOINS].sort(),
      );
    },
  );

  test("is in the input of those Commands", async () => {
    const world = await sharedCluster({ swarm: { reconcile: "r2" } });
    for (const name of [...JOINS, "manager-reconcile", "web-reconcile"])
      expect([name, sent(world, name).RECONCILE]).toEqual([name, "r2"]);
  });

  test("is empty by default", async () => {
    const world = await sharedCluster();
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
      [
        "record-placement",
        "record-protection",
        "manager-reconcile",
        "read-tokens",
        ...JOINS,
        ...LEAVES,
      ].sort(),
    );
    const world = await sharedCluster(options);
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
    expect(world.get("demo-read-tokens").inputs.create).toBeUndefined();
    expect(tokenOf(world, "demo-web-0-join")).toBe(FIRST_TOKENS.worker);
    expect(tokenOf(world, "demo-manager-0-join")).toBe(FIRST_TOKENS.manager);
  });
});
