/** Normalizes and type-checks plain values by their tables. The CLI uses this file too, so it must not load Pulumi's SDK. */
import { type Argument, required, type Table } from "./kinds";
import { isTypoOf, SYNONYMS } from "./typos";

export const isMissing = (value: unknown): value is undefined | null => value === undefined || value === null;
const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);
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

/**
 * One pass over the arguments, which normalizes each value and reports errors with the value's property path. The result
 * lacks the values that have the wrong type.
 */
export class Reading {
  /** Whether all required arguments are present and every value has the right type. */
  public isValid = true;

  public constructor(
    private readonly report: (path: string, reason: string) => void,
    protected readonly ignore: (path: string, known: readonly string[]) => void,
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
        this.report(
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
      if (!misspelt.has(key)) this.reportMissing(childPath(path, key), `is missing; ${hint}`);
    }
    return Object.fromEntries(normalized.filter(([, value]) => value !== undefined));
  }

  protected reportMissing(path: string, reason: string): void {
    this.report(path, reason);
  }

  /** Normalizes one value, which must not be missing. */
  protected value(given: unknown, argument: Argument, path: string): unknown {
    if (!isMissing(given)) return this.plain(given, argument, path);
    this.addError(path, "has no value; remove it from the list");
    return undefined;
  }

  /** Converts a value that is not an Output to the argument's type. Reports an error if that is impossible. */
  protected plain(given: unknown, argument: Argument, path: string): unknown {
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
          items
            ?.map((item, i) => this.value(item, required(each, "remove it from the list"), `${path}[${i}]`))
            .filter(item => item !== undefined),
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
      entries
        .map(([name, value]) => [name, this.value(value, each, childPath(path, name))] as const)
        .filter(([, value]) => value !== undefined),
    );
  }

  /** Converts a value to a normalized string. */
  private string(given: unknown, { normalize, isExact }: Argument, path: string): string | undefined {
    const text = String(given);
    if (typeof given === "object") {
      this.addError(path, "has several values; expected a single string");
      return undefined;
    }

    // Multi-line values, such as SSH keys and scripts, are not trimmed: they need their final line break.
    const trimmed = text.includes("\n") || isExact ? text : text.trim().replace(MIDNIGHT, "$1");
    this.checkSpelling?.(given, trimmed, path);
    return normalize ? normalize(trimmed) : trimmed;
  }

  /** Reports an error if `text`, which was converted from `given`, may not be what the user wrote. */
  protected checkSpelling?(given: unknown, text: string, path: string): void;

  protected addError(path: string, reason: string): void {
    this.isValid = false;
    this.report(path, reason);
  }
}

/** Formats a value of the wrong type for an error message. The items of a list are not shown, as they may be secret. */
function describeValue(value: unknown): string {
  if (Array.isArray(value)) return "a list";
  return typeof value === "string" ? `"${value}"` : String(value);
}
