import type { Backup } from "../../commands/volumes/backups";
import { chooseBackup, parseTime, type RestoreOptions } from "../../commands/volumes/restore";

test.each([
  ["2026-12-24", "2026-12-24T23:59:59Z"],
  [" 2026-12-24 18:00", "2026-12-24T18:00:59Z"],
  ["2026-12-24T18:00:07Z", "2026-12-24T18:00:07Z"],
])("--at %j ends at %s", (text, time) => expect(parseTime(text)).toBe(time));

test.each(["yesterday", "2026-02-30", "24.12.2026", "2026-12-24T18:00+01:00", ""])(
  "--at %j is refused",
  text => expect(() => parseTime(text)).toThrow("is not a time in UTC"),
);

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
  return chooseBackup({ prefix: "prod", backups, errors: [] }, "rows", options).id;
}

test("the newest backup until a time is chosen, also after a move", () => {
  expect([choose({ node: "b" }), choose({}, { at: parseTime("2026-12-01") })]).toEqual(["second", "first"]);
  expect(() => choose({}, { at: parseTime("2026-11-30") })).toThrow("there is no backup of rows until");
});

test("the user chooses if the newest backup is empty, or if two nodes had their own copies", () => {
  expect(() => choose({ size: 0 })).toThrow("--at 2026-12-01T00:00:00Z");
  const other = { node: "b", repository: "b" };
  expect(() => choose(other)).toThrow("choose one with --from");
  expect(choose(other, { from: "a" })).toBe("first");
});
