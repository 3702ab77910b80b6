/**
 * Selects the entries of a context that a build can read. BuildKit transfers only these:
 * https://github.com/tonistiigi/fsutil/blob/master/followlinks.go
 */
import { readlinkSync } from "node:fs";
import * as path from "node:path";

import type { Entry } from "./context";
import { Dockerignore, type Match, matcherOf } from "./dockerignore";
import { patternOf, type ReadPath, WHOLE_CONTEXT } from "./reads";

/** Linux follows no more links in one path. */
const MAX_LINKS = 40;
const WILDCARD = /[*?[]/;

/** Tests a path that is relative to the context. The path need not exist. */
export type IsRead = (name: string) => boolean;

export interface Selection {
  /** In the order of the context's entries. */
  readonly entries: readonly Entry[];
  readonly isRead: IsRead;
  readonly isWholeContext: boolean;
  /** Whether the Dockerfile names this very path, or a path below it, and not only a folder around it. */
  readonly isNamed: IsRead;
}

export function select(context: string, all: readonly Entry[], paths: readonly ReadPath[]): Selection {
  // A path cannot go on through these entries, so they decide what the build finds there.
  const stops = all.filter(
    ({ type, isEmptyFolder, owner }) => type.isSymbolicLink() || isEmptyFolder || owner,
  );
  const passed = new Set<string>();
  const resolved = paths.flatMap(read => followLinks(context, read, stops, passed, MAX_LINKS));

  const plain = resolved.filter(({ excluded }) => excluded.length === 0);
  const matchesPlain = matchesAny(plain.map(({ pattern }) => pattern));
  const tests = [matchesPlain, ...resolved.filter(read => !plain.includes(read)).map(matchesUnlessExcluded)];
  const isRead: IsRead = name => passed.has(name) || tests.some(test => test(name));
  const isNamed: IsRead = name => resolved.some(({ pattern }) => names(pattern, name));
  const isWholeContext = plain.some(({ pattern }) => pattern === "");
  if (isWholeContext) return { entries: all, isRead, isWholeContext, isNamed };

  // `COPY --parents` also copies the modes of the folders above a source. A folder follows its contents in `all`.
  const parents = new Set<string>();
  let last = { folder: "", isRead: false };
  const entries = all.filter(({ name, folder, type }) => {
    // One test is enough for all entries of a folder that is read completely.
    if (folder !== last.folder) last = { folder, isRead: folder !== "" && matchesPlain(folder) };
    const isSelected = last.isRead || isRead(name) || (type.isDirectory() && parents.has(name));
    if (isSelected) parents.add(folder);
    return isSelected;
  });
  return { entries, isRead, isWholeContext, isNamed };
}

/** Leaves out the entries of Git and Pulumi. A configuration file of Pulumi stays if the Dockerfile names it. */
export const filesOf = ({ entries, isNamed }: Selection): Entry[] =>
  entries.filter(({ name, type, owner }) => !owner || (owner === "pulumi" && type.isFile() && isNamed(name)));

/** A wildcard names an entry if it begins with a part of that entry's name, as `.gi[t]` does, and `*.yaml` does not. */
function names(pattern: string, name: string): boolean {
  const parts = pattern.split("/").slice(0, name.split("/").length);
  return /^[^*?[]{2}/.test(parts.at(-1) ?? "") && matcherOrAll(parts.join("/"))(name);
}

const parentOf = (name: string): string => name.slice(0, Math.max(0, name.lastIndexOf("/")));

/**
 * Returns a source, and the paths to which its symbolic links lead. A link inside a copied folder is not followed.
 * @param passed - Gets the names of the `stops` on the way.
 */
function followLinks(
  context: string,
  read: ReadPath,
  stops: readonly Entry[],
  passed: Set<string>,
  linksLeft: number,
): ReadPath[] {
  if (read.pattern === "") return [read];
  const parts = read.pattern.split("/");
  const beginnings = parts.map((_, i) =>
    matcherOrAll(
      parts
        .slice(0, i + 1)
        .join("/")
        .replaceAll(/\*+/g, "*"),
    ),
  );

  const reached = [read];
  for (const { name, type } of stops) {
    const depth = name.split("/").length;
    if (!beginnings[depth - 1]?.(name)) continue;
    passed.add(name);
    if (!type.isSymbolicLink()) continue;

    const link = readlinkSync(path.join(context, name));
    const target = patternOf(path.posix.resolve("/", parentOf(name), link));
    if (linksLeft === 0 || /[*?[\\]/.test(target)) return [WHOLE_CONTEXT];
    const pattern = patternOf([target, ...parts.slice(depth)].join("/"));
    const further = followLinks(context, { pattern, excluded: [] }, stops, passed, linksLeft - 1);
    // Ending here keeps a loop of several links from multiplying the work.
    if (further.includes(WHOLE_CONTEXT)) return [WHOLE_CONTEXT];
    reached.push(...further);
  }
  return reached;
}

/** BuildKit refuses an invalid pattern, and then says so itself. */
function matcherOrAll(pattern: string): IsRead {
  try {
    return pattern === "" ? () => true : matcherOf(pattern);
  } catch (error) {
    if (error instanceof SyntaxError) return () => true;
    throw error;
  }
}

/** Returns a test for the paths that match a pattern, or that lie in a folder which matches. */
function matchesAny(patterns: readonly string[]): IsRead {
  const literals = new Set(patterns.filter(pattern => !WILDCARD.test(pattern)));
  const matchers = patterns.filter(pattern => WILDCARD.test(pattern)).map(matcherOrAll);
  const folders = new Map([["", literals.has("")]]);

  const isRead: IsRead = name => {
    const parent = parentOf(name);
    if (!folders.has(parent)) folders.set(parent, isRead(parent));
    return folders.get(parent) === true || literals.has(name) || matchers.some(matches => matches(name));
  };
  return isRead;
}

/** Returns a test for the source of a `COPY --exclude`. */
function matchesUnlessExcluded({ pattern, excluded }: ReadPath): IsRead {
  const isInSource = matchesAny([pattern]);
  if (WILDCARD.test(pattern)) return isInSource;

  const rules = new Dockerignore(excluded.filter(text => !text.startsWith("/")).join("\n"));
  const folders = new Map<string, Match | undefined>([["", undefined]]);
  const matchOf = (name: string): Match => {
    const parent = parentOf(name);
    if (!folders.has(parent)) folders.set(parent, matchOf(parent));
    return rules.match(name, folders.get(parent));
  };
  const start = pattern === "" ? 0 : pattern.length + 1;
  return name => isInSource(name) && (name === pattern || !matchOf(name.slice(start)).isIgnored);
}
