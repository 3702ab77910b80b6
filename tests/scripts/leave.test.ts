import { utimesSync } from "node:fs";

import { permit } from "./helpers/data-host";
import { NO_LEADER, type NodeState, refuse } from "./helpers/engine-objects";
import { FakeHost } from "./helpers/fake-host";
import type { Fate } from "./helpers/fake-services";

const VARIABLES = { CLUSTER: "the-cluster", GENERATION: 0, NODE_ID: "gone", DRAIN_SECONDS: 15 };
const MANAGER: NodeState = { Role: "manager", Reachability: "reachable" };
const DRAINED = [
  "update gone Labels",
  "update gone Availability=pause",
  "locked update gone Availability=drain Labels",
];
const LEFT = { code: 0, stdout: "", stderr: "web-0: left the swarm\n" };
const UNCHECKED = { code: 1, stderr: expect.stringContaining("error: web-0 may have data") as string };
const withoutFiles = ({ engine }: FakeHost) => engine.asks.answers.set("gone", () => ({}));

describe("a node that leaves", () => {
  test.each([
    [/^GET \/services/, "this manager sees no leader"],
    [/^GET \/nodes\/gone/, "this host (the-host) sees no leader"],
  ])("waits if the swarm does not respond to %s, and says so when it gives up", async (asked, why) => {
    const host = new FakeHost().manager().node("gone");
    host.engine.when(asked, times => (times === 1 ? NO_LEADER : undefined));
    expect(await host.run("leave", VARIABLES)).toMatchObject({ code: 0 });
    const deaf = new FakeHost().manager().node("gone");
    deaf.engine.when(asked, () => NO_LEADER);
    const { code, stderr } = await deaf.run("leave", VARIABLES);
    expect(code).toBe(1);
    expect(stderr).toContain(`web-0: error: ${why}`);
    expect(deaf.hasNode("gone")).toBe(true);
  });

  test("waits until a manager that is down has left, if the quorum depends on it", async () => {
    const host = new FakeHost().manager().node("first", MANAGER).node("gone", MANAGER);
    host.node("off", { Role: "manager", Reachability: "unreachable" });
    host.engine.when(/^GET \/nodes$/, times => {
      if (times === 3) host.engine.nodes.delete("off");
    });
    expect(await host.run("leave", VARIABLES)).toEqual(LEFT);
    expect(host.engine.changes.slice(0, 2)).toEqual(DRAINED.slice(0, 2));
    expect(host.engine.count(/^GET \/nodes$/)).toBeGreaterThanOrEqual(3);
  });

  test("is searched for files once it has reported to a new leader", async () => {
    const host = new FakeHost().manager().node("gone", { State: "unknown" });
    const { engine } = host;
    engine.specs.add("web", { on: ["gone"] });
    engine.when(/^GET \/nodes\/gone$/, times => {
      if (times === 3) engine.node("gone").Status.State = "ready";
    });
    let searches = 0;
    engine.asks.answers.set("gone", () => {
      searches++;
      return {};
    });
    expect(await host.run("leave", VARIABLES)).toMatchObject({ code: 0 });
    expect(searches).toBe(1);
  });

  test("stays with its tasks while the leader does not know whether it is up", async () => {
    const host = new FakeHost().manager().node("gone", { State: "unknown" });
    host.engine.specs.add("web", { on: ["gone"] });
    const { code, stderr } = await host.run("leave", VARIABLES);
    expect(code).toBe(1);
    expect(stderr).toMatch(/stays in the swarm, as its state is unknown.* run 'pulumi up' again/);
    expect(host.engine.node("gone").Spec.Availability).toBe("active");
  });

  test("is removed after the time limit if its tasks do not stop", async () => {
    const host = new FakeHost().manager().node("gone");
    host.engine.specs.add("web");
    host.engine.specs.hangs = true;
    withoutFiles(host);
    expect(await host.run("leave", { ...VARIABLES, DRAIN_SECONDS: 1 })).toMatchObject({
      code: 0,
      stderr:
        "web-0: waited 1 s for its tasks to stop\nweb-0: some tasks have not stopped, and will end when the host is deleted\nweb-0: left the swarm\n",
    });
    expect(host.hasNode("gone")).toBe(false);
  });

  /** Makes a host with a service on the leaving node, whose later tasks have this fate. */
  function serving(fate: Fate) {
    const host = new FakeHost().manager().node("gone").node("other");
    host.engine.specs.add("web", { on: ["gone"] });
    host.engine.specs.fateOf = () => fate;
    return host;
  }

  test("waits until its services run as many tasks as before, and waits for no other service", async () => {
    const host = serving("unhealthy");
    const { engine } = host;
    engine.specs.add("broken", { constraints: ["node.role==none"] });
    engine.when(/^GET \/services/, times => {
      if (times === 12) engine.specs.setState("web", "running");
    });
    withoutFiles(host);
    expect(await host.run("leave", VARIABLES)).toEqual(LEFT);
    expect(engine.specs.placesOf("web")).toEqual(["other"]);
  });

  test.each([
    ["waits for other nodes that fetch the image of a global service", false],
    ["does not wait for a node on which that task has failed before", true],
  ])("%s", async (_, hasFailed) => {
    const host = new FakeHost().manager().node("new").node("gone");
    const fates: Fate[] = hasFailed ? ["rejected"] : [];
    host.engine.specs.fateOf = () => fates.pop() ?? "unhealthy";
    host.engine.specs.add("ingress", { mode: { Global: {} } });
    const { code, stderr } = await host.run("leave", VARIABLES);
    expect([code, stderr.includes("waited 15 s for services to start")]).toEqual([0, !hasFailed]);
  });

  test.each<[Fate, string]>([
    ["rejected", "its registry login is missing or no longer valid"],
    ["no room", "insufficient resources"],
    ["no room", "host-mode port already in use"],
  ])(
    "stays, and gets its tasks back at once, if a service would be worse off: %s, %s",
    async (fate, reason) => {
      const host = serving(fate);
      host.engine.specs.shortage = reason;
      const { code, stderr } = await host.run("leave", { ...VARIABLES, DRAIN_SECONDS: 600 });
      expect([code, stderr]).toEqual([
        1,
        expect.stringMatching(`would lose tasks without this node: web runs 0 of 1 tasks .*${reason}`),
      ]);
      expect(host.engine.changes).toEqual([...DRAINED, "locked update gone Availability=active Labels"]);
      expect(host.engine.asked.length).toBeLessThan(200);
    },
  );

  test("stays even if an earlier run was interrupted after it had drained the node", async () => {
    const host = serving("no room");
    host.engine.when(/^GET \/tasks/, () => {
      if (host.engine.node("gone").Spec.Availability === "drain") host.kill();
    });
    expect((await host.run("leave", VARIABLES)).code).not.toBe(0);
    host.engine.forget();
    expect(host.engine.node("gone").Spec.Availability).toBe("drain");
    const { stderr } = await host.run("leave", { ...VARIABLES, DRAIN_SECONDS: 1 });
    expect(stderr).toMatch(/error: stays in the swarm, .*web runs 0 of 1 tasks/);
    expect(host.engine.node("gone").Spec.Availability).toBe("active");
  });

  test("stays if another node that was to leave before it had to stay", async () => {
    const host = new FakeHost().manager().node("gone").write("lock.stays", "");
    const later = new Date(Date.now() + 3_600_000);
    utimesSync(host.path("lock.stays"), later, later);
    expect((await host.run("leave", VARIABLES)).stderr).toMatch(
      /error: stays in the swarm, as an earlier node/,
    );
    expect(host.engine.changes.at(-1)).toBe("locked update gone Availability=active Labels");
  });

  test("is not waited for if it is dead", async () => {
    const host = new FakeHost().manager().node("gone", { ...MANAGER, State: "down" });
    host.engine.specs.hangs = true;
    host.engine.specs.add("web", { on: ["gone"] });
    expect(await host.run("leave", VARIABLES)).toEqual(LEFT);
    expect(host.engine.changes).toEqual([
      ...DRAINED,
      "locked update gone Role=worker",
      "locked update swarm Labels",
      "locked remove gone by force",
    ]);
  });

  test("waits for the nodes to report to the leader if it was a manager, up to a time limit", async () => {
    const host = new FakeHost().manager().node("gone", MANAGER).node("other", { State: "unknown" });
    expect(await host.run("leave", VARIABLES)).toMatchObject({
      code: 0,
      stderr:
        "web-0: waiting up to 45 s more for the nodes to report to the leader\nweb-0: waited 60 s for the nodes to report to the leader\nweb-0: left the swarm\n",
    });
  });

  test("changes nothing if it has left before", async () => {
    const host = new FakeHost().manager().node("gone");
    await host.run("leave", VARIABLES);
    host.engine.changes.length = 0;
    expect(await host.run("leave", VARIABLES)).toEqual({
      code: 0,
      stdout: "",
      stderr: "web-0: node gone has already left the swarm\n",
    });
    expect(host.engine.changes).toEqual([]);
  });

  test.each(["", "gone"])(
    "needs consent, and is left alone, if the node with its ID has another name, even on the control host: %j",
    async control => {
      const labels = { "digitalocean-swarm.node": "db-3" };
      const host = new FakeHost()
        .manager("the-cluster", control || "control-node")
        .node("gone", { ...MANAGER, labels });
      expect(await host.run("leave", VARIABLES)).toMatchObject(UNCHECKED);
      await permit(host, ["web-0"]);
      await host.run("leave", VARIABLES);
      host.engine.changes.length = 0;
      expect(await host.run("leave", VARIABLES)).toEqual({
        code: 0,
        stdout: "",
        stderr: expect.stringMatching(
          /web-0: does not remove node gone, because that ID belongs to db-3\. If /,
        ) as string,
      });
      expect(host.engine.changes).toEqual([]);
      const ours = new FakeHost().manager().node("gone", { labels: { "digitalocean-swarm.node": "web-0" } });
      expect(await ours.run("leave", VARIABLES)).toEqual(LEFT);
    },
  );

  test.each([
    [/^DELETE/, { code: 0 }],
    [/^POST \/swarm/, { code: 0 }],
    [/^POST \/nodes\/gone/, UNCHECKED],
    [/^GET \/tasks/, UNCHECKED],
  ])("counts as checked only if someone else removes it after the check: %s", async (asked, outcome) => {
    const host = new FakeHost().manager().node("gone", { Availability: "drain" });
    host.engine.when(asked, () => host.engine.nodes.delete("gone"));
    expect(await host.run("leave", VARIABLES)).toMatchObject(outcome);
  });

  test("is tried again after conflicts with other writers", async () => {
    const host = new FakeHost().manager().node("gone", MANAGER);
    const node = host.engine.node("gone");
    host.engine.when(/^POST/, times => times % 2 === 1 && node.Version.Index++);
    host.engine.when(/^DELETE/, times =>
      times === 1 ? refuse("rpc error: code = Unknown desc = raft proposal dropped") : undefined,
    );
    expect(await host.run("leave", VARIABLES)).toEqual(LEFT);
    expect(host.engine.count(/^POST|^DELETE/)).toBe(11);
  });
});
