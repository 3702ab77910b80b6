/** What an interrupted update leaves behind: its scripts go on, and its droplets may lack a `leave` Command. */
import { existsSync } from "node:fs";

import { command, input } from "../../components/swarm/commands/script";
import { addNode, DATA, permit, record, ROWS, swarmWith } from "./helpers/data-host";
import type { FakeHost } from "./helpers/fake-host";
import { variables } from "./helpers/pool-input";

const LEAVING = "digitalocean-swarm.leaving";
const LEAVE = { CLUSTER: "the-cluster", GENERATION: 0, NODE_ID: "web-0", DRAIN_SECONDS: 15 };
const STOPPED = {
  code: 1,
  stderr: expect.stringContaining("has stopped, because a later update has begun") as string,
};

const specOf = ({ engine }: FakeHost) => engine.node("web-0").Spec;
const keepWorker = (host: FakeHost, more: object = {}) =>
  host.run(
    "reconcile-pool",
    variables("worker", [{ id: "web-0", name: "web-0", availability: "active", labels: {}, ...more }]),
    { node: "web" },
  );

/** Resolves once the engine has got a request. */
const requested = (host: FakeHost, request: RegExp) =>
  new Promise<void>(resolve => host.engine.when(request, () => resolve()));

// Only the search for the runs of jobs lists the services twice in a row.
describe.each([
  ["its tasks stop", /GET \/tasks$/, "worker"],
  ["its demotion is next", /GET \/tasks$/, "manager"],
  ["the runs of jobs are saved", /GET \/services,GET \/services$/, "worker"],
] as const)("while %s, a drained node stays", (_, lastRequests, Role) => {
  const removalWith = async (change: (spec: ReturnType<typeof specOf>) => void) => {
    const host = swarmWith({ "web-0": { Role, ...(Role === "manager" && { Reachability: "reachable" }) } });
    host.engine.when(/^GET/, () => {
      if (specOf(host).Availability === "drain" && lastRequests.test(host.engine.asked.join()))
        change(specOf(host));
    });
    const { code, stderr } = await host.run("leave", LEAVE);
    expect([code, specOf(host).Role, host.engine.swarm.Spec.Labels?.[`${DATA}.former`]]).toEqual([
      1,
      Role,
      undefined,
    ]);
    return stderr;
  };

  test("if another update removes its label", async () => {
    expect(await removalWith(spec => delete spec.Labels?.[LEAVING])).toContain("has called its removal off");
  });

  test("if a later removal has its own label", async () => {
    const stderr = await removalWith(
      spec => void Object.assign(spec.Labels ?? {}, { [LEAVING]: '{"id": "later"}' }),
    );
    expect(stderr).toContain("has called its removal off");
  });

  test("if somebody gives it tasks again", async () => {
    expect(await removalWith(spec => void (spec.Availability = "active"))).toContain(
      "changed its availability",
    );
  });
});

test.each([
  ["reconcile-pool.py", keepWorker],
  ["record-data.py", record],
])("%s ends the removal of a node that its update keeps, and gives the node tasks", async (_, keep) => {
  // The removal waits for this lock.
  const host = await swarmWith().heldLock();
  let changes = 0;
  const isPaused = new Promise<void>(resolve =>
    host.engine.when(/^POST \/nodes\/web-0/, () => (++changes === 2 ? resolve() : undefined)),
  );
  const removal = host.run("leave", LEAVE);
  await isPaused;

  expect(await keep(host)).toMatchObject({ code: 0 });
  expect(await removal).toMatchObject(STOPPED);
  expect([specOf(host).Availability, specOf(host).Labels?.[LEAVING]]).toEqual(["active", undefined]);
});

test("a removal is called off even if another node of the pool is down", async () => {
  const labels = { [LEAVING]: '{"id": "earlier", "availability": "active"}' };
  const host = swarmWith({ "web-0": { Availability: "drain", labels }, "web-1": { State: "down" } });
  const nodes = ["web-0", "web-1"].map(id => ({ id, name: id, availability: "active" as const, labels: {} }));

  expect(await host.run("reconcile-pool", variables("worker", nodes), { node: "web" })).toMatchObject({
    code: 1,
  });
  expect([specOf(host).Availability, specOf(host).Labels?.[LEAVING]]).toEqual(["active", undefined]);
});

