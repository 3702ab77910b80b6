import { FakeHost } from "../helpers/fake-host";
import { JOIN } from "../helpers/join-input";
import { variables } from "../helpers/pool-input";

const STARTING = "Starting docker.service - Docker Application Container Engine...";
const LOG = 'time="2027-01-01T00:00:00Z" level=error msg="unable to do something harmless"';
const EXITED = "docker.service: Main process exited, code=exited, status=1/FAILURE";
const KILLED = "docker.service: Main process exited, code=killed, status=9/KILL";
const GIVEN_UP = ["docker.service: Start request repeated too quickly.", "Failed to start docker.service."];
const PANIC = "panic: invalid freelist page: 0, page type is unknown<00>";
const RAFT_PANIC = 'level=panic msg="tocommit(521) is out of range [lastIndex(498)]" module=raft';
const JSON_PANIC = '{"level":"panic","msg":"tocommit(521) is out of range"}';
const LOGGER_PANIC = "panic: (*logrus.Entry) 0x3fec49942540";
const TRACE = Array.from({ length: 100 }, () => "go.etcd.io/bbolt.Open({0xc0, 0x25})\n\t/go/db.go:1 +0x1");

/** Returns a host whose engine does not respond, with these properties of its unit and this journal. */
function hostWith(unit: string, journal: readonly string[]): FakeHost {
  return new FakeHost()
    .is({ down: true })
    .install("journalctl")
    .write("started", unit.replaceAll(" ", "\n"))
    .write("out-journalctl", `${journal.join("\n")}\n`);
}

test.each([
  [PANIC, [STARTING, LOG, PANIC, "goroutine 1 [running]:", ...TRACE, LOG, "more of the trace", EXITED]],
  [
    "the last error",
    [STARTING, "unable to do an earlier thing", EXITED, STARTING, LOG, "the last error", EXITED],
  ],
  ["unknown flag: --x", [STARTING, "unknown flag: --x", "Usage: dockerd", EXITED, STARTING, LOG]],
  [RAFT_PANIC, [STARTING, LOG, `time="2027-01-01T00:00:01Z" ${RAFT_PANIC}`, LOGGER_PANIC, ...TRACE, EXITED]],
  [JSON_PANIC, [STARTING, JSON_PANIC, LOGGER_PANIC, ...TRACE, EXITED]],
  [PANIC, [STARTING, `time="2027-01-01T00:00:01Z" ${RAFT_PANIC}`, EXITED, STARTING, PANIC, EXITED]],
  ["a late line", [STARTING, LOG, EXITED, "a late line"]],
  [KILLED, [STARTING, "http: some noise", LOG, KILLED]],
  ["[31mred", [STARTING, "\u001b[31mred", EXITED]],
  ["its journal has no error", []],
])("Docker's last error is: %s", async (error, journal) => {
  const host = hostWith("", [...journal, ...GIVEN_UP]);
  const { stdout } = await host.bash(["-c", "cd swarm-steps/* && . shared/engine.sh && why_engine_failed"]);
  expect(stdout).toBe(`${error}\n`);
});

test.each([
  "ActiveState=failed SubState=failed NRestarts=3",
  "ActiveState=activating SubState=auto-restart NRestarts=2",
  "ActiveState=activating SubState=start NRestarts=12",
])("a deployment quotes the error at once if the unit has %s", async unit => {
  const host = hostWith(unit, [STARTING, PANIC, EXITED]).write("refused", "/");
  for (const { code, stderr } of [
    await host.run("join", JOIN),
    await host.run("reconcile-pool", variables("worker")),
  ]) {
    expect([code, stderr]).toEqual([1, expect.stringContaining(`error: Docker has failed: ${PANIC}. See`)]);
    expect(stderr).not.toContain("waited");
  }
  expect(host.calls().filter(call => call === "systemctl restart docker.service")).toHaveLength(1);
});

test("a deployment waits for an engine that is starting again after one crash", async () => {
  const host = hostWith("ActiveState=activating SubState=start NRestarts=1", [STARTING, PANIC, EXITED]);
  expect((await host.run("join", JOIN)).stderr).toMatch(/waited .* the Docker engine does not answer/s);
  expect(host.calls()).not.toContain("systemctl restart docker.service");
});
