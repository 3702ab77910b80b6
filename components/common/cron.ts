/** Validates cron expressions. scripts/model/cron.py computes a job's due times. */

const FIELDS = [
  ["minute", 0, 59],
  ["hour", 0, 23],
  ["day of the month", 1, 31],
  ["month", 1, 12],
  ["day of the week", 0, 7],
] as const;
const LEAP_YEAR = 2024;

/** Returns what is wrong with a cron expression, if anything is. */
export function cronError(cron: string): string | undefined {
  const fields = cron.trim().split(/\s+/);
  if (fields.length !== FIELDS.length) return `"${cron}" does not have five fields, as "0 3 * * *" has`;

  const values = cronValues(fields);
  for (const [i, [name, least, most]] of FIELDS.entries())
    if (!values[i])
      return `its ${name}, "${fields[i]}", must be \`*\` or numbers from ${least} to ${most}, with lists, ranges and steps`;

  // Detect a date such as February 30. If a weekday is given, cron runs on that weekday anyway.
  const [, , days = [], months = []] = values;
  const hasDay = months.some(month => Math.min(...days) <= new Date(LEAP_YEAR, month, 0).getDate());
  const isAnyWeekday = /(^|,)\*(\/1)?(,|$)/.test(fields[4] ?? "");
  return hasDay || !isAnyWeekday
    ? undefined
    : "is never due, because the given day does not exist in the given months";
}

/** Returns the numbers that each of the five fields matches, or `undefined` for an invalid field. */
export function cronValues(fields: readonly string[]): (number[] | undefined)[] {
  return FIELDS.map(([, least, most], i) => valuesOf(fields[i] ?? "", least, most));
}

/** Returns the numbers that a cron field matches, or `undefined` if the field is invalid or out of range. */
function valuesOf(field: string, least: number, most: number): number[] | undefined {
  const values = [];
  for (const part of field.split(",")) {
    // Each part is `FIRST[-LAST][/STEP]`, and `*` stands for the whole range.
    const [, first, last, step] =
      /^(\d+)(?:-(\d+))?(?:\/0*([1-9]\d*))?$/.exec(part.replace(/^\*(?=\/|$)/, `${least}-${most}`)) ?? [];
    const from = Number(first);
    const to = Number(last ?? (step ? most : first));
    if (!(least <= from && from <= to && to <= most)) return undefined;
    for (let value = from; value <= to; value += Number(step ?? 1)) values.push(value);
  }
  return values;
}

/** Returns a time zone's name with its capitals, or `undefined` if there is no such zone. */
export function zoneNamed(name: string): string | undefined {
  try {
    const { timeZone } = new Intl.DateTimeFormat("en", { timeZone: name }).resolvedOptions();
    // Node.js replaces some names with former ones, which hosts may lack. It also accepts offsets.
    if (timeZone === "UTC" || timeZone.toLowerCase() === name.toLowerCase())
      return /^[A-Z]/.test(timeZone) ? timeZone : undefined;
    return name.includes("/") ? name : undefined;
  } catch {
    return undefined;
  }
}
