/**
 * Normalizes and type-checks a component's arguments, which may come from a program in any language that Pulumi
 * supports.
 */
import * as pulumi from "@pulumi/pulumi";

import { type Argument, required, type Table } from "./kinds";
import { log } from "./log";
import { Reader } from "./reader";
import { isTypoOf, SYNONYMS } from "./typos";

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
  const reading = new Reading(reader, ignore);
  const normalized = reading.keys(given, table, "");
  if (!reading.isValid) reader.raise();
  return normalized as Args;
}

/** Warns of the keys that {@link readArguments} has passed to `ignore`. */
export function warnOfUnknownKeys(paths: readonly string[], component: pulumi.Resource): void {
  for (const path of paths)
    void log.warn(`${path} is not an argument, so it is ignored. Remove it, or correct its name`, component);
}

const isMissing = (value: unknown): value is undefined | null => value === undefined || value === null;
const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const isUnresolved = (value: unknown): value is pulumi.Output<unknown> | Promise<unknown> =>
  pulumi.Output.isInstance(value) || value instanceof Promise;
const childPath = (path: string, key: string): string => (path === "" ? key : `${path}.${key}`);

const BOOLEANS: Readonly<Record<string, boolean>> = {
  true: true,
  yes: true,
  on: true,
  false: false,
  no: false,
  off: false,
};
/** Matches an unquoted date after YAML has converted it to a timestamp at midnight. */
const MIDNIGHT = /^(\d{4}-\d\d-\d\d)(T00:00:00Z| 00:00:00 \+0000 UTC)$/;

/** One pass over the arguments, which normalizes each value and reports errors with the value's property path. */
class Reading {
  /** Whether all required arguments are present and every value has the right type. */
  public isValid = true;

  public constructor(
    private readonly reader: Reader,
    private readonly ignore: (path: string, known: readonly string[]) => void,
  ) {}

  /**
   * Normalizes an object's values by their declarations in `table`. Reports misspelt keys and missing
   * required keys.
   */
  public keys(given: object, table: Table, path: string): object {
    const entries = Object.entries(given).filter(([, value]) => !isMissing(value));
    const absent = Object.keys(table).filter(key => !entries.some(([name]) => name === key));
    const misspelt = new Set<string>();
    const normalized = entries.flatMap(([key, value]) => {
      const argument = table[key];
      if (argument) return [[key, this.value(value, argument, childPath(path, key))] as const];

      const intendedKey = absent.find(candidate => isTypoOf(key, candidate));
      if (intendedKey === undefined) this.ignore(childPath(path, key), Object.keys(table));
      else {
        this.reader.addError(
          childPath(path, key),
          `is not an argument; did you mean ${SYNONYMS.get(key) ?? intendedKey}?`,
        );
        misspelt.add(intendedKey);
      }
      return [];
    });

    for (const key of absent) {
      const hint = table[key]?.required;
      if (hint === undefined) continue;
      this.isValid = false;
      if (!misspelt.has(key)) this.reader.addError(childPath(path, key), `is missing; ${hint}`);
    }
    return Object.fromEntries(normalized);
  }

  /** Normalizes one value. For an Output, validation errors are thrown later, when the Output resolves. */
  private value(given: unknown, argument: Argument, path: string): unknown {
    if (isMissing(given)) {
      this.addError(path, "has no value; remove it from the list");
      return undefined;
    }
    if (!isUnresolved(given)) return this.plain(given, argument, path);
    if (argument.acceptsOutput)
      return (pulumi.output(given) as pulumi.Output<unknown>).apply(resolved => {
        const reader = new Reader(this.reader.errorPrefix);
        if (isMissing(resolved) && argument.required !== undefined)
          reader.addError(path, `is an Output without a value; ${argument.required}`);

        const normalized = isMissing(resolved)
          ? undefined
          : new Reading(reader, this.ignore).plain(resolved, argument, path);
        reader.raise();
        return normalized;
      });
    this.addError(
      path,
      "is the output of another resource, but this argument decides which resources are created, so it must be a plain value",
    );
    return undefined;
  }

