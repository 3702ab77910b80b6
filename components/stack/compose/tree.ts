/** Helps with the values of a YAML file before their shape is checked. */

/** Keys with their values. */
export type Tree = Record<string, unknown>;
/** Reports a fault at a path such as `services.web.image`. A reason quotes no value, which may be secret. */
export type Complain = (at: string, reason: string) => void;

export const isTree = (value: unknown): value is Tree =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Returns the value if it has keys, and else an empty tree. */
export const treeOf = (value: unknown): Tree => (isTree(value) ? value : {});

/** Returns a list as it is, a single value as a list of one, and an empty list for a missing value. */
export const listOf = (value: unknown): unknown[] => [value ?? []].flat();

export const below = (at: string, key: string): string => (at === "" ? key : `${at}.${key}`);

/** Returns the value of a key that a user has chosen. Every object seems to have some keys, such as `valueOf`. */
export function own<T>(tree: Readonly<Record<string, T>> | undefined, key: string): T | undefined {
  return tree && Object.hasOwn(tree, key) ? tree[key] : undefined;
}

export function mapValues<From, To>(
  tree: Readonly<Record<string, From>>,
  change: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(tree).map(([key, value]) => [key, change(value, key)]));
}
