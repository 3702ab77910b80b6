import { remote } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";

import { ARCHIVE, EDITION, scriptArchive } from "./script-archive";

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
