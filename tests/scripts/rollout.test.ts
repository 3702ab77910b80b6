import type { NodeState } from "./helpers/engine-objects";
import { FakeHost, type Outcome } from "./helpers/fake-host";

const INPUT = {
  CLUSTER: "the-cluster",
  VERSION: "28.5.1",
  DAEMON: "",
  MAINTENANCE: "",
  NAMES: "web-0",
  READY_SECONDS: 5,
  DRAIN_SECONDS: 5,
};
const OLD = "26.1.5+dfsg1";
const named = (name: string, more: NodeState = {}): NodeState => ({
  version: OLD,
  ...more,
  labels: { "digitalocean-swarm.node": name, "digitalocean-swarm.availability": "active", ...more.labels },
});
const drainedFor = (availability = "active") => ({
  "digitalocean-swarm.rollout": JSON.stringify({ availability, given: "active", lacking: [] }),
});

const roll = (host: FakeHost, changes: object = {}): Promise<Outcome> =>
  host.run("rollout", { ...INPUT, ...changes });
const availability = (host: FakeHost, id: string) => host.engine.node(id).Spec.Availability;

describe("the next nodes", () => {
  test("are drained, and waited for until their tasks run elsewhere", async () => {
    const host = new FakeHost().manager().node("w0", named("web-0")).node("w1", named("web-1"));
    const { engine } = host;
    engine.specs.add("web", { on: ["w0", "w1"] });
    engine.specs.add("broken", { constraints: ["node.role==none"] });
    engine.specs.fateOf = () => "unhealthy";
    engine.when(/^GET \/services/, times => {
      if (times === 7) engine.specs.setState("web", "running");
    });
    expect(await roll(host)).toEqual({ code: 0, stdout: "", stderr: "web-0: is drained\n" });
    expect(engine.specs.placesOf("web")).toEqual(["w1", "w1"]);
    expect(engine.changes).toEqual(["locked update w0 Availability=drain Labels"]);
    const kept = host.engine.node("w0").Spec.Labels?.["digitalocean-swarm.rollout"] ?? "";
    expect(JSON.parse(kept)).toEqual({
      availability: "active",
      given: "active",
      lacking: ["broken"],
      global: [],
      running: { web: 2 },
      settings: "",
      isForSettings: false,
      urls: [],
    });
  });

  test("do not count as empty if an election makes their state unknown during the drain", async () => {
    const host = new FakeHost().manager().node("w0", named("web-0")).node("w1", named("web-1"));
    const { engine } = host;
    engine.specs.add("web", { on: ["w0"] });
    engine.specs.hangs = true;
    engine.when(/^GET \/nodes\/w0$/, () => {
      if (availability(host, "w0") === "drain") engine.node("w0").Status.State = "unknown";
    });
    expect(await roll(host)).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/the node still runs tasks 5 s after it was drained/) as unknown,
    });
  });

  test("must not cost a service its replicas, even if their state is unknown for a moment", async () => {
    const host = new FakeHost().manager().node("w0", named("web-0")).node("w1", named("web-1"));
    const { engine } = host;
    engine.specs.add("web", { on: ["w0"] });
    engine.specs.fateOf = () => "unhealthy";
    let looks = 0;
    engine.when(/^GET \/services/, () => {
      if (availability(host, "w0") === "drain")
        engine.node("w0").Status.State = ++looks < 3 ? "unknown" : "ready";
    });
    expect(await roll(host)).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/services have lost tasks without this node/) as unknown,
    });
  });

  test("are not updated if their state is still unknown when the replicas are counted", async () => {
    const host = new FakeHost().manager().node("w0", named("web-0")).node("w1", named("web-1"));
    const { engine } = host;
    engine.specs.add("web", { on: ["w0"] });
    engine.specs.fateOf = () => "unhealthy";
    engine.when(/^GET \/services/, () => {
      if (availability(host, "w0") === "drain") engine.node("w0").Status.State = "unknown";
    });
    expect(await roll(host)).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/the replicas could not be counted/) as unknown,
    });
    expect(availability(host, "w0")).toBe("active");
  });

  test.each([
    ["have that engine, with a distribution's suffix", { version: "28.5.1+dfsg2" }, {}],
    ["may have any, and no maintenance is asked for", {}, { VERSION: "any" }],
  ])("are left alone if they %s", async (_, state, changes) => {
    const host = new FakeHost().manager().node("w0", named("web-0", state));
    expect(await roll(host, changes)).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(host.engine.changes).toEqual([]);
  });

  test("are those that joined last, if a predecessor has the same name", async () => {
    const host = new FakeHost()
      .manager()
      .node("new", named("web-0", { version: "28.5.1", CreatedAt: "2026-02-01T00:00:00Z" }))
      .node("old", named("web-0"));
    expect((await roll(host)).code).toBe(0);
    expect(host.engine.changes).toEqual([]);
  });

  test("get an engine that refuses old clients only after a warning names the services that use Docker's socket", async () => {
    const host = new FakeHost().manager().node("w0", named("web-0"));
    const client = { mounts: ["/var/run/docker.sock"] };
    host.engine.specs.add("ingress", client);
    host.engine.specs.add("web");
    const warning =
      /^web-0: warning: Docker 29\.1\.0 rejects clients .*: ingress \(image\)\. Check their logs/;
    expect((await roll(host, { VERSION: "29.1.0" })).stderr).toMatch(warning);
    const other = new FakeHost().manager().node("w0", named("web-0"));
    expect((await roll(other)).stderr).not.toContain("warning");
    const later = new FakeHost().manager().node("w0", named("web-0"));
    later.engine.specs.add("ingress", client);
    expect((await roll(later, { VERSION: "29.3.0" })).stderr).not.toContain("warning");
  });

  test("stop the rollout if they are down", async () => {
    const host = new FakeHost().manager().node("w0", named("web-0", { State: "down" }));
    const { code, stderr } = await roll(host);
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/^web-0: error: is down in the swarm, so its host/),
    ]);
    expect(host.engine.changes).toEqual([]);
  });

  test("are awaited if a new leader has not heard from them yet", async () => {
    const host = new FakeHost().manager().node("w0", named("web-0", { State: "unknown" }));
    host.engine.when(/^GET \/nodes\/w0/, () => {
      if (host.engine.count(/^GET \/nodes\/w0/) > 2) host.engine.node("w0").Status.State = "ready";
      return undefined;
    });
    expect((await roll(host)).code).toBe(0);
    expect(host.engine.node("w0").Spec.Availability).toBe("drain");
  });

  test("may be managers only while all other managers are reachable", async () => {
    const manager = { Role: "manager", Reachability: "reachable" } as const;
    const host = new FakeHost()
      .manager()
      .node("m0", named("manager-0", manager))
      .node("m1", named("manager-1", { ...manager, Reachability: "unreachable" }));
    const { code, stderr } = await roll(host, { NAMES: "manager-0" });
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(
        /manager-0: error: its host is not updated, as managers are not reachable: manager-1\./,
      ),
    ]);
    expect(host.engine.changes).toEqual([]);
  });

  test("may not be managers while a removed manager's vote would cost the quorum", async () => {
    const host = new FakeHost().manager().is({ removedVoters: [{ NodeID: "old", Addr: "10.0.0.9:2377" }] });
    for (const name of ["m0", "m1", "m2"])
      host.node(name, named(name, { Role: "manager", Reachability: "reachable" }));
    const { code, stderr } = await roll(host, { NAMES: "m0" });
    expect([code, stderr, host.engine.changes]).toEqual([
      1,
      expect.stringContaining("at 10.0.0.9:2377 still counts"),
      [],
    ]);
  });

  test("get their tasks back if a service would be worse off, and the rollout stops", async () => {
    const host = new FakeHost().manager().node("w0", named("web-0")).node("w1");
    host.engine.specs.add("web", { on: ["w0", "w1"] });
    host.engine.specs.fateOf = () => "unhealthy";
    const { code, stderr } = await roll(host);
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(
        /services have lost tasks without this node: web runs 1 of 2 tasks \(they have not started yet\)/,
      ),
    ]);
    expect(availability(host, "w0")).toBe("active");
    expect(host.labels("w0").join()).not.toContain("rollout");
  });

  test.each(["host-mode port already in use", "scheduling constraints not satisfied"])(
    "are not blocked by a task that fits only there: %s",
    async shortage => {
      const host = new FakeHost().manager().node("w0", named("web-0"));
      host.engine.specs.add("web");
      Object.assign(host.engine.specs, { shortage, fateOf: () => "no room" });
      expect((await roll(host)).code).toBe(0);
    },
  );
});

