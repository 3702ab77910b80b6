/**
 * Prepares one YAML document of a compose file for merging: interpolates variables, expands short syntax, and resolves
 * relative paths.
 */
import * as path from "node:path";

import { errorMarker, hasErrorMarker } from "../error-markers";
import type { ErrorCollector } from "../errors";
import { Budget, MAX_DEPTH } from "../limits";
import * as shapes from "../shapes";
import { type AddError, getOwnProperty, isTree, listOf, mapValues, type Tree, treeOf } from "../tree";
import { withResolvedBuildPaths } from "./build-paths";
import { within } from "./disk";
import { inLongForms, ITEMS, withShellFolder } from "./long-forms";
import { type Resets, shortForms, withoutRepeats } from "./merge";
import { interpolate, type LookUp } from "./variables";
import { Replacing } from "./yaml";

/** One YAML document of a compose file. All its scalar values are strings. */
export interface Layer {
  readonly file: string;
  readonly tree: Tree;
  readonly resets: Resets;
  /** The entries of each `x-remove`. */
  readonly removals: readonly ListItem[];
}

/** An item of a service's or a job's list, in the long syntax. */
export interface ListItem {
  readonly file: string;
  readonly service: string;
  readonly key: "volumes" | "ports" | "env_file";
  readonly item: Tree;
}

/** The context needed to read one YAML document of a compose file. */
export interface LayerContext {
  readonly file: string;
  /** The base folder of the document's relative paths. */
  readonly folder: string;
  /** The folder of the stack's first compose file. */
  readonly project: string;
  readonly lookUp: LookUp;
  readonly errors: ErrorCollector;
  readonly budget: Budget;
  /** Whether the values that `isPassedOn` selects are left uninterpolated. */
  readonly keepsReferences: boolean;
  /** Whether the other values are left uninterpolated instead, and the values that `isPassedOn` selects are left out. */
  readonly isAsWritten?: boolean;
}

/**
 * With `keepsReferences`, each service, job, config and secret has this further key, with its other settings before
 * their interpolation. The key is merged and inherited like the settings themselves.
 */
export const AS_WRITTEN = "x-as-written";

/** Unknown top-level `x-` extensions are skipped. Their contents matter only where a YAML alias refers to them. */
const isUnknownExtension = (keys: readonly string[]): boolean =>
  keys.length === 1 && keys.join().startsWith("x-") && keys[0] !== "x-local-variables";

/** Returns whether a key path leads to a value that a service's processes or its build get. */
const isPassedOn = ([section, , ...keys]: readonly string[]): boolean =>
  (section === "services" || section === "jobs") &&
  /^(environment|build\.args|command|entrypoint|healthcheck\.test)(\.|$)/.test(keys.join("."));

const removedItems = shapes.list((item, at, addError) => {
  if (typeof item === "string" || isTree(item)) return item;
  addError(at, "must be a mount or a port, in the short or the long syntax");
  return undefined;
});
const REMOVE = shapes.keys(
  { volumes: removedItems, ports: removedItems },
  "a mapping with `volumes` or `ports`",
);

/** Prepares a YAML document for merging: interpolates its variables, expands its short syntax and resolves its paths. */
export function layerOf(document: Tree, layerContext: LayerContext): Layer {
  const resets: Resets = new Map();
  const tree = treeOf(interpolated(document, [], [], resets, layerContext));
  const removals = ["services", "jobs"].flatMap(section => takeRemovals(tree, section, layerContext));
  const updateSection = (kind: string, change: (entry: Tree) => Tree) => {
    if (isTree(tree[kind]))
      tree[kind] = mapValues(tree[kind], entry => (isTree(entry) ? change(entry) : entry));
  };

  for (const kind of ["services", "jobs"])
    updateSection(kind, service =>
      withoutRepeats(
        withLongItems(inLongForms(withInheritedEnvironment(service, layerContext)), layerContext),
      ),
    );
  for (const kind of ["networks", "volumes"]) updateSection(kind, inLongForms);
  for (const kind of ["configs", "secrets"])
    updateSection(kind, entry =>
      typeof entry.file === "string" ? { ...entry, file: within(layerContext.folder, entry.file) } : entry,
    );
  if (layerContext.keepsReferences) addAsWritten(tree, document, layerContext);
  return { file: layerContext.file, tree, resets, removals };
}

/**
 * Gives each definition in `tree` a copy of its settings with their `${NAME}` references intact, under the key
 * `AS_WRITTEN`. stack/variable-sources.ts finds out from that copy which settings use a variable.
 */
function addAsWritten(tree: Tree, document: Tree, layerContext: LayerContext): void {
  // With `isAsWritten`, `interpolated` substitutes nothing, and only copies the document. The copy must not count towards
  // the stack's size limit.
  const context = { ...layerContext, isAsWritten: true, budget: new Budget() };
  const written = treeOf(interpolated(document, [], [], new Map(), context));

  for (const section of ["services", "jobs", "configs", "secrets"])
    for (const [name, definition] of Object.entries(treeOf(tree[section])))
      if (isTree(definition)) definition[AS_WRITTEN] = treeOf(written[section])[name];
}

/** Deletes `x-remove` from the services or the jobs, and returns its entries. */
function takeRemovals(tree: Tree, section: string, layerContext: LayerContext): ListItem[] {
  const { file, errors } = layerContext;
  const addError: AddError = (...error) => errors.add(file, ...error);

  return Object.entries(treeOf(tree[section])).flatMap(([service, definition]) => {
    if (!isTree(definition) || definition["x-remove"] === undefined) return [];
    const written = REMOVE(definition["x-remove"], `${section}.${service}.x-remove`, addError);
    delete definition["x-remove"];

    const lists = withLongItems(written ?? {}, layerContext);
    return (["volumes", "ports"] as const).flatMap(key =>
      listOf(lists[key]).map(item => ({ file, service, key, item: treeOf(item) })),
    );
  });
}

