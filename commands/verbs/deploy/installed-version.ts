/** Notices a `git pull` that has upgraded this package, and that no `npm ci` has followed. */
import * as path from "node:path";

import { treeOf } from "../../../components/applications/stack/compose/tree";
import { projectFile } from "../../../components/common/pulumi-stacks";
import { readText } from "../../../components/common/text";
import { MANIFEST } from "../../common/package";

const LOCK_FILE = "package-lock.json";
const PACKAGE_FOLDER = `node_modules/${MANIFEST.name}`;

/** Returns a warning if the project's copy of this package is not the version that the project's lock file names. */
export function installedVersionWarning(): string | undefined {
  const project = projectFile();
  if (project === undefined) return undefined;

  const folder = path.dirname(project);
  const locked = stringIn(path.join(folder, LOCK_FILE), "packages", PACKAGE_FOLDER, "version");
  const installed = stringIn(path.join(folder, PACKAGE_FOLDER, "package.json"), "version");
  if (locked === undefined || locked === installed) return undefined;

  const found = installed === undefined ? "which is not installed" : `but ${installed} is installed`;
  return `${LOCK_FILE} names ${MANIFEST.name} ${locked}, ${found}. Run \`npm ci\` in ${folder}`;
}

/** Returns the string at a path in a JSON file. Returns `undefined` if the file is missing or invalid, as during a merge. */
function stringIn(file: string, ...keys: readonly string[]): string | undefined {
  try {
    const json: unknown = JSON.parse(readText(file));
    const value = keys.reduce((tree, key) => treeOf(tree)[key], json);
    return typeof value === "string" ? value : undefined;
  } catch (error) {
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code) return undefined;
    throw error;
  }
}
