/** The kinds of value that the keys of a compose file take. */
import { isNearly } from "../../common/slips";
import { gapsIn, hasGap, UNREADABLE } from "./gaps";
import { below, type Complain, isTree, mapValues, own, treeOf } from "./tree";

/** Checks a value, and returns it with the type that scripts/deploy/model/compose.py has; `undefined` leaves it out. */
export type Shape<T> = (value: unknown, at: string, complain: Complain) => T | undefined;
/** The type of the values that a shape returns. */
export type Shaped<S> = S extends Shape<infer T> ? T : never;

/** Returns the shape of a key that a swarm cannot have. It is left out if its value is one of `harmless`. */
export const refused =
  (reason: string, ...harmless: readonly unknown[]): Shape<never> =>
  (value, at, complain) => {
    if (!harmless.includes(typeof value === "string" ? value.toLowerCase() : value)) complain(at, reason);
    return undefined;
  };
/** The shape of a key that means nothing to a swarm. */
export const dropped: Shape<never> = () => undefined;

const single =
  <T>(pattern: RegExp, what: string, read: (text: string) => T): Shape<T> =>
  (value, at, complain) => {
    if (typeof value === "string" && !hasGap(value) && pattern.test(value)) return read(value);
    const gaps = typeof value === "string" ? gapsIn(value) : [];
    for (const reason of gaps.length > 0 ? gaps : [`takes ${what}`]) complain(at, reason);
    return undefined;
  };

export const text = single(/^/, "a single value", String);
/** Compose takes a leading 0 for an octal number or not, by its quotes. Up to 7 both are the same. */
const WHOLE = String.raw`(0+[0-7]?|[1-9][\d_]{0,18}|0x[\da-fA-F]{1,12}|0o[0-7]{1,16})$`;
const whole = (said: string): number => Number(said.replaceAll("_", ""));
const DECIMAL = String.raw`(\d{1,18}(\.\d{0,18})?|\.\d{1,18})`;
export const integer = single(
  new RegExp(`^(-\\d{1,18}$|${WHOLE})`),
  "a whole number without a leading 0",
  whole,
);
export const count = single(new RegExp(`^${WHOLE}`), "a whole number from 0 on, without a leading 0", whole);
export const port = single(
  /^(|\d{1,4}|[0-5]\d{4}|6[0-4]\d{3}|65[0-4]\d\d|655[0-2]\d|6553[0-5])$/,
  "one port up to 65535; a swarm does not choose one from a range",
  Number,
);
export const fraction = single(new RegExp(`^${DECIMAL}$`), "a number", Number);
export const cpus = single(new RegExp(`^${DECIMAL}$`), "a number of processors, such as `0.5`", String);
export const truth = single(/^(true|yes|y|on|false|no|n|off)$/i, "`true` or `false`", said =>
  /^(t|y|on)/i.test(said),
);
/** The ways to write `false`. */
export const NO = ["false", "no", "n", "off"];
export const duration = single(
  new RegExp(`^(0|(${DECIMAL}([nuµm]?s|m|h)){1,9})$`),
  "a time with its unit, such as `1m30s`",
  String,
);
export const size = single(
  new RegExp(`^${DECIMAL} ?([kmgt](i?b)?|b)?$`, "i"),
  "a size, such as `512m`",
  String,
);
export const restart = single(
  /^(no|false|always|unless-stopped|on-failure(:\d+)?)$/,
  "`no`, `always`, `unless-stopped` or `on-failure`",
  String,
);
export const fileMode = single(/^(0o?)?[0-7]{1,4}$/, "a mode, such as `0440`", said =>
  parseInt(said.replace("o", ""), 8),
);
export const oneOf = (...words: readonly string[]): Shape<string> =>
  single(
    new RegExp(`^(${words.join("|")})$`, "i"),
    `one of ${words.map(word => `\`${word}\``).join(", ")}`,
    said => said.toLowerCase(),
  );

/** The shape of a size that Docker wants in bytes. */
export const bytes: Shape<number> = (value, at, complain) => {
  const said = size(value, at, complain)?.toLowerCase();
  if (said === undefined) return undefined;
  return Math.round(parseFloat(said) * 1024 ** "bkmgt".indexOf(/[kmgt]/.exec(said)?.[0] ?? "b"));
};

export const list =
  <T>(each: Shape<T>): Shape<T[]> =>
  (value, at, complain) =>
    Array.isArray(value)
      ? value.map((item, i) => each(item, `${at}[${i}]`, complain)).filter(item => item !== undefined)
      : refused("takes a list")(value, at, complain);

/** Returns the shape of a list whose items may have had a short form. Each keeps its number, for later faults. */
export const items = <T extends object>(each: Shape<T>): Shape<Partial<T>[]> =>
  list((item, at, complain) => {
    const unreadable = own(treeOf(item), UNREADABLE);
    return (unreadable ? void text(unreadable, at, complain) : each(item, at, complain)) ?? {};
  });

/** Returns the shape of a key that takes a single value, or several. */
export const either =
  <One, Many>(one: Shape<One>, many: Shape<Many>): Shape<One | Many> =>
  (value, at, complain) =>
    (typeof value === "string" ? one : many)(value, at, complain);

/** Returns the shape of values that have names of the user's choice. */
export const named =
  <T>(
    each: (value: unknown, at: string, complain: Complain, name: string) => T | undefined,
    what = "keys with their values",
  ): Shape<Record<string, T>> =>
  (value, at, complain) => {
    if (!isTree(value) && value !== null) {
      refused(`takes ${what}`)(value, at, complain);
      return;
    }
    const read = mapValues(treeOf(value), (one, name) => {
      const reasons = name === "" || name === "__proto__" ? [`cannot have the key "${name}"`] : gapsIn(name);
      for (const reason of reasons) complain(name === "__proto__" ? below(at, name) : at, reason);
      return reasons.length > 0 ? undefined : each(one, below(at, name), complain, name);
    });
    return Object.fromEntries(Object.entries(read).filter(([, one]) => one !== undefined)) as Record<
      string,
      T
    >;
  };

/** Returns the shape of a value that has these keys. Empty keys and other extensions are left out. */
export function keys<Table extends Record<string, Shape<unknown>>>(
  table: Table,
  what?: string,
): Shape<{ [Key in keyof Table]?: Shaped<Table[Key]> }> {
  return named((value, at, complain, key) => {
    if (value === null || value === undefined) return undefined;
    const shape = own(table, key);
    if (shape) return shape(value, at, complain);
    if (key.startsWith("x-")) return undefined;
    const meant = Object.keys(table).find(known => isNearly(key, known));
    complain(at, `is not a key that a swarm knows; ${meant ? `did you mean ${meant}?` : "remove it"}`);
    return undefined;
  }, what) as Shape<{ [Key in keyof Table]?: Shaped<Table[Key]> }>;
}

/** Returns a table of keys that all have the same shape. */
export const all = <T, Key extends string>(shape: Shape<T>, ...which: readonly Key[]) =>
  Object.fromEntries(which.map(key => [key, shape])) as Record<Key, Shape<T>>;
