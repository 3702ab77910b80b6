import { input } from "../../components/swarm/commands/script";
import { roleWarnings } from "../../components/swarm/membership/roles";
import { NO_LEADER, refuse } from "./helpers/engine-objects";
import type { FakeEngine } from "./helpers/fake-engine";
import { FakeHost } from "./helpers/fake-host";
import { listen } from "./helpers/machine";
import { ROLE_REPORT, roster, variables } from "./helpers/pool-input";

const MANAGER = { Role: "manager", Reachability: "reachable" } as const;
const one = roster({ nodeId: "m1" });

describe("managers", () => {
  test("that do not become reachable are an error that names the port", async () => {
    const host = new FakeHost().manager().node("m1").is({ promotesAtOnce: false });
    const { code, stderr } = await host.run("reconcile-pool", variables("manager", one));
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /waited 120 s for all managers to be reachable\nnode-0: error: is not reachable by the other managers, on port 2377\/tcp/,
    );
  });

  test("a promotion that is refused fails with the engine's message, and is not tried again", async () => {
    const host = new FakeHost().manager().node("m1");
    host.engine.when(/^POST \/nodes/, () => refuse("certificate renewal failed"));
    const { code, stderr } = await host.run("reconcile-pool", variables("manager", one));
    expect(code).toBe(1);
    expect(stderr).toBe("node-0: error: could not be updated: certificate renewal failed\n");
    expect(host.engine.count(/^POST/)).toBe(1);
  });

  test("one that was removed and stays in the Raft group causes a warning, one that is just leaving does not", async () => {
    const removedVoters = [{ NodeID: "removed", Addr: "10.0.0.9:2377" }];
    const host = new FakeHost().manager().node("m1", MANAGER).is({ removedVoters });
    const { code, stderr } = await host.run("reconcile-pool", variables("manager", one));
    expect(code).toBe(0);
    expect(stderr).toMatch(
      /warning: the removed manager at 10.0.0.9:2377 still counts toward the quorum. Run `digitalocean-swarm status`/,
    );
    const asked = host.engine.count(/^GET \/info/);
    host.engine.when(/^GET \/info/, () => {
      if (host.engine.count(/^GET \/info/) > asked + 3) host.is({ removedVoters: [] });
    });
    expect(await host.run("reconcile-pool", variables("manager", one))).toMatchObject({
      code: 0,
      stderr: "",
    });
  });

  test("nothing is promoted while another change holds the lock", async () => {
    const host = await new FakeHost().manager().node("m1").heldLock();
    const { code, stderr } = await host.run("reconcile-pool", variables("manager", one), {
      bounds: { LOCK_SECONDS: 1 },
    });
    expect(code).toBe(1);
    expect(stderr).toMatch(/error: another change of nodes or volumes has not finished after 1 s.* 'fuser/);
    expect(host.engine.changes).toEqual([]);
  });
});

test("the script reports the roles that it leaves, and the program warns of a worker that stays promoted", async () => {
  const host = new FakeHost().manager().node("m1", MANAGER);
  const warningsAfter = async (values: ReturnType<typeof variables>) => {
    const { code, stdout } = await host.run("reconcile-pool", values);
    expect([code, stdout]).toEqual([0, ROLE_REPORT]);
    return roleWarnings([{ hasRun: true, stdin: input(values), stdout }]);
  };

  const asWorker = variables("worker", one);
  expect(await warningsAfter(asWorker)).toEqual([expect.stringMatching(/^node-0 is a manager in the swarm/)]);
  expect(await warningsAfter({ ...asWorker, RECONCILE: "monday" })).toEqual([]);
  expect(await warningsAfter(variables("manager", one))).toEqual([]);
});

describe("an ID that is another node's", () => {
  const labels = { "digitalocean-swarm.node": "db-3" };

  test.each(["manager", "worker"] as const)("is refused before a %s is changed", async role => {
    const host = new FakeHost().manager().node("a").node("b", { labels });
    const text = roster({ nodeId: "a" }, { nodeId: "b", labels: { tier: "web" } });
    const { code, stderr } = await host.run("reconcile-pool", variables(role, text));
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /^node-1: error: has the node ID of db-3\. Either its host was created from an image/,
    );
    expect(host.engine.changes).toEqual([]);
  });

  test("is refused if two nodes of the roster have it", async () => {
    const host = new FakeHost().manager().node("a");
    const { code, stderr } = await host.run(
      "reconcile-pool",
      variables("worker", roster({ nodeId: "a" }, { nodeId: "a" })),
    );
    expect(code).toBe(1);
    expect(stderr).toMatch(/^node-1: error: has the node ID of node-0\. /);
    expect(host.engine.changes).toEqual([]);
  });

  test("is refused if the other pool was faster by a moment", async () => {
    const host = new FakeHost().manager().node("a");
    const node = host.engine.node("a");
    host.engine.when(/^POST \/nodes/, () => {
      node.Version.Index = 7;
      node.Spec.Labels = labels;
    });
    const { code, stderr } = await host.run("reconcile-pool", variables("worker", roster({ nodeId: "a" })));
    expect(code).toBe(1);
    expect(stderr).toMatch(/node-0: error: has the node ID of db-3/);
    expect(host.engine.changes).toEqual([]);
  });
});

