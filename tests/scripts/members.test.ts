/** The program asks the managers for their nodes and tokens. A stand-in for `ssh` runs members.py on fake hosts. */
import {
  askForTokens,
  demoteManagers,
  engineStates,
  type Survey,
  surveySwarm,
} from "../../components/swarm/membership/ask-managers";
import { managerWithState } from "../../components/swarm/membership/recovery-host";
import { NO_LEADER, type NodeState } from "./helpers/engine-objects";
import { FakeHost, where } from "./helpers/fake-host";
import { gossip } from "./helpers/machine";

const named = (name: string, labels = {}) => ({ labels: { "digitalocean-swarm.node": name, ...labels } });
const REACHABLE: NodeState = { Role: "manager", Reachability: "reachable" };
const UNREACHABLE: NodeState = { Role: "manager", Reachability: "unreachable", State: "down" };

/** Makes a manager that sees three managers in these states, and a worker. */
function manager(...states: NodeState[]): FakeHost {
  const host = new FakeHost().manager();
  states.forEach((state, i) => host.node(`m${i}`, { ...state, ...named(`manager-${i}`) }));
  return host.node("w0", { Hostname: "swarm-web-0-c3", ...named("web-0") });
}
const healthy = () => manager(REACHABLE, REACHABLE, REACHABLE);

/** Only the tests that wait in vain shorten this limit. */
let waitSeconds = 60;
beforeEach(() => void (waitSeconds = 60));
let gossipPort = "";
beforeAll(async () => {
  gossipPort = await gossip();
});
const { PATH } = process.env;
afterEach(() => void (process.env.PATH = PATH));

/** Returns a login for each host. The host `off` refuses the connection, and the host `hangs` never responds. */
function loginsTo(...hosts: (FakeHost | "off" | "hangs")[]) {
  const machine = new FakeHost().write(
    "bin/ssh",
    `#!/bin/bash
    host=$(sed -n 's/^  HostName //p' "$2")
    [[ $host != off ]] || { echo "ssh: connect to host off port 22: Connection refused" >&2; exit 255; }
    grep -q "StrictHostKeyChecking no" "$2" || { echo "Host key verification failed." >&2; exit 255; }
    [[ $host != hangs ]] || exec sleep 600
    exec env -i FAKE="$host" PATH="$host/bin" DOCKER_SOCKET="$host/socket" GOSSIP_PORT=${gossipPort} WAIT_SECONDS=${waitSeconds} ${where("bash")} -c "$4"`,
  );
  process.env.PATH = machine.bin;
  return hosts.map((host, i) => ({
    name: `manager-${i}`,
    login: { host: typeof host === "string" ? host : host.directory },
  }));
}
const survey = async (...hosts: Parameters<typeof loginsTo>) =>
  (await surveySwarm(loginsTo(...hosts), "the-cluster")) as Survey;
const verdicts = ({ nodes }: Survey) => nodes.map(({ id, works, isSpare }) => [id, works, isSpare]);

test("the report has the nodes, the current tokens and the paths with data, and changes nothing", async () => {
  const host = healthy();
  host.node(
    "w1",
    named("web-1", { [`digitalocean-swarm.data.hex.${Buffer.from("/srv").toString("hex")}`]: "here" }),
  );
  const { nodes, time, ...rest } = await survey(host);

  const { Worker: worker, Manager: managerToken } = host.engine.swarm.JoinTokens;
  expect(rest).toEqual({ paths: ["/srv"], tokens: { worker, manager: managerToken }, unlockKey: "" });
  expect(nodes[3]).toEqual({
    id: "w0",
    name: "web-0",
    hostname: "swarm-web-0-c3",
    role: "worker",
    works: true,
    isSpare: true,
    address: "",
    port: "unchecked",
  });
  expect(Math.abs(time - Date.now() / 1000)).toBeLessThan(600);
  expect(host.engine.changes).toEqual([]);
});

test("with autolock, the report has the unlock key", async () => {
  const host = healthy();
  Object.assign(host.engine.swarm.Spec, { EncryptionConfig: { AutoLockManagers: true } });
  expect((await survey(host)).unlockKey).toBe(host.engine.unlockKey);
});

test("only a manager that the working managers do not need is spare", async () => {
  const report = await survey(manager(REACHABLE, REACHABLE, UNREACHABLE));
  expect(verdicts(report).slice(0, 3)).toEqual([
    ["m0", true, false],
    ["m1", true, false],
    ["m2", false, true],
  ]);
  expect(report.nodes[2]?.port).toBe("closed");

  // Both of these managers still vote, but their repairs would run at the same time.
  const stillVoting = { ...REACHABLE, State: "down" } as const;
  expect(verdicts(await survey(manager(REACHABLE, stillVoting, stillVoting))).slice(1, 3)).toEqual([
    ["m1", false, false],
    ["m2", false, false],
  ]);
});

