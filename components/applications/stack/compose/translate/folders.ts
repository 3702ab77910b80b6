/** Lists the files in the local folders that a stack mounts. */
import { readdirSync, type Stats, statSync } from "node:fs";
import * as path from "node:path";

import { recordFile } from "../../../../common/run-record";
import { MAX_DEPTH, MIB } from "../limits";

export const MAX_FILES = 200;
export const MAX_FOLDER_BYTES = 5 * MIB;

/** Matches placeholder files that keep a folder in Git, and files left by a file manager. They do not count as content. */
export const NO_CONTENT = /^(\.gitkeep|\.keep|\.gitignore|\.placeholder|\.empty|\.DS_Store|Thumbs\.db)$/;

/**
 * Returns the stats of a path, following symlinks, or `undefined` if it does not exist. @throws On any other file system
 * error.
 */
export const statsOf = (file: string): Stats | undefined => statSync(file, { throwIfNoEntry: false });

/**
 * Yields the absolute paths of all files under a folder, in the same order on every machine.
 *
 * @param skipped - Folders to leave out.
 * @throws If a folder cannot be read.
 */
function* filesIn(folder: string, skipped?: ReadonlySet<string>, depth = 0): Generator<string> {
  for (const name of readdirSync(folder).sort()) {
    const file = path.join(folder, name);
    // Limit the depth, because a symlink may point back to a parent folder.
    const isFolder = depth < MAX_DEPTH && statsOf(file)?.isDirectory();
    if (isFolder && !skipped?.has(file)) yield* filesIn(file, skipped, depth + 1);
    else if (!isFolder && !NO_CONTENT.test(name)) yield file;
  }
}

/**
 * Returns whether a folder contains files. Returns true if the folder cannot be read, which typically means that a
 * container created it.
 */
export function hasFiles(folder: string, skipped?: ReadonlySet<string>): boolean {
  try {
    return statsOf(folder) !== undefined && !filesIn(folder, skipped).next().done;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EACCES") return true;
    throw error;
  }
}

/**
 * Returns all files under a folder, or `undefined` if they are too many or too large to upload.
 * @throws If the folder cannot be read.
 */
export function filesToUpload(folder: string, skipped: ReadonlySet<string>): string[] | undefined {
  const files: string[] = [];
  let bytes = 0;
  for (const file of filesIn(folder, skipped)) {
    bytes += statsOf(file)?.size ?? 0;
    if (files.push(file) > MAX_FILES || bytes > MAX_FOLDER_BYTES) return undefined;
  }

  for (const parent of [folder, ...files.map(file => path.dirname(file))]) recordFile(parent);
  return files;
}

export function foldersAbove(folder: string): string[] {
  const parent = path.dirname(folder);
  return parent === folder ? [] : [parent, ...foldersAbove(parent)];
}

/** Returns whether a path is the folder `outer`, or lies below it. */
export const isInside = (inner = "", outer = ""): boolean =>
  `${inner}/`.startsWith(path.posix.join(outer, "/"));

export const isFolder = (file: string): boolean =>
  unlessUnreadable(() => statsOf(file)?.isDirectory()) ?? false;

export const CODE_FILE =
  /\.([cm]?[jt]sx?|vue|svelte|astro|py|rb|php|go|rs|java|kt|scala|clj|cs|exs?|c|cpp|pl|cgi)$/;

/** Returns whether a path is a source file, or a folder that has one among its first files. */
export function hasCode(local: string): boolean {
  if (!isFolder(local)) return CODE_FILE.test(local) && !/\.config\.\w+$|\/(setup\.py|mix\.exs)$/.test(local);

  const search = () => {
    let count = 0;
    for (const file of filesIn(local, new Set([path.join(local, ".git")]))) {
      if (CODE_FILE.test(file)) return true;
      if (++count > 10 * MAX_FILES) break;
    }
    return false;
  };
  return unlessUnreadable(search) ?? false;
}

/**
 * Returns `undefined` if `read` fails with a file system error. The error is reported later, when the mount is translated.
 */
export function unlessUnreadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!(error as NodeJS.ErrnoException).code) throw error;
    return undefined;
  }
}
