/** Reads the cron expressions of jobs and backups. nodes-program/src/model/cron.py computes a job's due times from the numeric form. */

/** As in crontab(5). Its week begins on Sunday, while systemd's `weekly` means Monday. */
const MACROS: Readonly<Record<string, string>> = {
  "@hourly": "0 * * * *",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@weekly": "0 0 * * 0",
  "@monthly": "0 0 1 * *",
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
};
export const WEEKDAYS = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

interface Field {
  readonly title: string;
  readonly least: number;
  readonly most: number;
  /** The names of the numbers, from `least` on. */
  readonly names?: readonly string[];
}

/** Sunday is both 0 and 7. */
const WEEKDAY: Field = { title: "day of the week", least: 0, most: 7, names: WEEKDAYS };
const FIELDS: readonly Field[] = [
  { title: "minute", least: 0, most: 59 },
  { title: "hour", least: 0, most: 23 },
  { title: "day of the month", least: 1, most: 31 },
  { title: "month", least: 1, most: 12, names: MONTHS },
  WEEKDAY,
];
const SATURDAY = 6;
const LEAP_YEAR = 2024;

/** A valid cron expression. */
export interface Cron {
  /** The five fields, with numbers in place of names. */
  readonly fields: readonly string[];
  /** The numbers that each field matches. */
  readonly values: readonly (readonly number[])[];
}

/** Replaces a macro such as `@daily` with its five fields. Any other text is only trimmed. */
export function expandMacro(written: string): string {
  const text = written.trim();
  return text.startsWith("@") ? (MACROS[text.toLowerCase()] ?? text) : text;
}

/** Parses a cron expression, which may be a macro, or have the names of months and weekdays. */
export function parseCron(written: string): Cron | { readonly error: string } {
  const text = expandMacro(written);
  if (text.startsWith("@")) return { error: `"${text}" is none of ${Object.keys(MACROS).join(", ")}` };
  const writtenFields = text.split(/\s+/);
  if (writtenFields.length !== FIELDS.length)
    return { error: `"${written}" does not have five fields, as "0 3 * * *" has` };

  const fields: string[] = [];
  const values: number[][] = [];
  for (const [i, field] of FIELDS.entries()) {
    const numeric = withNumbers(writtenFields[i] ?? "", field);
    const numbers = valuesOf(numeric, field);
    if (!numbers)
      return { error: `its ${field.title}, "${writtenFields[i]}", must be ${describeField(field)}` };
    fields.push(numeric);
    values.push(numbers);
  }

  return isEverDue({ fields, values })
    ? { fields, values }
    : { error: "is never due, because the given day does not exist in the given months" };
}

function describeField({ least, most, names }: Field): string {
  const orNames = names ? `, or names such as ${names[1]?.toUpperCase()}` : "";
  return `\`*\` or numbers from ${least} to ${most}${orNames}, with lists, ranges and steps`;
}

/** Replaces the names in a field with their numbers. */
function withNumbers(text: string, field: Field): string {
  const { least, names = [] } = field;
  const numeric = text.replaceAll(/\w+/g, word => {
    const index = names.findIndex(name => name.toLowerCase() === word.toLowerCase());
    return index < 0 ? word : String(least + index);
  });
  // Sunday is 7 at the end of a range.
  return field === WEEKDAY ? numeric.replaceAll(/([1-6])-0\b/g, "$1-7") : numeric;
}

/** Returns the numbers that a numeric field matches, or `undefined` if the field is invalid or out of range. */
function valuesOf(text: string, field: Field): number[] | undefined {
  const { least, most } = field;
  const values = [];
  for (const part of text.split(",")) {
    // Each part is `FIRST[-LAST][/STEP]`, and `*` stands for the whole range.
    const [, first, last, step] =
      /^(\d+)(?:-(\d+))?(?:\/0*([1-9]\d*))?$/.exec(part.replace(/^\*(?=\/|$)/, `${least}-${most}`)) ?? [];
    const from = Number(first);
    // A step without an end stops on Saturday, so `MON/2` does not include Sunday.
    const endOfStep = field === WEEKDAY ? Math.max(from, SATURDAY) : most;
    const to = Number(last ?? (step ? endOfStep : first));
    if (!(least <= from && from <= to && to <= most)) return undefined;
    for (let value = from; value <= to; value += Number(step ?? 1)) values.push(value);
  }
  return values;
}

/** Detects a date such as February 30. If a weekday is given, cron runs on that weekday anyway. */
function isEverDue({ fields, values }: Cron): boolean {
  const [, , days = [], months = []] = values;
  const hasDay = months.some(month => Math.min(...days) <= new Date(LEAP_YEAR, month, 0).getDate());
  const isAnyWeekday = /(^|,)\*(\/1)?(,|$)/.test(fields[4] ?? "");
  return hasDay || !isAnyWeekday;
}

/** Returns a time zone's name with its capitals, or `undefined` if there is no such zone. */
export function zoneNamed(name: string): string | undefined {
  try {
    const { timeZone } = new Intl.DateTimeFormat("en", { timeZone: name }).resolvedOptions();
    // Node.js replaces some names with former ones, which hosts may lack. It also accepts offsets.
    if (timeZone === "UTC" || timeZone.toLowerCase() === name.toLowerCase())
      return /^[A-Z]/.test(timeZone) ? timeZone : undefined;
    return name.includes("/") ? Temporal.Now.zonedDateTimeISO(name).timeZoneId : undefined;
  } catch {
    return undefined;
  }
}
