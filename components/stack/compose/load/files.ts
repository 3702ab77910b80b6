/** Loads compose files into one tree: `.env`, `include`, `extends` and overrides. */
import { statSync } from "node:fs";
import * as path from "node:path";

import type { Faults } from "../faults";
import { MOST_DEPTH, TooLarge } from "../limits";
import { either, keys, list, text } from "../shapes";
import { isTree, listOf, mapValues, own, type Tree, treeOf } from "../tree";
import { type Disk, type EnvFile, isRemote, type Report, within } from "./disk";
import { type Layer, layerOf } from "./layer";
import { merge, mergeService, without } from "./merge";
import type { LookUp } from "./variables";
import { parseYaml } from "./yaml";

/** The folder that a file's paths begin in, its variables, and the files that include it. */
interface Scope {
  readonly folder: string;
  readonly lookUp: LookUp;
  readonly chain: readonly string[];
  /** The files that its services extend from, each read once. */
  readonly bases: Map<string, Extending>;
}

/** Services that may extend others. */
interface Extending extends Layer {
  readonly folder: string;
  /** Those that are merged over their bases by now. One that is just being merged is `undefined`. */
  readonly done: Map<string, unknown>;
}

const paths = either(text, list(text));
const INCLUDE = either(text, keys({ path: paths, env_file: paths, project_directory: text }));
const EXTENDS = either(text, keys({ file: text, service: text }));
/** The longest row of services that extend each other. */
const MOST_BASES = 1000;

