/** Tells whether a build reads Git's history, and describes what such a build finds there. */
import { globSync, readdirSync } from "node:fs";
import * as path from "node:path";

import { git } from "../../../common/git";
import { readText } from "../../../common/text";
import { isInside, unlessUnreadable } from "../compose/translate/folders";
import type { Stage } from "./dockerfile";

/** Matches the commands and the Python plug-ins that read a repository's history, as `git describe` does. */
const READS_HISTORY =
  /\bgit (-\S+ (\S+ )?)*(describe|rev-parse|rev-list|log|show|tag|branch|status|ls-files|submodule|lfs pull|archive)\b|\.git\/(HEAD|refs)\b|setuptools.scm|hatch-vcs|versioneer|versioningit|dynamic-versioning/;
const PACKAGE_MANAGER = /\b(npm|yarn|pnpm|bun)\b/;
/** The files in which a build may run Git, each with the commands that read the file. */
const BUILD_FILES: readonly (readonly [file: RegExp, command: RegExp])[] = [
  [/^Makefile$/, /\bmake\b/],
  [/^pyproject\.toml$/, /\b(pip3?|uv|poetry|hatch)\b/],
  [/^setup\.py$/, /\b(pip3?|setup\.py)\b/],
  [/\.gemspec$/, /\b(bundle|gem build)\b/],
  [/\.config\.[cm]?[jt]s$/, PACKAGE_MANAGER],
];
/** Matches an entry of package.json whose value is a string, such as a script. */
const PACKAGE_ENTRY = /"([^"]+)"\s*:\s*"((?:[^"\\]|\\.)*)"/g;
const SCRIPT_FILE = /[\w./-]+\.(sh|bash|[cm]?[jt]s|py|rb)\b/g;

const textOf = (file: string): string => unlessUnreadable(() => readText(file)) ?? "";

/** Returns whether a build names the folder `.git`, or runs a command that reads it. */
export function readsHistory(gitFolder: string, stage: Stage): boolean {
  const isCopied = [...stage.copies, ...stage.inputs].some(({ from }) => isInside(from, gitFolder));
  if (isCopied) return true;

  const commands = stage.runs
    .filter(({ copies }) => copies.some(({ from }) => isInside(gitFolder, from)))
    .map(({ words, script }) => `${words.join(" ")}\n${script}`)
    .join("\n");
  if (commands === "") return false;

  // A package manager also runs the scripts of a workspace's packages.
  const root = path.dirname(gitFolder);
  const packages = PACKAGE_MANAGER.test(commands)
    ? globSync("{*,*/*}/package.json", { cwd: root, exclude: ["node_modules/**"] })
    : [];
  const folders = [root, ...packages.map(file => path.join(root, path.dirname(file)))];
  return folders.some(folder => textsRunBy(commands, folder).some(text => READS_HISTORY.test(text)));
}

/** Returns a build's commands, and the scripts and build files that they run in a folder. */
function textsRunBy(commands: string, folder: string): string[] {
  const allCommands = [commands, ...packageScripts(commands, folder)].join("\n");
  const buildFiles = (unlessUnreadable(() => readdirSync(folder)) ?? []).filter(name =>
    BUILD_FILES.some(([file, command]) => file.test(name) && command.test(commands)),
  );
  const files = [...buildFiles, ...(allCommands.match(SCRIPT_FILE) ?? [])];
  return [allCommands, ...files.map(name => textOf(path.join(folder, name)))];
}

/** Returns the scripts in package.json that a build runs. A script for releases often runs Git, but not in a build. */
function packageScripts(commands: string, folder: string): string[] {
  if (!PACKAGE_MANAGER.test(commands)) return [];
  const entries = [...textOf(path.join(folder, "package.json")).matchAll(PACKAGE_ENTRY)];

  // A set's loop also visits the scripts that it adds.
  const scripts = new Set([`${commands} install prepare`]);
  for (const caller of scripts) {
    const called = caller.split(/[^\w:.-]+/).flatMap(word => [word, `pre${word}`, `post${word}`]);
    for (const [, name = "", script = ""] of entries) if (called.includes(name)) scripts.add(script);
  }
  return [...scripts];
}

/** Returns HEAD's commit and the tags, which are the same in every clone. */
export function headAndTagsOf(gitFolder: string): string {
  const refs = git(path.dirname(gitFolder), "show-ref", "--head", "--tags");
  if (refs !== undefined) return refs;

  // Git may be missing, or may distrust the folder's owner. These files change at least as often as its answer.
  return globSync("{HEAD,packed-refs,refs/**}", { cwd: gitFolder })
    .sort()
    .map(name => `${name} ${textOf(path.join(gitFolder, name))}`)
    .join("\n");
}