test("a node ID is escaped in the URL, whatever a host reports as its ID", async () => {
  const ROSTER = [{ id: "../swarm", name: "node-0", availability: "active", labels: {} }] as const;
  const host = new FakeHost().manager();
  const { code, stderr } = await host.run("reconcile-pool", { ...variables("worker"), ROSTER });
  expect([code, stderr]).toEqual([1, expect.stringMatching(/its node ID \.\.\/swarm is unknown/)]);
  expect(host.engine.asked).toContain("GET /nodes/..%2Fswarm");
});

describe("refusals", () => {
  const run = (host: FakeHost) => host.run("reconcile-pool", variables("worker"));

  test("an unknown node ID is reported as a node that was removed", async () => {
    const host = new FakeHost().manager();
    const { code, stderr } = await host.run(
      "reconcile-pool",
      variables("worker", roster({ nodeId: "stranger" })),
    );
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /node-0: error: its node ID stranger is unknown to swarm the-cluster\. The node was removed by hand or by an interrupted update, .* Set swarm.reconcile to another value/,
    );
    expect(host.engine.changes).toEqual([]);
  });

  test("a node that does not become ready is reported with its state and the reason", async () => {
    const host = new FakeHost().manager().node("w", { State: "down", Message: "heartbeat failure" });
    const { code, stderr } = await host.run("reconcile-pool", variables("worker", roster({ nodeId: "w" })));
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /waited 1 s for all nodes to be ready\nnode-0: error: is down in the swarm, not ready: heartbeat failure/,
    );
  });

  test("a node is not called unknown if the swarm cannot list its nodes", async () => {
    const host = new FakeHost().manager().node("w", { State: "down" });
    host.engine.when(/^GET \/nodes/, () => NO_LEADER);
    const { code, stderr } = await host.run("reconcile-pool", variables("worker", roster({ nodeId: "w" })));
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /node-0: waited 60 s for the swarm to answer: this manager sees no leader\nnode-0: error: this host \(the-host\) sees no leader\. .*\n$/,
    );
  });

  test.each<[string, Partial<FakeEngine>, string]>([
    [
      "is in another swarm",
      { state: "active", manager: true },
      "this host (the-host) belongs to swarm other, not to the-cluster; nothing was changed. Check that the address leads to this cluster",
    ],
    ["is no manager", {}, "this host (the-host) is not a manager of the swarm (state: inactive)"],
    [
      "is locked",
      { state: "locked" },
      "is locked: unlock it with 'docker swarm unlock', then run 'pulumi up' again",
    ],
  ])("the error says that the host %s", async (_, engine, said) => {
    const { code, stderr } = await run(new FakeHost().is(engine, "other"));
    expect([code, stderr]).toEqual([1, expect.stringContaining(said)]);
  });

  test("a swarm without a leader is an error, unless it gets one during the wait", async () => {
    const host = new FakeHost().manager().is({ hasLeader: false });
    const { code, stderr } = await run(host);
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /waited 60 s for the engine and the managers' leader: .*\nweb-0: error: this host \(the-host\) sees no leader/,
    );
    host.engine.when(/^GET \/info/, () => host.is({ hasLeader: true }));
    expect((await run(host)).code).toBe(0);
  });

  test("a manager that reaches the others but sees no leader names no cause", async () => {
    const others = [await listen(), await listen()];
    const host = new FakeHost().manager().is({ hasLeader: false }).node("control-node", MANAGER);
    others.forEach(({ address }, i) => {
      host.node(`m${i}`, MANAGER).engine.node(`m${i}`).ManagerStatus = {
        Reachability: "reachable",
        Addr: address,
      };
    });
    const { code, stderr } = await run(host);
    expect(code).toBe(1);
    expect(stderr).toMatch(/error: this host \(the-host\) sees no leader\. Run 'digitalocean-swarm status'/);
    // The other managers may have a leader, so a recovery could replace the healthy majority.
    expect(stderr).not.toMatch(/generation|replace/);
  });

  test("a full disk is reported with advice, and a broken Raft log with the engine's own message", async () => {
    const full = new FakeHost().is({ state: "error", error: "can't start: no space left on device" });
    expect(await run(full)).toMatchObject({
      code: 1,
      stderr: `web-0: error: the disk of this host (the-host) is full: its engine needs 64 MB for the swarm's log, at ${full.engine.root}. Make room there, run 'systemctl restart docker' on it, then run 'pulumi up' again\n`,
    });
    const broken = new FakeHost().is({ state: "error", error: "irreparable WAL error" });
    expect((await run(broken)).stderr).toMatch(/is damaged \(irreparable WAL error\).* set swarm\.reconcile/);
  });

  test.each([{ down: true }, { state: "pending", manager: false } as const])(
    "an engine that is down or looks for its swarm is an error, unless it comes back during the wait: %j",
    async trouble => {
      const host = new FakeHost().manager().is(trouble);
      const { code, stderr } = await run(host);
      expect(code).toBe(1);
      expect(stderr).toMatch(/web-0: error: the Docker engine of this host \(the-host\) does not answer/);
      host.engine.when(/^GET \/info/, () => host.manager().is({ down: false }));
      expect((await run(host)).code).toBe(0);
    },
  );
});
