/** The check with which reconcile-pool.py ends a repair. The scenarios "repair:" run its task on real engines. */
import type { Inputs } from "../../../components/swarm/commands/script";
import { FakeHost } from "../helpers/fake-host";
import { roster, variables } from "../helpers/pool-input";

const NO_NETWORK = "network sandbox join failed: error creating vxlan interface: file exists";
const rejected = (Err: string) => ({ State: "rejected", Err });
const thrice = (status: object) => [status, status, status];
const POOL = variables("worker", roster({ nodeId: "a" }, { nodeId: "b", labels: { tier: "db" } }));

/** Makes a manager whose second worker gives its test tasks these statuses. */
function hostWith(statuses: object[]): FakeHost {
  const host = new FakeHost().manager().node("a").node("b");
  host.engine.asks.testTasks.set("b", statuses);
  return host;
}

const reconcile = (host: FakeHost, more: Partial<Inputs["reconcile-pool"]> = { RECONCILE: "monday" }) =>
  host.run("reconcile-pool", { ...POOL, ...more }, { bounds: { WAIT_SECONDS: 2 } });

test.each([[{ RECONCILE: "monday" }], [{ GENERATION: 1 }]])(
  "a repair by %j fails with the next step until the node starts tasks",
  async repair => {
    const host = hostWith(thrice(rejected(NO_NETWORK)));
    const { code, stderr } = await reconcile(host, repair);
    expect([code, host.engine.asks.existing.size]).toEqual([1, 0]);
    expect(stderr).toContain(`error: node-1 cannot start tasks: ${NO_NETWORK}. Reboot that node`);
    expect(stderr).not.toContain("node-0");
    expect((await reconcile(host, repair)).code).toBe(1);

    host.engine.asks.testTasks.clear();
    expect(await reconcile(host, repair)).toMatchObject({ code: 0, stderr: "" });
  },
);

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
  for (const RECONCILE of ["", "monday", "monday", "tuesday"]) {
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