const isText = (source: string): boolean => /\n|^\{/.test(source);

/** Returns the folder that the paths of a stack begin in. */
export const folderOf = ([first = ""]: readonly string[]): string =>
  isText(first) ? "." : path.dirname(first);

/** Returns the `compose.override.yaml` beside the first file, if there is one and the stack has no overrides. */
export function overridesBeside([first = "", ...others]: readonly string[]): string[] {
  const [, stem] = /^(.*\bcompose)\.ya?ml$/.exec(isText(first) ? "" : first) ?? [];
  return stem && others.length === 0
    ? ["yaml", "yml"].map(end => `${stem}.override.${end}`).filter(isFile)
    : [];
}

/** Reads the files of one stack. */
export class Files {
  /** @param project - The folder of the first file. */
  public constructor(
    private readonly project: string,
    private readonly disk: Disk,
    private readonly faults: Faults,
  ) {}

  /** Returns variables with those of env files below them; by default with those of the folder's `.env`. */
  public variables(given: LookUp, folder: string, files?: readonly EnvFile[]): LookUp {
    const dotEnv = path.join(folder, ".env");
    const usual = isFile(dotEnv) ? [{ path: dotEnv, report: this.reportAt("", "") }] : [];
    const values = this.disk.envFiles(files ?? usual, given);
    return name => given(name) ?? values.get(name);
  }

  /**
   * Loads files, each over those before it.
   * @param above - The files that include them, and the key that does.
   */
  public load(
    sources: readonly string[],
    folder: string,
    lookUp: LookUp,
    above = { chain: [] as readonly string[], report: this.reportAt("", "") },
  ): Tree {
    const chain = [...above.chain, ...sources.map(source => path.resolve(source))];
    const scope = { folder, lookUp, chain, bases: new Map<string, Extending>() };
    let all: Tree = {};
    for (const layer of sources.flatMap(source => this.layers(source, scope, above.report))) {
      const { include, ...written } = layer.tree;
      // The file itself wins over what it includes, and so does an earlier include over a later one.
      const included = listOf(include).map((entry, i) =>
        this.included(entry, `include[${i}]`, layer.file, scope),
      );
      const tree = merge(treeOf(without(mergeAll(included.reverse()), layer.resets)), written);
      const extending = { ...layer, tree, folder, done: new Map<string, unknown>() };
      if (isTree(tree.services))
        tree.services = mapValues(tree.services, (_, name) => this.extended(extending, name, scope, 0));
      this.faults.layers.push(layer);
      all = merge(treeOf(without(all, layer.resets)), tree);
    }
    return all;
  }

  private reportAt(file: string, at: string): Report {
    return reason => this.faults.add(file, at, reason);
  }

  private layers(source: string, { folder, lookUp }: Scope, report: Report): Layer[] {
    const { faults, disk, project } = this;
    const file = isText(source) ? "compose" : source;
    const documents = parseYaml(isText(source) ? source : disk.text(source, report), (line, reason) =>
      faults.add(file, line, reason),
    );
    if (documents.length > MOST_DEPTH) throw new TooLarge(`${file} has more than ${MOST_DEPTH} documents`);
    if (documents.some(one => one !== null && !isTree(one)))
      faults.add(file, "", "is no compose file: its top level takes keys, such as `services`");
    const setting = { file, folder, project, lookUp, faults, budget: disk.budget };
    return documents.filter(isTree).map(document => layerOf(document, setting));
  }

  private included(entry: unknown, at: string, file: string, { folder, lookUp, chain }: Scope): Tree {
    const report = this.reportAt(file, at);
    const refuse = (reason: string): Tree => (report(reason), {});
    const read = INCLUDE(entry, at, (here, reason) => this.faults.add(file, here, reason));
    const {
      path: named = [],
      env_file,
      project_directory,
    } = typeof read === "string" ? { path: read } : { ...read };
    if ([named].flat().some(isRemote))
      return refuse("names a file that is not on this machine; fetch it, and name its path");
    const sources = [named].flat().map(one => within(folder, one));
    if (sources.length === 0) return read === undefined ? {} : refuse("takes a `path`");
    if (sources.some(source => chain.includes(path.resolve(source))))
      return refuse("leads back to this file");
    if (chain.length > MOST_DEPTH) return refuse(`is inside more than ${MOST_DEPTH} other files`);
    const home = project_directory ? within(folder, project_directory) : folderOf(sources);
    const envFiles = env_file?.length
      ? [env_file].flat().map(one => ({ path: within(folder, one), report }))
      : undefined;
    const variables = this.variables(lookUp, home, envFiles);
    const tree = this.load(sources, home, variables, { chain, report });
    // Its variables count for its configs and secrets, too.
    for (const one of [tree.configs, tree.secrets]
      .flatMap(all => Object.values(treeOf(all)))
      .filter(isTree)) {
      const content = typeof one.environment === "string" && variables(one.environment);
      if (content) Object.assign(one, { content, environment: null });
    }
    return tree;
  }

  /** Returns a service, merged over the one that it extends. */
  private extended(among: Extending, name: string, scope: Scope, depth: number): unknown {
    const service = own(treeOf(among.tree.services), name);
    if (!isTree(service) || !service.extends) return service;
    if (among.done.has(name)) return among.done.get(name);
    if (depth > MOST_BASES) throw new TooLarge(`more than ${MOST_BASES} services extend each other in a row`);
    among.done.set(name, undefined);
    const { extends: written, ...rest } = service;
    const at = `services.${name}.extends`;
    const read = EXTENDS(written, at, (here, reason) => this.faults.add(among.file, here, reason));
    const { file, service: baseName = "" } = typeof read === "string" ? { service: read } : { ...read };
    const others = file
      ? this.bases(within(among.folder, file), scope, this.reportAt(among.file, at))
      : among;
    const base = this.extended(others, baseName, scope, depth + 1);
    if (!isTree(base) && base !== null)
      this.faults.add(among.file, at, "names a service that does not exist, or that extends this one");
    this.faults.layers.push({ file: others.file, tree: { services: { [name]: base } } });
    const resets = among.resets.get("services");
    const kept = without(this.disk.budget.count(base), resets === true ? undefined : resets?.get(name));
    const merged = mergeService(kept, rest);
    among.done.set(name, merged);
    return merged;
  }

  private bases(file: string, scope: Scope, report: Report): Extending {
    const known = scope.bases.get(file);
    if (known) return known;
    const folder = path.dirname(file);
    const layers = this.layers(file, { ...scope, folder }, report);
    const tree = layers.reduce((all, one) => merge(treeOf(without(all, one.resets)), one.tree), {});
    const read = { file, folder, tree, resets: layers.at(-1)?.resets ?? new Map(), done: new Map() };
    scope.bases.set(file, read);
    return read;
  }
}

/** Merges trees, each over those before it. By halves, a key is copied only a few times, however many trees there are. */
function mergeAll(trees: readonly Tree[]): Tree {
  const half = trees.length >> 1;
  return half === 0 ? (trees[0] ?? {}) : merge(mergeAll(trees.slice(0, half)), mergeAll(trees.slice(half)));
}

/** `.env` is also a usual name for a folder of Python's. */
function isFile(file: string): boolean {
  try {
    return !statSync(file).isDirectory();
  } catch (error) {
    // Reading it then says what is wrong.
    return (error as NodeJS.ErrnoException).code === "EACCES";
  }
}
