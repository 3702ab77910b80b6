import { parseAt } from "../../../../commands/common/time";
import { type Backup, backupsText } from "../../../../commands/verbs/volumes/backups";
import {
  backupWarnings,
  chooseBackup,
  reasonToSkip,
  restoreCutoffTime,
  type RestoreOptions,
  wasRetired,
} from "../../../../commands/verbs/volumes/choose-backup";

test.each([
  ["2026-12-24", "2026-12-24T23:59:59Z"],
  [" 2026-12-24 18:00", "2026-12-24T18:00:59Z"],
  ["2026-12-24T18:00:07Z", "2026-12-24T18:00:07Z"],
  ["2026-12-24t18:00+01:00", "2026-12-24T17:00:59Z"],
  ["2026-12-24T18:00:07.900Z", "2026-12-24T18:00:07Z"],
])("--at %j ends at %s", (text, time) => expect(parseAt(text)).toBe(time));

test.each(["yesterday", "2026-02-30", "24.12.2026", "2026-12-24T25:00", ""])("--at %j is refused", text =>
  expect(() => parseAt(text)).toThrow("is not a time in UTC"),
);

const listOf = (backups: Backup[]) => ({ prefix: "prod", backups, errors: [], off: [], deleted: [] });

/** Chooses between a backup of the first day and one of the second, which has these changes. */
function choose(changes: Partial<Backup>, options: RestoreOptions = {}): string {
  const first = {
    name: "rows",
    time: "2026-12-01T00:00:00Z",
    size: 1,
    node: "a",
    id: "first",
    repository: "here",
  };
  const backups = [first, { ...first, time: "2026-12-02T00:00:00Z", id: "second", ...changes }];
  return chooseBackup(listOf(backups), "rows", options).id;
}

test("the newest backup until a time is chosen, also after a move", () => {
  expect([choose({ node: "b" }), choose({}, { at: parseAt("2026-12-01") })]).toEqual(["second", "first"]);
  expect(() => choose({}, { at: parseAt("2026-11-30") })).toThrow("there is no backup of rows up to");
});

test("the user chooses if the newest backup is empty, or if two nodes had their own copies", () => {
  expect(() => choose({ size: 0 })).toThrow("--at 2026-12-01T00:00:00Z");
  const other = { node: "b", repository: "b" };
  expect(() => choose(other)).toThrow("choose the node with --from");
  expect(choose(other, { from: "a" })).toBe("first");
});

test.each([
  [undefined, "first"],
  ["2026-12-02", "first"],
  ["2026-12-02T00:00:00Z", "second"],
])("with an incomplete second backup, --at %s chooses the %s", (at, id) =>
  expect(choose({ isIncomplete: true }, { at: at && parseAt(at) })).toBe(id),
);

test("the advised time selects the backups of one night, though they are seconds apart", () => {
  const backup = (name: string, time: string) => ({
    name,
    time,
    size: 1,
    node: "a",
    id: "",
    repository: name,
  });
  const rows = backup("rows", "2026-12-02T00:00:03Z");
  const list = listOf([rows, ...[1, 2, 3].map(day => backup("uploads", `2026-12-0${day}T00:00:40Z`))]);
  expect(restoreCutoffTime(list, rows, ["rows", "uploads"])).toBe("2026-12-02T00:00:40Z");
});

const daily = (...changes: Partial<Backup>[]) =>
  listOf(
    changes.map((change, i) => ({
      name: "rows",
      time: `2026-12-0${i + 1}T00:00:00Z`,
      size: 1,
      node: "a",
      id: "",
      repository: "here",
      ...change,
    })),
  );

test("the list and the restore say that a backup may be incomplete, and the restore names the last complete backup", () => {
  const list = daily({}, {}, { doubts: ["dump"] }, { doubts: ["dump"] });
  expect(backupsText(list).match(/possibly incomplete: dump had failed/g)).toHaveLength(2);
  expect(backupWarnings(list, chooseBackup(list, "rows", {}), {})).toEqual([
    expect.stringMatching(/may be incomplete: dump had failed.* --at 2026-12-02T00:00:00Z/),
  ]);
});

test("a restore without names skips a spare copy, unless a service has used it or waits for it", () => {
  const spare = { isSpare: true };
  expect(reasonToSkip(daily(spare), "rows", false)).toContain("spare copy");
  expect(reasonToSkip(daily(spare), "rows", true)).toBeUndefined();
  expect(reasonToSkip(daily(spare, {}, spare), "rows", false)).toBeUndefined();
});

test.each([
  [undefined, "--at 2026-12-02T00:00:00Z"],
  ["2026-12-02", "--at 2026-12-02T00:00:00Z"],
])("an unverified backup stops a restore with --at %s, and only its exact time selects it", (at, advice) => {
  expect(() => choose({ isUnverified: true }, { at: at && parseAt(at), yes: true })).toThrow(advice);
  expect(choose({ isUnverified: true }, { at: "2026-12-02T00:00:00Z" })).toBe("second");
});

test("the repositories of one copy are one history, also after a move", () =>
  expect(choose({ node: "b", repository: "here_2", copy: "here" })).toBe("second"));

test.each([
  ["2026-12-01T12:00:00Z", undefined, false],
  ["2026-12-01T12:00:00Z", "2026-12-01", true],
  ["2026-12-03T00:00:00Z", undefined, true],
  ["2026-12-03T00:00:00Z", "2026-12-02T00:00:00Z", false],
])("with unreadable backups up to %s, a restore with --at %s stops: %s", (latest, at, stops) => {
  const gaps = [{ name: "rows", copy: "here", earliest: "1970", latest, message: "it cannot be read" }];
  const chooseNow = () => chooseBackup({ ...daily({}, {}), gaps }, "rows", { at: at && parseAt(at) });
  if (stops) expect(chooseNow).toThrow(/it cannot be read\n.*--at 2026-12-0.T00:00:00Z/);
  else expect(chooseNow().time).toBe("2026-12-02T00:00:00Z");
});

test("data is retired only if the plan has dropped it, and other data was backed up afterwards", () => {
  const list = daily({}, { name: "logs" }, { name: "uploads" });
  expect(wasRetired(list, "rows", ["uploads"])).toBe(false);
  expect(wasRetired({ ...list, retired: ["rows"] }, "rows", ["logs"])).toBe(false);
  expect(wasRetired({ ...list, retired: ["rows"] }, "rows", ["uploads"])).toBe(true);
});
