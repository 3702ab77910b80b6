/** join.sh with the input of shared/repair.sh, which a new `swarm.reconcile` or `swarm.generation` sends. */
import { existsSync, readdirSync } from "node:fs";

import type { Inputs } from "../../../components/swarm/commands/script";
import { repairFacts } from "../../../components/swarm/membership/repair-facts";
import { type EngineState, REPAIR_CASES } from "../../repair-cases";
import { refuse } from "../helpers/engine-objects";
import { FakeHost } from "../helpers/fake-host";
import { bootstrap } from "../helpers/generation-hosts";
import { JOIN, joinedAs } from "../helpers/join-input";
import { listen, nobody } from "../helpers/machine";

const STATE = "root/swarm/docker-state.json";
const RESTART = "systemctl restart docker.service";
const TASK_CONTAINERS = /^docker ps --all --quiet --filter label=com\.docker\.swarm\.task\.id/;

type Engine = Parameters<FakeHost["is"]>[0];
const WORKER: Engine = { state: "active", nodeId: "me" };
const MANAGER: Engine = { ...WORKER, manager: true };
const FAILING: Engine = { state: "error", error: "an error that nobody has seen before" };

/**
 * Makes a host whose engine has run for a long time. Without its swarm folder, that engine starts outside any swarm.
 * @param afterRestart - How a restart with the swarm folder changes the engine.
 */
function hostWith(engine: Engine, afterRestart: Engine = {}): FakeHost {
  const host = new FakeHost()
    .is(engine, "the-cluster")
    .write(STATE, "{}")
    .install("ps")
    .write("out-ps", "86400\n");
  let restarts = 0;
  host.engine.when(/./, () => {
    if (restarts === restartsOf(host)) return;
    restarts = restartsOf(host);
    const outside: Engine = { state: "inactive", manager: false, nodeId: "", error: "", down: false };
    host.is(host.read(STATE) ? afterRestart : outside);
  });
  return host;
}
const restartsOf = (host: FakeHost) => host.calls().filter(call => call === RESTART).length;
const justStarted = (host: FakeHost) => host.write("out-ps", "   1\n");
const keptFolders = (host: FakeHost) => readdirSync(host.path("root")).filter(name => name !== "swarm");

/** Makes save-files.py exit with a status. The fake engine has no containers whose files it could read. */
const withFileCheck = (host: FakeHost, status: number) =>
  host.write("bin/python3", `#!/bin/sh\n[ "$2" != save-files.py ] || exit ${status}\n`);

/** Runs a repair for which the managers have a leader and respond. */
async function repair(host: FakeHost, facts: Partial<Inputs["join"]>) {
  const { address } = await listen();
  const now = Math.floor(Date.now() / 1000);
  return host.run(
    "join",
    {
      ...JOIN,
      RECONCILE: "again",
      MANAGERS: address,
      IS_SPARE: "true",
      HAS_MAJORITY: "true",
      PORT_FROM_MANAGER: "unchecked",
      WORKING_MANAGERS: address,
      EARLIEST_TIME: now - 3000,
      LATEST_TIME: now + 3000,
      UNLOCK_KEY: "",
      ...facts,
    },
    { bounds: { WAIT_SECONDS: 3 } },
  );
}

function expectUntouched(host: FakeHost): void {
  expect(host.calls().filter(call => /^systemctl (restart|stop|kill).* docker\./.test(call))).toEqual([]);
  expect([host.read(STATE), host.engine.changes]).toEqual(["{}", []]);
}

test.each(REPAIR_CASES)("$title", async ({ name, role, engine, decision, obstacle, members }) => {
  const member: Engine = { state: "active", nodeId: `id-of-${name}`, manager: role === "manager" };
  const engines: Record<EngineState, Engine> = {
    active: member,
    noLeader: { ...member, hasLeader: false },
    pending: { ...member, state: "pending" },
    error: FAILING,
    left: { state: "inactive" },
    locked: { state: "locked" },
    hanging: { down: true },
  };
  const host = hostWith(engines[engine]).node(`id-of-${name}`, { Role: role, Reachability: "unreachable" });
  if (obstacle === "the node's disk is full") host.write("bin/df", "#!/bin/bash\necho; echo 4096 12%");

  const time = Math.floor(Date.now() / 1000) + (obstacle === "the node's clock is wrong" ? 86_400 : 0);
  const survey = { nodes: members, paths: [], tokens: { worker: "", manager: "" }, unlockKey: "", time };
  const address = role === "manager" ? "10.110.0.12:2377" : "10.110.0.99:2377";
  const { code, stderr } = await repair(host, {
    ...repairFacts(survey, { name, hostname: name, address }, 3),
    WORKING_MANAGERS:
      obstacle === "the node cannot reach a manager" ? await nobody() : (await listen()).address,
  });

  expect([code !== 0 ? "refuses" : restartsOf(host) > 0 ? "repairs" : "ignores", stderr]).toEqual([
    decision,
    stderr,
  ]);
  if (decision !== "repairs") expectUntouched(host);
});