  /** Converts a value that is not an Output to the argument's type. Reports an error if that is impossible. */
  private plain(given: unknown, argument: Argument, path: string): unknown {
    const { kind, each = argument, keys = {}, values = [], hint } = argument;
    const orReport = (value: unknown, expected: string): unknown => {
      const actual = isObject(given) ? "" : `is ${describeValue(given)}; `;
      if (value === undefined) this.addError(path, `${actual}${hint ?? `expected ${expected}`}`);
      return value;
    };
    const text = isObject(given) ? undefined : String(given).trim();
    switch (kind) {
      case "anything":
        return given;
      case "string":
        return this.string(given, argument, path);
      case "number":
        return orReport(
          text !== undefined && /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : undefined,
          "a number",
        );
      case "boolean":
        return orReport(BOOLEANS[text?.toLowerCase() ?? ""], "`true` or `false`");
      case "enum": {
        // YAML may have converted an enum value such as `on` to a boolean.
        const spelled = typeof given === "boolean" ? (given ? "on" : "off") : text?.toLowerCase();
        return orReport(
          values.find(allowed => allowed.toLowerCase() === spelled),
          `one of ${values.map(allowed => `\`${allowed}\``).join(", ")}`,
        );
      }
      case "list": {
        const items = isObject(given)
          ? undefined
          : Array.isArray(given)
            ? (given as unknown[])
            : text?.split(",").filter(item => item !== "");

        return orReport(
          items?.map((item, i) =>
            this.value(item, required(each, "remove it from the list"), `${path}[${i}]`),
          ),
          "a list",
        );
      }
      case "names": {
        const isValidMap = isObject(given) && (each.kind !== "keys" || Object.values(given).every(isObject));
        return orReport(isValidMap ? this.named(given, each, path) : undefined, "a map from names to values");
      }
      case "keys":
        return orReport(
          isObject(given) ? this.keys(given, keys, path) : undefined,
          "an object with keys and values",
        );
    }
  }

  /** Normalizes each value of a map to the type `each`, and drops the entries without a value. */
  private named(given: Readonly<Record<string, unknown>>, each: Argument, path: string): object {
    const entries = Object.entries(given).filter(([, value]) => !isMissing(value));
    return Object.fromEntries(
      entries.map(([name, value]) => [name, this.value(value, each, childPath(path, name))]),
    );
  }

  /** Converts a value to a normalized string. Reports an error if YAML may have changed what the user wrote. */
  private string(given: unknown, { normalize: form, isExact }: Argument, path: string): string {
    const text = String(given);
    // Multi-line values, such as SSH keys and scripts, are not trimmed: they need their final line break.
    const trimmed = text.includes("\n") || isExact ? text : text.trim().replace(MIDNIGHT, "$1");
    const spelling = this.reader.spellingOf?.(path);
    if (typeof given === "object") this.addError(path, "has several values; expected a single string");
    else if (spelling !== undefined && isChangedByYaml(spelling, given, trimmed))
      this.addError(
        path,
        `is written as ${spelling}, which YAML reads as ${trimmed}. Put it in quotes: "${spelling}" for what you wrote, or "${trimmed}" to keep what earlier deployments have used`,
      );
    // An unquoted number may have lost digits: YAML rounds very large numbers, and reads version 1.10 as 1.1.
    else if (typeof given === "number" && !Number.isSafeInteger(given) && spelling !== text)
      this.addError(
        path,
        `is ${given}, which may not be what was written, because YAML converts unquoted numbers: put it in quotes`,
      );
    return form ? form(trimmed) : trimmed;
  }

  private addError(path: string, reason: string): void {
    this.isValid = false;
    this.reader.addError(path, reason);
  }
}

/**
 * Returns whether YAML changed a value while parsing it, for example by reading `012` as 10. Always returns false for
 * text such as `12` or `true`, which YAML never changes: if the file says `12` but the value is 13, the value came from
 * another file (`--config-file`), and is not an error.
 */
function isChangedByYaml(spelling: string, given: unknown, read: string): boolean {
  const isPreservedByYaml =
    String(Number(spelling)) === spelling || spelling === "true" || spelling === "false";
  const looksConverted =
    typeof given !== "string" || /^([-+.\de]+|true|false|\d{4}-\d\d-\d\d[T ].*)$/.test(given);
  return spelling !== read && !isPreservedByYaml && looksConverted;
}

/** Formats a value of the wrong type for an error message. The items of a list are not shown, as they may be secret. */
function describeValue(value: unknown): string {
  if (Array.isArray(value)) return "a list";
  return typeof value === "string" ? `"${value}"` : String(value);
}
