import type { MemoryKill } from "../../../../commands/inspect/memory-kills";
import type { SwarmView } from "../../../../commands/inspect/swarm";
import { buildReport, formatReport } from "../../../../commands/verbs/status/report";
import { CLUSTER, found, HOST, NOW, service, task } from "../../helpers/fixtures";

const LIMIT = 256 * 2 ** 20;
const API = service("api");
const hoursAgo = (hours: number) => new Date(NOW.getTime() - hours * 3_600_000);

const kill = (changes: Partial<MemoryKill> = {}): MemoryKill => ({
  container: "c0ffee",
  serviceId: API.ID,
  serviceName: "api",
  endedAt: hoursAgo(3),
  limitBytes: LIMIT,
  cause: "limit",
  ...changes,
});

const withLimit = (MemoryBytes?: number) => ({
  services: [{ ...API, Spec: { ...API.Spec, TaskTemplate: { Resources: { Limits: { MemoryBytes } } } } }],
});

const reportOf = (outOfMemory: readonly MemoryKill[], swarm: Partial<SwarmView> = {}) =>
  buildReport(CLUSTER, found({ ...withLimit(LIMIT), ...swarm }, { "web-1": { ...HOST, outOfMemory } }), NOW);

test("a killed container whose successor runs is a warning with its time, and the cluster is healthy", () => {
  const report = reportOf([kill()], { tasks: [task("api", "running")] });
  const time = hoursAgo(3).toISOString().replace(".000", "");
  expect(report.healthy).toBe(true);
  expect(formatReport(report, NOW)).toContain(
    `a container of api ran out of memory on web-1, and ended at ${time} (3 hours ago). The container had reached its memory limit of 256.0 MiB.`,
  );
  expect(formatReport(report, NOW)).toContain("Nothing else is wrong");
});

test("a service gets one warning, about its last container, and a kill is forgotten after a week", () => {
  const kills = [5, 2, 7 * 24].map(hours => kill({ endedAt: hoursAgo(hours) }));
  expect(reportOf(kills).killedContainers.map(({ what }) => what)).toEqual([
    expect.stringMatching(/\(2 hours ago\)\. It is the last of at least 2 /),
  ]);
  expect(reportOf(kills.slice(2)).killedContainers).toEqual([]);
});

test.each([
  ["limit", LIMIT, /^Raise the service's memory limit, or/],
  ["node", LIMIT, /^Raise the node's `size`/],
  [undefined, LIMIT, /limit or the node's `size`/],
  ["limit", LIMIT / 2, /^Raise the service's memory limit/],
  ["limit", 2 * LIMIT, /has been raised since/],
  ["limit", undefined, /has been raised since/],
  ["node", 2 * LIMIT, /^Raise the node's `size`/],
] as const)("the advice fits the cause %s, and today's limit of %s", (cause, limit, advice) => {
  expect(reportOf([kill({ cause })], withLimit(limit)).killedContainers[0]?.todo).toMatch(advice);
});

test("a killed run is reported under the name of its job", () => {
  const job = {
    name: "dump",
    isRunning: false,
    lastRun: "",
    error: "",
    nextRun: "",
    service: "run",
    log: "",
  };
  const report = reportOf([kill({ serviceId: "run", serviceName: "dump-run-1" })], { jobs: [job] });
  expect(report.killedContainers[0]?.what).toMatch(/^a container of dump ran/);
});

test("a service that still fails gets the cause in its problem, and no warning", () => {
  const failing = { about: "api", what: "api keeps failing", todo: "See its log", containers: ["c0ffee"] };
  const earlier = kill({ container: "decade", endedAt: hoursAgo(9) });
  const { findings, killedContainers } = reportOf([kill(), earlier], { violations: [failing] });
  expect(findings.map(({ what, todo }) => `${what}. ${todo}`)).toEqual([
    expect.stringMatching(
      /^api keeps failing\. A container ran out of memory on web-1, .*3 hours ago.*256.0 MiB\. Raise .*\. See its log$/,
    ),
  ]);
  expect(killedContainers).toEqual([]);
});

test("a running task that has lost a process is a problem", () => {
  const Status = { State: "running", ContainerStatus: { ContainerID: "c0ffee" } };
  const { findings, killedContainers } = reportOf([kill({ endedAt: undefined })], {
    tasks: [task("api", "running", { Status })],
  });
  expect(findings.map(({ what, todo }) => `${what}. ${todo}`)).toEqual([
    expect.stringMatching(
      /^the service api runs, but one of its processes ran out of memory on web-1.*restart api/,
    ),
  ]);
  expect(killedContainers).toEqual([]);
});
