import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

/** Folder of the scripts that run on hosts. */
export const SCRIPTS = path.join(__dirname, "..", "scripts");
/** Folder of the scripts on a host, below the home folder of the user who logs in. */
export const FOLDER = "swarm-steps";

/**
 * Names this edition of the scripts by a hash of their content. Each edition has its own folder on a host, because copying
 * overwrites files in place, and a script there may be running.
 */
const EDITION = editionOf(SCRIPTS);
/** Folder of this edition on a host. */
export const PLACE = `${FOLDER}/${EDITION}`;

function editionOf(folder: string): string {
  const hash = createHash("sha256");
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter(file =>
    /\.(sh|py|pl)$/.test(file),
  );
  for (const file of files.map(name => name.replaceAll(path.sep, "/")).sort())
    hash.update(`${file}\0${readFileSync(path.join(folder, file), "utf8")}\0`);
  return hash.digest("hex").slice(0, 7);
}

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
    {
      connection,
      // With the slash, the folder's files are copied, not the folder.
      source: new pulumi.asset.FileArchive(`${SCRIPTS}/`),
      remotePath: PLACE,
      triggers,
    },
    // `source` cannot be ignored: a refresh takes the folder's path from the state.
    { ...opts, protect: false, ignoreChanges: ["connection"] },
  );
}
