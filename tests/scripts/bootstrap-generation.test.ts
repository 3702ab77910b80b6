import { refuse } from "./helpers/engine-objects";
import { FakeHost } from "./helpers/fake-host";
import {
  bootstrap,
  broken,
  clusterIn,
  EXPIRED,
  FORCED,
  STATE,
  steps,
  stranded,
  withState,
  worker,
} from "./helpers/generation-hosts";
import { listen, nobody } from "./helpers/machine";

describe("a later generation, on a host that is in no swarm", () => {
  test("is a new swarm, and the host notes its generation", async () => {
    const host = new FakeHost();
    const { code, stdout, stderr } = await bootstrap(host);
    expect({ code, stderr }).toEqual({
      code: 0,
      stderr: expect.stringMatching(
        /^manager-0: warning: initialised a new swarm, which has no service, secret.*\n$/,
      ) as string,
    });
    expect(clusterIn(stdout)).toBe("born-cluster");
    expect(host.read("state/membership")).toBe("2\n");
  });
});

test("a later generation is refused while the control endpoint leads to a swarm that no manager of the program is in", async () => {
  const host = new FakeHost();
  const peer = await listen();
  const { code, stderr } = await bootstrap(host, {
    OTHERS: `manager-1 ${await nobody()}\n- ${peer.address}`,
  });
  expect(code).toBe(1);
  expect(stderr).toContain(
    `error: no new swarm was created, because the control endpoint points to a running swarm, at ${peer.address}`,
  );
  expect(host.engine.changes).toEqual([]);
});

describe("a later generation is refused while another manager is only off", () => {
  // Nobody can connect to a broadcast address, and no packet is sent.
  const OTHERS = "manager-1 127.255.255.255:2377";
  test.each([
    ["a host that is in no swarm", () => new FakeHost()],
    ["a worker", worker],
  ])("on %s", async (_, make) => {
    const host = make();
    const { code, stderr } = await bootstrap(host, { OTHERS }, 1);
    expect(code).toBe(1);
    expect(stderr).toMatch(/error: the swarm was left unchanged, because manager-1 is off or unreachable/);
    expect(host.engine.changes).toEqual([]);
  });
});

/** The steps by which a host makes a new swarm. */
const NEW_SWARM = ["init --advertise-addr", "remove ingress", "network create", "update swarm"];

describe("a later generation, on a host whose join to the lost swarm did not end", () => {
  test.each(["pending", "error"] as const)("leaves it first, and is a new swarm: %s", async state => {
    const host = withState(new FakeHost().is({ state }), `{"LocalAddr":"10.0.0.2","JoinInProgress":true}`);
    expect(await bootstrap(host)).toMatchObject({ code: 0 });
    expect([host.read(STATE), steps(host)]).toEqual(["", NEW_SWARM]);
  });
});

describe("a later generation, on a worker of a lost swarm", () => {
  test("leaves it first, and is a new swarm", async () => {
    const host = worker();
    const { code, stdout } = await bootstrap(host);
    expect({ code, cluster: clusterIn(stdout) }).toEqual({ code: 0, cluster: "born-cluster" });
    expect([host.read(STATE), steps(host)]).toEqual(["", NEW_SWARM]);
    expect(host.read("state/membership")).toBe("2\n");
  });

  test("stays in it while another manager's port responds", async () => {
    const host = worker();
    const peer = await listen();
    const { code, stderr } = await bootstrap(host, { OTHERS: `manager-1 ${peer.address}` });
    expect(code).toBe(1);
    expect(stderr).toMatch(/error: no new swarm was created, because manager-1 still runs a swarm/);
    expect(host.engine.changes).toEqual([]);
  });
});

