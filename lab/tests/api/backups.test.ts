import { nextWindow } from "../../api/backup-policy";

test.each([
  ["daily", undefined, 4, "2026-01-05T03:59:59Z", "2026-01-05T04:00:00.000Z"],
  ["daily", undefined, 4, "2026-01-05T04:00:00Z", "2026-01-06T04:00:00.000Z"],
  ["daily", undefined, 20, "2026-12-31T21:00:00Z", "2027-01-01T20:00:00.000Z"],
  // 2026-01-05 is a Monday.
  ["weekly", "MON", 0, "2026-01-05T00:00:00Z", "2026-01-12T00:00:00.000Z"],
  ["weekly", "SUN", 20, "2026-01-05T00:00:00Z", "2026-01-11T20:00:00.000Z"],
] as const)("the next window of %s %s at %d after %s is %s", (plan, weekday, hour, now, expected) => {
  const { start, end } = nextWindow({ plan, weekday, hour }, new Date(now));
  expect(start.toISOString()).toBe(expected);
  expect(end.getTime() - start.getTime()).toBe(4 * 3_600_000);
});
