/** Loads compose files and merges them into one tree, applying `.env`, `include`, `extends` and override files. */
import { statSync } from "node:fs";
import * as path from "node:path";

import { recordFile } from "../../../../common/run-record";
import type { ErrorCollector } from "../errors";
import { MAX_DEPTH, TooLarge } from "../limits";
import { either, keys, list, string } from "../shapes";
import { getOwnProperty, isTree, listOf, mapValues, type Tree, treeOf } from "../tree";
import { type Disk, type EnvFile, isRemote, type Report, within } from "./disk";
import { type Layer, layerOf } from "./layer";
import { merge, mergeService, removeRepeatedPorts, without } from "./merge";
import { Removals } from "./removals";
import type { LookUp } from "./variables";
import { parseYaml } from "./yaml";

/**
 * The context of a compose file: the base folder of its relative paths, its variables, and the chain of files that include
 * it.
 */
interface Scope {
  readonly folder: string;
  readonly lookUp: LookUp;
  readonly chain: readonly string[];
  /** A cache of the files named in `extends.file`, so that each is read only once. */
  readonly bases: Map<string, Extending>;
}

/** A compose file whose services may extend other services. */
interface Extending extends Layer {
  readonly folder: string;
  /**
   * The services whose `extends` is already resolved. A service maps to `undefined` while it is being resolved, to detect
   * cycles.
   */
  readonly done: Map<string, unknown>;
}

const paths = either(string, list(string));
const INCLUDE = either(string, keys({ path: paths, env_file: paths, project_directory: string }));
const EXTENDS = either(string, keys({ file: string, service: string }));
/** The maximum length of a chain of services that extend each other. */
const MAX_BASES = 1000;

