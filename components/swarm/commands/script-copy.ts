/**
 * Uploads the scripts to a host as one tar file. Uploading a folder would take many seconds for a distant host, because the
 * provider copies files one at a time, with three round trips each.
 */
import { randomUUID } from "node:crypto";
import { renameSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import { compressedArchive, COPY, SCRIPTS_VERSION } from "./script-archive";

export { ARCHIVE, COPY, VERSION_FOLDER as PLACE } from "./script-archive";

/** Arguments of {@link copyScripts}. */
export interface CopyArgs {
  readonly connection: remote.CopyToRemoteArgs["connection"];
  /** Changing these values uploads the scripts again. */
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
    // Do not add `source` to `ignoreChanges`. The state would keep the path of an old tar file, and `pulumi refresh`
    // reads the file at that path.
    { ...opts, protect: false, ignoreChanges: ["connection"] },
  );
}

let cachedArchive: pulumi.asset.FileAsset | undefined;

/**
 * Returns the tar file as a `FileAsset`. With any other kind of asset, Pulumi would store the whole contents in its state.
 */
export function scriptArchive(): pulumi.asset.FileAsset {
  cachedArchive ??= new pulumi.asset.FileAsset(writeArchive());
  return cachedArchive;
}

/**
 * Writes the tar file atomically, because another program may be reading it. An existing file is never reused: another user
 * may have planted it, and its contents run as root on the hosts.
 */
function writeArchive(): string {
  const file = path.join(tmpdir(), `digitalocean-swarm-${process.getuid?.() ?? 0}-${SCRIPTS_VERSION}.tar`);
  const temporaryFile = `${file}.${randomUUID()}`;
  writeFileSync(temporaryFile, compressedArchive(), { flag: "wx", mode: 0o600 });
  renameSync(temporaryFile, file);
  return file;
}
