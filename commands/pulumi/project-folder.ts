/** Lets commands run in an application's folder. */
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { MANIFEST } from "../common/package";

const FOLDER = "deploy";
/** The folder in which the user has typed the command, and to which their paths are relative. */
let typedIn: string | undefined;

export const userPath = (file: string): string => (typedIn ? path.resolve(typedIn, file) : file);

const isProject = (folder: string): boolean =>
  ["Pulumi.yaml", "Pulumi.yml"].some(name => existsSync(path.join(folder, name)));

/**
 * Changes to the folder deploy/ if it has a Pulumi project that depends on this package, unless the current
 * folder has a project.
 */
export function enterProject(): void {
  const manifest = path.join(FOLDER, "package.json");
  if (isProject(".") || !isProject(FOLDER) || !existsSync(manifest)) return;
  if (!readFileSync(manifest, "utf8").includes(`"${MANIFEST.name}"`)) return;

  typedIn = process.cwd();
  const { env } = process;
  if (env.PULUMI_CONFIG_PASSPHRASE_FILE)
    env.PULUMI_CONFIG_PASSPHRASE_FILE = userPath(env.PULUMI_CONFIG_PASSPHRASE_FILE);
  process.chdir(FOLDER);
}

/** Enters the nearest project, starting at the current folder. */
export function enterProjectAbove(folder = process.cwd()): void {
  if (isProject(folder)) process.chdir(folder);
  else if (folder !== path.dirname(folder)) enterProjectAbove(path.dirname(folder));
}
