/** Keeps the new project's folder, `.git`, the compose files, and local files that production must not get, out of the application's images. */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { ignoreFileOf, isIgnored } from "../../../components/applications/stack/build/context";
import {
  destinationsOf,
  isNamedInDockerfile,
  type Stage,
} from "../../../components/applications/stack/build/dockerfile";
import { lineFor } from "../../../components/applications/stack/build/dockerignore";
import { readsHistory } from "../../../components/applications/stack/build/git-history";
import { isInside } from "../../../components/applications/stack/compose/translate/folders";
import type { Draft } from "./draft/draft";
import { namesOf } from "./draft/suggestion";
import { say, warn } from "./questions";
import { isPublished } from "./site/web-roots";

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
