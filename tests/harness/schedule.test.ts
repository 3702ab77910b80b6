import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { LastPasses } from "../e2e/runner/last-passes";
import type { Group, ListedScenario } from "../e2e/runner/scenario";
import { parseShard, Schedule } from "../e2e/runner/schedule";

const FILE = `scenario\tseconds\tlast pass\tcommit
estimated\t1000\tunknown; the time is an estimate
long\t3000\t2027-01-02T10:00Z\t11111111
old\t1000\t2027-01-01T10:00Z\t11111111
recent\t1000\t2027-01-05T10:00Z\t22222222
short\t100\t2027-01-06T10:00Z\t22222222
`;
const scenario = (name: string, alone = false): ListedScenario => ({
  name,
  alone,
  topics: ["basics"],
  run: () => Promise.resolve(),
});
const GROUPS = [["recent", "old"], ["long"], ["short"], ["estimated"]].map(names =>
  names.map(name => scenario(name)),
);
const NAMES = GROUPS.flat().map(({ name }) => name);
const namesOf = (groups: readonly Group[]) => groups.map(group => group.map(({ name }) => name));

function oldestWithin(seconds: number, labs: number, text = FILE) {
  const schedule = new Schedule(new LastPasses(text));
  return namesOf(schedule.fit(GROUPS, schedule.oldestFirst(GROUPS), labs, seconds));
}

test("the oldest passes fill the time, and a scenario that is too long lets others go first", () => {
  expect(oldestWithin(1100, 1)).toEqual([["estimated"]]);
  expect(oldestWithin(2300, 1)).toEqual([["estimated"], ["old"], ["short"]]);
  expect(oldestWithin(1100, 2)).toEqual([["estimated"], ["old"]]);
  expect(oldestWithin(60, 2)).toEqual([]);
});

test("the chosen scenarios of a group keep their order", () => {
  expect(oldestWithin(2100, 2)).toContainEqual(["recent", "old"]);
});

test("the scenarios of a change are taken cheapest first", () => {
  const schedule = new Schedule(new LastPasses(FILE));
  expect(namesOf(schedule.fit(GROUPS, schedule.cheapestFirst(GROUPS), 1, 1200))).toEqual([
    ["short"],
    ["recent"],
  ]);
});

test("a scenario that runs alone takes its time from all labs", () => {
  const schedule = new Schedule(new LastPasses(FILE));
  const durationIf = (alone: boolean) =>
    schedule.durationOf([[scenario("old")], [scenario("recent", alone)]], 2);
  expect(durationIf(true) - durationIf(false)).toBe(1000);
});

test("a recorded pass replaces its estimate, and the next run chooses another scenario", () => {
  using folder = mkdtempDisposableSync(path.join(tmpdir(), "passes-"));
  const file = path.join(folder.path, "passes.tsv");
  writeFileSync(file, `${FILE}deleted\t5\t2027-01-01T10:00Z\t11111111\n`.replaceAll("\n", "\r\n"));

  LastPasses.record(file, "short", { seconds: 100.4, time: "2027-01-06T10:00Z", commit: "22222222" }, NAMES);
  expect(readFileSync(file, "utf8")).toBe(FILE);

  LastPasses.record(
    file,
    "estimated",
    { seconds: 990, time: "2027-01-07T10:00Z", commit: "33333333" },
    NAMES,
  );
  expect(readFileSync(file, "utf8")).toContain("\nestimated\t990\t2027-01-07T10:00Z\t33333333\n");
  expect(oldestWithin(1100, 1, readFileSync(file, "utf8"))).toEqual([["old"]]);
});

test("a new scenario counts as the oldest", () => {
  const groups = [[scenario("old")], [scenario("new")]];
  expect(new Schedule(new LastPasses(FILE)).oldestFirst(groups)[0]?.name).toBe("new");
});

test("the marker of a merge conflict is named", () => {
  expect(() => new LastPasses(`${FILE}<<<<<<< HEAD`)).toThrow("Delete that line: <<<<<<< HEAD");
});

test("shards are balanced by time, not by their number of groups", () => {
  const shard = (text: string) =>
    namesOf(new Schedule(new LastPasses(FILE)).shardOf(GROUPS, parseShard(text)));
  expect([shard("1/2"), shard("2/2")]).toEqual([
    [["long"], ["short"]],
    [["recent", "old"], ["estimated"]],
  ]);
});

test.each(["0/2", "3/2", "2", "1/0", "1/2/3"])("%s is no shard", text => {
  expect(() => parseShard(text)).toThrow("Write 2/8");
});
