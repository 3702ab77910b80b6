import { CommandFailed } from "../common/process";

/** Parses `--at` as UTC, and returns an ISO time. A day or a minute stands for its last second. */
export function parseTime(text: string): string {
  const [, day, minute = "23:59", second = ":59"] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d)?Z?)?$/i.exec(text.trim()) ?? [];
  const time = `${day ?? ""}T${minute}${second}`;
  if (Number.isNaN(Date.parse(`${time}Z`)) || !new Date(`${time}Z`).toISOString().startsWith(time))
    throw new CommandFailed(`--at: "${text}" is not a time in UTC, such as 2026-12-24 or 2026-12-24T18:00`);
  return `${time}Z`;
}