test("a removal is ended even if it can no longer print, as after the end of its SSH session", async () => {
  const host = swarmWith();
  host.engine.specs.add("web", { on: ["web-0"] });
  host.engine.specs.hangs = true;
  host.engine.asks.answers.set("web-0", () => ({}));
  // `grep` ends at the script's last message before its long wait, and so breaks the pipe.
  const line = `${command("leave", "web-0", 200)} 2> >(grep --quiet 'more for its tasks'; exec <&-; : >"$FAKE/broken")`;
  const removal = host.bash(["-c", line], input({ ...LEAVE, DRAIN_SECONDS: 10 ** 6 }));
  await new Promise<void>(resolve =>
    host.engine.when(/^GET/, () => (existsSync(host.path("broken")) ? resolve() : undefined)),
  );

  expect(await keepWorker(host)).toMatchObject({ code: 0 });
  expect((await removal).code).not.toBe(0);
  expect(specOf(host).Availability).toBe("active");
});

test("a repeated removal leaves the node drained, so that the earlier removal does not give up", async () => {
  const labels = { [LEAVING]: '{"id": "earlier", "availability": "active"}' };
  const host = swarmWith({ "web-0": { Availability: "drain", labels } });
  expect(await host.run("leave", LEAVE)).toMatchObject({ code: 0 });
  expect(host.engine.changes.join()).not.toContain("pause");
});

test("a later reconcile-pool.py ends the earlier one, which would undo its changes", async () => {
  const host = await swarmWith().heldLock();
  addNode(host, "web-9", { State: "down" });
  // The earlier script waits for the lock, to remove the dead node.
  const isWaiting = requested(host, /^GET \/nodes\/web-9/);
  const earlier = keepWorker(host, { labels: { tier: "old" } });
  await isWaiting;

  host.engine.nodes.delete("web-9");
  expect(await keepWorker(host, { labels: { tier: "new" } })).toMatchObject({ code: 0 });
  expect(await earlier).toMatchObject(STOPPED);
  expect(specOf(host).Labels?.tier).toBe("new");
});

test("an update fails if an interrupted update has removed a node that it keeps", async () => {
  const host = swarmWith();
  await host.run("leave", LEAVE);
  const { code, stderr } = await record(host);
  expect([code, stderr]).toEqual([1, expect.stringMatching(/keeps: web-0\. Set swarm\.reconcile/)]);
  expect(await host.run("leave", LEAVE)).toMatchObject({ code: 0 });
});

test("a node that still has its former name gets the usual checks", async () => {
  const host = swarmWith({ "web-0": { labels: { [ROWS]: "here" } } });
  const leave = () => host.run("leave", { ...LEAVE, FORMER_NAME: "web-0" }, { node: "app-0" });
  expect((await leave()).stderr).toMatch(/app-0: error: stays in the swarm, as it has data/);

  await permit(host, ["shop_rows"]);
  expect([(await leave()).code, host.hasNode("web-0")]).toEqual([0, false]);
});

test("a droplet without a `leave` Command is checked, and its node is removed", async () => {
  const host = swarmWith()
    .node("empty", { Hostname: "demo-extra-0-1234567" })
    .node("full", { Hostname: "demo-extra-1-1234567", labels: { [ROWS]: "here" } })
    .node("by-hand", { Hostname: "other" });
  const { code, stderr } = await record(host, {
    UNRECORDED: ["demo-extra-0-1234567", "demo-extra-1-1234567", "never-joined"],
  });

  expect([code, stderr]).toEqual([
    1,
    expect.stringMatching(/demo-extra-1-1234567: error: stays in the swarm, as it has data/),
  ]);
  expect(["empty", "full", "by-hand"].map(id => host.hasNode(id))).toEqual([false, true, true]);
});
