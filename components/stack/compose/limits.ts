/** The limits of a stack's files, which docs/compose.md states. Anchors, variables and includes can make much of little. */

export const KIB = 1024;
export const MIB = 1024 * KIB;

/** The largest compose file or env file. */
export const MOST_FILE_BYTES = 5 * MIB;
/** The longest value, once its variables are filled in. */
export const MOST_VALUE_BYTES = MIB;
/** The most levels of keys, of variables in defaults, and of includes. */
export const MOST_DEPTH = 50;
const MOST_VALUES = 500_000;
const MOST_BYTES = 50 * MIB;

/** Ends the reading of a stack. Its message is the reason of a fault. */
export class TooLarge extends Error {}

/** Counts all that the files of one stack amount to. */
export class Budget {
  private values = 0;
  private bytes = 0;

  /** @throws TooLarge past a limit. */
  public spend(values: number, bytes = 0): void {
    this.values += values;
    this.bytes += bytes;
    if (this.values > MOST_VALUES || this.bytes > MOST_BYTES)
      throw new TooLarge(
        `the stack has more than ${MOST_VALUES} values or ${MOST_BYTES / MIB} MiB, with all that its anchors, variables and files stand for; split it`,
      );
  }

  /** Counts a value with all its parts, and returns it. */
  public count<T>(value: T): T {
    this.spend(1, typeof value === "string" ? value.length : 0);
    if (typeof value === "object" && value !== null)
      for (const part of Object.values(value)) this.count(part);
    return value;
  }
}
