/**
 * Size limits for a stack's files, as listed in docs/limits.md. They are needed because YAML anchors, variables and
 * `include` can expand a small file enormously.
 */

export const KIB = 1024;
export const MIB = 1024 * KIB;

/** The maximum size of a compose file or an env file. */
export const MAX_FILE_BYTES = 5 * MIB;
/** The maximum size of one value after variable interpolation. */
export const MAX_VALUE_BYTES = MIB;
/** The maximum nesting depth of keys, of variables inside default values, and of includes. */
export const MAX_DEPTH = 50;
const MAX_VALUES = 500_000;
const MAX_BYTES = 50 * MIB;

/** Aborts reading a stack that exceeds a limit. The message is reported as a validation error. */
export class TooLarge extends Error {}

/** Tracks the number of values and bytes in one stack's files after expansion, and enforces the limit on each total. */
export class Budget {
  private values = 0;
  private bytes = 0;

  /** Adds to the totals. @throws TooLarge if a total exceeds its limit. */
  public spend(values: number, bytes = 0): void {
    this.values += values;
    this.bytes += bytes;
    if (this.values > MAX_VALUES || this.bytes > MAX_BYTES)
      throw new TooLarge(
        `the stack has more than ${MAX_VALUES} values or ${MAX_BYTES / MIB} MiB after expanding its anchors, variables and files; split it into several stacks`,
      );
  }

  /** Adds a value and everything nested in it to the totals, and returns the value. */
  public count<T>(value: T): T {
    this.spend(1, typeof value === "string" ? value.length : 0);
    if (typeof value === "object" && value !== null)
      for (const part of Object.values(value)) this.count(part);
    return value;
  }
}
