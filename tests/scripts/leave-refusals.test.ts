import { type NodeState, refuse } from "./helpers/engine-objects";
import { FakeHost } from "./helpers/fake-host";

const VARIABLES = { CLUSTER: "the-cluster", GENERATION: 0, NODE_ID: "gone", DRAIN_SECONDS: 15 };
const MANAGER: NodeState = { Role: "manager", Reachability: "reachable" };
const LEFT = { code: 0, stdout: "", stderr: "web-0: left the swarm\n" };
/** Accepts the first change, which labels the node as leaving, and refuses the later changes. */
const afterLabel = (reason: string) => (times: number) => (times > 1 ? refuse(reason) : undefined);

describe("refusals", () => {
  const refused = async (host: FakeHost) => {
    const { code, stderr } = await host.run("leave", VARIABLES, { bounds: { LOCK_SECONDS: 1 } });
    expect(code).toBe(1);
    expect(host.engine.changes.join()).not.toContain("remove");
    return stderr;
  };

  test("the control endpoint's host is not deleted unchecked if it is no longer a manager", async () => {
    const host = new FakeHost().manager("the-cluster", "gone").is({ manager: false });
    expect(await refused(host)).toContain("is not a manager of the swarm");
  });

  test("the control endpoint does not remove itself", async () => {
    const host = new FakeHost().manager("the-cluster", "gone").node("gone", MANAGER);
    expect(await refused(host)).toMatch(
      /error: the control endpoint points to this node, and a node cannot remove itself/,
    );
    expect(host.engine.changes).toEqual([]);
  });

  test("if the availability is refused, the error has the engine's message", async () => {
    const host = new FakeHost().manager().node("gone");
    host.engine.when(/^POST/, afterLabel("some reason"));
    expect(await refused(host)).toBe("web-0: error: could not be set to pause: some reason\n");
  });

  test("the script gives up if conflicts do not end", async () => {
    const host = new FakeHost().manager().node("gone");
    host.engine.when(/^POST/, () => host.engine.node("gone").Version.Index++);
    expect(await refused(host)).toMatch(
      /^web-0: waited 60 s for the managers to agree\nweb-0: error: could not be labelled as leaving: .*out of sequence\n$/,
    );
  });

  test("a demotion that would cost quorum is given up, and the node stays", async () => {
    const host = new FakeHost().manager().node("gone", { ...MANAGER, Availability: "drain" });
    host.engine.when(/^POST/, afterLabel("can't remove member: it would lose quorum"));
    expect(await refused(host)).toMatch(
      /error: could not be demoted: .*it would lose quorum.* first bring back the unreachable managers/,
    );
  });

  test("a manager that `--force-new-cluster` left out is removed without a demotion", async () => {
    const host = new FakeHost()
      .manager()
      .node("gone", { Role: "manager", State: "down", Availability: "drain" });
    host.engine.when(
      /^POST \/nodes/,
      afterLabel("rpc error: code = NotFound desc = can't find manager in raft memberlist"),
    );
    expect(await host.run("leave", VARIABLES)).toEqual(LEFT);
    expect(host.engine.changes).toEqual([
      "update gone Labels",
      "locked update swarm Labels",
      "locked remove gone by force",
    ]);
  });

  test("a demoted node that stays a manager is not removed", async () => {
    const host = new FakeHost().manager().node("gone", MANAGER).is({ demotesAtOnce: false });
    expect(await refused(host)).toMatch(
      /waited 120 s for the node to become a worker\nweb-0: error: is still a manager 120 s after it was demoted/,
    );
  });

  test("a demoted manager is not removed while it fetches a worker's certificate", async () => {
    const host = new FakeHost().manager().node("gone", MANAGER);
    const { engine } = host;
    let steps = 0;
    // Each look takes a second of the script's clock, so the node reports every 8 s.
    engine.when(/^GET .*nodes\/gone/, times => {
      const node = engine.nodes.get("gone");
      if (node && !node.ManagerStatus && times % 8 === 0 && steps < 3) {
        node.Version.Index++;
        steps++;
      }
    });
    expect(await host.run("leave", VARIABLES)).toEqual({
      ...LEFT,
      stderr: `web-0: waiting up to 55 s more for the node to get a worker's certificate\n${LEFT.stderr}`,
    });
    expect([steps, engine.changes.at(-1)]).toEqual([3, "locked remove gone by force"]);
  });

  test("nothing is removed while another change holds the lock", async () => {
    const host = await new FakeHost().manager().node("gone").heldLock();
    expect(await refused(host)).toMatch(/another change of nodes or volumes has not finished/);
    expect(host.engine.changes).toEqual([
      "locked update gone Labels",
      "locked update gone Availability=pause",
    ]);
  });

  test("if the removal is refused, the error has the engine's message", async () => {
    const host = new FakeHost().manager().node("gone");
    host.engine.when(/^DELETE/, () => refuse("some reason"));
    expect(await refused(host)).toMatch(/error: could not be removed: some reason/);
  });
});
