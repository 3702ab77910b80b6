import { startPiped } from "../../../commands/common/process";
import type { ServiceList } from "../../../commands/inspect/swarm";
import { Backlog } from "../../../commands/logs/backlog";
import { type Entry, Printer, type Stream } from "../../../commands/logs/entries";
import { type History, type Kept, missingLogNotes, readLogArchives } from "../../../commands/logs/kept";
import { parseSince, parseTail } from "../../../commands/logs/options";
import type { Session } from "../../../commands/remote/session";

const timeOf = (tick: number) => `2027-01-01T06:00:00.${String(tick).padStart(9, "0")}Z`;
const entry = (tick: number, task: string, text: string, stream: Stream = "stdout"): Entry => ({
  time: timeOf(tick),
  task,
  stream,
  text,
});
const HOUR = 3600;
const HISTORY: History = { since: HOUR, until: timeOf(0), isKept: true, sent: {}, services: {} };
const KEPT: Kept = { began: 0, first: { web: 2 * HOUR }, trimmed: {}, known: [] };

afterEach(() => jest.restoreAllMocks());

async function print(entries: readonly Entry[], showsTime = false) {
  const printed = { stdout: "", stderr: "" };
  for (const stream of ["stdout", "stderr"] as const)
    jest.spyOn(process[stream], "write").mockImplementation((text, _, done) => {
      printed[stream] += String(text);
      done?.();
      return true;
    });
  await new Printer(showsTime).print(entries);
  return printed;
}

test("the parts of a long line are joined, and a last line without a newline swallows no other", async () => {
  const { stdout } = await print([entry(1, "b", "fatal"), entry(2, "a", "lo"), entry(2, "a", "ng\n")], true);
  expect(stdout).toBe(`${timeOf(1)} b    | fatal\n${timeOf(2)} a    | long\n`);
});

test("each line stays on its stream, also an unfinished one", async () => {
  const printed = await print([entry(1, "a", "fatal", "stderr"), entry(2, "a", "2\n")]);
  expect(printed).toEqual({ stdout: "a    | 2\n", stderr: "a    | fatal\n" });
});

test.each([
  ["1h30m", -5400],
  ["1.5d", -129_600],
  ["500ms", -0.5],
  ["0", 1],
  ["86400.5", 86_400.5],
  ["1970-01-02", 86_400],
  ["1970-01-01T01", 3600],
  ["1970-01-01T02:00:01.500000000+01:00", 3601.5],
  ["", null],
])("--since %s", (since, seconds) => expect(parseSince({ since })).toBe(seconds));

test.each(["never", "7 days", "2026-02-30", "2026-13-01", "2026-01-01T25", "1798783200000"])(
  "--since %s is refused",
  since => expect(() => parseSince({ since })).toThrow(/--since: .* such as/),
);

test("--since lifts only the default of --tail", () => {
  const options = [{}, { since: "1h" }, { since: "1h", tail: "0" }, { tail: "all" }];
  expect(options.map(parseTail)).toEqual(["100", "all", "0", "all"]);
  expect(() => parseTail({ tail: "some" })).toThrow("--tail");
});

describe("the note on how far logs reach", () => {
  const web = (lostUntil: number) => ({ services: { web: { created: 2 * HOUR, lostUntil } } });
  const lost = web(5 * HOUR);
  const late = { ...KEPT, began: 3 * HOUR };

  test.each<[string, Partial<History>, Kept[], RegExp]>([
    ["Docker has everything", { ...web(0), isKept: false }, [], /^$/],
    ["Docker has enough", { ...lost, isKept: false, since: 6 * HOUR }, [], /^$/],
    ["Docker has deleted tasks", { ...lost, isKept: false }, [], /T05:00:00Z.*set `logRetention/],
    ["all is kept, and a node was added", lost, [KEPT, late], /^$/],
    ["keeping began later", lost, [late], /T03:00:00Z.*kept no logs/],
    ["a removed service was trimmed", {}, [{ ...KEPT, trimmed: { web: 4 * HOUR } }], /T04:00:00Z.*limit/],
    ["a removed service is complete", {}, [KEPT], /^$/],
    ["another driver", lost, [{ ...KEPT, first: {} }], /json-file/],
  ])("%s", (_, history, kept, note) =>
    expect(missingLogNotes({ ...HISTORY, ...history }, kept).join()).toMatch(note),
  );

  test("a job is older than its kept runs", () => {
    const kept = [{ ...late, first: { web: 4 * HOUR } }];
    expect(missingLogNotes(HISTORY, kept, { web: HOUR }).join()).toContain("T03:00:00Z");
    expect(missingLogNotes(HISTORY, kept, { web: 4 * HOUR })).toEqual([]);
  });
});

test("a node that is down, fails or sends nonsense costs only its own logs", async () => {
  const answer = (message: object) => `echo '${JSON.stringify(message)}'`;
  const scripts: Record<string, string> = {
    good: `${answer({ entries: [[timeOf(1), "a", "stderr", "x"]] })}; ${answer({ summary: KEPT })}`,
    down: answer({ summary: KEPT }),
    failing: "exit 1",
    cut: "echo {",
    odd: answer({ summary: { ...KEPT, trimmed: { web: 1e99 } } }),
  };
  const start = (node: string) => startPiped("sh", ["-c", scripts[node] ?? ""]);
  const nodes = Object.keys(scripts).map(name => ({ name, nodeId: name }));
  const session = { cluster: { nodes }, ssh: { until: () => ({ start }) } } as unknown as Session;
  const swarm = { nodes: [{ ID: "down", Status: { State: "down" } }] } as unknown as ServiceList;
  const request = { ...HISTORY, tail: "all", names: { services: [], stacks: [], unknown: [] } };
  const take = jest.fn();

  const { kept, warnings } = await readLogArchives(session, swarm, request, take);
  expect([kept, take.mock.calls]).toEqual([[KEPT], [[[entry(1, "a", "x", "stderr")]]]]);
  expect(warnings.map(text => text.split(" ")[3]).sort()).toEqual(["cut", "down", "failing", "odd"]);
});

test("a backlog that exceeds its memory is sorted stably too", () => {
  const entries = Array.from({ length: 3000 }, (_, i): Entry => ({
    time: timeOf((i * 7919) % 500),
    task: "",
    stream: "stdout",
    text: `\xff${i}\n`,
  }));
  const backlog = new Backlog(200_000);
  for (const entry of entries) backlog.add(entry);
  expect([...backlog.drain()]).toEqual(entries.toSorted((a, b) => a.time.localeCompare(b.time)));
});
