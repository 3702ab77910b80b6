/** Merges compose files as Compose does: https://github.com/compose-spec/compose-go/tree/v2.15.0/override */
import * as path from "node:path";

import { getOwnProperty, isTree, mapValues, type Tree, treeOf } from "../tree";

/** Merges a value from a later compose file into the value from an earlier file. */
type Rule = (earlier: unknown, later: unknown) => unknown;

/**
 * Returns a function that merges two mappings key by key. A key is merged with its rule in `rules`, or with the rule
 * `others` if it has none. If the later value is null, the earlier value is kept.
 */
const keys =
  (rules: Readonly<Record<string, Rule>> = {}, others?: Rule): Rule =>
  (earlier, later) => {
    if (later === null) return earlier ?? null;
    if (Array.isArray(earlier) && Array.isArray(later))
      return deduplicate([earlier, later].flat(), JSON.stringify);
    if (!isTree(earlier) || !isTree(later)) return later;

    const merged = mapValues(later, (value, key) =>
      (getOwnProperty(rules, key) ?? others ?? plain)(getOwnProperty(earlier, key), value),
    );
    return { ...earlier, ...merged };
  };
const plain = keys();
const replaced: Rule = (_, later) => later;
/** Merges environment variables or labels. The later file always wins, even if it lists a name without a value. */
const pairs = keys({}, replaced);
/** If the logging driver changes, drop the earlier options, because they belong to the other driver. */
const logging: Rule = (earlier, later) => {
  const drivers = new Set([earlier, later].flatMap(entry => treeOf(entry).driver ?? []));
  return drivers.size > 1 ? later : plain(earlier, later);
};

const SERVICE = keys({
  command: replaced,
  entrypoint: replaced,
  healthcheck: keys({ test: replaced }),
  environment: pairs,
  labels: pairs,
  sysctls: pairs,
  ulimits: pairs,
  deploy: keys({ labels: pairs }),
  build: keys({ args: pairs, labels: pairs }),
  logging,
  ports: (earlier, later) =>
    Array.isArray(earlier) && Array.isArray(later) ? [earlier, later].flat() : plain(earlier, later),
  // A job has only one schedule.
  triggers: keys({ schedule: replaced }),
  // Concatenate the hooks without removing duplicates: a hook that is listed twice runs twice.
  pre_start: (earlier, later) => [earlier ?? [], later ?? []].flat(),
});
const OBJECTS = keys(
  {},
  keys({ labels: pairs, ipam: keys({ config: (earlier, later) => later ?? earlier }) }),
);
const FILE = keys({
  services: keys({}, mergeService),
  jobs: keys({}, mergeService),
  networks: OBJECTS,
  volumes: OBJECTS,
});

/** Returns `base` with `over` merged into it. Both are compose files that were converted to the long syntax. */
export const merge = (base: Tree, over: Tree): Tree => FILE(base, over) as Tree;

/** Returns the service `base` with the service `over` merged into it. */
export function mergeService(base: unknown, over: unknown): unknown {
  const merged = SERVICE(base, over);
  return isTree(merged) ? withoutRepeats(merged) : merged;
}

const byTarget = (folder: string) => (item: Tree) =>
  typeof (item.target ?? item.source) === "string" &&
  path.posix.resolve(folder, String(item.target ?? item.source));

/** The list items of the file that is being loaded, if they were written in the short syntax, each with that text. */
export const shortForms = new WeakMap<Tree, string>();

const portIdentity = ({ host_ip = "0.0.0.0", published, target, protocol = "tcp" }: Tree) =>
  target ? JSON.stringify([host_ip, published, target, protocol]) : undefined;

/**
 * Maps each list in a service to a function that returns an item's identity, such as a mount's target. When files are
 * merged, a later item replaces an earlier item with the same identity.
 */
const IDENTITIES: Readonly<Record<string, (item: Tree) => unknown>> = {
  volumes: byTarget("/"),
  configs: byTarget("/"),
  secrets: byTarget("/run/secrets"),
  env_file: item => item.path,
  ports: item => portIdentity(item)?.concat(shortForms.get(item) ?? ""),
};
const SETS = ["cap_add", "cap_drop", "dns", "dns_search", "extra_hosts"];

/** Returns the service with duplicates removed from its lists. */
export function withoutRepeats(service: Tree): Tree {
  return mapValues(service, (list, key) => {
    if (!Array.isArray(list)) return list;
    const identityOf = getOwnProperty(IDENTITIES, key);
    // A malformed item has no identity. Keep it, so that validation can report it.
    if (identityOf) return deduplicate(list, item => [identityOf(treeOf(item))].find(Boolean) ?? item);
    if (key === "tmpfs") return deduplicate(list, item => String(item).split(":")[0]);
    return SETS.includes(key) ? [...new Set<unknown>(list)] : (list as unknown[]);
  });
}

/**
 * Removes the repeats of a port that differ in their syntax. Compose does that only after it has merged a whole file, and
 * has removed the repeats with the same syntax. The order of both steps decides which `mode` a repeated port gets.
 */
export function removeRepeatedPorts({ services, jobs }: Tree): void {
  for (const service of [services, jobs].flatMap(section => Object.values(treeOf(section))).filter(isTree)) {
    if (!Array.isArray(service.ports)) continue;
    const ports = deduplicate(service.ports, item => portIdentity(treeOf(item)) ?? item);
    for (const port of ports.filter(isTree)) shortForms.delete(port);
    service.ports = ports;
  }
}

/**
 * Removes duplicates. Of several items with the same identity, the last one is kept and moved to the position of the
 * first.
 */
function deduplicate(items: readonly unknown[], identityOf: (item: unknown) => unknown): unknown[] {
  return [...new Map(items.map(item => [identityOf(item), item])).values()];
}

/** A tree of the key paths that are tagged `!reset` or `!override`. Each tagged key maps to `true`. */
export type Resets = Map<string, Resets | true>;

/** Returns a copy of `value` without the key paths in `resets`. */
export function without(value: unknown, resets: Resets | true | undefined): unknown {
  if (resets === true) return undefined;
  if (!resets?.size || !isTree(value)) return value;
  const left = Object.entries(value).filter(([key]) => resets.get(key) !== true);
  return Object.fromEntries(left.map(([key, entry]) => [key, without(entry, resets.get(key))]));
}
