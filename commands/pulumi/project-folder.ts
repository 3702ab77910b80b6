/** Lets commands run in an application's folder. */
import { existsSync } from "node:fs";
import * as path from "node:path";

import { readText } from "../../components/common/text";
import { MANIFEST } from "../common/package";

const DEPLOY_FOLDER = "deploy";
/** The folder in which the user has typed the command, and to which their paths are relative. */
let startFolder: string | undefined;

export const userPath = (file: string): string => (startFolder ? path.resolve(startFolder, file) : file);

const isProject = (folder: string): boolean =>
  ["Pulumi.yaml", "Pulumi.yml"].some(name => existsSync(path.join(folder, name)));

/**
 * Changes to the folder deploy/ if it has a Pulumi project that depends on this package, unless the current
 * folder has a project.
 */
export function enterProject(): void {
  const manifest = path.join(DEPLOY_FOLDER, "package.json");
  if (isProject(".") || !isProject(DEPLOY_FOLDER) || !existsSync(manifest)) return;
  if (!readText(manifest).includes(`"${MANIFEST.name}"`)) return;

  startFolder = process.cwd();
  const { env } = process;
  if (env.PULUMI_CONFIG_PASSPHRASE_FILE)
    env.PULUMI_CONFIG_PASSPHRASE_FILE = userPath(env.PULUMI_CONFIG_PASSPHRASE_FILE);
  process.chdir(DEPLOY_FOLDER);
}

/** Enters the nearest project, starting at the current folder. */
export function enterProjectAbove(folder = process.cwd()): void {
  if (isProject(folder)) process.chdir(folder);
  else if (folder !== path.dirname(folder)) enterProjectAbove(path.dirname(folder));
}
