/** Merges compose files: https://github.com/compose-spec/compose-spec/blob/main/13-merge.md */
import { isTree, mapValues, type Tree, treeOf } from "./tree";

/** Lists that are commands. A later one replaces an earlier one. */
const COMMANDS = ["command", "entrypoint", "test"];

/** Returns `base` with `over` merged into it. Both have their services in long forms. */
export function merge(base: Tree, over: Tree): Tree {
  const merged = mapValues(over, (later, key) => {
    const earlier = base[key];
    if (isTree(earlier) && (isTree(later) || later === null)) return merge(earlier, later ?? {});
    if (!Array.isArray(earlier) || !Array.isArray(later) || COMMANDS.includes(key)) return later;
    const items = [...(earlier as unknown[]), ...(later as unknown[])];
    return [...new Map(items.map(item => [identityOf(item), item])).values()];
  });
  return { ...base, ...merged };
}

/** Returns a text that two items of a list share if the later one replaces the earlier one. */
function identityOf(item: unknown): string {
  const { source, target = source, published, protocol = "tcp" } = treeOf(item);
  return JSON.stringify(target === undefined ? item : [target, published, protocol]);
}

/** Returns a tree without the value at a path, for `!reset` and `!override`. */
export function without(tree: Tree, [first, ...rest]: readonly string[]): Tree {
  if (rest.length === 0) return Object.fromEntries(Object.entries(tree).filter(([key]) => key !== first));
  return mapValues(tree, (value, key) => (key === first && isTree(value) ? without(value, rest) : value));
}
