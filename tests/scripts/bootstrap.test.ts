import { BOOTSTRAP, LABELS, REPORT } from "./helpers/bootstrap-input";
import { NO_LEADER, refuse } from "./helpers/engine-objects";
import { FakeHost, where } from "./helpers/fake-host";

const inits = (host: FakeHost) => host.engine.changes.filter(change => change.startsWith("init"));

test("an inactive engine is initialised once, and the swarm is reported as one line of JSON", async () => {
  const host = new FakeHost();
  const first = await host.run("bootstrap", BOOTSTRAP);
  expect(first).toMatchObject({ code: 0, stderr: "web-0: initialised the swarm\n" });
  expect(first.stdout.trimEnd().split("\n")).toHaveLength(1);
  expect(JSON.parse(first.stdout)).toEqual({
    clusterId: "born-cluster",
    hostname: "manager-0-a",
    address: "10.110.0.10:2377",
    workerRotation: 3,
    managerRotation: 0,
    caRotation: 2,
    tokens: { worker: "SWMTKN-worker", manager: "SWMTKN-manager" },
  });
  expect(host.engine.changes).toEqual([
    "init --advertise-addr 10.110.0.10:2377 --listen-addr 0.0.0.0:2377 --data-path-port 4789 --default-addr-pool-mask-length 24 --default-addr-pool 10.192.0.0/11 --default-addr-pool 10.64.0.0/12",
    "remove ingress",
    "network create --driver overlay --ingress --subnet 10.192.0.0/20 ingress",
    "update swarm Labels",
  ]);

  const second = await host.run("bootstrap", BOOTSTRAP);
  expect(second).toEqual({ code: 0, stdout: first.stdout, stderr: "web-0: already in a swarm\n" });
  expect(host.engine.changes).toHaveLength(4);
});

test("a swarm is initialised again if an earlier run was interrupted during `swarm init`", async () => {
  const host = new FakeHost();
  host.engine.when(/^docker swarm init/, times => times === 1 && refuse("the power is gone"));
  expect((await host.run("bootstrap", BOOTSTRAP)).code).not.toBe(0);
  // This is the engine's state after such an interruption.
  host.manager("half-a-swarm");
  expect(await host.run("bootstrap", BOOTSTRAP)).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/initialising the swarm again\nweb-0: initialised the swarm\n$/) as string,
  });
  expect(inits(host)).toHaveLength(1);
  expect(await host.run("bootstrap", BOOTSTRAP)).toMatchObject({ stderr: "web-0: already in a swarm\n" });
});

test.each([
  ["10.0.0.0/16", 18, ["network create --driver overlay --ingress --subnet 10.0.0.0/19 ingress"]],
  ["10.0.0.0/22", 20, []],
])(
  "the ingress network leaves most of a small pool to other networks: %s",
  async (POOLS, INGRESS_SIZE, made) => {
    const host = new FakeHost();
    expect((await host.run("bootstrap", { ...BOOTSTRAP, POOLS, INGRESS_SIZE })).code).toBe(0);
    expect(host.engine.changes.filter(change => change.startsWith("network"))).toEqual(made);
  },
);