const isInline = (source: string): boolean => /\n|^\{/.test(source);

/** Returns the base folder of a stack's relative paths: the folder of its first compose file. */
export const folderOf = ([first = ""]: readonly string[]): string =>
  isInline(first) ? "." : path.dirname(first);

/** Returns the `compose.override.yaml` next to the first compose file, if it exists and is not among the stack's files. */
export function overridesBeside([first = "", ...others]: readonly string[]): string[] {
  const [, stem] = /^(.*\bcompose)\.ya?ml$/.exec(isInline(first) ? "" : first) ?? [];
  const isUnread = (file: string) => !others.some(other => path.resolve(other) === path.resolve(file));
  return stem
    ? ["yaml", "yml"]
        .map(end => `${stem}.override.${end}`)
        .filter(isFile)
        .filter(isUnread)
    : [];
}

/** Loads and merges the compose files of one stack. */
export class Files {
  public readonly removals: Removals;
  /** The paths of the env files that variables are read from. */
  public readonly variableFiles: string[] = [];
  /** The paths at which a default `.env` was looked for in vain. */
  public readonly missingFiles: string[] = [];
  /** The absolute paths of the compose files, also of included and extended ones. */
  public readonly composeFiles: string[] = [];

  /** @param project - The folder of the stack's first compose file. */
  public constructor(
    private readonly project: string,
    private readonly disk: Disk,
    private readonly errors: ErrorCollector,
    private readonly keepsReferences: boolean,
  ) {
    this.removals = new Removals(project);
  }

  /** Returns a variable lookup that tries `given` first, then the env files. `files` defaults to the `.env` in `folder`. */
  public variables(given: LookUp, folder: string, files?: readonly EnvFile[]): LookUp {
    const dotEnv = path.join(folder, ".env");
    if (!files) recordFile(dotEnv);
    const exists = this.disk.stored.has(dotEnv) || isFile(dotEnv);
    if (!files && !exists) this.missingFiles.push(dotEnv);
    const defaultFiles = exists ? [{ path: dotEnv, report: this.reportAt("", "") }] : [];
    this.variableFiles.push(...(files ?? defaultFiles).map(file => file.path));
    const values = this.disk.envFiles(files ?? defaultFiles, given);
    return name => given(name) ?? values.get(name);
  }

  /**
   * Loads and merges compose files. Later files override earlier ones.
   * @param above - For included files: the chain of files that include them, and a function that reports errors at the
   * `include` key.
   */
  public load(
    sources: readonly string[],
    folder: string,
    lookUp: LookUp,
    above = { chain: [] as readonly string[], report: this.reportAt("", "") },
  ): Tree {
    const chain = [...above.chain, ...sources.map(source => path.resolve(source))];
    const scope = { folder, lookUp, chain, bases: new Map<string, Extending>() };
    let merged: Tree = {};
    for (const layer of sources.flatMap(source => this.readLayers(source, scope, above.report))) {
      const { include, ...written } = layer.tree;
      // A file overrides the files that it includes, and an earlier include overrides a later one.
      const included = listOf(include).map((entry, i) =>
        this.loadInclude(entry, `include[${i}]`, layer.file, scope),
      );
      const tree = merge(this.removals.apply(mergeAll(included.reverse()), layer), written);
      const extending = { ...layer, tree, folder, done: new Map<string, unknown>() };
      if (isTree(tree.services))
        tree.services = mapValues(tree.services, (_, name) => this.resolveExtends(extending, name, scope, 0));
      this.errors.layers.push(layer);
      merged = merge(this.removals.apply(merged, layer), tree);
      removeRepeatedPorts(merged);
    }
    return merged;
  }

  private reportAt(file: string, at: string): Report {
    return (reason, details) => this.errors.add(file, at, reason, details);
  }

  /** Parses a compose file, given as a path or as inline text, and returns a layer for each YAML document. */
  private readLayers(source: string, { folder, lookUp }: Scope, report: Report): Layer[] {
    const { errors, disk, project, keepsReferences } = this;
    const file = isInline(source) ? "compose" : source;
    if (!isInline(source)) this.composeFiles.push(path.resolve(source));

    const documents = parseYaml(isInline(source) ? source : disk.text(source, report), (line, reason) =>
      errors.add(file, line, reason),
    );
    if (documents.length > MAX_DEPTH)
      throw new TooLarge(`${file} has more than ${MAX_DEPTH} YAML documents; merge some of the documents`);

    errors.documents.set(file, documents);
    if (documents.some(document => document !== null && !isTree(document)))
      errors.add(
        file,
        "",
        "is not a compose file: its top level must be a mapping with keys such as `services`",
      );

    const layerContext = { file, folder, project, lookUp, errors, keepsReferences, budget: disk.budget };
    return documents.filter(isTree).map(document => layerOf(document, layerContext));
  }

  /**
   * Loads and merges the files of one `include` entry. Returns an empty mapping after reporting an invalid entry.
   * @param at - The entry's key path in `file`.
   */
  private loadInclude(entry: unknown, at: string, file: string, { folder, lookUp, chain }: Scope): Tree {
    const report = this.reportAt(file, at);
    const refuse = (reason: string): Tree => (report(reason), {});
    const parsed = INCLUDE(entry, at, (...error) => this.errors.add(file, ...error));
    const {
      path: includedPaths = [],
      env_file,
      project_directory,
    } = typeof parsed === "string" ? { path: parsed } : { ...parsed };
    if ([includedPaths].flat().some(isRemote))
      return refuse("refers to a remote file; download it, and use its local path");

    const sources = [includedPaths].flat().map(source => within(folder, source));
    if (sources.length === 0) return parsed === undefined ? {} : refuse("needs a `path`");
    const isCircular = sources.some(source => chain.includes(path.resolve(source)));
    if (isCircular) return refuse("is circular: it leads back to this file; remove one of the includes");
    if (chain.length > MAX_DEPTH)
      return refuse(
        `is nested in more than ${MAX_DEPTH} other included files; use fewer levels of \`include\``,
      );

    const baseFolder = project_directory ? within(folder, project_directory) : folderOf(sources);
    const envFiles = env_file?.length
      ? [env_file].flat().map(envFile => ({ path: within(folder, envFile), report }))
      : undefined;
    const variables = this.variables(lookUp, baseFolder, envFiles);
    const tree = this.load(sources, baseFolder, variables, { chain, report });

    // Resolve `environment` in the included file's configs and secrets now, using that file's own variables.
    for (const declaration of [tree.configs, tree.secrets]
      .flatMap(section => Object.values(treeOf(section)))
      .filter(isTree)) {
      const content = typeof declaration.environment === "string" && variables(declaration.environment);
      if (content) Object.assign(declaration, { content, environment: null });
    }
    return tree;
  }

  /** Returns a service merged with the base service that its `extends` names. */
  private resolveExtends(composeFile: Extending, name: string, scope: Scope, depth: number): unknown {
    const service = getOwnProperty(treeOf(composeFile.tree.services), name);
    if (!isTree(service) || !service.extends) return service;
    if (composeFile.done.has(name)) return composeFile.done.get(name);
    if (depth > MAX_BASES)
      throw new TooLarge(`more than ${MAX_BASES} services extend each other in a chain; shorten the chain`);

    composeFile.done.set(name, undefined);
    const { extends: written, ...rest } = service;
    const at = `services.${name}.extends`;
    const parsed = EXTENDS(written, at, (...error) => this.errors.add(composeFile.file, ...error));
    const { file, service: baseName = "" } = typeof parsed === "string" ? { service: parsed } : { ...parsed };
    const baseFile = file
      ? this.loadBaseFile(within(composeFile.folder, file), scope, this.reportAt(composeFile.file, at))
      : composeFile;
    const base = this.resolveExtends(baseFile, baseName, scope, depth + 1);
    if (!isTree(base) && base !== null)
      this.errors.add(
        composeFile.file,
        at,
        "names a service that does not exist, or that extends this service; name another service",
      );
    this.errors.layers.push({ file: baseFile.file, tree: { services: { [name]: base } } });

    // Drop what the service's `!reset`, `!override` and `x-remove` take from the base, and then merge the two.
    const resets = composeFile.resets.get("services");
    const kept = without(this.disk.budget.count(base), resets === true ? undefined : resets?.get(name));
    const merged = mergeService(this.removals.fromService(name, kept, composeFile), rest);
    composeFile.done.set(name, merged);
    return merged;
  }

  /** Loads the compose file that an `extends.file` names. Each file is read only once in a scope. */
  private loadBaseFile(file: string, scope: Scope, report: Report): Extending {
    const cached = scope.bases.get(file);
    if (cached) return cached;

    const folder = path.dirname(file);
    const layers = this.readLayers(file, { ...scope, folder }, report);
    const tree = layers.reduce(
      (merged, layer) => merge(treeOf(without(merged, layer.resets)), layer.tree),
      {},
    );
    removeRepeatedPorts(tree);
    const removals = layers.flatMap(layer => layer.removals);
    const baseFile = {
      file,
      folder,
      tree,
      removals,
      resets: layers.at(-1)?.resets ?? new Map(),
      done: new Map(),
    };

    scope.bases.set(file, baseFile);
    return baseFile;
  }
}

/**
 * Merges trees so that later ones override earlier ones. Splitting the list in halves copies each key only O(log n) times.
 */
function mergeAll(trees: readonly Tree[]): Tree {
  const half = trees.length >> 1;
  return half === 0 ? (trees[0] ?? {}) : merge(mergeAll(trees.slice(0, half)), mergeAll(trees.slice(half)));
}

/** Checks that a path exists and is not a directory. `.env` is also a common name for a Python virtual environment. */
export function isFile(file: string): boolean {
  try {
    return !statSync(file).isDirectory();
  } catch (error) {
    // Treat a path without access permission as a file, so that reading it reports the error.
    return (error as NodeJS.ErrnoException).code === "EACCES";
  }
}