describe("a working member is not touched", () => {
  test.each<[string, Engine, Partial<Inputs["join"]>]>([
    ["a worker", WORKER, { LISTED: "me:worker:works" }],
    ["a worker whose predecessor is listed too", WORKER, { LISTED: "old:worker:down me:worker:works" }],
    ["the only manager", MANAGER, { LISTED: "me:manager:works", IS_FIRST: "true", IS_SPARE: "" }],
    ["any member, if the managers were not asked", WORKER, {}],
  ])("%s", async (_, engine, facts) => {
    const host = hostWith(engine);
    expect(await repair(host, facts)).toEqual({ code: 0, stdout: joinedAs("me"), stderr: "" });
    expectUntouched(host);
    expect(host.read("state/membership")).toBe("0 again\n");
  });

  test("a worker that was still starting when the managers listed it as down", async () => {
    const host = justStarted(hostWith({ state: "pending", nodeId: "me" }));
    host.engine.when(/^docker info/, times => times === 3 && host.is(WORKER));
    expect(await repair(host, { LISTED: "me:worker:down" })).toMatchObject({
      code: 0,
      stdout: joinedAs("me"),
    });
    expectUntouched(host);
  });

  test("a manager that returns by itself after an election", async () => {
    const host = hostWith(MANAGER).node("me", { Role: "manager", Reachability: "unreachable" });
    host.engine.when(
      /^docker node inspect/,
      times => times === 3 && host.node("me", { Role: "manager", Reachability: "reachable" }),
    );
    host.node("other", { Role: "manager", Reachability: "reachable", Address: "127.0.0.10" });
    const outcome = await repair(host, { LISTED: "me:manager:down", WORKING_MANAGERS: "127.0.0.10:2377" });
    expect(outcome).toMatchObject({ code: 0, stdout: joinedAs("me") });
    expectUntouched(host);
  });
});

describe("a restart comes first", () => {
  test.each<[string, Engine]>([
    ["an engine that cannot start its swarm", FAILING],
    ["an engine that has long been looking for its swarm", { state: "pending", nodeId: "me" }],
    ["an engine that the managers do not hear from", WORKER],
  ])("and the node keeps its ID if that helps: %s", async (_, engine) => {
    const host = hostWith(engine, { ...WORKER, error: "" });
    expect(await repair(host, { LISTED: "me:worker:down" })).toMatchObject({
      code: 0,
      stdout: joinedAs("me"),
    });
    expect([restartsOf(host), host.read(STATE), host.engine.changes]).toEqual([1, "{}", []]);
  });

  test("and a manager that the restart has locked is unlocked", async () => {
    const host = hostWith(FAILING, { ...MANAGER, state: "locked", error: "" });
    const outcome = await repair(host, { LISTED: "me:manager:works", UNLOCK_KEY: host.engine.unlockKey });
    expect(outcome).toMatchObject({ code: 0, stdout: joinedAs("me") });
    expect(outcome.stderr + host.read("calls") + host.read("environments")).not.toContain("SWMKEY");
  });
});

