import { refuse } from "./engine-objects";
import { FakeHost } from "./fake-host";
import { JOIN, joinedAs } from "./join-input";
import { listen } from "./machine";

const VARIABLES = { ...JOIN, JOIN_SECONDS: 1, RECONCILE: "again" };
const worker = () => new FakeHost().is({ state: "active", nodeId: "me" });
const manager = () => new FakeHost().manager("the-cluster", "me");
const pending = () => new FakeHost().is({ state: "pending", nodeId: "me" });

type Asked = Partial<typeof VARIABLES>;
/** Runs a join for which a manager answers. */
async function join(host: FakeHost, asked: Asked = {}, WAIT_SECONDS = 60) {
  const peer = await listen();
  return host.run("join", { ...VARIABLES, MANAGERS: peer.address, ...asked }, { bounds: { WAIT_SECONDS } });
}
const left = (host: FakeHost) => host.engine.changes.filter(change => change === "leave").length;

describe("a host's own view of its membership", () => {
  test.each<[string, () => FakeHost, string]>([
    ["a worker, if the managers were not asked", worker, ""],
    ["a manager that the managers know", manager, "me:manager"],
    ["a worker of which a predecessor is known, too", worker, "old:worker me:worker"],
    ["a first manager, by its own account", manager, "manager"],
  ])("is kept: %s", async (_, make, KNOWN) => {
    const host = make();
    expect(await join(host, { KNOWN })).toEqual({ code: 0, stdout: joinedAs("me"), stderr: "" });
    expect(host.engine.changes).toEqual([]);
    expect(host.read("membership")).toBe("0 again\n");
  });

  test.each<[string, () => FakeHost, string]>([
    ["a worker whose ID another's starts with", worker, "me2:worker"],
    ["a worker whose ID another's ends with", worker, "some:worker"],
    ["a worker that the managers take for one of them", worker, "me:manager"],
    ["a manager that was demoted meanwhile", manager, "me:worker"],
    ["a first manager that is a worker by its own account", worker, "manager"],
  ])("is given up, and it joins again: %s", async (_, make, KNOWN) => {
    const host = make();
    const { code, stdout, stderr } = await join(host, { KNOWN });
    expect({ code, stdout }).toEqual({ code: 0, stdout: joinedAs("joined-node") });
    expect(stderr).toMatch(
      /^web-0: the managers do not list this host as node me with its current role: leaving the swarm to join again\nweb-0: joining through/,
    );
    expect(left(host)).toBe(1);
    expect(host.read("membership")).toBe("0 again\n");
  });

  test("is not checked if the engine is locked: the error says so", async () => {
    const locked = new FakeHost().is({ state: "locked", nodeId: "me" });
    const { code, stderr } = await join(locked, { KNOWN: "nothing" });
    expect(code).toBe(1);
    expect(stderr).toMatch(/error: the engine's swarm state is locked: unlock it/);
    expect(left(locked)).toBe(0);
  });
});

describe("a host whose engine cannot start its swarm", () => {
  const broken = () => new FakeHost().is({ state: "error", error: "context deadline exceeded" });

  test("joins again if the managers do not list it", async () => {
    const host = broken();
    const { code, stderr } = await join(host, { KNOWN: "nothing" });
    expect([code, left(host)]).toEqual([0, 1]);
    expect(stderr).toMatch(/^web-0: the managers do not list this host: leaving the swarm to join again\n/);
  });

  test("repeats a request to leave that has timed out", async () => {
    const host = broken();
    host.engine.when(/^docker swarm leave/, times => (times < 3 ? refuse("timed out") : undefined));
    expect(await join(host, { KNOWN: "nothing" })).toMatchObject({
      code: 0,
      stdout: joinedAs("joined-node"),
    });
  });

  test("fails with the engine's response if it cannot leave, and is checked again by the next run", async () => {
    const host = broken();
    host.engine.when(/^docker swarm leave/, () => refuse("timed out"));
    const { code, stderr } = await join(host, { KNOWN: "nothing" }, 1);
    expect([code, host.read("membership")]).toEqual([1, ""]);
    expect(stderr).toMatch(/error: the engine could not leave its swarm: .*timed out.* Run 'systemctl/);
  });

  test.each(["", "manager", "me:manager", "me:worker"])("keeps its state if KNOWN is %j", async KNOWN => {
    const host = broken();
    const { code, stderr } = await join(host, { KNOWN }, 1);
    expect([code, left(host)]).toEqual([1, 0]);
    expect(stderr).toContain("cannot start the swarm: context deadline exceeded");
  });
});

describe("a host whose certificate expired", () => {
  const expired = () =>
    new FakeHost().is({ state: "error", error: "certificate (1 - me) not valid after Thu, 01 Jan 2026" });

  test("joins again, if the managers were queried", async () => {
    const host = expired();
    const { code, stderr } = await join(host, { KNOWN: "me:worker" });
    expect(code).toBe(0);
    expect(stderr).toMatch(
      /^web-0: the node's certificate expired while the node was off: leaving the swarm to join again\n/,
    );
    expect(left(host)).toBe(1);
  });

  test.each(["", "manager"])(
    "stays as it is if the managers were not queried, and says what to do: %j",
    async KNOWN => {
      const host = expired();
      const { code, stderr } = await join(host, { KNOWN });
      expect(code).toBe(1);
      expect(stderr).toMatch(
        /error: the node's certificate expired while the node was off\. .* raise swarm\.generation/,
      );
      expect(host.engine.changes).toEqual([]);
    },
  );
});

describe("a host whose engine looks for its swarm", () => {
  test("stays if the engine finds it, and the managers know the node", async () => {
    const host = pending();
    host.engine.when(/^docker info/, times => times === 2 && host.is({ state: "active" }));
    expect(await join(host, { KNOWN: "me:worker" })).toMatchObject({ code: 0, stdout: joinedAs("me") });
    expect(left(host)).toBe(0);
  });

  test("leaves if the engine does not find it, and the managers do not know the host as a manager", async () => {
    for (const KNOWN of ["nothing", "me:worker"]) {
      const host = pending();
      const { code, stderr } = await join(host, { KNOWN, JOIN_SECONDS: 15 }, 1);
      expect(code).toBe(0);
      expect(stderr).toMatch(
        /^web-0: waited 1 s for the engine to find its swarm again\nweb-0: the managers do not list this host as node/,
      );
      expect(left(host)).toBe(1);
    }
  });

  test("stays if the engine does not find it, but the host is a known manager or the first one: it has the swarm's state", async () => {
    for (const KNOWN of ["me:manager", "manager"]) {
      const host = pending();
      const { code, stderr } = await join(host, { KNOWN }, 1);
      expect(code).toBe(1);
      expect(stderr).toMatch(/error: could not join within 1 s/);
      expect(left(host)).toBe(0);
    }
  });
});

describe("the note of the last check", () => {
  test("does not keep a host that was in another swarm from responding to the port checks of this one", async () => {
    const host = new FakeHost().write("membership", "0 again\n");
    expect((await join(host)).code).toBe(0);
    expect(host.read("port-checks")).toMatch(/the-cluster\nPORT=4789$/m);
    expect(host.calls()).toContain("systemctl restart digitalocean-swarm-ports.service");
  });

  test("keeps the managers' list, which may be old by now, from being used again", async () => {
    const host = worker().write("membership", "0 again\n");
    expect(await join(host, { KNOWN: "nothing" })).toEqual({ code: 0, stdout: joinedAs("me"), stderr: "" });
    expect(host.engine.changes).toEqual([]);
  });

  test.each<[string, Asked]>([
    ["reconcile", { RECONCILE: "once more" }],
    ["generation", { GENERATION: 1 }],
    ["no reconcile", { RECONCILE: "" }],
  ])("does not count if the values have changed: %s", async (_, asked) => {
    const host = worker().write("membership", "0 again\n");
    expect(await join(host, { KNOWN: "nothing", ...asked })).toMatchObject({
      code: 0,
      stdout: joinedAs("joined-node"),
    });
    expect(left(host)).toBe(1);
  });

  test("is written before the join, so the next run trusts a host that joined in an interrupted run", async () => {
    const host = worker();
    // The host leaves, and the join is interrupted.
    host.engine.when(/join$/, times => times === 1 && host.kill());
    expect((await join(host, { KNOWN: "nothing", JOIN_SECONDS: 15 })).code).not.toBe(0);
    expect(host.read("membership")).toBe("0 again\n");
    // The engine finished the join by itself.
    host.is({ state: "active", nodeId: "later" });
    expect(await join(host, { KNOWN: "nothing" })).toEqual({
      code: 0,
      stdout: joinedAs("later"),
      stderr: "",
    });
    expect(left(host)).toBe(1);
  });

  test("is not written by a run that was interrupted before the host had left", async () => {
    const host = worker();
    host.engine.when(/^docker swarm leave/, times => {
      if (times > 1) return undefined;
      host.kill();
      return refuse("cut");
    });
    expect((await join(host, { KNOWN: "nothing" })).code).not.toBe(0);
    expect(host.read("membership")).toBe("");
    expect(await join(host, { KNOWN: "nothing" })).toMatchObject({
      code: 0,
      stdout: joinedAs("joined-node"),
    });
  });
});
