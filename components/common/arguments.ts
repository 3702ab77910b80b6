/**
 * Normalizes and type-checks a component's arguments, which may come from a program in any language that Pulumi
 * supports.
 */
import * as pulumi from "@pulumi/pulumi";

import type { Argument, Table } from "./kinds";
import { log } from "./log";
import { Reader } from "./reader";
import { isMissing, Reading } from "./reading";
import { describeYamlChange } from "./yaml-changes";

/**
 * Returns the arguments with every value normalized: strings are trimmed, `"3"` becomes a number, and a single value
 * becomes a list where a list is expected.
 *
 * Reports missing arguments, values of the wrong type, and misspelt keys. A typo must be an error: if `wrokers` were
 * ignored, `pulumi up` would delete the workers. Other unknown keys are passed to `ignore`, because the arguments may
 * be part of a larger object.
 *
 * @throws InvalidArgsError if an argument is missing or has the wrong type, because no further validation is possible
 * then.
 */
export function readArguments<Args extends object>(
  reader: Reader,
  given: Args,
  table: Table,
  ignore: (path: string, validKeys: readonly string[]) => void = () => undefined,
): Args {
  const reading = new InputReading(reader, ignore);
  const normalized = reading.keys(given, table, "");
  if (!reading.isValid) reader.raise();
  return normalized as Args;
}

/** Warns of the keys that {@link readArguments} has passed to `ignore`. */
export function warnOfUnknownKeys(paths: readonly string[], component: pulumi.Resource): void {
  for (const path of paths)
    void log.warn(`${path} is not an argument, so it is ignored. Remove it, or correct its name`, component);
}

const isUnresolved = (value: unknown): value is pulumi.Output<unknown> | Promise<unknown> =>
  pulumi.Output.isInstance(value) || value instanceof Promise;

/** The reading of a Pulumi program, which also gets Outputs, and may know how a value is written in its file. */
class InputReading extends Reading {
  public constructor(
    private readonly reader: Reader,
    ignore: (path: string, known: readonly string[]) => void,
  ) {
    super((path, reason) => reader.addError(path, reason), ignore);
  }

  protected override reportMissing(path: string, reason: string): void {
    this.reader.addMissing(path, reason);
  }

  /** Normalizes one value. For an Output, validation errors are thrown later, when the Output resolves. */
  protected override value(given: unknown, argument: Argument, path: string): unknown {
    if (!isUnresolved(given)) return super.value(given, argument, path);
    if (argument.acceptsOutput)
      return (pulumi.output(given) as pulumi.Output<unknown>).apply(resolved => {
        const reader = new Reader(this.reader.errorPrefix);
        if (isMissing(resolved) && argument.required !== undefined)
          reader.addError(path, `is an Output without a value; ${argument.required}`);

        const normalized = isMissing(resolved)
          ? undefined
          : new InputReading(reader, this.ignore).plain(resolved, argument, path);
        reader.raise();
        return normalized;
      });
    this.addError(
      path,
      "is the output of another resource, but this argument decides which resources are created, so it must be a plain value",
    );
    return undefined;
  }

  /** Reports an error if YAML may have changed what the user wrote. */
  protected override checkSpelling(given: unknown, text: string, path: string): void {
    const reason = describeYamlChange(this.reader.spellingOf?.(path), given, text);
    if (reason) this.addError(path, reason);
  }
}