describe("nodes that were changed", () => {
  const changed = (labels = drainedFor(), more: NodeState = {}) =>
    named("web-0", { version: "28.5.1", Availability: "drain", ...more, labels });

  test("stay drained if they were drained before", async () => {
    const host = new FakeHost().manager().node("w0", changed(drainedFor("drain")));
    expect(await roll(host, { NAMES: "" })).toEqual({ code: 0, stdout: "", stderr: "web-0: is back\n" });
    expect(availability(host, "w0")).toBe("drain");
    expect(host.labels("w0").join()).not.toContain("rollout");
  });

  test.each([
    ["the only manager waits for a worker", { State: "ready" }, true],
    ["the only manager waits for a worker whose state is unknown", { State: "unknown" }, true],
    ["the only manager does not wait for a worker that is down", { State: "down" }, false],
    ["the only droplet does not wait", undefined, false],
    ["one of two managers does not wait", { Role: "manager", Reachability: "reachable" }, false],
  ] as const)("get their tasks back once the overlay networks work: %s", async (_, other, waits) => {
    const manager = changed(drainedFor(), { Role: "manager", Reachability: "reachable" });
    const host = new FakeHost().manager().node("m0", manager);
    if (other) host.node("other", named("other", other));
    // The fake host has no namespace of this network, so it never hears from another node.
    Object.assign(host.engine.objects.networks.ingress ?? {}, { Ingress: true });
    let drainedLooks = 0;
    host.engine.when(/^GET \/networks/, () => {
      if (availability(host, "m0") === "drain") drainedLooks++;
    });
    const { code, stderr } = await roll(host, { NAMES: "" });
    expect(code).toBe(0);
    expect(drainedLooks > 10).toBe(waits);
    const warning = /waited 90 s for the overlay networks.*\n.*warning: its tasks may not .* no namespace/;
    expect(warning.test(stderr)).toBe(waits);
    expect(availability(host, "m0")).toBe("active");
  });

  test("keep an availability that the program has requested since", async () => {
    const asked = { "digitalocean-swarm.availability": "drain" };
    const host = new FakeHost().manager().node("w0", changed({ ...drainedFor(), ...asked }));
    expect((await roll(host, { NAMES: "" })).code).toBe(0);
    expect(availability(host, "w0")).toBe("drain");
  });

  test("first run the tasks that had no other place, before the next nodes are drained", async () => {
    const host = new FakeHost().manager().node("w0", changed()).node("w1", named("web-1"));
    host.engine.specs.fateOf = () => "unhealthy";
    host.engine.specs.add("web", { constraints: ["node.labels.digitalocean-swarm.node==web-0"] });
    host.engine.when(/^GET \/services/, times => {
      if (times === 4) host.engine.specs.setState("web", "running");
    });
    expect((await roll(host, { NAMES: "web-1" })).code).toBe(0);
    expect(host.engine.count(/^GET \/services/)).toBeGreaterThan(6);
    expect(host.engine.changes).toEqual([
      "locked update w0 Availability=active",
      "locked update w0 Labels",
      "locked update w1 Availability=drain Labels",
    ]);
  });

  test("run global services again before the next nodes are drained", async () => {
    const kept = JSON.stringify({
      availability: "active",
      given: "active",
      lacking: [],
      global: ["ingress"],
    });
    const host = new FakeHost()
      .manager()
      .node("w0", changed({ "digitalocean-swarm.rollout": kept }))
      .node("w1", named("web-1"));
    const { engine } = host;
    engine.specs.fateOf = () => "unhealthy";
    engine.specs.add("ingress", {
      mode: { Global: {} },
      constraints: ["node.labels.digitalocean-swarm.node==web-0"],
    });
    engine.when(/^GET \/tasks/, times => {
      if (times !== 4) return;
      expect(engine.changes).toEqual(["locked update w0 Availability=active"]);
      engine.specs.setState("ingress", "running");
    });
    expect((await roll(host, { NAMES: "web-1" })).code).toBe(0);
    expect(engine.changes).toHaveLength(3);
  });
});