describe("the rotations that the swarm was initialised with", () => {
  const report = (host: FakeHost, variables = REPORT) => host.run("report-swarm", variables);

  test("come with the join tokens; a token that the engine does not give is an error", async () => {
    const host = new FakeHost().manager();
    host.engine.swarm.JoinTokens.Worker = "";
    const { code, stdout, stderr } = await report(host);
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
    expect(stderr).toMatch(/error: the engine did not give the workers' join token/);
  });

  test("are those that the swarm has seen already, whatever is requested now", async () => {
    const host = new FakeHost().manager();
    host.engine.swarm.Spec.Labels = { ...LABELS, mine: "1" };
    const { stdout } = await report(host, { ...REPORT, WORKER_ROTATION: 9, CA_ROTATION: 0 });
    expect(JSON.parse(stdout)).toMatchObject({ workerRotation: 3, managerRotation: 0, caRotation: 2 });
    expect(host.engine.changes).toEqual([]);
  });

  test("are noted by the next run if a run was interrupted before it noted them", async () => {
    const host = new FakeHost().manager();
    expect((await host.run("bootstrap", BOOTSTRAP)).code).toBe(0);
    expect(host.engine.swarm.Spec.Labels).toEqual(LABELS);
  });

  test("are kept when another writer was faster, or the leader was away for a moment", async () => {
    const host = new FakeHost().manager();
    host.engine.when(/^POST/, times => times === 1 && host.engine.swarm.Version.Index++);
    host.engine.when(/^GET/, times => (times === 2 ? NO_LEADER : undefined));
    expect((await report(host)).code).toBe(0);
    expect(host.engine.swarm.Spec.Labels).toEqual(LABELS);
  });
});

test("the script needs Python 3.9 or later, and says so before it changes anything", async () => {
  const said =
    "web-0: error: a manager needs python3, 3.9 or newer, which this host (the-host) does not have: install it, then run 'pulumi up' again\n";
  const host = new FakeHost().uninstall("python3");
  expect(await host.run("bootstrap", BOOTSTRAP)).toEqual({ code: 1, stdout: "", stderr: said });
  const old = new FakeHost();
  old.write(
    "bin/python3",
    `#!/bin/bash\n${where("python3")} -c "import sys; sys.version_info = (3, 8); \\$4"\n`,
  );
  expect(await old.run("bootstrap", BOOTSTRAP)).toEqual({ code: 1, stdout: "", stderr: said });
  expect([...host.engine.changes, ...old.engine.changes]).toEqual([]);
});

test("the data path address is passed to `swarm init`", async () => {
  const host = new FakeHost();
  await host.run("bootstrap", { ...BOOTSTRAP, DATA_PATH: "203.0.113.1" });
  expect(inits(host)[0]).toMatch(/ --data-path-addr 203\.0\.113\.1$/);
});

describe("no swarm is initialised", () => {
  test("with address pools that overlap the host's VPC", async () => {
    const host = new FakeHost().routes({ eth1: "10.70.0.0/20" });
    const { code, stdout, stderr } = await host.run("bootstrap", BOOTSTRAP);
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
    expect(stderr).toMatch(
      /error: the address pool 10\.64\.0\.0\/12 overlaps 10\.70\.0\.0\/20, which this host/,
    );
    expect(inits(host)).toEqual([]);
    // An existing swarm stays, as its pools cannot change.
    expect((await host.manager().run("bootstrap", BOOTSTRAP)).code).toBe(0);
  });

  test("while the engine looks for its swarm: the script then reports that swarm", async () => {
    const host = new FakeHost().manager().is({ state: "pending" });
    host.engine.when(/^docker info/, times => times === 2 && host.is({ state: "active" }));
    const { code, stdout } = await host.run("bootstrap", BOOTSTRAP);
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ clusterId: "the-cluster" });
    expect(inits(host)).toEqual([]);
  });

  test("while the host's swarm has no leader: the script waits for one", async () => {
    const host = new FakeHost().manager().is({ hasLeader: false });
    const { code, stdout, stderr } = await host.run("bootstrap", BOOTSTRAP, { bounds: { WAIT_SECONDS: 1 } });
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
    expect(stderr).toMatch(/waited 1 s for the swarm to have a leader\n.*error: the swarm has no leader/);
    host.engine.when(/^docker info/, times => times === 2 && host.is({ hasLeader: true }));
    const again = await host.run("bootstrap", BOOTSTRAP);
    expect(JSON.parse(again.stdout)).toMatchObject({ clusterId: "the-cluster" });
  });
});

test("if `swarm init` fails, the script fails with its message", async () => {
  const host = new FakeHost();
  host.engine.when(/^docker swarm init/, () => refuse("no such address"));
  const { code, stdout, stderr } = await host.run("bootstrap", BOOTSTRAP);
  expect(code).not.toBe(0);
  expect(stdout).toBe("");
  expect(stderr).toMatch(/no such address/);
});

test("the script waits for cloud-init as long as a boot may take", async () => {
  const host = new FakeHost().install("cloud-init");
  const { code, stderr } = await host.run("bootstrap", BOOTSTRAP);
  expect(code).toBe(1);
  expect(stderr).toMatch(/waited 1 s for the host's first boot and the Docker engine/);
  expect(inits(host)).toEqual([]);
  host.write("cloud/boot-finished", "");
  expect((await host.run("bootstrap", BOOTSTRAP)).code).toBe(0);
});

test.each<[string, (host: FakeHost) => FakeHost, RegExp]>([
  [
    "the host is a worker",
    host => host.is({ state: "active", nodeId: "a-worker" }),
    /web-0: error: this host is in a swarm, but not as a manager, so it cannot initialise a new swarm/,
  ],
  [
    "the swarm is locked",
    host => host.is({ state: "locked" }),
    /error: the engine's swarm state is locked: unlock it with 'docker swarm unlock'/,
  ],
  [
    "the engine stays in error",
    host => host.is({ state: "error" }),
    /waited 1 s for the engine to find its swarm again\n.*error: the engine's swarm state is error/,
  ],
  [
    "the engine is down",
    host => host.is({ down: true }),
    /error: the Docker engine does not answer; see 'journalctl -u docker'/,
  ],
  [
    "docker is missing",
    host => host.is({ down: true }).uninstall("docker"),
    /error: there is no docker command/,
  ],
])("nothing is changed if %s", async (_, prepare, said) => {
  const host = prepare(new FakeHost());
  const { code, stdout, stderr } = await host.run("bootstrap", BOOTSTRAP, { bounds: { WAIT_SECONDS: 1 } });
  expect([code, stdout, host.engine.changes]).toEqual([1, "", []]);
  expect(stderr).toMatch(said);
});
