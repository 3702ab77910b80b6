/**
 * Recognizes the unknown keys that are arguments in the wrong place. Any other unknown key may belong to the user, because
 * a component's arguments can be part of a larger object.
 */
import type { ValidationError } from "./errors";
import type { Table } from "./kinds";
import { isMissing } from "./reading";
import { SYNONYMS } from "./typos";

/** The names of arguments that a user's own settings often have too. */
const EVERYDAY_WORDS =
  /^(id|name|user|password|token|host|port|url|email|server|endpoint|path|prefix|region|tags|labels)$/;

/** The keys that a component ignores. */
export interface IgnoredKeys {
  readonly misplaced: readonly ValidationError[];
  /** The paths of the other unknown keys. */
  readonly unknown: readonly string[];
}

/**
 * Sorts the unknown keys of a component's arguments. A key is misplaced if it is an argument elsewhere, and is not set there.
 * @param args - The arguments without their unknown keys.
 */
export function sortUnknownKeys(paths: readonly string[], args: object, table: Table): IgnoredKeys {
  const misplaced = paths.flatMap(path => {
    const key = path.slice(path.lastIndexOf(".") + 1);
    const places = EVERYDAY_WORDS.test(key) ? [] : placesOf(SYNONYMS.get(key) ?? key, table, args);
    if (places.length === 0 || places.some(({ isSet }) => isSet)) return [];

    const meant = places.map(place => `\`${place.path}\``).join(" or ");
    return {
      path,
      reason: `is ignored, because it is not an argument here. Set ${meant} instead, or remove the key`,
    };
  });
  return { misplaced, unknown: paths.filter(path => !misplaced.some(error => error.path === path)) };
}

/** Returns the places where a table has a key, such as `workers.NAME.size`. It does not search lists. */
function placesOf(key: string, table: Table, ...givens: unknown[]): { path: string; isSet: boolean }[] {
  return Object.entries(table).flatMap(([name, { kind, keys, each }]) => {
    const values = givens.map(given => (given as Record<string, unknown> | undefined)?.[name]);
    if (name === key) return { path: name, isSet: values.some(value => !isMissing(value)) };

    const isNamed = kind === "names";
    const children = isNamed
      ? values.flatMap(value => Object.values<unknown>({ ...(value as object) }))
      : values;
    return placesOf(key, (isNamed ? each?.keys : keys) ?? {}, ...children).map(({ path, isSet }) => ({
      path: `${name}${isNamed ? ".NAME" : ""}.${path}`,
      isSet,
    }));
  });
}
