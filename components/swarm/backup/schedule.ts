/** Reads the `schedule` of all kinds of backup. Their timers need systemd's format, so cron expressions are translated. */
import { cronError, cronValues } from "../../common/cron";
import type { Report } from "../../common/reader";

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
const WEEKDAYS = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];
const MONTHS = ["", "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
/** Matches no systemd expression: those have at most four parts, and none of them is a bare number or `*`. */
const CRON = /^[\d*,/]+(\s|$)|^(\S+\s+){4}\S/;
const ADVICE =
  "Write a cron expression such as `30 3 * * *`, or systemd's `OnCalendar` format, such as `daily` or `03:30 Europe/Berlin`";

/**
 * Returns a schedule in systemd's `OnCalendar` format. The nodes validate a schedule that already has that
 * format.
 */
export function readSchedule(written: string, report: Report): string {
  const text = MACROS[written.trim().toLowerCase()] ?? written.trim();
  if (CRON.test(text)) return cronToOnCalendar(text, report);
  if (!/^([\w*:,./~+ -]+|@\d+)$/.test(text)) report(`"${text}" is not a schedule. ${ADVICE}`);
  return text;
}

/** Translates a cron expression to systemd's `OnCalendar` format, or reports why that is impossible. */
function cronToOnCalendar(text: string, report: Report): string {
  const fields = text.split(/\s+/).map(namesToNumbers);
  const error = cronError(fields.length === 5 ? fields.join(" ") : text);
  if (error) {
    report(`${error}. ${ADVICE}`);
    return text;
  }

  // Expand each field to a comma-separated list. systemd needs names for the weekdays, which are field 4.
  const values = cronValues(fields);
  const [minute, hour, day, month, weekday] = values.map((numbers = [], i) => {
    const spelled = numbers.map(n => (i === 4 ? WEEKDAYS[n % 7] : String(n).padStart(2, "0")));
    return fields[i] === "*" ? "*" : [...new Set(spelled)].join(",");
  });

  const byDate = `*-${month}-${day} ${hour}:${minute}:00`;
  if (weekday === "*") return byDate;

  if (day !== "*")
    report(
      `"${text}" has both a day of the month and a day of the week. Cron would run on the days that match either field, but a systemd timer cannot do that. Set one of the two fields to \`*\`, or write \`${weekday} ${byDate}\` for the days that match both fields`,
    );

  return `${weekday} ${byDate}`;
}

/**
 * Replaces the names of months and weekdays in a cron field with their numbers.
 *
 * @param position - The field's index in the expression: 3 is the month, and 4 is the day of the week.
 */
function namesToNumbers(field: string, position: number): string {
  if (field === "*/1") return "*";
  if (position < 3) return field;

  const names = position === 3 ? MONTHS : WEEKDAYS;
  const numbered = field.replaceAll(/\w+/g, word => {
    const index = names.findIndex(name => name.toLowerCase() === word.toLowerCase());
    return index < 0 ? word : String(index);
  });
  if (position === 3) return numbered;

  // Sunday is 7 at the end of a range. A step without an end stops on Saturday, as it does for a job.
  return numbered.replaceAll(/([1-6])-0\b/g, "$1-7").replaceAll(/(?<=^|,)([0-6])\//g, "$1-6/");
}
