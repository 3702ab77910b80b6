/** Merges compose files as Compose does: https://github.com/compose-spec/compose-go/tree/v2.15.0/override */
import * as path from "node:path";

import { isTree, mapValues, own, type Tree, treeOf } from "../tree";

/** Merges a later value over an earlier one. */
type Rule = (earlier: unknown, later: unknown) => unknown;

/** Returns the rule for keys that have these rules, or else `others`. A key without a value changes nothing. */
const keys =
  (rules: Readonly<Record<string, Rule>> = {}, others?: Rule): Rule =>
  (earlier, later) => {
    if (later === null) return earlier ?? null;
    if (Array.isArray(earlier) && Array.isArray(later))
      return lastOf([earlier, later].flat(), JSON.stringify);
    if (!isTree(earlier) || !isTree(later)) return later;
    const merged = mapValues(later, (value, key) =>
      (own(rules, key) ?? others ?? plain)(own(earlier, key), value),
    );
    return { ...earlier, ...merged };
  };
const plain = keys();
const replaced: Rule = (_, later) => later;
/** Among variables and labels, a name without a value counts, too. */
const pairs = keys({}, replaced);
/** The options of one driver mean nothing to another. */
const logging: Rule = (earlier, later) => {
  const drivers = new Set([earlier, later].flatMap(one => treeOf(one).driver ?? []));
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
  // Equal steps run twice.
  pre_start: (earlier, later) => [earlier ?? [], later ?? []].flat(),
});
const OBJECTS = keys(
  {},
  keys({ labels: pairs, ipam: keys({ config: (earlier, later) => later ?? earlier }) }),
);
const FILE = keys({ services: keys({}, mergeService), networks: OBJECTS, volumes: OBJECTS });

/** Returns `base` with `over` merged into it. Both are files in long forms. */
export const merge = (base: Tree, over: Tree): Tree => FILE(base, over) as Tree;

/** Does the same for two services. */
export function mergeService(base: unknown, over: unknown): unknown {
  const merged = SERVICE(base, over);
  return isTree(merged) ? withoutRepeats(merged) : merged;
}

const byTarget = (folder: string) => (item: Tree) =>
  typeof (item.target ?? item.source) === "string" &&
  path.posix.resolve(folder, String(item.target ?? item.source));

/** For some lists of a service, what two items share if the later one replaces the earlier one. */
const IDENTITIES: Readonly<Record<string, (item: Tree) => unknown>> = {
  volumes: byTarget("/"),
  configs: byTarget("/"),
  secrets: byTarget("/run/secrets"),
  env_file: item => item.path,
  ports: ({ host_ip = "0.0.0.0", published, target, protocol = "tcp" }) =>
    target && JSON.stringify([host_ip, published, target, protocol]),
};
const SETS = ["cap_add", "cap_drop", "dns", "dns_search", "extra_hosts"];

/** Returns a service whose lists have each thing once. */
export function withoutRepeats(service: Tree): Tree {
  return mapValues(service, (list, key) => {
    if (!Array.isArray(list)) return list;
    const identityOf = own(IDENTITIES, key);
    // An item that cannot be read stays, for the check of its shape.
    if (identityOf) return lastOf(list, item => [identityOf(treeOf(item))].find(Boolean) ?? item);
    if (key === "tmpfs") return lastOf(list, item => String(item).split(":")[0]);
    return SETS.includes(key) ? [...new Set<unknown>(list)] : (list as unknown[]);
  });
}

/** Returns the last item of each identity, at the place of the first one. */
function lastOf(items: readonly unknown[], identityOf: (item: unknown) => unknown): unknown[] {
  return [...new Map(items.map(item => [identityOf(item), item])).values()];
}

/** The paths that have `!reset` or `!override`. Each ends in `true`. */
export type Resets = Map<string, Resets | true>;

/** Returns a value without these paths. */
export function without(value: unknown, resets: Resets | true | undefined): unknown {
  if (resets === true) return undefined;
  if (!resets?.size || !isTree(value)) return value;
  const left = Object.entries(value).filter(([key]) => resets.get(key) !== true);
  return Object.fromEntries(left.map(([key, one]) => [key, without(one, resets.get(key))]));
}
