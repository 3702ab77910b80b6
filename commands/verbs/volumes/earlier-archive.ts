/**
 * Finds the archive that an export is about to replace. The manual and all messages advise `>NAME.part && mv NAME.part NAME`,
 * so the export can protect NAME by failing.
 */
import { closeSync, fstatSync, openSync, readdirSync, readlinkSync, readSync, statSync } from "node:fs";
import { homedir } from "node:os";
import * as path from "node:path";

const PART = ".part";
const BLOCK_BYTES = 512;
/** The types of a folder and of an extended header. */
const TYPES_WITHOUT_FILE = ["5", "x"];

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

/**
 * Returns whether a file has no bytes, or is a tar archive of nothing but folders.
 * https://pubs.opengroup.org/onlinepubs/9799919799/utilities/pax.html#tag_20_94_13_06
 */
function isEmptyArchive(file: string): boolean {
  const descriptor = openSync(file, "r");
  try {
    for (let position = 0; ;) {
      const header = Buffer.alloc(BLOCK_BYTES);
      readSync(descriptor, header, { position });
      if (header.every(byte => byte === 0)) return true;

      const size = Number.parseInt(header.toString("latin1", 124, 136), 8);
      if (!(size >= 0) || !TYPES_WITHOUT_FILE.includes(header.toString("latin1", 156, 157))) return false;
      position += BLOCK_BYTES * (1 + Math.ceil(size / BLOCK_BYTES));
    }
  } finally {
    closeSync(descriptor);
  }
}