test("a node that became active after an earlier run drained it is drained again, and gets its latest availability back", async () => {
  const host = new FakeHost().manager().node("w0", named("web-0"));
  await roll(host);
  const { Spec } = host.engine.node("w0");
  Object.assign(Spec, { Availability: "active" });
  Object.assign(Spec.Labels ?? {}, { "digitalocean-swarm.availability": "active monday" });
  expect((await roll(host)).stderr).toBe("web-0: is drained\n");
  expect((await roll(host, { NAMES: "" })).stderr).toBe("web-0: is back\n");
  expect(availability(host, "w0")).toBe("active");
});

describe("another maintenance, or other settings of the engine", () => {
  test.each([
    ["maintenance", "MAINTENANCE"],
    ["daemon", "DAEMON"],
  ])(
    "applies to every node until the swarm's labels have it, and is noted at the end: %s",
    async (name, key) => {
      const host = new FakeHost().manager().node("w0", named("web-0", { version: "28.5.1" }));
      const spring = { [key]: "spring", VERSION: "any" };
      expect((await roll(host, spring)).stderr).toBe("web-0: is drained\n");
      expect((await roll(host, { ...spring, NAMES: "" })).stderr).toBe("web-0: is back\n");
      expect(host.engine.swarm.Spec.Labels).toEqual({ [`digitalocean-swarm.${name}`]: "spring" });
      host.engine.changes.length = 0;
      expect(await roll(host, spring)).toEqual({ code: 0, stdout: "", stderr: "" });
      expect(host.engine.changes).toEqual([]);
    },
  );

  test("applies to every node again if the last value comes back while another one is half rolled out", async () => {
    const host = new FakeHost().manager().node("w0", named("web-0")).node("w1", named("web-1"));
    const word = (MAINTENANCE: string, NAMES: string) => roll(host, { MAINTENANCE, VERSION: "any", NAMES });
    await word("spring", "");
    expect((await word("summer", "web-0")).stderr).toBe("web-0: is drained\n");
    expect(host.engine.swarm.Spec.Labels).toEqual({ "digitalocean-swarm.maintenance": "" });
    expect((await word("spring", "web-0")).stderr).toBe("");
    expect((await word("spring", "web-1")).stderr).toBe("web-0: is back\nweb-1: is drained\n");
    expect((await word("spring", "")).stderr).toBe("web-1: is back\n");
    expect(host.engine.swarm.Spec.Labels).toEqual({ "digitalocean-swarm.maintenance": "spring" });
  });

  test("reaches a node whose services the last settings have broken, and then awaits those services", async () => {
    const host = new FakeHost().manager().node("w0", named("web-0")).node("w1", named("web-1"));
    const { specs } = host.engine;
    specs.add("web", { constraints: ["node.labels.digitalocean-swarm.node==web-1"] });
    const step = (DAEMON: string, NAMES: string) => roll(host, { DAEMON, VERSION: "any", NAMES });
    await step("faulty", "web-1");
    specs.fateOf = () => "unhealthy";
    const broken = /web-1: error: is back .* still lack replicas: web\./;
    expect((await step("faulty", "")).stderr).toMatch(broken);
    expect((await step("faulty", "web-0")).stderr).toMatch(broken);

    expect(await step("corrected", "web-0")).toMatchObject({ code: 0, stderr: "web-0: is drained\n" });
    expect((await step("corrected", "web-1")).stderr).toBe("web-0: is back\nweb-1: is drained\n");
    expect((await step("corrected", "")).stderr).toMatch(broken);
    specs.setState("web", "running");
    expect(await step("corrected", "")).toMatchObject({ code: 0, stderr: "web-1: is back\n" });
  });

  test("applies to every node again if it was turned off meanwhile: new nodes may not have had it", async () => {
    const host = new FakeHost().manager().node("w0", named("web-0", { version: "28.5.1" }));
    const spring = { MAINTENANCE: "spring", VERSION: "any" };
    for (const changes of [spring, { VERSION: "any" }]) await roll(host, { ...changes, NAMES: "" });
    expect((await roll(host, spring)).stderr).toBe("web-0: is drained\n");
  });
});
