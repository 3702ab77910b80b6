/** Lists the files that BuildKit includes in a build context: https://github.com/tonistiigi/fsutil/blob/master/filter.go */
import { type Dirent, existsSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

import type { Build } from "../compose/translate/builds";
import { Dockerignore, type Match } from "./dockerignore";
import { GIT_OR_PULUMI_NAME, type Owner, ownerOf, type Project } from "./owners";

/** A file, a link or a folder in a build context. */
export interface Entry {
  /** The path relative to the build context. */
  readonly name: string;
  /** The `name` of the folder that has the entry. Empty for the context itself. */
  readonly folder: string;
  readonly type: Dirent;
  /** Whether this is a folder that is empty after applying `.dockerignore`. */
  readonly isEmptyFolder: boolean;
  /** Set for what Git or the Pulumi project keeps for itself. The contents of such a folder are not listed. */
  readonly owner?: Owner;
}

/** The settings of a build that select its files. */
type BuildFiles = Pick<Build, "context" | "dockerfile">;

/** Returns the path of a build's `.dockerignore`, which may not exist. A `<Dockerfile>.dockerignore` takes precedence. */
export function ignoreFileOf({ context, dockerfile }: BuildFiles): string {
  const dockerfileIgnore =
    "path" in dockerfile ? `${path.resolve(context, dockerfile.path)}.dockerignore` : "";
  return existsSync(dockerfileIgnore) ? dockerfileIgnore : path.join(context, ".dockerignore");
}

function rulesOf(build: BuildFiles): Dockerignore {
  const ignoreFile = ignoreFileOf(build);
  return new Dockerignore(existsSync(ignoreFile) ? readFileSync(ignoreFile, "utf8") : "");
}

/** Returns whether `.dockerignore` excludes an absolute path. */
export function isIgnored(build: Build, file: string): boolean {
  const parts = path.relative(build.context, file).split(path.sep).filter(Boolean);
  try {
    const rules = rulesOf(build);
    let match: Match | undefined;
    for (const i of parts.keys()) match = rules.match(parts.slice(0, i + 1).join("/"), match);
    return match?.isIgnored ?? false;
  } catch {
    // `entriesOf` reports an invalid or unreadable file.
    return false;
  }
}

/**
 * Returns the entries of a build context, in the same order on every machine. A folder is listed after its contents.
 * @throws InvalidPattern, or a file system error if a folder cannot be read.
 */
export function entriesOf(build: BuildFiles, project?: Project): Entry[] {
  const { context } = build;
  const rules = rulesOf(build);
  const entries: Entry[] = [];

  /** Returns whether the folder contains anything that `.dockerignore` does not exclude. */
  const walk = (folder: string, parent?: Match): boolean => {
    let hasEntries = false;
    for (const type of listFolder(path.join(context, folder), parent?.isIgnored ?? false)) {
      const name = folder ? `${folder}/${type.name}` : type.name;
      const match = rules.match(name, parent);
      const mayHaveChildren = type.isDirectory() && (!match.isIgnored || rules.mayIncludeIn(name));
      const owner = GIT_OR_PULUMI_NAME.test(type.name)
        ? ownerOf(path.join(context, name), context, project)
        : undefined;
      if (owner) {
        // An exception such as `!.git/HEAD` gives the build a part of an ignored folder.
        if (!match.isIgnored || mayHaveChildren)
          entries.push({ name, folder, type, isEmptyFolder: false, owner });
        hasEntries ||= !match.isIgnored;
        continue;
      }

      const hasIncludedChildren = mayHaveChildren && walk(name, match);
      if (match.isIgnored && !hasIncludedChildren) continue;
      hasEntries = true;
      entries.push({ name, folder, type, isEmptyFolder: type.isDirectory() && !hasIncludedChildren });
    }
    return hasEntries;
  };

  walk("");
  return entries;
}

/**
 * Lists a folder's entries. If the folder is in `.dockerignore` and cannot be read, it is skipped without an error, as
 * in BuildKit. A typical case is the data folder of a local database.
 */
function listFolder(folder: string, isIgnored: boolean): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch (error) {
    if (isIgnored && (error as NodeJS.ErrnoException).code === "EACCES") return [];
    throw error;
  }
}
