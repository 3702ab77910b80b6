/** Parses the times that users type. */
import { CommandFailed } from "./process";

const TIME = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d)(?::(\d\d)(?::(\d\d(?:\.\d+)?))?)?)?(Z|[+-]\d\d:\d\d)?$/;

/**
 * Parses a day with an optional time and offset. Without an offset, the time is in UTC.
 * @param edge - Whether a day, an hour or a minute stands for its first or its last second.
 * @returns `undefined` for any other text, and for a day that does not exist, such as February 30.
 */
export function parseTime(text: string, edge: "first" | "last"): Date | undefined {
  const [defaultHour, defaultRest] = edge === "first" ? ["00", "00"] : ["23", "59"];
  const [, day, hour = defaultHour, minute = defaultRest, second = defaultRest, offset = "Z"] =
    TIME.exec(text.trim().toUpperCase()) ?? [];
  if (day === undefined) return undefined;

  const time = new Date(`${day}T${hour}:${minute}:${second}${offset}`);
  return !Number.isNaN(time.getTime()) && new Date(day).toISOString().startsWith(day) ? time : undefined;
}

/** Parses `--at`, and returns an ISO time in UTC, in whole seconds. */
export function parseAt(text: string): string {
  const time = parseTime(text, "last");
  if (!time)
    throw new CommandFailed(`--at: "${text}" is not a time in UTC, such as 2026-12-24 or 2026-12-24T18:00`);
  return time.toISOString().replace(/\.\d+Z$/, "Z");
}