describe("the swarm folder is set aside, and the host joins again", () => {
  test.each<[string, Engine, Partial<Inputs["join"]>, number]>([
    ["if the error outlasts a restart", FAILING, { LISTED: "me:worker:down" }, 2],
    ["if that happens to the first manager", FAILING, { LISTED: "me:manager:down", IS_FIRST: "true" }, 2],
    ["if the engine has forgotten its swarm", { state: "inactive" }, { LISTED: "me:worker:down" }, 1],
    ["if the node was removed", WORKER, { LISTED: "nothing" }, 1],
    ["if only similar IDs are listed", WORKER, { LISTED: "me2:worker:works some:worker:works" }, 1],
    ["if the manager was demoted without noticing", MANAGER, { LISTED: "me:worker:down" }, 1],
    ["if the first manager is a worker", WORKER, { LISTED: "me:worker:works", IS_FIRST: "true" }, 1],
  ])("%s", async (_, engine, facts, restarts) => {
    const host = hostWith(engine);
    const { code, stdout, stderr } = await repair(host, facts);
    expect({ code, stdout }).toEqual({ code: 0, stdout: joinedAs("joined-node") });

    const [kept = ""] = keptFolders(host);
    expect(host.read(`root/${kept}/docker-state.json`)).toBe("{}");
    expect(stderr).toContain(`Its former swarm folder is kept as ${host.path("root")}/${kept}\n`);
    expect([restartsOf(host), host.engine.changes]).toEqual([restarts, ["join"]]);
  });

  test("if a manager has become a swarm of its own", async () => {
    const host = hostWith(MANAGER).node("me", { Role: "manager", Reachability: "reachable" });
    host.engine.when(/join$/, () => host.is({}, "the-cluster"));
    expect(await repair(host, { LISTED: "me:manager:down" })).toMatchObject({
      stdout: joinedAs("joined-node"),
    });
  });

  test("after the files outside volumes are saved, and then the former tasks' containers are removed", async () => {
    const host = hostWith(WORKER).is({ taskContainers: ["c1"] });
    expect((await repair(host, { LISTED: "nothing" })).stderr).not.toContain("warning");
    expect(host.calls().join("\n")).toMatch(/label=com\.docker\.stack\.namespace[^]*systemctl stop docker/);
    expect(host.engine.changes).toEqual(["rm --force c1", "join"]);
  });

  test.each<[string, (host: FakeHost) => unknown]>([
    ["the engine has failed", host => host.is({ down: true })],
    [
      "the engine lists no containers",
      host => host.engine.when(TASK_CONTAINERS, () => (restartsOf(host) > 0 ? undefined : refuse("hangs"))),
    ],
    ["the host lacks Python", host => host.uninstall("python3")],
    ["the storage driver hides the files", host => withFileCheck(host, 3)],
  ])("and the containers are kept, if %s", async (_, strike) => {
    const host = hostWith(FAILING).is({ taskContainers: ["c1", "c2"] });
    strike(host);
    const { code, stderr } = await repair(host, { LISTED: "me:worker:down" });
    expect([code, restartsOf(host), host.engine.changes]).toEqual([0, 1, ["join"]]);
    expect(stderr).toMatch(/warning: .* are kept with their anonymous volumes: c1 c2\./);
    // An orderly shutdown may delete containers.
    expect(host.calls().join("\n")).toMatch(/systemctl kill --signal=SIGKILL[^]*systemctl stop docker/);
  });

  test("but not if files could not be saved", async () => {
    const host = withFileCheck(hostWith(WORKER).is({ taskContainers: ["c1"] }), 1);
    expect((await repair(host, { LISTED: "nothing" })).code).toBe(1);
    expect([keptFolders(host), host.engine.changes]).toEqual([[], []]);
  });

  test("and the next run finishes a repair that was interrupted", async () => {
    const host = hostWith(FAILING);
    host.engine.when(/join$/, times => (times === 1 ? (host.kill(), refuse("cut")) : undefined));
    expect((await repair(host, { LISTED: "nothing" })).code).not.toBe(0);
    expect(await repair(host, { LISTED: "nothing" })).toMatchObject({
      code: 0,
      stdout: joinedAs("joined-node"),
    });
    expect(keptFolders(host)).toHaveLength(1);
  });
});

describe("a node that has not shown that it can return keeps its state", () => {
  const down = { LISTED: "me:manager:down" };

  test.each<[string, () => Promise<Partial<Inputs["join"]>> | Partial<Inputs["join"]>, RegExp]>([
    ["the quorum may need the manager", () => ({ IS_SPARE: "" }), /might lose their leader/],
    [
      "no other manager works",
      () => ({ LISTED: "nothing", WORKING_MANAGERS: "" }),
      /might lose their leader/,
    ],
    [
      "it misses one of the managers",
      async () => ({ WORKING_MANAGERS: `${(await listen()).address} ${await nobody()}` }),
      /its connections to the manager at [\d.:]+ fail/,
    ],
    [
      "a firewall drops the managers' connections",
      () => ({ PORT_FROM_MANAGER: "silent" }),
      /cannot connect to/,
    ],
    [
      "a firewall rejects the managers' connections",
      () => ({ PORT_FROM_MANAGER: "closed" }),
      /cannot connect to/,
    ],
    ["its clock is behind", () => ({ EARLIEST_TIME: 2 ** 40 }), /its clock differs/],
    ["its clock is ahead", () => ({ LATEST_TIME: 1 }), /its clock differs/],
  ])("if %s", async (_, facts, reason) => {
    const host = hostWith({ ...MANAGER, state: "pending" });
    const { code, stderr } = await repair(host, { ...down, ...(await facts()) });
    expect(code).toBe(1);
    expect(stderr).toMatch(reason);
    expectUntouched(host);
  });

  test("if it is a manager that still votes, although its engine does not respond", async () => {
    const host = hostWith({ down: true });
    expect((await repair(host, { LISTED: "me:manager:works" })).stderr).toMatch(
      /still counts on this manager/,
    );
    expectUntouched(host);
  });

  test("if it is a manager that only a minority of the managers does not know", async () => {
    const host = hostWith(MANAGER);
    expect((await repair(host, { LISTED: "nothing", HAS_MAJORITY: "" })).stderr).toMatch(/are a minority/);
    expectUntouched(host);
  });

  test.each(["4096 12%", "9000000 100%"])("if its disk has %s of KiB and used inodes", async usage => {
    const host = hostWith(FAILING).write("bin/df", `#!/bin/bash\necho; echo ${usage}`);
    expect((await repair(host, down)).stderr).toMatch(/keeps its state, because the disk of .* is full/);
    expectUntouched(host);
  });

  test.each(["", "SWMKEY-another"])("if it is locked, and the key is %j", async UNLOCK_KEY => {
    const host = hostWith({ state: "locked" });
    expect((await repair(host, { LISTED: "nothing", UNLOCK_KEY })).stderr).toMatch(/because it is locked/);
    expectUntouched(host);
  });

  test("if Docker does not start without its swarm folder either", async () => {
    const host = hostWith({ down: true }).write("refused", "/").install("journalctl");
    host.write("out-journalctl", "Starting\nfailed to start daemon: no iptables\n");
    const { code, stderr } = await repair(host, down);
    expect([code, host.read(STATE), keptFolders(host)]).toEqual([1, "{}", []]);
    expect(stderr).toMatch(
      /even without its swarm folder: .* no iptables\. The node keeps its files.* replace the node/,
    );
  });

  test("if no repair was requested", async () => {
    const host = hostWith(FAILING);
    expect((await repair(host, {})).stderr).toMatch(/cannot start the swarm: .* set swarm\.reconcile/);
    expectUntouched(host);
  });
});

