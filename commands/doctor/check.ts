import type { Check } from "../../components/account/checks";

/** Formats checks with one line for each. Below a check that failed, another line says what helps. */
export function checksText(checks: readonly Check[]): string {
  return checks
    .map(({ what, todo, isWarning }) =>
      todo === undefined
        ? `ok     ${what}\n`
        : `${isWarning ? "check" : "WRONG"}  ${what}\n         ${todo}.\n`,
    )
    .join("");
}
