/**
 * Hashes the inputs of an image build. A hash is the same on every machine and in every checkout.
 *
 * Never change how files and folders with the usual modes (644 and 755) are hashed: users' images would get new tags,
 * which would rerun their database migrations.
 */
import { createHash, type Hash, hash as hashOnce } from "node:crypto";
import { closeSync, fstatSync, lstatSync, openSync, readFileSync, readlinkSync, readSync } from "node:fs";
import * as path from "node:path";

import type { Build } from "../compose/translate/builds";
import { mapValues } from "../compose/tree";
import type { Entry } from "./context";

/** https://github.com/git-lfs/git-lfs/blob/main/docs/spec.md#the-pointer */
const LFS_POINTER = Buffer.from("version https://git-lfs.github.com/spec/v1");
const MAX_POINTER_BYTES = 1024;

/** The size is part of the digests of large files. */
const buffer = Buffer.allocUnsafe(1 << 20);

/** Ignores the group write bit, because it depends on the umask of the checkout. */
const permissionsOf = (mode: number): number => mode & 0o7757;

const sha256 = (text: string): string => hashOnce("sha256", text);

export const shortHash = (text: string): string => sha256(text).slice(0, 16);

/** Returns the hash that tags an image. `salt` changes with the stack's `redeploy`. */
export function tagOf(build: Build, filesHash: string, salt: string): string {
  const { context, dockerfile, args, labels, target, platforms } = build;
  const text =
    "text" in dockerfile ? dockerfile.text : readFileSync(path.resolve(context, dockerfile.path), "utf8");
  const sorted = (values: object) => Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1));
  const inputs = [filesHash, text, sorted(args), sorted(labels), target, platforms, salt];
  return shortHash(JSON.stringify(inputs));
}

/**
 * Returns the hash by which a deployment tells whether an image's code has changed since a rollback. It ignores the
 * hash of `commit` in the arguments and labels.
 */
export function codeHashOf(build: Build, filesHash: string, commit: string): string {
  const withoutCommit = (value: string) =>
    value.replace(/\b[\da-f]{7,}\b/g, word => (commit.startsWith(word) ? "" : word));
  const args = mapValues(build.args, withoutCommit);
  const labels = mapValues(build.labels, withoutCommit);
  return tagOf({ ...build, args, labels }, filesHash, "");
}

/** Returns an image's `source` in the record of a release. */
export const sourceOf = (codeHash: string, salt: string): string => `${codeHash}+${sha256(salt).slice(0, 8)}`;

/** Some of a context's entries, in their order. */
export interface FileList {
  readonly entries: readonly Entry[];
  /** Whether the build can read its whole context. */
  readonly isWholeContext: boolean;
}

export interface HashedFiles {
  /** The hash of each list. */
  readonly hashes: readonly string[];
  /** The files that have the contents of a Git LFS pointer. */
  readonly pointers: readonly Entry[];
}

/**
 * Hashes several lists of a context's entries, and reads each file only once. A list is hashed from the digests of its
 * files, so that a file which many builds share costs no more time. LEGACY: a whole context is hashed as one stream,
 * which keeps the tags of earlier versions.
 */
export function hashFiles(context: string, all: readonly Entry[], lists: readonly FileList[]): HashedFiles {
  // Each cursor follows the pass over `all`. A list that is given twice has one cursor.
  const cursors: Cursor[] = [];
  const cursorOfList = lists.map(({ entries, isWholeContext }) => {
    const isSame = (other: Cursor) =>
      Boolean(other.stream) === isWholeContext &&
      other.entries.length === entries.length &&
      other.entries.every((entry, i) => entry === entries[i]);
    const stream = isWholeContext ? createHash("sha256") : undefined;
    const cursor = cursors.find(isSame) ?? { entries, next: 0, stream, digests: "" };
    if (!cursors.includes(cursor)) cursors.push(cursor);
    return cursor;
  });

  const pointers: Entry[] = [];
  for (const entry of all) {
    const readers = cursors.filter(({ entries, next }) => entries[next] === entry);
    if (readers.length === 0) continue;

    const isPointer = readEntry(context, entry, data => {
      let digest: string | undefined;
      for (const cursor of readers)
        if (cursor.stream) cursor.stream.update(data);
        else cursor.digests += digest ??= hashOnce("sha256", data, "base64");
    });
    if (isPointer) pointers.push(entry);
    for (const cursor of readers) cursor.next++;
  }

  const hashes = new Map(
    cursors.map(cursor => [cursor, cursor.stream?.digest("hex") ?? sha256(cursor.digests)]),
  );
  return { hashes: cursorOfList.map(cursor => hashes.get(cursor) ?? ""), pointers };
}

/** A list while it is hashed. */
interface Cursor {
  readonly entries: readonly Entry[];
  /** The position of the next entry. */
  next: number;
  /** Set for a whole context. Any other list gathers `digests`. */
  readonly stream?: Hash;
  digests: string;
}

type Update = (data: string | Buffer) => void;

/** Passes what a hash covers of a file, a link or a folder to `update`. Returns whether the entry is an LFS pointer. */
export function readEntry(context: string, { name, type, isEmptyFolder }: Entry, update: Update): boolean {
  const file = context + path.sep + name;
  if (type.isFile()) return readFile(name, file, update);

  if (type.isSymbolicLink()) update(`${name}\0link\0${readlinkSync(file)}\0`);
  else {
    const permissions = permissionsOf(lstatSync(file).mode);
    // A non-empty folder with mode 755 adds nothing to the hash, because the paths of its entries already imply it.
    if (isEmptyFolder || !type.isDirectory() || permissions !== 0o755)
      update(`${name}\0${type.isDirectory() ? "folder" : "special"}\0${permissions}\0`);
  }
  return false;
}

/** Returns what precedes a file's contents in a hash. */
export function headerOf(name: string, mode: number, size: number): string {
  const permissions = permissionsOf(mode);
  // Treat every mode as normal on Windows, which has no file modes: Node.js reports 666 for files there.
  const hasUsualMode = permissions === 0o644 || permissions === 0o755 || process.platform === "win32";
  return `${name}\0${hasUsualMode ? mode & 0o100 : `mode ${permissions}`}\0${size}\0`;
}

function readFile(name: string, file: string, update: Update): boolean {
  const handle = openSync(file, "r");
  try {
    const { mode, size } = fstatSync(handle);
    // A small file needs only one call of `update`, which is faster.
    const start = buffer.write(headerOf(name, mode, size));
    let read = fill(handle, start, size);
    update(buffer.subarray(0, start + read));
    const isPointer =
      size < MAX_POINTER_BYTES &&
      read >= LFS_POINTER.length &&
      LFS_POINTER.compare(buffer, start, start + LFS_POINTER.length) === 0;

    for (let left = size - read; left > 0 && read > 0; left -= read)
      update(buffer.subarray(0, (read = fill(handle, 0, left))));
    return isPointer;
  } finally {
    closeSync(handle);
  }
}

/** Reads into the buffer until it is full, so that a file has the same parts on every file system. Returns the length. */
function fill(handle: number, start: number, left: number): number {
  const wanted = Math.min(left, buffer.length - start);
  let length = 0;
  for (let read = 1; length < wanted && read > 0; length += read)
    read = readSync(handle, buffer, start + length, wanted - length, null);
  return length;
}
