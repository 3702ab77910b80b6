/** Tells whether a build reads Git's history, and describes what such a build finds there. */
import { globSync, readdirSync, statSync } from "node:fs";
import * as path from "node:path";

import { git } from "../../../common/git";
import { readText } from "../../../common/text";
import { isFolder, isInside, unlessUnreadable } from "../compose/translate/folders";
import type { Run, Stage } from "./dockerfile";

/** Matches the commands and the Python plug-ins that read a repository's history, as `git describe` does. */
const READS_HISTORY =
  /\bgit (-\S+ (\S+ )?)*(describe|rev-parse|rev-list|log|show|tag|branch|status|ls-files|submodule|lfs pull|archive|for-each-ref|name-rev|symbolic-ref|shortlog)\b|\.git\/(HEAD|refs)\b|setuptools.scm|hatch-vcs|versioneer|versioningit|dynamic-versioning/;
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
/** Matches a file with the extension of a script, or without any. */
const SCRIPT_FILE = /\.(sh|bash|[cm]?[jt]s|py|rb)$|\/[^./]+$/;
const MAX_SCRIPT_BYTES = 1 << 20;

const textOf = (file: string): string =>
  unlessUnreadable(() => (statSync(file).size <= MAX_SCRIPT_BYTES ? readText(file) : "")) ?? "";

const wordsIn = (commands: string): string[] => [...new Set(commands.split(/[^\w./-]+/))].filter(Boolean);

/** Returns whether a build names the folder `.git`, or runs a command that reads it. */
export function readsHistory(gitFolder: string, stage: Stage): boolean {
  const isCopied = [...stage.copies, ...stage.inputs].some(({ from }) => isInside(from, gitFolder));
  if (isCopied) return true;

  const runs = stage.runs.filter(({ copies }) => copies.some(({ from }) => isInside(gitFolder, from)));
  if (runs.length === 0) return false;
  const commands = runs.map(commandsOf).join("\n");
  const named = runs.flatMap(localPathsOf);

  // A package manager also runs the scripts of a workspace's packages.
  const root = path.dirname(gitFolder);
  const packages = PACKAGE_MANAGER.test(commands)
    ? globSync("{*,*/*}/package.json", { cwd: root, exclude: ["node_modules/**"] })
    : [];
  const folders = [
    root,
    ...named.filter(isFolder),
    ...packages.map(file => path.join(root, path.dirname(file))),
  ];

  const scripts = named.filter(file => SCRIPT_FILE.test(file)).map(textOf);
  const texts = [...new Set(folders)].flatMap(folder =>
    textsRunBy([commands, ...scripts].join("\n"), folder),
  );
  return texts.some(text => READS_HISTORY.test(text));
}

const commandsOf = ({ words, script }: Run): string => `${words.join(" ")}\n${script}`;

/** Returns the local paths for which a `RUN`'s working directory and words may stand. */
function localPathsOf(run: Run): string[] {
  const paths = [".", ...wordsIn(commandsOf(run))].map(word => path.posix.resolve(run.workdir, word));
  return paths.flatMap(inImage =>
    run.copies.flatMap(({ from, to }) =>
      isInside(inImage, to) ? path.join(from, path.relative(to, inImage)) : [],
    ),
  );
}

/** Returns a build's commands, and the scripts and build files that they run in a folder. */
function textsRunBy(commands: string, folder: string): string[] {
  const allCommands = [commands, ...packageScripts(commands, folder)].join("\n");
  const buildFiles = (unlessUnreadable(() => readdirSync(folder)) ?? []).filter(name =>
    BUILD_FILES.some(([file, command]) => file.test(name) && command.test(commands)),
  );
  const scripts = wordsIn(allCommands).filter(word => SCRIPT_FILE.test(word));
  return [allCommands, ...[...buildFiles, ...scripts].map(name => textOf(path.join(folder, name)))];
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

/** Returns HEAD's commit and the tags. Unlike Git's files, they are the same in two complete clones. */
export function headAndTagsOf(gitFolder: string): string {
  const refs = git(path.dirname(gitFolder), "show-ref", "--head", "--tags");
  if (refs !== undefined) return refs;

  // Git may be missing, or may distrust the folder's owner. These files change at least as often as its answer.
  return globSync("{HEAD,packed-refs,refs/**}", { cwd: gitFolder })
    .sort()
    .map(name => `${name} ${textOf(path.join(gitFolder, name))}`)
    .join("\n");
}
