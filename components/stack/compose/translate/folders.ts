/** Looks into the folders of this machine that a stack mounts. */
import { readdirSync, type Stats, statSync } from "node:fs";
import * as path from "node:path";

import { MOST_DEPTH } from "../limits";

/** Files that are only there to keep a folder in Git, or that a file manager has left. */
const NO_CONTENT = /^(\.gitkeep|\.keep|\.gitignore|\.placeholder|\.empty|\.DS_Store|Thumbs\.db)$/;

/** Returns what is at a path, after its links; nothing if it is missing. @throws If it cannot be looked at. */
export const statsOf = (file: string): Stats | undefined => statSync(file, { throwIfNoEntry: false });

/**
 * Yields the whole paths of the files below a folder, in one order on every machine.
 *
 * @param skipped - Folders to leave out.
 * @throws If a folder cannot be read.
 */
export function* filesIn(folder: string, skipped?: ReadonlySet<string>, depth = 0): Generator<string> {
  for (const name of readdirSync(folder).sort()) {
    const file = path.join(folder, name);
    // A link may lead back to a folder above it.
    const isFolder = depth < MOST_DEPTH && statsOf(file)?.isDirectory();
    if (isFolder && !skipped?.has(file)) yield* filesIn(file, skipped, depth + 1);
    else if (!isFolder && !NO_CONTENT.test(name)) yield file;
  }
}

/** Returns whether a folder has files. One that a container has closed to this user has some. */
export function hasFiles(folder: string): boolean {
  try {
    return statsOf(folder) !== undefined && !filesIn(folder).next().done;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EACCES") return true;
    throw error;
  }
}
