/** Validators, called shapes, for the kinds of value in a compose file. */
import { isTypoOf } from "../../../common/typos";
import { hasErrorMarker, reportMarkers, UNREADABLE } from "./error-markers";
import { type AddError, below, getOwnProperty, isTree, mapValues, treeOf } from "./tree";

/**
 * Validates a value, and converts it to the type that nodes-program/src/deploy/model/compose.py expects. Returning `undefined` omits
 * the key.
 */
export type Shape<T> = (value: unknown, at: string, addError: AddError) => T | undefined;
/** The type that a validator returns. */
export type Shaped<S> = S extends Shape<infer T> ? T : never;

/**
 * Returns a validator for a key that Swarm does not support. The validator reports an error, unless the value is listed
 * in `harmless`; in that case it silently drops the key.
 */
export const refused =
  (reason: string, ...harmless: readonly unknown[]): Shape<never> =>
  (value, at, addError) => {
    if (!harmless.includes(typeof value === "string" ? value.toLowerCase() : value)) addError(at, reason);
    return undefined;
  };
/** A validator that silently drops a key that means nothing to Swarm. */
export const dropped: Shape<never> = () => undefined;

/**
 * Returns a validator for a string that must match `pattern`, and that `convert` then converts.
 * @param expected - Completes the error message "must be ...".
 */
const scalar =
  <T>(pattern: RegExp, expected: string, convert: (text: string) => T): Shape<T> =>
  (value, at, addError) => {
    if (typeof value === "string" && !hasErrorMarker(value) && pattern.test(value)) return convert(value);
    if (typeof value === "string" && hasErrorMarker(value)) reportMarkers(value, at, addError);
    else addError(at, `must be ${expected}`);
    return undefined;
  };

export const string = scalar(/^/, "a single value", String);
/**
 * Matches integers. A leading 0 is allowed only for 00 to 07. A number such as 010 is rejected as ambiguous, because
 * Compose reads it as 8 without quotes and as 10 with quotes.
 */
