/**
 * The scripts as one tar file, and its place on a host. The program and the commands both upload it. This file imports no
 * provider of Pulumi, which would slow down the start of each command.
 */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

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
/** The tar file. tar warns unless the file ends in two empty blocks, which nanotar leaves out at some sizes. */
export const BYTES = Buffer.concat([FILES, Buffer.alloc(1024)]);

/** Names this edition of the scripts by a hash of their content. */
export const EDITION = createHash("sha256").update(BYTES).digest("hex").slice(0, 7);

/** Folder of the scripts on a host, below the home folder of the user who logs in. */
export const FOLDER = "swarm-steps";
/** Folder of this edition on a host. Each edition has its own, because a script of another one may be running. */
export const PLACE = `${FOLDER}/${EDITION}`;
/** Path that this edition is copied to. */
export const COPY = `${PLACE}/${ARCHIVE}`;
/** Unpacks a new copy in its folder. The lock is for the other Commands that start on the host at the same time. */
export const UNPACK = `flock -w 60 . sh -c '[ ! -e ${ARCHIVE} ] || tar -xmf ${ARCHIVE} && rm -f ${ARCHIVE}'`;
