/** Reads the options of `logs`, which has those of `docker service logs`. */
import { CommandFailed } from "../common/process";
import { parseTime } from "../common/time";

export interface LogOptions {
  readonly follow?: boolean;
  readonly tail?: string;
  readonly since?: string;
  readonly timestamps?: boolean;
}

const UNIT_SECONDS: Readonly<Record<string, number>> = {
  ns: 1e-9,
  us: 1e-6,
  ms: 1e-3,
  s: 1,
  m: 60,
  h: 3600,
  d: 86_400,
  w: 604_800,
};
const DURATION = /(\d*\.?\d+)([num]?s|[mhdw])/g;

/** Validates `--tail`, and returns a number of lines or `all`. */
export function parseTail({ since, tail = since === undefined ? "100" : "all" }: LogOptions): string {
  // A negative number, or a number of ten digits or more, also means all lines.
  if (/^(all|-\d+|[1-9]\d{9,})$/.test(tail)) return "all";
  if (/^\d+$/.test(tail)) return tail;
  throw new CommandFailed(`--tail: "${tail}" is neither a number of lines nor \`all\``);
}

/**
 * Parses `--since`. A time becomes a Unix time. A duration becomes negative seconds, which the manager adds
 * to its clock.
 */
export function parseSince({ since }: LogOptions): number | null {
  const text = since?.trim();
  if (!text) return null;
  // A duration, such as `1h30m`.
  if (text.replaceAll(DURATION, "") === "")
    return -[...text.matchAll(DURATION)].reduce(
      (sum, [, count, unit = ""]) => sum + Number(count) * (UNIT_SECONDS[unit] ?? 0),
      0,
    );
  // A Unix time.
  if (/^\d{1,10}(\.\d+)?$/.test(text)) return Math.max(1, Number(text));

  const time = parseTime(text, "first");
  if (!time)
    throw new CommandFailed(
      `--since: "${text}" is neither a duration such as 10m or 7d, nor a time in UTC such as 2026-12-24T18:00`,
    );
  return Math.max(1, time.getTime() / 1000);
}