const INTEGER = String.raw`(0+[0-7]?|[1-9][\d_]{0,18}|0x[\da-fA-F]{1,12}|0o[0-7]{1,16})$`;
const parseInteger = (written: string): number => Number(written.replaceAll("_", ""));
const DECIMAL = String.raw`(\d{1,18}(\.\d{0,18})?|\.\d{1,18})`;
export const integer = scalar(
  new RegExp(`^(-\\d{1,18}$|${INTEGER})`),
  "an integer without a leading 0",
  parseInteger,
);
export const count = scalar(
  new RegExp(`^${INTEGER}`),
  "a non-negative integer without a leading 0",
  parseInteger,
);
export const port = scalar(
  /^(|\d{1,4}|[0-5]\d{4}|6[0-4]\d{3}|65[0-4]\d\d|655[0-2]\d|6553[0-5])$/,
  "a single port up to 65535; Swarm cannot choose one from a range",
  Number,
);
export const fraction = scalar(new RegExp(`^${DECIMAL}$`), "a number", Number);
export const cpus = scalar(new RegExp(`^${DECIMAL}$`), "a number of CPUs, such as `0.5`", String);
export const boolean = scalar(/^(true|yes|y|on|false|no|n|off)$/i, "`true` or `false`", written =>
  /^(t|y|on)/i.test(written),
);
/** The spellings of `false` that Compose accepts. */
export const NO = ["false", "no", "n", "off"];
export const duration = scalar(
  new RegExp(`^(0|(${DECIMAL}([nuµm]?s|m|h)){1,9})$`),
  "a duration with a unit, such as `1m30s`",
  String,
);
export const size = scalar(
  new RegExp(`^${DECIMAL} ?([kmgt](i?b)?|b)?$`, "i"),
  "a size, such as `512m`",
  String,
);
export const restart = scalar(
  /^(no|false|always|unless-stopped|on-failure(:\d+)?)$/,
  "`no`, `always`, `unless-stopped` or `on-failure`",
  String,
);
export const fileMode = scalar(/^(0o?)?[0-7]{1,4}$/, "a file mode, such as `0440`", written =>
  parseInt(written.replace("o", ""), 8),
);
/** Returns a validator that accepts one of the words in any case, and converts it to lower case. */
export const oneOf = (...words: readonly string[]): Shape<string> =>
  scalar(
    new RegExp(`^(${words.join("|")})$`, "i"),
    `one of ${words.map(word => `\`${word}\``).join(", ")}`,
    written => written.toLowerCase(),
  );

/** Validates a size such as `512m`, and converts it to bytes. */
export const bytes: Shape<number> = (value, at, addError) => {
  const written = size(value, at, addError)?.toLowerCase();
  if (written === undefined) return undefined;
  return Math.round(parseFloat(written) * 1024 ** "bkmgt".indexOf(/[kmgt]/.exec(written)?.[0] ?? "b"));
};

/** Returns a validator for a list. Items that `validateItem` rejects are left out. */
export const list =
  <T>(validateItem: Shape<T>): Shape<T[]> =>
  (value, at, addError) =>
    Array.isArray(value)
      ? value.map((item, i) => validateItem(item, `${at}[${i}]`, addError)).filter(item => item !== undefined)
      : refused("must be a list")(value, at, addError);

/**
 * Returns a validator for a list whose items may have been expanded from short syntax. An invalid item is replaced by
 * `{}` instead of being removed, so that error messages show the right index for the items after it.
 */
export const items = <T extends object>(each: Shape<T>): Shape<Partial<T>[]> =>
  list((item, at, addError) => {
    const unreadable = getOwnProperty(treeOf(item), UNREADABLE);
    return (unreadable ? void string(unreadable, at, addError) : each(item, at, addError)) ?? {};
  });

/** Returns a validator that uses `single` for a string, and `many` for a list or a mapping. */
export const either =
  <Single, Many>(single: Shape<Single>, many: Shape<Many>): Shape<Single | Many> =>
  (value, at, addError) =>
    (typeof value === "string" ? single : many)(value, at, addError);

/** Returns a validator for a mapping whose keys are chosen by the user. */
export const named =
  <T>(
    validateEntry: (value: unknown, at: string, addError: AddError, name: string) => T | undefined,
    expected = "a mapping of keys to values",
  ): Shape<Record<string, T>> =>
  (value, at, addError) => {
    if (!isTree(value) && value !== null) {
      refused(`must be ${expected}`)(value, at, addError);
      return;
    }

    const validated = mapValues(treeOf(value), (entry, name) => {
      if (name === "" || name === "__proto__")
        addError(name ? below(at, name) : at, `cannot have the key "${name}"`);
      else if (hasErrorMarker(name)) reportMarkers(name, at, addError);
      else return validateEntry(entry, below(at, name), addError, name);
      return undefined;
    });

    return Object.fromEntries(Object.entries(validated).filter(([, entry]) => entry !== undefined)) as Record<
      string,
      T
    >;
  };

/** Returns a validator for a mapping with the keys in `table`. Null values and unknown `x-` extensions are dropped. */
export function keys<Table extends Record<string, Shape<unknown>>>(
  table: Table,
  expected?: string,
): Shape<{ [Key in keyof Table]?: Shaped<Table[Key]> }> {
  return named((value, at, addError, key) => {
    if (value === null || value === undefined) return undefined;

    const shape = getOwnProperty(table, key);
    if (shape) return shape(value, at, addError);
    if (key.startsWith("x-")) return undefined;
    const suggestion = intendedKey(key, Object.keys(table));
    addError(at, `is not a known key; ${suggestion ? `did you mean ${suggestion}?` : "remove it"}`);
    return undefined;
  }, expected) as Shape<{ [Key in keyof Table]?: Shaped<Table[Key]> }>;
}

/** Returns the key that an unknown key was probably meant to be. */
function intendedKey(key: string, validKeys: readonly string[]): string | undefined {
  const similarKeys = validKeys.filter(validKey => isTypoOf(key, validKey));
  // `x_ports` is similar to both `ports` and `x-ports`.
  const extension = /^x/i.test(key) ? similarKeys.find(validKey => validKey.startsWith("x-")) : undefined;
  return extension ?? (/^x[_-]/i.test(key) ? `x-${key.slice(2)}` : similarKeys[0]);
}

/** Returns a table that assigns the same validator to each of the given keys. */
export const all = <T, Key extends string>(shape: Shape<T>, ...which: readonly Key[]) =>
  Object.fromEntries(which.map(key => [key, shape])) as Record<Key, Shape<T>>;
