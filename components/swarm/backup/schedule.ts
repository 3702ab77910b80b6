/** Reads the `schedule` of all kinds of backup. Their timers need systemd's format, so cron expressions are translated. */
import { expandMacro, parseCron, WEEKDAYS } from "../../common/cron";
import type { Report } from "../../common/reader";

/** Matches no systemd expression: those have at most four parts, and none of them is a bare number or `*`. */
const CRON = /^[\d*,/]+(\s|$)|^(\S+\s+){4}\S/;
const ADVICE =
  "Write a cron expression such as `30 3 * * *`, or systemd's `OnCalendar` format, such as `daily` or `03:30 Europe/Berlin`";

/**
 * Returns a schedule in systemd's `OnCalendar` format. The nodes validate a schedule that already has that
 * format.
 */
export function readSchedule(written: string, report: Report): string {
  const text = expandMacro(written);
  if (CRON.test(text)) return cronToOnCalendar(text, report);
  if (!/^([\w*:,./~+ -]+|@\d+)$/.test(text)) report(`"${text}" is not a schedule. ${ADVICE}`);
  return text;
}

/** Translates a cron expression to systemd's `OnCalendar` format, or reports why that is impossible. */
function cronToOnCalendar(text: string, report: Report): string {
  const cron = parseCron(text);
  if ("error" in cron) {
    report(`${cron.error}. ${ADVICE}`);
    return text;
  }

  // Expand each field to a comma-separated list. systemd needs names for the weekdays, which are field 4.
  const [minute, hour, day, month, weekday] = cron.values.map((numbers, i) => {
    const spelled = numbers.map(n => (i === 4 ? WEEKDAYS[n % 7] : String(n).padStart(2, "0")));
    return ["*", "*/1"].includes(cron.fields[i] ?? "") ? "*" : [...new Set(spelled)].join(",");
  });

  const byDate = `*-${month}-${day} ${hour}:${minute}:00`;
  if (weekday === "*") return byDate;

  if (day !== "*")
    report(
      `"${text}" has both a day of the month and a day of the week. Cron would run on the days that match either field, but a systemd timer cannot do that. Set one of the two fields to \`*\`, or write \`${weekday} ${byDate}\` for the days that match both fields`,
    );

  return `${weekday} ${byDate}`;
}
