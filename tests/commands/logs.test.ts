/** Runs the shell commands of `logs` on this machine, with a fake Docker. */
import { Readable } from "node:stream";

import { startPiped } from "../../commands/common/process";
import { Backlog } from "../../commands/logs/backlog";
import { type Entry, readEntries } from "../../commands/logs/entries";
import { type LogOptions, ServiceLogs } from "../../commands/logs/service-logs";
import { FakePrograms } from "./fake-programs";

const timeOf = (tick: number) => `2027-01-01T06:00:00.${String(tick).padStart(9, "0")}Z`;
const prefix = (task: string) => `shop_web.1.${task.repeat(12)}@node    | `;
const line = (tick: number, task: string, text = `${tick}\n`) => `${timeOf(tick)} ${prefix(task)}${text}`;
const out = (...lines: string[]) => `printf %s '${lines.join("")}'`;

let fake: FakePrograms;
beforeEach(() => {
  fake = new FakePrograms({ date: "echo 1798783200.000000001", docker: 'source "$DIR/service-${!#}"' });
});
afterEach(() => {
  jest.restoreAllMocks();
  fake.remove();
});

/** @param services - What Docker runs for each service. */
async function logs(services: Record<string, string>, options: Partial<LogOptions> = {}, seconds?: number) {
  for (const [id, script] of Object.entries(services)) fake.write(`service-${id}`, script);
  const printed = { stdout: "", stderr: "", both: "" };
  for (const stream of ["stdout", "stderr"] as const)
    jest.spyOn(process[stream], "write").mockImplementation((text, _, done) => {
      printed[stream] += String(text);
      printed.both += String(text);
      done?.();
      return true;
    });

  const start = ([program = "", ...args]: readonly string[]) => startPiped(program, args);
  const code = await new ServiceLogs(start, { tail: "100", ...options }, seconds).print(
    Object.keys(services),
  );
  return { code, ...printed, texts: printed.both.match(/(?<=\| ).*/g)?.join(" ") };
}

test("tasks, services and streams are merged by time, and each line stays on its stream", async () => {
  const web = `${out(line(5, "a"), line(1, "b"))}; ${out(line(3, "b"))} >&2`;
  const result = await logs({ web, db: out(line(2, "c"), line(4, "c")) }, { since: "$(a b)" });
  expect(result).toMatchObject({ code: 0, texts: "1 2 3 4 5", stderr: `${prefix("b")}3\n` });
  expect(fake.calls()).toContain("docker service logs --timestamps --tail=100 --since=$(a b) db");
});

test("the parts of a long line are joined, and a last line without a newline swallows no other", async () => {
  const web = out(line(2, "a", "lo"), line(1, "b", "fatal"), line(2, "a", "ng\n"));
  const { stdout } = await logs({ web }, { timestamps: true });
  expect(stdout).toBe(line(1, "b", "fatal\n") + line(2, "a", "long\n"));
});

test("an unfinished line also ends before a line of the other stream", async () => {
  const web = `${out(line(1, "a", "fatal"))} >&2; ${out(line(2, "b"))}`;
  expect((await logs({ web })).texts).toBe("fatal 2");
});

test("following repeats nothing, and keeps a line that is older than another task's last", async () => {
  const later = out(line(3, "a"), line(2, "b"), line(4, "a"));
  const web = `if [[ $* == *--follow* ]]; then ${later}; else ${out(line(3, "a"), line(1, "b"))}; fi`;
  expect((await logs({ web }, { follow: true })).texts).toBe("1 3 2 4");
  expect(fake.calls().at(-1)).toMatch(/--follow --since=1798783200.000000001 web$/);
});

test("Docker's error follows the lines that it has sent", async () => {
  const result = await logs({ web: `echo incomplete >&2; ${out(line(1, "a"))}; exit 1` });
  expect(result).toMatchObject({ code: 1, both: `${prefix("a")}1\nincomplete\n` });
});

test("the rest of a log that stalls is requested again, and it is then followed", async () => {
  const web = `case $* in
    *--since*) ${out(line(2, "a"), line(3, "a"))} ;;
    *--follow*) ${out(line(1, "a"), line(2, "a"))} ;;
    *) ${out(line(1, "a"))}; exec sleep 600 ;;
  esac`;
  const { texts, both } = await logs({ web }, { follow: true }, 3);
  expect([texts, both]).toEqual(["1 2 3", expect.stringMatching(/2\nwarning: the log may be incomplete/)]);
});

test("any bytes survive, wherever the network splits them", async () => {
  const bytes = Buffer.from(line(1, "a", "\xff\r\0") + line(2, "b", "\n"), "latin1");
  const texts = [];
  for await (const entries of readEntries(Readable.from([...bytes].map(byte => Buffer.of(byte))), "stdout"))
    texts.push(...entries.map(({ text }) => text));
  expect(texts).toEqual(["\xff\r\0", "\n"]);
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
