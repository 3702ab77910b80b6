/** Loads compose files into one tree: variables, `include`, `extends` and overrides. All its single values are text. */
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { isNode, isPair, parseDocument, visit } from "yaml";

import type { Fault } from "../../common/faults";
import { inLongForms } from "./long-forms";
import { merge, without } from "./merge";
import { below, type Complain, isTree, listOf, mapValues, type Tree, treeOf } from "./tree";
import { HIDDEN, interpolate, parseEnvFile, type Variables } from "./variables";

/** The folder that a file's paths begin in, its variables, and the files that include it. */
interface Scope {
  readonly folder: string;
  readonly variables: Variables;
  readonly chain: readonly string[];
}

/** A file by itself. */
interface Parsed {
  readonly name: string;
  readonly tree: Tree;
  /** The paths that have `!reset` or `!override`. */
  readonly resets: readonly string[][];
}

const isText = (source: string): boolean => /\n|^\{/.test(source);

/** Reads the files of one stack, and collects their faults. */
export class Files {
  /** The faults, each with its file. */
  public readonly faults: (Fault & { readonly file: string })[] = [];
  /** The names and values in `.env` and each `env_file`. They count as secret, as people keep passwords there. */
  public readonly values: [name: string, value: string][] = [];
  /** The last file that has set each path. */
  private readonly origins = new Map<string, string>();

  /** @param hides - Whether the values of `.env` and each `env_file` are read as `HIDDEN`. */
  public constructor(private readonly hides: boolean) {}

  /** Reports a fault in the file that its path comes from. */
  public readonly complain: Complain = (at, reason) => {
    let known = at;
    while (known !== "" && !this.origins.has(known)) known = known.replace(/[.[]?[^.[]*$/, "");
    this.faults.push({ file: this.origins.get(known) ?? "", path: at, reason });
  };

  /**
   * Loads files, each over those before it.
   * @returns The merged tree, and the variables with those of the `.env` beside the first file.
   */
  public load(
    sources: readonly string[],
    given: Variables,
    chain: readonly string[] = [],
  ): { tree: Tree; variables: Variables } {
    const [first = ""] = sources;
    const folder = isText(first) ? "." : path.dirname(first);
    const dotEnv = path.join(folder, ".env");
    const variables = { ...(existsSync(dotEnv) ? this.envFile(dotEnv, given, "") : {}), ...given };
    const scope = { folder, variables, chain: [...chain, ...sources.map(source => path.resolve(source))] };
    let tree: Tree = {};
    for (const source of sources) {
      const file = this.parse(source, scope, chain.length > 0 ? "include" : "");
      const { include, ...own } = file.tree;
      if (isTree(own.services))
        own.services = mapValues(own.services, (_, name) => this.extended(file, name, scope, []));
      const included = listOf(include).map(entry => this.included(entry, scope));
      tree = [...included, own].reduce(merge, file.resets.reduce(without, tree));
    }
    return { tree, variables };
  }

  /** Returns the values of a `.env` or an `env_file`. */
  public envFile(file: string, variables: Variables, at: string): Variables {
    const values = parseEnvFile(this.text(file, at), variables, reason =>
      this.complain(at, `${file}: ${reason}`),
    );
    for (const entry of Object.entries(values)) this.values.push(entry);
    return this.hides ? mapValues(values, () => HIDDEN) : values;
  }

  /** Returns the content of a file that the key `at` names; `undefined` if it cannot be read, which is a fault. */
  public read(file: string, at: string): Buffer | undefined {
    try {
      return readFileSync(file);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      this.complain(
        at,
        `${path.resolve(file)} ${code === "ENOENT" ? "does not exist" : `cannot be read as a file (${code})`}`,
      );
      return undefined;
    }
  }

  /** Returns the text of a file, also of one that Windows has saved. */
  private text(file: string, at: string): string {
    const bytes = this.read(file, at);
    return new TextDecoder(bytes?.[0] === 0xff ? "utf-16le" : "utf-8").decode(bytes).replaceAll("\r\n", "\n");
  }

  private parse(source: string, { folder, variables }: Scope, at: string): Parsed {
    const name = isText(source) ? "compose" : source;
    const { tree: written, resets } = parseYaml(
      isText(source) ? source : this.text(source, at),
      (line, reason) => this.faults.push({ file: name, path: line, reason }),
    );
    const fill = (value: unknown, here: string): unknown => {
      // An extension counts only in the places that refer to it.
      if (here.startsWith("x-")) return null;
      if (here !== "") this.origins.set(here, name);
      if (Array.isArray(value)) return value.map((item, i) => fill(item, `${here}[${i}]`));
      if (isTree(value)) return mapValues(value, (item, key) => fill(item, below(here, key)));
      return typeof value === "string"
        ? interpolate(value, variables, reason => this.complain(here, reason))
        : value;
    };
    const tree = treeOf(fill(written, ""));
    if (isTree(tree.services))
      tree.services = mapValues(tree.services, one => (isTree(one) ? inLongForms(one) : one));
    anchorPaths(tree, folder);
    return { name, tree, resets };
  }

  private included(entry: unknown, { folder, variables, chain }: Scope): Tree {
    const { path: files, ...others } = isTree(entry) ? entry : { path: entry };
    for (const key of Object.keys(others))
      this.complain(`include.${key}`, "is not read; the included file's own folder and `.env` count");
    const sources = listOf(files).map(file => within(folder, String(file)));
    if (!sources.some(source => chain.includes(path.resolve(source))))
      return this.load(sources, variables, chain).tree;
    this.complain("include", "leads back to this file");
    return {};
  }

  /** Returns a service, merged over the one that it extends. */
  private extended(file: Parsed, name: string, scope: Scope, seen: readonly string[]): unknown {
    const service = treeOf(file.tree.services)[name];
    if (!isTree(service) || !service.extends) return service;
    const { extends: named, ...own } = service;
    const { file: elsewhere, service: baseName } = isTree(named)
      ? named
      : { file: undefined, service: named };
    const [at, self] = [`services.${name}.extends`, `${path.resolve(file.name)} ${name}`];
    const source = typeof elsewhere === "string" ? within(scope.folder, elsewhere) : undefined;
    const baseScope = source ? { ...scope, folder: path.dirname(source) } : scope;
    const baseFile = source ? this.parse(source, baseScope, at) : file;
    const base = seen.includes(self)
      ? undefined
      : this.extended(baseFile, String(baseName), baseScope, [...seen, self]);
    if (!isTree(base)) this.complain(at, "names a service that does not exist, or that extends this one");
    for (const key of Object.keys({ ...treeOf(base), ...own }))
      this.origins.set(`services.${name}.${key}`, key in own ? file.name : baseFile.name);
    const resets = file.resets
      .filter(([top, of]) => top === "services" && of === name)
      .map(keys => keys.slice(2));
    return merge(resets.reduce(without, treeOf(base)), own);
  }
}

/** Parses YAML. Numbers stay text, so that `1.10` and `0440` keep their meaning. */
function parseYaml(text: string, complain: Complain): Omit<Parsed, "name"> {
  const document = parseDocument(text, {
    schema: "failsafe",
    customTags: ["null"],
    merge: true,
    prettyErrors: false,
  });
  for (const { pos, message } of document.errors)
    complain(`line ${text.slice(0, pos[0]).split("\n").length}`, `is not valid YAML: ${message}`);
  const resets: string[][] = [];
  visit(document, {
    Pair(_, pair, parents) {
      const tag = isNode(pair.value) ? pair.value.tag : undefined;
      if (tag === "!reset" || tag === "!override")
        resets.push([...parents, pair].filter(isPair).map(({ key }) => String(key)));
      return tag === "!reset" ? visit.REMOVE : undefined;
    },
  });
  try {
    return {
      tree: document.errors.length > 0 ? {} : treeOf(document.toJS({ maxAliasCount: 10_000 })),
      resets,
    };
  } catch (error) {
    complain("", `is not valid YAML: ${(error as Error).message}`);
    return { tree: {}, resets };
  }
}

const within = (folder: string, file: string): string =>
  path.isAbsolute(file) ? file : path.join(folder, file);

/** Lets the paths that a file names begin in its folder. */
function anchorPaths({ services, configs, secrets }: Tree, folder: string): void {
  const entries = (part: unknown) => Object.values(treeOf(part)).map(treeOf);
  for (const one of [configs, secrets].flatMap(entries))
    if (typeof one.file === "string") one.file = within(folder, one.file);
  for (const one of entries(services).flatMap(({ env_file, label_file }) =>
    [env_file, label_file].flatMap(listOf).map(treeOf),
  ))
    if (typeof one.path === "string") one.path = within(folder, one.path);
}
