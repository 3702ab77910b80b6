/** Packs the scripts that the Pulumi program runs into one tar file, and defines where it is stored on a host. */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { gunzipSync } from "node:zlib";

import { gzipSync } from "fflate";
import type * as Tar from "tar/core";

import { SCRIPTS } from "../../common/scripts-folder";

/** Name of the tar file on a host. */
export const ARCHIVE = "scripts.tar";
/** The compressed tar file that `npm run build` adds to `dist/`. A clone has no such file, and packs its scripts in each run. */
export const PREPACKED = path.join(SCRIPTS, "../scripts.tar.gz");

const BLOCK_BYTES = 512;

/**
 * Derives a time before 2005, in ms, from a file's content. Python reuses a compiled module while its source has the same time
 * and size, so unpacking the scripts again recompiles only those that have changed.
 */
const mtimeOf = (data: Buffer): number =>
  1000 * (createHash("sha256").update(data).digest().readUInt32BE() >>> 2);

/** Returns the scripts in tar format. Metadata is fixed, so that the same scripts give the same bytes on every machine. */
function packScripts(): Buffer {
  const blocks = readdirSync(SCRIPTS, { recursive: true, encoding: "utf8" })
    .filter(file => /\.(sh|py|pl)$/.test(file))
    .map(file => file.replaceAll(path.sep, "/"))
    // The CLI uploads these itself.
    .filter(file => !/^(cli|volumes)\//.test(file))
    .sort()
    .flatMap(name => tarEntry(name, readFileSync(path.join(SCRIPTS, name))));

  // Two empty blocks end an archive.
  return Buffer.concat([...blocks, Buffer.alloc(2 * BLOCK_BYTES)]);
}

/** Returns a file's header, its content, and the zeros that fill its last block. */
function tarEntry(name: string, data: Buffer): Buffer[] {
  // An installed package has the archive already, so it does not load this library.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { Header } = require("tar/core") as typeof Tar;
  const header = Buffer.alloc(BLOCK_BYTES);
  const mtime = new Date(mtimeOf(data));
  new Header({ path: name, type: "File", size: data.length, mode: 0o644, uid: 0, gid: 0, mtime }).encode(
    header,
  );
  return [header, data, Buffer.alloc((BLOCK_BYTES - (data.length % BLOCK_BYTES)) % BLOCK_BYTES)];
}

let compressed: Uint8Array | undefined = existsSync(PREPACKED) ? readFileSync(PREPACKED) : undefined;

/** The uncompressed tar file. */
export const BYTES = compressed ? gunzipSync(compressed) : packScripts();

/**
 * Returns the file that is uploaded. `tar` recognizes the compression. Unlike zlib, fflate gives the same bytes on every
 * machine.
 */
export const compressedArchive = (): Uint8Array => (compressed ??= gzipSync(BYTES, { level: 1, mtime: 0 }));

/** The version of the scripts: a hash of their contents. */
export const SCRIPTS_VERSION = createHash("sha256").update(BYTES).digest("hex").slice(0, 7);

/** The folder of the scripts on a host, relative to the SSH user's home folder. */
export const FOLDER = "swarm-steps";
/**
 * The folder on a host for this version of the scripts. Each version has its own folder, so that an upload never
 * overwrites a running script of another version.
 */
export const VERSION_FOLDER = `${FOLDER}/${SCRIPTS_VERSION}`;
/** The path on a host to which the tar file of this version is uploaded. */
export const COPY = `${VERSION_FOLDER}/${ARCHIVE}`;
/**
 * The shell command that unpacks a newly uploaded tar file. It takes a lock, because other Commands may start on the host at
 * the same time.
 */
export const UNPACK = `flock -w 60 . sh -c '[ ! -e ${ARCHIVE} ] || tar -xmf ${ARCHIVE} && rm -f ${ARCHIVE}'`;