describe("a host that works in another swarm", () => {
  const certificateOf = (cluster: string) =>
    `-----BEGIN CERTIFICATE-----\n${btoa(`0\x82\x02 O=${cluster} OU=swarm-worker`)}\n-----END CERTIFICATE-----\n`;
  const hostIn = (cluster: string, engine: Engine) =>
    hostWith(engine).is({}, cluster).write("root/swarm/certificates/swarm-node.crt", certificateOf(cluster));

  describe.each<[string, Engine]>([
    ["its only manager", MANAGER],
    ["a worker", WORKER],
    ["a manager without a leader", { ...MANAGER, hasLeader: false }],
    ["a locked manager", { state: "locked" }],
    ["a node that cannot start that swarm", FAILING],
  ])("as %s", (_, engine) => {
    test.each([{}, { LISTED: "nothing" }])(
      "is refused if it is newly listed, and stays as it is (%j)",
      async facts => {
        const host = hostIn("theirs", engine);
        const { code, stderr } = await repair(host, { ...facts, IS_FORMER_MEMBER: "", STORE_PORT: 7948 });
        expect([code, existsSync(host.path("state")), readdirSync(host.path("units"))]).toEqual([
          1,
          false,
          [],
        ]);
        expect(stderr).toMatch(
          /^web-0: error: this host is in (another swarm|swarm theirs), not in the-cluster/,
        );
        expectUntouched(host);
      },
    );
  });

  test.each<[string, string, Partial<Inputs["join"]>]>([
    ["this Pulumi stack has joined it before", "theirs", {}],
    ["its certificate is from this swarm", "the-cluster", { IS_FORMER_MEMBER: "" }],
  ])("is repaired if %s", async (_, cluster, facts) => {
    const host = hostIn(cluster, WORKER);
    expect(await repair(host, { ...facts, LISTED: "nothing" })).toMatchObject({
      code: 0,
      stdout: joinedAs("joined-node"),
    });
  });

  test.each([WORKER, MANAGER])("is neither dissolved nor taken over by a recovery (%j)", async engine => {
    const host = hostIn("theirs", engine);
    const { stderr } = await bootstrap(host, { IS_FORMER_MEMBER: "" });
    expect(stderr).toMatch(/error: this host is in .*, and was left unchanged/);
    expectUntouched(host);
  });
});

test("a host that was in another swarm responds to the port checks of this swarm", async () => {
  const host = new FakeHost().install("ps").write("state/membership", "0 again\n");
  expect((await repair(host, { LISTED: "nothing" })).code).toBe(0);
  expect(host.read("state/port-checks")).toMatch(/the-cluster\nPORT=4789$/m);
  expect(host.calls()).toContain("systemctl restart digitalocean-swarm-ports.service");
  expect(restartsOf(host)).toBe(0);
});

test("a rebuilt host whose first join has failed still reports no file of `cloudInit` as data", async () => {
  const host = new FakeHost().install("ps").write("srv/seed", "from cloudInit");
  const facts = { LISTED: "me:worker:down", PATHS: host.path("srv") };
  expect((await repair(host, { ...facts, MANAGERS: await nobody(), JOIN_SECONDS: 1 })).code).toBe(1);
  expect(await repair(host, facts)).toMatchObject({ code: 0, stdout: joinedAs("joined-node") });
});
