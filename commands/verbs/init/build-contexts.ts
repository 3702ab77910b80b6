/** Keeps the new project's folder, and local files that production must not get, out of the application's images. */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { ignoreFileOf } from "../../../components/stack/build/context";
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

  for (const [ignoreFile, context] of contexts)
    for (const { file, kept } of [...draft.changes("exclude"), { file: dir, kept: undefined }]) {
      if (!isInside(file, context)) continue;
      const lineOf = (local: string) => lineFor(path.relative(context, local));
      // The folder itself stays, because the Dockerfile may set its owner.
      append(
        ignoreFile,
        kept ? [`${lineOf(file)}/*`, ...kept.map(local => `!${lineOf(local)}`)] : [lineOf(file)],
      );
    }
}

function append(ignoreFile: string, lines: readonly string[]): void {
  const before = existsSync(ignoreFile) ? readFileSync(ignoreFile, "utf8") : undefined;
  if (before?.trimEnd().split(/\r?\n/).at(-1) === lines.at(-1)) return;

  const newline = before?.includes("\r\n") ? "\r\n" : "\n";
  const start = before === undefined ? ".dockerignore\n" : /[^\n]$/.test(before) ? newline : "";
  appendFileSync(ignoreFile, start + lines.join(newline) + newline);
  say(`Added ${lines[0]} to ${path.relative(".", ignoreFile)}.`);
}
