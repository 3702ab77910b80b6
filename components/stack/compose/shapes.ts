/** The kinds of value that the keys of a compose file take. */
import { isNearly } from "../../common/slips";
import { below, type Complain, isTree, mapValues, treeOf } from "./tree";

/** Checks a value, and returns it with the type that `docker stack deploy` wants; `undefined` leaves it out. */
export type Shape<T> = (value: unknown, at: string, complain: Complain) => T | undefined;
/** The type of the values that a shape returns. */
export type Shaped<S> = S extends Shape<infer T> ? T : never;

/** Returns the shape of a key that a swarm cannot have. It is left out if its value is one of `harmless`. */
export const refused =
  (reason: string, ...harmless: readonly unknown[]): Shape<never> =>
  (value, at, complain) => {
    if (!harmless.includes(value)) complain(at, reason);
    return undefined;
  };
/** The shape of a key that means nothing to a swarm. */
export const dropped: Shape<never> = () => undefined;

const single =
  <T>(pattern: RegExp, what: string, read: (text: string) => T): Shape<T> =>
  (value, at, complain) =>
    typeof value === "string" && pattern.test(value)
      ? read(value)
      : refused(`takes ${what}`)(value, at, complain);

export const text = single(/^/, "a single value", String);
export const integer = single(/^-?\d+$/, "a whole number", Number);
export const fraction = single(/^\d*\.?\d+$/, "a number", Number);
export const cpus = single(/^\d*\.?\d+$/, "a number of processors, such as `0.5`", String);
export const truth = single(/^(true|yes|on|false|no|off)$/i, "`true` or `false`", said =>
  /^(t|y|on)/i.test(said),
);
export const duration = single(
  /^(0|(\d*\.?\d+([nuµm]?s|m|h))+)$/,
  "a time with its unit, such as `1m30s`",
  String,
);
export const size = single(/^\d*\.?\d+ ?([kmgt]i?)?b?$/i, "a size, such as `512m`", String);
export const restart = single(
  /^(no|false|always|unless-stopped|on-failure(:\d+)?)$/,
  "`no`, `always`, `unless-stopped` or `on-failure`",
  String,
);
export const fileMode = single(/^(0o?[0-7]+|\d+)$/, "a mode, such as `0440`", said =>
  Number(said.replace(/^0(?=\d)/, "0o")),
);
export const oneOf = (...words: readonly string[]): Shape<string> =>
  single(
    new RegExp(`^(${words.join("|")})$`),
    `one of ${words.map(word => `\`${word}\``).join(", ")}`,
    String,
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
    const read = mapValues(treeOf(value), (one, name) => each(one, below(at, name), complain, name));
    return Object.fromEntries(Object.entries(read).filter(([, one]) => one !== undefined)) as Record<
      string,
      T
    >;
  };

/** Returns the shape of a value that has these keys. Empty keys and extensions are left out. */
export function keys<Table extends Record<string, Shape<unknown>>>(
  table: Table,
  what?: string,
): Shape<{ [Key in keyof Table]?: Shaped<Table[Key]> }> {
  return named((value, at, complain, key) => {
    if (value === null || value === undefined || key.startsWith("x-")) return undefined;
    const meant = Object.keys(table).find(known => isNearly(key, known));
    const unknown = refused(
      `is not a key that a swarm knows; ${meant ? `did you mean ${meant}?` : "remove it"}`,
    );
    return (table[key] ?? unknown)(value, at, complain);
  }, what) as Shape<{ [Key in keyof Table]?: Shaped<Table[Key]> }>;
}

/** Returns a table of keys that all have the same shape. */
export const all = <T, Key extends string>(shape: Shape<T>, ...which: readonly Key[]) =>
  Object.fromEntries(which.map(key => [key, shape])) as Record<Key, Shape<T>>;
