/** Keeps the new project's folder, the compose files, and local files that production must not get, out of the application's images. */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { ignoreFileOf } from "../../../components/stack/build/context";
import { buildNames, type Stage } from "../../../components/stack/build/dockerfile";
import { lineFor } from "../../../components/stack/build/dockerignore";
import { isInside } from "../../../components/stack/compose/translate/folders";
import type { Draft } from "./draft/draft";
import { say } from "./questions";

export function excludeFromBuilds(dir: string, draft: Draft): void {
  // The image may also be built without the compose file.
  const beside = { context: draft.folder, dockerfile: { path: "Dockerfile" } };
  const builds = [
    ...Object.values(draft.view.compose.builds),
    ...(existsSync(path.join(beside.context, "Dockerfile")) ? [beside] : []),
  ];
  const contexts = new Map(builds.map(build => [ignoreFileOf(build), build.context]));

  // Otherwise each edit of a compose file, such as more replicas, would build a new image.
  const composeFiles = [
    ...draft.view.compose.composeFiles,
    ...draft.application.files.map(file => path.resolve(file)),
  ].filter(file => !draft.view.services.some(({ stage }) => stage && mayName(file, stage)));
  const unneeded = [...new Set(composeFiles), dir].map(file => ({ file, kept: undefined }));

  for (const [ignoreFile, context] of contexts)
    for (const { file, kept } of [...draft.changes("exclude"), ...unneeded]) {
      if (!isInside(file, context)) continue;
      const lineOf = (local: string) => lineFor(path.relative(context, local));
      // The folder itself stays, because the Dockerfile may set its owner.
      append(
        ignoreFile,
        kept ? [`${lineOf(file)}/*`, ...kept.map(local => `!${lineOf(local)}`)] : [lineOf(file)],
      );
    }
}

/** A `COPY` may also name a file with wildcards. */
function mayName(file: string, stage: Stage): boolean {
  const matches = (parts: string[]) => parts.length > 1 && parts.every(part => file.includes(part));
  const sources = [...stage.copies, ...stage.inputs].map(({ from }) => from.split(/[*?]|\[.*?]/));
  return buildNames(file, stage) || sources.some(matches);
}

function append(ignoreFile: string, lines: readonly string[]): void {
  const before = existsSync(ignoreFile) ? readFileSync(ignoreFile, "utf8") : undefined;
  // A line counts only if no exception follows it.
  const written = before?.split(/\r?\n/) ?? [];
  const index = written.lastIndexOf(lines.at(-1) ?? "");
  if (index >= 0 && !written.slice(index + 1).some(line => line.startsWith("!"))) return;

  const newline = before?.includes("\r\n") ? "\r\n" : "\n";
  const start = before === undefined ? ".dockerignore\n" : /[^\n]$/.test(before) ? newline : "";
  appendFileSync(ignoreFile, start + lines.join(newline) + newline);
  say(`Added ${lines[0]} to ${path.relative(".", ignoreFile)}.`);
}
