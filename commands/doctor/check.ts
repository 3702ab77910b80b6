/** The result of one check. */
export interface Check {
  /** The finding, as a part of a sentence. */
  readonly what: string;
  /** The remedy, as a sentence. Missing if all is well. */
  readonly todo?: string;
}

/** Formats checks with one line for each. Below a check that failed, another line says what helps. */
export function checksText(checks: readonly Check[]): string {
  return checks
    .map(({ what, todo }) =>
      todo === undefined ? `ok     ${what}\n` : `WRONG  ${what}\n         ${todo}.\n`,
    )
    .join("");
}
