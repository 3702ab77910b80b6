/** The schedules of backups, as in DigitalOcean's OpenAPI description. The lab makes no backups. */
import { type Static, Type } from "@fastify/type-provider-typebox";

import { unprocessable } from "./errors";
import type { BackupPolicyRecord } from "./records";

/** The days of the week in JavaScript's order. */
const WEEKDAYS = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"] as const;
/** The hours at which a backup window can begin, UTC. */
const WINDOW_STARTS = [0, 4, 8, 12, 16, 20] as const;
/** The length of a backup window, in hours. */
const WINDOW_HOURS = 4;

/** The schema of a backup policy in a request. */
export const BackupPolicy = Type.Object({
  plan: Type.Optional(Type.Enum(["daily", "weekly"])),
  weekday: Type.Optional(Type.Enum(["", ...WEEKDAYS])),
  hour: Type.Optional(Type.Enum([...WINDOW_STARTS])),
});

/**
 * Reads a backup policy. By default backups are daily, in the window that begins at midnight, UTC.
 * @throws 422 if the plan is missing, or a daily plan has a weekday.
 */
export function readBackupPolicy(sent: Static<typeof BackupPolicy> = { plan: "daily" }): BackupPolicyRecord {
  const { plan, weekday = "", hour = 0 } = sent;
  if (plan === undefined) throw unprocessable("backup_policy: plan is required");
  if (plan === "weekly") return { plan, weekday: weekday === "" ? "SUN" : weekday, hour };
  if (weekday !== "") throw unprocessable("backup_policy: weekday is for the weekly plan only");
  return { plan, hour };
}

/** Returns the first backup window that begins after `now`. */
export function nextWindow(
  { plan, weekday, hour }: BackupPolicyRecord,
  now: Date,
): { start: Date; end: Date } {
  const start = new Date(now);
  start.setUTCHours(hour, 0, 0, 0);
  const fits = () => start > now && (plan === "daily" || WEEKDAYS[start.getUTCDay()] === weekday);
  while (!fits()) start.setUTCDate(start.getUTCDate() + 1);
  const end = new Date(start);
  end.setUTCHours(hour + WINDOW_HOURS);
  return { start, end };
}
