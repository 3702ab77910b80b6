/** Helpers for parsed YAML values that have not been validated yet. */

/** Identifies the errors that a program can react to. */
export interface ErrorDetails {
  readonly kind?: "unset-variable" | "no-service" | "local-mount" | "missing-file";
  /** For `unset-variable`: its name. */
  readonly variable?: string;
  /** For `unset-variable`: the advice that follows the reason. The file may also allow an empty value, unless it requires one. */
  readonly advice?: "set" | "set-or-allow-empty";
  /** Whether the error cannot result from an earlier error at the same key, so that both are reported. */
  readonly isIndependent?: boolean;
  /** For `local-mount`: the service, and the path in its container. */
  readonly service?: string;
  readonly target?: string;
  /** For `missing-file`: its absolute path. */
  readonly file?: string;
}

/** A YAML mapping. */
export type Tree = Record<string, unknown>;
/**
 * Reports a validation error at a key path such as `services.web.image`. The reason must not quote values, which may be
 * secret.
 */
export type AddError = (at: string, reason: string, details?: ErrorDetails) => void;

export const isTree = (value: unknown): value is Tree =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Returns the value if it is a mapping, and an empty mapping otherwise. */
export const treeOf = (value: unknown): Tree => (isTree(value) ? value : {});

/** Converts a value to a list: a list is unchanged, a single value `x` becomes `[x]`, and a missing value becomes `[]`. */
export const listOf = (value: unknown): unknown[] => [value ?? []].flat();

export const below = (at: string, key: string): string => (at === "" ? key : `${at}.${key}`);

/** Looks up a user-chosen key, ignoring inherited properties such as `valueOf`. */
export function getOwnProperty<T>(tree: Readonly<Record<string, T>> | undefined, key: string): T | undefined {
  return tree && Object.hasOwn(tree, key) ? tree[key] : undefined;
}

export function mapValues<From, To>(
  tree: Readonly<Record<string, From>>,
  change: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(tree).map(([key, value]) => [key, change(value, key)]));
}
