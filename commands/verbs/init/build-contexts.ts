/** Keeps the new project's folder, `.git`, the compose files, and local files that production must not get, out of the application's images. */
import { appendFileSync, existsSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { ignoreFileOf, isIgnored } from "../../../components/applications/stack/build/context";
import {
  destinationsOf,
  isNamedInDockerfile,
  type Stage,
} from "../../../components/applications/stack/build/dockerfile";
import { lineFor } from "../../../components/applications/stack/build/dockerignore";
import { isInside, unlessUnreadable } from "../../../components/applications/stack/compose/translate/folders";
import type { Draft } from "./draft/draft";
import { namesOf } from "./draft/suggestion";
import { textOf } from "./local-files";
import { say, warn } from "./questions";
import { isPublished } from "./site/web-roots";

/** Matches the commands and the Python plug-ins that read a repository's history, as `git describe` does. */
const READS_HISTORY =
  /\bgit (-\S+ (\S+ )?)*(describe|rev-parse|rev-list|log|show|tag|branch|status|ls-files|submodule|lfs pull|archive)\b|setuptools.scm|hatch-vcs|versioneer|versioningit|dynamic-versioning/;
/** The files in which a build may run Git, each with the commands that read the file. */
const BUILD_FILES: readonly (readonly [file: RegExp, command: RegExp])[] = [
  [/^Makefile$/, /\bmake\b/],
  [/^pyproject\.toml$/, /\b(pip3?|uv|poetry|hatch)\b/],
  [/^setup\.py$/, /\b(pip3?|setup\.py)\b/],
  [/\.gemspec$/, /\b(bundle|gem build)\b/],
];
const PACKAGE_MANAGER = /\b(npm|yarn|pnpm|bun)\b/;
/** Matches an entry of package.json whose value is a string, such as a script. */
const PACKAGE_ENTRY = /"([^"]+)"\s*:\s*"((?:[^"\\]|\\.)*)"/g;

/** A local file or folder that no image should contain. */
interface Exclusion {
  readonly file: string;
  /** For a data folder: the files in that folder that must stay in the image. */
  readonly kept?: readonly string[];
}

/**
 * Adds the project's folder, `.git`, the compose files and the draft's excluded files to each build's
 * `.dockerignore`.
 */
export function excludeFromBuilds(projectDir: string, draft: Draft): void {
  const exclusions: Exclusion[] = [
    ...draft.changes("exclude"),
    ...unneededComposeFiles(draft).map(file => ({ file })),
    { file: projectDir },
  ];

  for (const [ignoreFile, context] of contextsByIgnoreFile(draft))
    for (const exclusion of [...gitExclusions(ignoreFile, draft), ...exclusions])
      if (isInside(exclusion.file, context)) appendIgnoreLines(ignoreFile, ignoreLines(exclusion, context));
}

/**
 * Returns `.git` for the builds that share a `.dockerignore`, because Git's history has every secret that was ever
 * committed. A build that runs Git keeps that folder, unless a web server would publish it.
 */
function gitExclusions(ignoreFile: string, draft: Draft): Exclusion[] {
  const builds = draft.view.services.flatMap(service => {
    const { build, stage } = service;
    return build && stage && ignoreFileOf(build) === ignoreFile ? { service, build, stage } : [];
  });
  const [first] = builds;
  if (!first) return [];

  // The application's folder may become a repository later.
  const file = path.join(first.build.context, ".git");
  const mayExist = existsSync(file) || first.build.context === process.cwd();
  if (!mayExist || isIgnored(first.build, file)) return [];

  const inImages = builds.flatMap(({ service, build, stage }) =>
    destinationsOf(file, build, stage.copies).map(target => ({ service, target })),
  );
  const isNeeded = builds.some(({ stage }) => readsHistory(file, stage));
  if (!isNeeded || inImages.some(({ service, target }) => isPublished(target, service, draft)))
    return [{ file }];

  if (inImages.length > 0)
    warn(
      `${namesOf(inImages.map(({ service }) => service))}: the build runs Git, so the image gets .git with all of its history. Pass what the build needs in \`build.args\`, and add .git to ${path.relative(".", ignoreFile)}`,
    );
  return [];
}

/** Returns whether a build names the folder `.git`, or runs a command that reads it. */
function readsHistory(gitFolder: string, stage: Stage): boolean {
  const isCopied = [...stage.copies, ...stage.inputs].some(({ from }) => isInside(from, gitFolder));
  if (isCopied) return true;

  const commands = stage.runs
    .filter(({ copies }) => copies.some(({ from }) => isInside(gitFolder, from)))
    .map(({ words }) => words.join(" "))
    .join("\n");
  const folder = path.dirname(gitFolder);
  const buildFiles = (unlessUnreadable(() => readdirSync(folder)) ?? [])
    .filter(name => BUILD_FILES.some(([file, command]) => file.test(name) && command.test(commands)))
    .map(name => textOf(path.join(folder, name)));
  return [commands, ...buildFiles, ...packageScripts(commands, folder)].some(text =>
    READS_HISTORY.test(text),
  );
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

/** Returns the context of each build, by the path of that build's `.dockerignore`. */
function contextsByIgnoreFile(draft: Draft): Map<string, string> {
  // The image may also be built without the compose file.
  const defaultBuild = { context: draft.folder, dockerfile: { path: "Dockerfile" } };
  const builds = [
    ...Object.values(draft.view.compose.builds),
    ...(existsSync(path.join(defaultBuild.context, "Dockerfile")) ? [defaultBuild] : []),
  ];
  return new Map(builds.map(build => [ignoreFileOf(build), build.context]));
}

/**
 * Returns the compose files that no Dockerfile refers to. If those files stayed in a build's context, each
 * edit, such as more replicas, would build a new image.
 */
function unneededComposeFiles({ view, application }: Draft): string[] {
  const files = new Set([...view.compose.composeFiles, ...application.files.map(file => path.resolve(file))]);
  const stages = view.services.flatMap(({ stage }) => stage ?? []);
  return [...files].filter(file => !stages.some(stage => mayBeNamedByBuild(file, stage)));
}

/** Returns the lines of a `.dockerignore` that exclude a file from a build's context. */
function ignoreLines({ file, kept }: Exclusion, context: string): string[] {
  const lineOf = (local: string) => lineFor(path.relative(context, local));
  if (!kept) return [lineOf(file)];

  // A data folder itself stays, because the Dockerfile may set its owner.
  return [`${lineOf(file)}/*`, ...kept.map(local => `!${lineOf(local)}`)];
}

/** Returns whether a build stage may refer to a file, by its name or through a wildcard in a `COPY`. */
function mayBeNamedByBuild(file: string, stage: Stage): boolean {
  // A wildcard pattern may match if the path contains all literal parts between its wildcards.
  const matches = (parts: string[]) => parts.length > 1 && parts.every(part => file.includes(part));
  const sources = [...stage.copies, ...stage.inputs].map(({ from }) => from.split(/[*?]|\[.*?]/));
  return isNamedInDockerfile(file, stage) || sources.some(matches);
}

/** Appends lines to a `.dockerignore`, unless they are already in effect. Creates the file if necessary. */
function appendIgnoreLines(ignoreFile: string, lines: readonly string[]): void {
  const oldText = existsSync(ignoreFile) ? readFileSync(ignoreFile, "utf8") : undefined;
  // A line counts only if no exception follows it.
  const existingLines = oldText?.split(/\r?\n/) ?? [];
  const index = existingLines.lastIndexOf(lines.at(-1) ?? "");
  if (index >= 0 && !existingLines.slice(index + 1).some(line => line.startsWith("!"))) return;

  const newline = oldText?.includes("\r\n") ? "\r\n" : "\n";
  // A new file excludes itself. An existing file may lack its last line break.
  const start = oldText === undefined ? ".dockerignore\n" : /[^\n]$/.test(oldText) ? newline : "";
  appendFileSync(ignoreFile, start + lines.join(newline) + newline);
  say(`Added ${lines[0]} to ${path.relative(".", ignoreFile)}.`);
}
