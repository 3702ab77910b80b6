import { dropIn, manager, port, restarts, serve } from "./helpers/docker-api-host";
import { refuse } from "./helpers/engine-objects";
import type { FakeEngine } from "./helpers/fake-engine";

type Others = Readonly<Record<string, "reachable" | "unreachable">>;
/** Makes a manager whose swarm has these other managers, by node ID. */
const among = (others: Others) =>
  Object.entries(others).reduce(
    (host, [id, Reachability]) => host.node(id, { Role: "manager", Hostname: `host-of-${id}`, Reachability }),
    manager(),
  );
const WAITED = "manager-0: waited 1 s for the managers to have a quorum without this manager\n";
const healthy = { a: "reachable", b: "reachable" } as const;
const oneDead = { a: "reachable", b: "unreachable" } as const;

test.each<[string, Others]>([
  ["one of two", { a: "reachable" }],
  ["one of five, of which one is dead", { ...healthy, c: "reachable", d: "unreachable" }],
])("%s is restarted: the others have a quorum without it, or never could have one", async (_, others) => {
  const host = among(others);
  const { code, stderr } = await serve(host);
  expect(code).toBe(0);
  expect(stderr).not.toContain("quorum");
  expect(restarts(host)).toBe(1);
});

test.each<[string, Others, string]>([
  [
    "one of two, of which the other is dead",
    { a: "unreachable" },
    "2 managers would have no quorum. These managers do not respond: host-of-a (a)",
  ],
  [
    "one of four, of which one is dead",
    { ...oneDead, c: "reachable" },
    "4 managers would have no quorum. These managers do not respond: host-of-b (b)",
  ],
  [
    "one of five, of which two are dead",
    { ...oneDead, c: "unreachable", d: "reachable" },
    "5 managers would have no quorum. These managers do not respond: host-of-b (b), host-of-c (c)",
  ],
])("%s is not restarted, the dead managers are named, and nothing is written", async (_, others, said) => {
  const host = among(others);
  const { code, stderr } = await serve(host);
  expect(code).toBe(1);
  expect(stderr).toContain(
    `${WAITED}manager-0: error: is not restarted: without this manager, the ${said}. `,
  );
  expect(stderr).toMatch(/ Bring them back, or demote them with 'docker node demote', /);
  expect(restarts(host)).toBe(0);
  expect([dropIn(host), host.read("api/key.pem")]).toEqual(["", ""]);
});

test("a node whose promotion has not ended does not count", async () => {
  const host = among(healthy).node("joining", { Role: "manager", Hostname: "new" });
  expect((await serve(host)).code).toBe(0);
});

test.each<["ready" | "down", RegExp]>([
  ["ready", /warning: the swarm shows two nodes with the hostname host-of-a\. Docker may have mixed up/],
  ["down", /^[^\n]* serves the Docker API on \d+\n$/],
])(
  "after the restart, a hostname that a manager shares gets a warning only if the other node is ready: %s",
  async (State, said) => {
    const host = among(healthy).node("worker", { Hostname: "host-of-a", State });
    expect(await serve(host)).toMatchObject({ code: 0, stderr: expect.stringMatching(said) as string });
  },
);

test("a manager that comes back in time is waited for", async () => {
  const host = among(oneDead);
  host.engine.when(/^docker node inspect/, times => {
    if (times === 3) host.node("b", { Role: "manager", Hostname: "host-of-b", Reachability: "reachable" });
  });
  expect(await serve(host, {}, 60)).toMatchObject({
    code: 0,
    stderr: `manager-0: serves the Docker API on ${port}\n`,
  });
});

test.each(["node ls --filter", "node inspect", "info --format {{.Swarm.NodeID"])(
  "the engine is not restarted if `docker %s` does not respond",
  async what => {
    const host = among(healthy);
    host.engine.when(new RegExp(`^docker ${what}`), () => refuse("no leader"));
    const { code, stderr } = await serve(host);
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /error: is not restarted: the swarm does not list its managers, .* Check 'docker node ls'/,
    );
    expect(restarts(host)).toBe(0);
  },
);

test("the quorum is checked before the API is turned off, too", async () => {
  const host = among(healthy);
  await serve(host);
  host.node("b", { Role: "manager", Hostname: "host-of-b", Reachability: "unreachable" });
  const { code, stderr } = await serve(host, { WANTED: "off" });
  expect(code).toBe(1);
  expect(stderr).toMatch(/error: is not restarted: .* These managers do not respond: host-of-b \(b\)/);
  expect(restarts(host)).toBe(1);
  expect([dropIn(host) !== "", host.read("api/key.pem")]).toEqual([true, "the key\n"]);
});

test("the quorum is not checked if nothing is restarted", async () => {
  const host = among(healthy);
  await serve(host);
  host.node("b", { Role: "manager", Hostname: "host-of-b", Reachability: "unreachable" });
  expect(await serve(host)).toEqual({ code: 0, stdout: "", stderr: "" });
  expect(await serve(among(oneDead), { WANTED: "off" })).toEqual({ code: 0, stdout: "", stderr: "" });
});

test.each([
  ["down", { down: true }],
  ["locked", { state: "locked", manager: false }],
])("an engine that is %s takes part in no quorum: it is restarted", async (state, engine) => {
  const host = among(oneDead).is(engine as Partial<FakeEngine>);
  // The restart brings it back.
  host.engine.when(/^docker info/, () => {
    if (restarts(host) > 0) host.is({ down: false, manager: true });
  });
  const UNLOCK_KEY = state === "locked" ? "SWMKEY-first" : "";
  expect(await serve(host, { UNLOCK_KEY })).toMatchObject({ code: 0 });
  expect(restarts(host)).toBe(1);
});

test("one of three is not restarted while a removed manager still has a vote", async () => {
  const host = among(healthy).is({ removedVoters: [{ NodeID: "old", Addr: "10.0.0.9:2377" }] });
  expect((await serve(host)).stderr).toMatch(
    /4 managers would have no quorum.* a removed manager at 10.0.0.9:2377/,
  );
  expect(restarts(host)).toBe(0);
});
