/** A drain that the program asks for with `availability`. */
import { FakeHost } from "../helpers/fake-host";
import type { Fate } from "../helpers/fake-services";
import { roster, variables } from "../helpers/pool-input";

const twoWorkers = () =>
  new FakeHost()
    .manager()
    .node("w0")
    .node("w1", { labels: { "digitalocean-swarm.node": "other-0" } });

const poolWith = (availability: "active" | "drain") => ({
  ...variables("worker", roster({ nodeId: "w0", availability })),
  DRAIN_SECONDS: 5,
});

/** Returns a swarm in which w0 runs `web`, whose next task has this fate. */
async function swarmWhere(fate: Fate, constraints: string[] = []): Promise<FakeHost> {
  const host = twoWorkers();
  await host.run("reconcile-pool", poolWith("active"));
  host.engine.specs.add("web", { on: ["w0"], constraints });
  host.engine.specs.fateOf = () => fate;
  return host;
}

const STOPS = "warning: web stops, because this change leaves no active node";
const drain = (host: FakeHost) => host.run("reconcile-pool", poolWith("drain"));
const availability = (host: FakeHost) => host.engine.node("w0").Spec.Availability;

test("it ends without a warning once the tasks run elsewhere", async () => {
  const host = await swarmWhere("runs");
  expect(await drain(host)).toMatchObject({ code: 0, stderr: "" });
  expect(host.engine.specs.placesOf("web")).toEqual(["w1"]);
});

test.each<Fate>(["unhealthy", "no room"])("it is undone each time if a moved task is %s", async fate => {
  const host = await swarmWhere(fate);
  for (let attempt = 0; attempt < 2; attempt++) {
    const { code, stderr } = await drain(host);
    expect(stderr).toMatch(/error: the drain was undone, because services have lost tasks: web runs 0 of 1/);
    expect([code, availability(host)]).toEqual([1, "active"]);

    host.engine.specs.remove("web");
    host.engine.specs.fateOf = () => "runs";
    host.engine.specs.add("web", { on: ["w0"] });
    host.engine.specs.fateOf = () => fate;
  }
});

test("it stays with allowMissingReplicas", async () => {
  const host = await swarmWhere("no room");
  host.engine.swarm.Spec.Labels = { "digitalocean-swarm.allow-missing-replicas": "true" };
  expect([(await drain(host)).code, availability(host)]).toEqual([0, "drain"]);
});

test("it names a service that may run on no other node, and stays", async () => {
  const host = await swarmWhere("runs", ["node.id==w0"]);
  const { code, stderr } = await drain(host);
  expect(stderr).toContain(STOPS);
  expect([code, availability(host)]).toEqual([0, "drain"]);
});

test.each([
  [{}, true],
  [{ tier: "web", zone: "a" }, false],
])("with the labels %j, it is %s that a service of any stack is named", async (labels, isNamed) => {
  const host = twoWorkers();
  const relabel = (wanted: Record<string, string>) =>
    host.run("reconcile-pool", variables("worker", roster({ nodeId: "w0", labels: wanted })));
  await relabel({ tier: "web" });
  host.engine.specs.add("web", { constraints: ["node.labels.tier==web"] });
  const { code, stderr } = await relabel(labels);
  expect([code, stderr.includes(STOPS)]).toEqual([0, isNamed]);
});

test("the same update locks the swarm only after the drain has passed, so that the key reaches an output", async () => {
  const host = twoWorkers().node("w0", { Role: "manager", Reachability: "reachable" });
  const managers = (availability: "active" | "drain", AUTOLOCK: "true" | "false") =>
    host.run("reconcile-pool", { ...variables("manager", roster({ nodeId: "w0", availability })), AUTOLOCK });
  const isLocked = () => JSON.stringify(host.engine.swarm.Spec).includes('"AutoLockManagers":true');
  await managers("active", "false");
  host.engine.specs.add("web", { on: ["w0"] });
  host.engine.specs.fateOf = () => "no room";
  expect([(await managers("drain", "true")).code, isLocked()]).toEqual([1, false]);

  host.engine.specs.remove("web");
  expect([(await managers("drain", "true")).code, isLocked()]).toEqual([0, true]);
});
