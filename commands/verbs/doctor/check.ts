import type { Check } from "../../../components/account/checks";

/** Formats one line per check. A failed check gets a second line with the fix. */
export function checksText(checks: readonly Check[]): string {
  return checks
    .map(({ what, todo, isWarning }) =>
      todo === undefined
        ? `ok     ${what}\n`
        : `${isWarning ? "check" : "WRONG"}  ${what}\n         ${todo}.\n`,
    )
    .join("");
}