test("a node counts as down only once it has had the time to report to a new leader", async () => {
  const host = healthy().node("w0", { State: "unknown" });
  host.engine.when(/^GET \/nodes/, times => times === 2 && host.node("w0"));
  expect(verdicts(await survey(host))[3]).toEqual(["w0", true, true]);
});

test("before a repair, a node that is down but still runs its swarm gets the time to reconnect", async () => {
  const host = healthy().node("w0", { State: "down" });
  host.engine.when(/^GET \/nodes/, times => times === 3 && host.node("w0"));
  const report = (await surveySwarm(loginsTo(host), "the-cluster", true)) as Survey;
  expect(verdicts(report)[3]).toEqual(["w0", true, true]);
});

test.each(["off", "hangs"] as const)(
  "a first manager that is %s neither fails nor delays the report",
  async first => {
    expect((await survey(first, healthy(), healthy())).nodes).toHaveLength(4);
  },
);

test("the majority's report counts, and not that of a manager that has become a swarm of its own", async () => {
  const alone = manager(REACHABLE, { State: "down" }, { State: "down" });
  const majority = () => manager(UNREACHABLE, REACHABLE, REACHABLE);
  const report = await survey(alone, majority(), majority());
  expect(report.nodes.map(({ works }) => works)).toEqual([false, true, true, true]);
});

test("without a leader in this swarm, each manager's error is returned", async () => {
  waitSeconds = 1;
  const leaderless = healthy();
  leaderless.engine.when(/^GET \/swarm/, () => NO_LEADER);
  const failures = await surveySwarm(loginsTo("off", leaderless, healthy().manager("theirs")), "the-cluster");
  expect(failures).toMatchObject([
    { name: "manager-0", reason: "ssh: connect to host off port 22: Connection refused" },
    { name: "manager-1", reason: expect.stringMatching(/^this host .* sees no leader/) as string },
    { name: "manager-2", reason: expect.stringMatching(/belongs to swarm theirs/) as string },
  ]);
});

test.each<[string, () => FakeHost[], string | undefined]>([
  [
    "the first manager, if it has the state",
    () => [healthy().is({ hasLeader: false }), healthy()],
    "manager-0",
  ],
  ["a later manager otherwise", () => [new FakeHost(), healthy().is({ hasLeader: false })], "manager-1"],
  [
    "a manager whose certificate has expired",
    () => [new FakeHost(), new FakeHost().is({ state: "error", error: "not valid after Thu" })],
    "manager-1",
  ],
  ["no manager of another swarm", () => [new FakeHost(), healthy().manager("theirs")], undefined],
])("a recovery runs on %s", async (_, hosts, expected) => {
  expect(managerWithState(await engineStates(loginsTo(...hosts())), "the-cluster", true)).toBe(expected);
});

test.each([
  [{ state: "locked" }, /manager-1 is locked/],
  [{ down: true }, /Docker does not respond on manager-1/],
] as const)("no new swarm replaces the state that a manager may have: %j", async (engine, reason) => {
  const states = await engineStates(loginsTo(new FakeHost(), new FakeHost().is(engine)));
  expect(() => managerWithState(states, "the-cluster", true)).toThrow(reason);
});

describe("a manager that could not be asked", () => {
  test("may have the state, whether it refuses the login or `ssh` is missing", async () => {
    const refused = await engineStates(loginsTo(new FakeHost(), "off"));
    expect(() => managerWithState(refused, "the-cluster", true)).toThrow(
      /no new swarm .*\n {2}- manager-1: .*Connection refused\n.*permanently lost, .*delete its droplet/,
    );

    const logins = loginsTo(new FakeHost());
    process.env.PATH = new FakeHost().bin;
    const missing = await engineStates(logins);
    expect(() => managerWithState(missing, "the-cluster", false)).toThrow(
      /manager-0: spawn ssh ENOENT\n.*OpenSSH.*remove it from `nodes`/,
    );
  });

  test("does not delay a recovery on a manager that has the state", () => {
    const states = new Map([["manager-2", { isManager: true, clusterId: "", state: "active", error: "" }]]);
    const failures = [{ name: "manager-1", reason: "refused", isUnreachable: true }];
    expect(managerWithState({ states, failures }, "the-cluster", true)).toBe("manager-2");
  });
});

test("the first manager of this swarm that responds demotes a dead manager", async () => {
  const hosts = [healthy().manager("theirs"), manager(UNREACHABLE, REACHABLE, REACHABLE), healthy()];
  expect(await demoteManagers(loginsTo(...hosts), "the-cluster", ["m0"])).toEqual([]);
  expect(hosts.map(({ engine }) => engine.changes)).toEqual([[], ["update m0 Role=worker"], []]);
});

test("a preview gets the tokens from any manager of this swarm", async () => {
  const host = healthy();
  const { Worker: worker, Manager: managerToken } = host.engine.swarm.JoinTokens;
  const logins = loginsTo("hangs", new FakeHost(), host);
  expect(await askForTokens(logins, "the-cluster")).toEqual({ worker, manager: managerToken });
  expect(await askForTokens(logins.slice(1), "another")).toBeUndefined();
});
