/** Gives pools the lab's quick image, which has Docker already. Without an `image`, a node would install Docker first. */
import type { StackConfig } from "./driver";

/** The slug under which the lab offers its quick image. */
export const QUICK_IMAGE = "ubuntu-24-04-x64";

/** Returns a configuration whose pools name the quick image, except for those that have the key `image`. */
export function withQuickImage(config: StackConfig): StackConfig {
  const entries = Object.entries(config).map(([key, value]): [string, unknown] => {
    if (/(^|:)managers$/.test(key)) return [key, quickPool(value)];
    if (!/(^|:)workers$/.test(key) || !isMapping(value)) return [key, value];
    return [key, Object.fromEntries(Object.entries(value).map(([name, pool]) => [name, quickPool(pool)]))];
  });
  return Object.fromEntries(entries);
}

const quickPool = (pool: unknown): unknown => (isMapping(pool) ? { image: QUICK_IMAGE, ...pool } : pool);

const isMapping = (value: unknown): value is object =>
  typeof value === "object" && value !== null && !Array.isArray(value);
