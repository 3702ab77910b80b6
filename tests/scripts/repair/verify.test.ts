/** The check with which reconcile-pool.py ends a repair. The scenarios "repair:" run its task on real engines. */
import type { Inputs } from "../../../components/swarm/commands/script";
import { FakeHost } from "../helpers/fake-host";
import { roster, variables } from "../helpers/pool-input";

const NO_NETWORK = "network sandbox join failed: error creating vxlan interface: file exists";
const rejected = (Err: string) => ({ State: "rejected", Err });
const thrice = (status: object) => [status, status, status];
const POOL = variables("worker", roster({ nodeId: "a" }, { nodeId: "b", labels: { tier: "db" } }));

const labelsOf = (name: string, reconcile = "sunday") => ({
  "digitalocean-swarm.node": name,
  "digitalocean-swarm.availability": `active ${reconcile}`,
});

/** Makes a manager whose second worker gives its test tasks these statuses. `reconcile` was last "sunday". */
function hostWith(statuses: object[]): FakeHost {
  const host = new FakeHost().manager();
  host.node("a", { labels: labelsOf("node-0") }).node("b", { labels: labelsOf("node-1") });
  host.engine.asks.testTasks.set("b", statuses);
  return host;
}

const reconcile = (host: FakeHost, more: Partial<Inputs["reconcile-pool"]> = { RECONCILE: "monday" }) =>
  host.run("reconcile-pool", { ...POOL, ...more }, { bounds: { WAIT_SECONDS: 2 } });

test("a repair fails with the next step until the node starts tasks", async () => {
  const host = hostWith(thrice(rejected(NO_NETWORK)));
  const { code, stderr } = await reconcile(host);
  expect([code, host.engine.asks.existing.size]).toEqual([1, 0]);
  expect(stderr).toMatch(new RegExp(`error: node-1 cannot start tasks: ${NO_NETWORK}\\. .* Reboot the node`));
  expect(stderr).not.toContain("node-0");
  expect((await reconcile(host)).code).toBe(1);

  host.engine.asks.testTasks.clear();
  expect(await reconcile(host)).toMatchObject({ code: 0, stderr: "" });
});

test.each(["sunday", ""])(
  "a failed repair blocks no update that sets `reconcile` back to %j",
  async RECONCILE => {
    const host = hostWith(thrice(rejected(NO_NETWORK)));
    expect((await reconcile(host)).code).toBe(1);
    const { code, stderr } = await reconcile(host, { RECONCILE });
    expect([code, stderr]).toEqual([0, expect.stringContaining("warning: node-1 cannot start tasks")]);
  },
);

test.each([
  ["a repair fails", "monday", 1, "error"],
  ["a recovery only warns", "sunday", 0, "warning"],
])("%s if a host that has joined again cannot start tasks", async (_, RECONCILE, status, kind) => {
  const host = hostWith(thrice(rejected(NO_NETWORK))).node("b");
  host.node("old", { labels: labelsOf("node-1"), State: "down" });
  Object.assign(host.engine.node("old").Description, host.engine.node("b").Description);
  const ROSTER = POOL.ROSTER.filter(({ id }) => id === "b");
  const { code, stderr } = await reconcile(host, { RECONCILE, ROSTER });
  expect([code, stderr]).toEqual([status, expect.stringContaining(`${kind}: node-1 cannot start tasks`)]);
});

test.each([
  ["cannot start its container", thrice({ State: "failed", Err: "starting container failed: no shim" })],
  ["never gets ready", [{ State: "preparing" }]],
])("a repair fails if the test task %s", async (_, statuses) => {
  const { code, stderr } = await reconcile(hostWith(statuses));
  expect([code, stderr]).toEqual([1, expect.stringContaining("node-1 cannot start tasks")]);
});

test.each([
  ["starts at its second try", [rejected("context canceled"), { State: "complete" }]],
  ["starts, and exits with an error", [{ State: "failed", Err: "task: non-zero exit (1)" }]],
])("a repair succeeds if the test task %s", async (_, statuses) => {
  expect(await reconcile(hostWith(statuses))).toMatchObject({ code: 0, stderr: "" });
});

test.each([
  ["gets no address", [{ State: "new" }]],
  ["lacks its image", thrice(rejected("No such image: 127.0.0.1:1/digitalocean-swarm-host:1"))],
])("a repair only warns if the test task %s", async (_, statuses) => {
  const { code, stderr } = await reconcile(hostWith(statuses));
  expect([code, stderr]).toEqual([0, expect.stringContaining("warning: it is unchecked whether node-1")]);
});

test("only a new repair is checked", async () => {
  const host = hostWith([{ State: "complete" }]);
  const counts = [];
  for (const RECONCILE of ["sunday", "monday", "monday", "tuesday"]) {
    await reconcile(host, { RECONCILE });
    counts.push(host.engine.asks.created.splice(0).length);
  }
  expect(counts).toEqual([0, 2, 0, 2]);
});

test("a drained node needs no task", async () => {
  const host = hostWith(thrice(rejected(NO_NETWORK)));
  const ROSTER = roster({ nodeId: "a" }, { nodeId: "b", availability: "drain" });
  expect((await reconcile(host, { RECONCILE: "monday", ROSTER })).code).toBe(0);
});

test("the test task joins the overlay networks of the services that may run on its node", async () => {
  const host = hostWith([{ State: "complete" }]);
  const { objects, specs, asks } = host.engine;
  for (const [name, Driver, constraints] of [
    ["front", "overlay", []],
    ["back", "overlay", ["node.labels.tier == db"]],
    ["lan", "macvlan", []],
  ] as const) {
    objects.networks[name] = { Id: name, Name: name, Scope: "swarm", Driver };
    specs.add(name, { constraints });
    Object.assign(specs.all.get(name)?.Spec.TaskTemplate ?? {}, { Networks: [{ Target: name }] });
  }

  await reconcile(host);
  const networks = asks.created.map(({ TaskTemplate }) => TaskTemplate?.Networks.map(({ Target }) => Target));
  expect(networks).toEqual([["front"], ["back", "front"]]);
});
