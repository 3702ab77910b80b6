/**
 * Finds the archive that an export is about to replace. The manual and all messages advise `>NAME.part && mv NAME.part NAME`,
 * so the export can protect NAME by failing.
 */
import { closeSync, fstatSync, openSync, readdirSync, readlinkSync, readSync, statSync } from "node:fs";
import { homedir } from "node:os";
import * as path from "node:path";

import { BLOCK_BYTES, parseHeader } from "./tar-header";

const PART = ".part";
const TYPES_WITHOUT_FILE = ["Directory", "ExtendedHeader"];

/** Returns the path of the archive that the output to this file descriptor will replace, if that archive has files. */
export function earlierArchiveOf(descriptor: number): string | undefined {
  const archive = partFileOf(descriptor)?.slice(0, -PART.length);
  if (archive === undefined || !statSync(archive, { throwIfNoEntry: false })?.isFile()) return undefined;
  return isEmptyArchive(archive) ? undefined : archive;
}

/** Returns the path of the open file, if its name ends in `.part`. */
function partFileOf(descriptor: number): string | undefined {
  const output = fstatSync(descriptor);
  if (!output.isFile()) return undefined;

  // Only Linux names a descriptor's file. Other systems get a search of the folders that the manual uses.
  const candidates =
    process.platform === "linux"
      ? [readlinkSync(`/proc/self/fd/${descriptor}`)]
      : [process.cwd(), homedir()].flatMap(folder =>
          readdirSync(folder).map(name => path.join(folder, name)),
        );
  return candidates.find(file => {
    const stats = file.endsWith(PART) ? statSync(file, { throwIfNoEntry: false }) : undefined;
    return stats?.dev === output.dev && stats.ino === output.ino;
  });
}

/** Returns whether a file has no bytes, or is a tar archive of nothing but folders. */
function isEmptyArchive(file: string): boolean {
  const descriptor = openSync(file, "r");
  try {
    for (let position = 0; ;) {
      const block = Buffer.alloc(BLOCK_BYTES);
      readSync(descriptor, block, { position });
      const header = parseHeader(block);
      if (header?.nullBlock) return true;
      if (!header || !TYPES_WITHOUT_FILE.includes(header.type)) return false;
      position += BLOCK_BYTES * (1 + Math.ceil((header.size ?? 0) / BLOCK_BYTES));
    }
  } finally {
    closeSync(descriptor);
  }
}