describe("a later generation, on a manager", () => {
  test("whose swarm has no leader continues as its only manager, and keeps the cluster ID", async () => {
    const host = stranded();
    const peer = await listen();
    // Another manager still listens, though it has no quorum.
    const { code, stdout, stderr } = await bootstrap(host, { OTHERS: `manager-1 ${peer.address}` }, 1);
    expect(code).toBe(0);
    expect(clusterIn(stdout)).toBe("the-cluster");
    expect(stderr).toBe(
      "manager-0: already in a swarm\nmanager-0: waited 1 s for the swarm to have a leader\nmanager-0: is now the swarm's only manager\n",
    );
    expect(host.engine.changes).toEqual([FORCED]);
    expect(host.calls().join("\n")).toMatch(
      /com\.docker\.stack\.namespace[^]*force-new-cluster[^]*restart docker/,
    );
    expect(host.read("state/membership")).toBe("2\n");
  });

  test("that is cut off from the others stays as it is while they have a quorum", async () => {
    const host = stranded();
    const others = [await listen(), await listen()];
    const manager = { Role: "manager", Reachability: "reachable" } as const;
    host.node("m0", { ...manager, Address: "10.110.0.10" });
    others.forEach(({ address }, i) => {
      host.node(`m${i + 1}`, manager);
      Object.assign(host.engine.node(`m${i + 1}`), { ManagerStatus: { Addr: address } });
    });
    const { code, stderr } = await bootstrap(host, {}, 1);
    await others[0]?.close();
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /error: the swarm was left unchanged, because most of its managers respond, at 127\.0\.0\.1:/,
    );
    expect(host.engine.changes).toEqual([]);
    // The one that is left has no quorum.
    expect(await bootstrap(host, {}, 1)).toMatchObject({ code: 0 });
    expect(host.engine.changes).toEqual([FORCED]);
  });

  test("whose swarm gets a leader meanwhile is reported as it is", async () => {
    const host = stranded();
    host.engine.when(/^docker info/, times => times === 2 && host.is({ hasLeader: true }));
    const { code, stdout } = await bootstrap(host);
    expect({ code, cluster: clusterIn(stdout) }).toEqual({ code: 0, cluster: "the-cluster" });
    expect([host.engine.changes, host.read("state/membership")]).toEqual([[], "2\n"]);
  });

  test.each([
    ["pending", () => stranded().is({ state: "pending" })],
    ["error", () => broken("the logs are damaged")],
  ] as const)(
    "whose engine does not find its swarm (%s) also continues as the only manager",
    async (_, make) => {
      const host = make();
      const { code, stdout, stderr } = await bootstrap(host, {}, 1);
      expect(code).toBe(0);
      expect(clusterIn(stdout)).toBe("the-cluster");
      expect(stderr).toMatch(/waited 1 s for the engine to find its swarm again\n/);
      expect(host.engine.changes).toEqual([FORCED]);
    },
  );

  test("whose certificate expired continues after a run that was interrupted once the engine had forgotten its swarm", async () => {
    const host = broken(EXPIRED);
    host.is({ state: "inactive", error: "" }).write(`${STATE}.forgotten`, "{}");
    const { code, stdout } = await bootstrap(host);
    expect({ code, cluster: clusterIn(stdout) }).toEqual({ code: 0, cluster: "the-cluster" });
    expect(host.engine.changes).toEqual([FORCED]);
  });

  test("whose certificate expired stays as it is while another manager serves the swarm", async () => {
    const host = broken(EXPIRED);
    const peer = await listen();
    const { code, stderr } = await bootstrap(host, { OTHERS: `manager-1 ${peer.address}` });
    expect(code).toBe(1);
    expect(stderr).toMatch(/because manager-1 still runs a swarm/);
    expect([host.engine.changes, host.read(STATE)]).toEqual([[], "{}"]);
  });

  test("that is locked is not touched", async () => {
    const host = stranded().is({ state: "locked" });
    const { code, stderr } = await bootstrap(host);
    expect(code).toBe(1);
    expect(stderr).toMatch(/error: the engine's swarm state is locked/);
    expect(host.engine.changes).toEqual([]);
  });

  test.each([
    ["-----BEGIN ENCRYPTED PRIVATE KEY-----\nkek-version: 12\n", 1],
    ["-----BEGIN EC PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n", 1],
    ["-----BEGIN PRIVATE KEY-----\nkek-version: 9\n", 0],
  ])(
    "does not become the only manager while the unlock key encrypts its TLS key: %j",
    async (key, expected) => {
      const host = stranded().write("root/swarm/certificates/swarm-node.key", key);
      const { code, stderr } = await bootstrap(host, {}, 1);
      expect(code).toBe(expected);
      expect(host.engine.changes).toEqual(expected === 0 ? [FORCED] : []);
      expect(stderr.includes("only manager, as swarm.autolock is on.")).toBe(expected === 1);
    },
  );

  test("that cannot become the only manager says why, and does not note the generation", async () => {
    const host = stranded();
    host.engine.when(/--force-new-cluster/, () => refuse("the logs are damaged"));
    const { code, stdout, stderr } = await bootstrap(host, {}, 1);
    expect(code).not.toBe(0);
    expect(stdout).toBe("");
    expect(stderr).toMatch(/the logs are damaged/);
    expect(host.read("state/membership")).toBe("");
    const still = stranded();
    still.engine.when(/^GET \/swarm|^HEAD/, () => still.is({ hasLeader: false }));
    const outcome = await bootstrap(still, {}, 1);
    expect(outcome.code).toBe(1);
    expect(outcome.stderr).toMatch(
      /error: the swarm has no leader; see 'journalctl -u docker' on the host\n$/,
    );
  });
});

describe("the first generation", () => {
  test("fails with advice on a manager without a leader, and leaves the swarm as it is", async () => {
    const host = stranded();
    const { code, stdout, stderr } = await bootstrap(host, { GENERATION: 0 }, 1);
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
    expect(stderr).toMatch(
      /error: the swarm has no leader; .* If the other managers are permanently lost, raise swarm.generation by one\n$/,
    );
    expect(host.engine.changes).toEqual([]);
  });

  test("contacts no other manager, and is noted", async () => {
    const host = new FakeHost();
    const peer = await listen();
    expect(await bootstrap(host, { GENERATION: 0, OTHERS: `manager-1 ${peer.address}` })).toMatchObject({
      code: 0,
    });
    expect(host.read("state/membership")).toBe("0\n");
  });
});

test("a new swarm begins with the first manager's availability", async () => {
  const host = new FakeHost();
  await bootstrap(host, { AVAILABILITY: "drain" });
  expect(host.engine.changes[0]).toMatch(/^init .* --availability drain$/);
});
