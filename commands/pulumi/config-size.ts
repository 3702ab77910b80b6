/** The limit on the size of a Pulumi stack's configuration. */
import { isTree } from "../../components/applications/stack/compose/tree";
import { quote } from "../../components/common/quote";
import type { Config } from "./config";
import { pathBelow } from "./config-path";

/** Pulumi passes the whole configuration in one environment variable, which Linux limits to 128 KiB. */
export const MAX_KIB = 110;
export const MAX_BYTES = MAX_KIB * 1024;

/** The depth of a stored file or a variable below `stacks`, as in `stacks.shop.variables.TAG`. */
const VALUE_DEPTH = 3;

/**
 * Returns the size of a configuration value after Pulumi has encoded it as JSON twice, with HTML's
 * characters escaped.
 */
export const encodedBytes = (value: unknown): number =>
  Buffer.byteLength(JSON.stringify(JSON.stringify(value ?? "").replaceAll(/[<>&]/g, "\\u0000")));

/** Names the limit and the largest value of a configuration, and says how to remove that value. */
export function describeExcess({ project, entries }: Config): string {
  const values = Object.entries(entries).flatMap(([key, { value }]) =>
    key === `${project}:stacks` ? sizesIn(value, "stacks", VALUE_DEPTH) : sizesIn(value, key, 0),
  );
  const [largest = { path: "stacks", bytes: 0 }] = values.sort((one, other) => other.bytes - one.bytes);

  return `the configuration exceeds its limit of ${MAX_KIB} KiB, so Pulumi may be unable to start its program. The largest value is ${largest.path}, with ${Math.ceil(largest.bytes / 1024)} KiB. Save that value with \`pulumi config get --path ${quote(largest.path)} >FILE\`, use that local file in the compose file, and then run \`pulumi config rm --path ${quote(largest.path)}\``;
}

function sizesIn(value: unknown, path: string, depth: number): { path: string; bytes: number }[] {
  if (depth === 0 || !isTree(value)) return [{ path, bytes: encodedBytes(value) }];
  return Object.entries(value).flatMap(([key, part]) => sizesIn(part, pathBelow(path, key), depth - 1));
}
