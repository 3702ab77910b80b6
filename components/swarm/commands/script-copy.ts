/**
 * The scripts travel to a host as one tar file. The provider copies the files of a folder one after the other, with three round
 * trips for each, which takes a distant host many seconds.
 */
import { createHash, randomUUID } from "node:crypto";
import { readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { createTar } from "nanotar";

/** Folder of the scripts that run on hosts. */
export const SCRIPTS = path.join(__dirname, "..", "..", "scripts");
/** Name of the tar file on a host. */
export const ARCHIVE = "scripts.tar";

/** The files in a tar file. The same scripts give the same bytes on every machine. */
const FILES = createTar(
  readdirSync(SCRIPTS, { recursive: true, encoding: "utf8" })
    .filter(file => /\.(sh|py|pl)$/.test(file))
    .map(file => file.replaceAll(path.sep, "/"))
    .sort()
    .map(name => ({ name, data: readFileSync(path.join(SCRIPTS, name)) })),
  { attrs: { mode: "644", uid: 0, gid: 0, mtime: 0 } },
);
/** tar warns unless the file ends in two empty blocks, which nanotar leaves out at some sizes. */
const BYTES = Buffer.concat([FILES, Buffer.alloc(1024)]);

/** Names this edition of the scripts by a hash of their content. */
const EDITION = createHash("sha256").update(BYTES).digest("hex").slice(0, 7);

/** Folder of the scripts on a host, below the home folder of the user who logs in. */
export const FOLDER = "swarm-steps";
/** Folder of this edition on a host. Each edition has its own, because a script of another one may be running. */
export const PLACE = `${FOLDER}/${EDITION}`;
/** Path that this edition is copied to. */
export const COPY = `${PLACE}/${ARCHIVE}`;
/** Unpacks a new copy in its folder. The lock is for the other Commands that start on the host at the same time. */
export const UNPACK = `flock -w 60 . sh -c '[ ! -e ${ARCHIVE} ] || tar -xmf ${ARCHIVE} && rm -f ${ARCHIVE}'`;

/** Arguments of {@link copyScripts}. */
export interface CopyArgs {
  readonly connection: remote.CopyToRemoteArgs["connection"];
  /** A change of these copies the scripts again. */
  readonly triggers: pulumi.Input<string>[];
}

/** Copies the scripts to a host. */
export function copyScripts(
  name: string,
  { connection, triggers }: CopyArgs,
  opts: pulumi.CustomResourceOptions,
): remote.CopyToRemote {
  return new remote.CopyToRemote(
    name,
    { connection, source: scriptArchive(), remotePath: COPY, triggers },
    // `source` cannot be ignored: a refresh takes the file's path from the state.
    { ...opts, protect: false, ignoreChanges: ["connection"] },
  );
}

let written: pulumi.asset.FileAsset | undefined;

/** Returns the tar file. It is a file on this machine, because the state would keep the whole text of any other asset. */
export function scriptArchive(): pulumi.asset.FileAsset {
  written ??= new pulumi.asset.FileAsset(write());
  return written;
}

/**
 * Writes the file atomically, because another program may be reading it. An existing file is never reused: somebody else may have
 * put it there, and root runs its content.
 */
function write(): string {
  const file = path.join(tmpdir(), `digitalocean-swarm-${process.getuid?.() ?? 0}-${EDITION}.tar`);
  const fresh = `${file}.${randomUUID()}`;
  writeFileSync(fresh, BYTES, { flag: "wx", mode: 0o600 });
  renameSync(fresh, file);
  return file;
}
