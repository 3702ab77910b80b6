import * as pulumi from "@pulumi/pulumi";

import { raise, type ValidationError } from "./errors";

/** Reports a validation error. `below` is an optional suffix for the argument's path, such as `[2]` or `.key`. */
export type Report = (reason: string, below?: string) => void;

/**
 * Validates arguments. Plain values are validated immediately and their errors are collected, so that a single
 * exception lists them all before any resource is created. An Output is validated when it resolves, with the same
 * messages.
 */
export class Reader {
  public readonly errors: ValidationError[] = [];

  /** @param errorPrefix - Names the component in error messages, such as `SwarmCluster "prod"`. */
  public constructor(public readonly errorPrefix: string) {}

  /** Records a validation error in a plain value. */
  public addError(path: string, reason: string): void {
    this.errors.push({ path, reason });
  }

  /** Records that a required argument is missing. */
  public addMissing(path: string, reason: string): void {
    this.addError(path, reason);
  }

  /**
   * Returns the argument at `path` exactly as it is written in the config file, such as `012`. Only returns a value if
   * YAML may have converted that text to a number, boolean or date.
   */
  public spellingOf?(path: string): string | undefined;

  /** Returns a function that records validation errors for the argument at `path`. */
  public at(path: string): Report {
    return (reason, below = "") => {
      this.addError(`${path}${below}`, reason);
    };
  }

  /**
   * Validates and converts a value with `parse`: immediately for a plain value, or when an Output resolves.
   *
   * @param path - Property path of the argument, `firewall.sshFrom`.
   * @param parse - Converts the value and reports every validation error. Its result is not used if it reports an
   * error.
   */
  public read<T, R>(
    path: string,
    value: pulumi.Input<T>,
    parse: (value: pulumi.Unwrap<T>, report: Report) => R,
  ): pulumi.Input<R> {
    const validate = (resolved: pulumi.Unwrap<T>, errors: ValidationError[]) =>
      parse(resolved, (reason, below = "") => void errors.push({ path: `${path}${below}`, reason }));
    if (isPlain(value)) return validate(value as pulumi.Unwrap<T>, this.errors);
    return pulumi.output(value).apply((resolved): R => {
      const errors: ValidationError[] = [];
      const result = validate(resolved, errors);
      raise(this.errorPrefix, errors);
      return result;
    });
  }

  /** @throws InvalidArgsError if any validation error has been recorded. */
  public raise(): void {
    raise(this.errorPrefix, this.errors);
  }
}

/** Returns whether a value is known now: no part of it is an Output or a promise. */
export function isPlain(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return true;
  if (pulumi.Output.isInstance(value) || value instanceof Promise) return false;
  return Object.values(value).every(isPlain);
}

/** Applies a function to an input: immediately for a plain value, and through `apply` otherwise. */
export function map<T, R>(value: pulumi.Input<T>, change: (value: pulumi.Unwrap<T>) => R): pulumi.Input<R> {
  return isPlain(value)
    ? change(value as pulumi.Unwrap<T>)
    : pulumi.output(value).apply((resolved): R => change(resolved));
}

/**
 * Validates an argument such as `maintenance`, whose change triggers an action. Its length and characters are restricted,
 * because the value is used in scripts and labels.
 */
export function checkTrigger(text: string, report: Report): string {
  if (!/^[\w.:-]{1,64}$/.test(text))
    report(`"${text}" is not valid: use at most 64 letters, digits, ".", "_", ":" and "-"`);
  return text;
}

/** Reports an error unless the value is `undefined` or a whole number within the inclusive range. */
export function integer(
  value: number | undefined,
  [least, most]: readonly [number, number],
  report: Report,
): void {
  if (value === undefined || (Number.isInteger(value) && value >= least && value <= most)) return;
  report(`is ${value}; expected a whole number from ${least} to ${most}`);
}

/** Returns a parser that accepts only the given enum values. */
export function parseEnum<Word extends string>(values: readonly Word[]) {
  return (word: Word, report: Report): Word => {
    oneOf(word, values, report);
    return word;
  };
}

/** Reports an error unless the value is `undefined` or one of the allowed values. */
export function oneOf(value: string | undefined, values: readonly string[], report: Report): void {
  if (value === undefined || values.includes(value)) return;
  report(`"${value}" is not one of ${values.map(word => `\`${word}\``).join(", ")}`);
}
