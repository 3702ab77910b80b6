/**
 * The scripts are uploaded to a host as one tar file. The provider copies the files of a folder one after the other, with three round
 * trips for each, which takes a distant host many seconds.
 */
import { randomUUID } from "node:crypto";
import { renameSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { BYTES, COPY, EDITION } from "./script-archive";

export { ARCHIVE, COPY, PLACE, SCRIPTS } from "./script-archive";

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