/**
 * Returns a copy of a value with its variables interpolated, and records its `!reset` and `!override` tags in `resets`.
 *
 * @param keys - The key path of the value. List items have the key "".
 * @param above - The enclosing values, used to detect cycles.
 */
function interpolated(
  value: unknown,
  keys: string[],
  above: unknown[],
  resets: Resets,
  layerContext: LayerContext,
): unknown {
  if (value instanceof Replacing) {
    if (!keys.includes("")) addReset(resets, keys);
    return value.value === undefined
      ? undefined
      : interpolated(value.value, keys, above, resets, layerContext);
  }
  if (typeof value === "number")
    return isDecimalMode(value, keys.join(".")) ? `0${value.toString(8)}` : String(value);
  if (typeof value === "string") {
    if (layerContext.isAsWritten) return isPassedOn(keys) ? undefined : layerContext.budget.count(value);
    const staysAsWritten = layerContext.keepsReferences && isPassedOn(keys);
    return layerContext.budget.count(staysAsWritten ? value : interpolate(value, layerContext.lookUp));
  }

  layerContext.budget.spend(1);
  if (value === null || isUnknownExtension(keys)) return null;
  if (above.includes(value) || above.length > MAX_DEPTH) {
    layerContext.errors.add(
      layerContext.file,
      keys.filter(Boolean).join("."),
      `contains itself through a YAML alias, or is nested more than ${MAX_DEPTH} levels deep; remove the alias, or reduce the nesting`,
    );
    return null;
  }

  const interpolateChild = (entry: unknown, key: string) =>
    interpolated(entry, [...keys, key], [...above, value], resets, layerContext);
  if (Array.isArray(value))
    return value.map(item => interpolateChild(item, "")).filter(item => item !== undefined);
  const entries = Object.entries(treeOf(value)).map(([key, entry]) => [key, interpolateChild(entry, key)]);
  return Object.fromEntries(entries.filter(([, entry]) => entry !== undefined));
}

/**
 * Returns whether to read an unquoted file mode without a leading 0, such as `440`, as a decimal number, as Compose does.
 * The exception is a tmpfs mode that would give nonsensical permissions in decimal, such as `1777`. That is read as
 * octal, because Compose's documentation uses `1777` and means octal.
 */
function isDecimalMode(mode: number, at: string): boolean {
  if (/^(services|jobs)\..*\.volumes\.\.tmpfs\.mode$/.test(at))
    return mode <= 0o777 || [0o1770, 0o1777].includes(mode);
  return /^(services|jobs)\..*\.(configs|secrets)\.\.mode$/.test(at);
}

/**
 * Adds a key path to the tree of the paths that are tagged `!reset` or `!override`. The last key maps to `true`, and
 * each earlier key maps to a subtree. Nothing is added below a key that is already tagged.
 */
function addReset(resets: Resets, [first = "", ...rest]: readonly string[]): void {
  const inner = rest.length === 0 || (resets.get(first) ?? new Map<string, Resets>());
  resets.set(first, inner);
  if (inner !== true) addReset(inner, rest);
}

/**
 * Gives each `environment` entry without a value, as in `environment: [NAME]`, the value of the variable NAME. This
 * must happen before files are merged, because an included file has its own variables.
 */
function withInheritedEnvironment(service: Tree, { lookUp, keepsReferences }: LayerContext): Tree {
  if (keepsReferences || !Array.isArray(service.environment)) return service;
  const environment = service.environment.map((item: unknown) => {
    const value = typeof item === "string" ? lookUp(item) : undefined;
    return value === undefined ? item : `${String(item)}=${value}`;
  });
  return { ...service, environment };
}

/**
 * Returns a service with its list items in the long syntax, and with its relative paths resolved. Registers each
 * item's file and index for error messages.
 */
function withLongItems(service: Tree, layerContext: LayerContext): Tree {
  return mapValues(service, (value, key) => {
    if (key === "build" && isTree(value)) return withResolvedBuildPaths(value, layerContext.folder);

    const expand = getOwnProperty(ITEMS, key);
    if (!expand || value === null) return value;

    return listOf(value).flatMap((written, index) => {
      const items: unknown[] = typeof written === "string" ? expand(written) : [written];
      layerContext.budget.spend(items.length);
      const origin = { file: layerContext.file, index };
      for (const item of items.filter(isTree)) {
        resolveItemPath(item, key, layerContext);
        layerContext.errors.origins.set(item, origin);
        if (typeof written === "string") shortForms.set(item, written);
      }
      return items;
    });
  });
}

/**
 * Resolves the path of an env file, label file or bind mount relative to its compose file's folder. A bind mount's
 * source is rewritten as a path relative to the folder of the stack's first compose file.
 */
function resolveItemPath(item: Tree, key: string, { folder, project }: LayerContext): void {
  if (key.endsWith("_file") && typeof item.path === "string") item.path = within(folder, item.path);
  if (key !== "volumes" || item.type !== "bind" || typeof item.source !== "string") return;
  const source = withShellFolder(item.source);
  if (source === "") item.source = errorMarker("is empty; specify a path");
  else if (hasErrorMarker(source) || /^(\/|~(\/|$))/.test(source)) item.source = source;
  else item.source = `./${path.relative(project, path.resolve(folder, source))}`;
}
