/** Keeps the new project's folder, and env files that production does not need, out of the application's images. */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { ignoreFileOf } from "../../../components/stack/build/context";
import { lineFor } from "../../../components/stack/build/dockerignore";
import type { Draft } from "./draft";
import { say } from "./questions";

export function excludeFromBuilds(dir: string, draft: Draft): void {
  // The image may also be built without the compose file.
  const beside = { context: draft.folder, dockerfile: { path: "Dockerfile" } };
  const builds = [
    ...Object.values(draft.read().compose.builds),
    ...(existsSync(path.join(beside.context, "Dockerfile")) ? [beside] : []),
  ];
  const contexts = new Map(builds.map(build => [ignoreFileOf(build), build.context]));
  for (const [ignoreFile, context] of contexts)
    for (const excluded of [...draft.excluded, dir]) {
      const inContext = path.relative(context, excluded);
      const before = existsSync(ignoreFile) ? readFileSync(ignoreFile, "utf8") : undefined;
      const line = lineFor(inContext);
      if (inContext.startsWith("../") || before?.trimEnd().split(/\r?\n/).at(-1) === line) continue;
      const newline = before?.includes("\r\n") ? "\r\n" : "\n";
      const start = before === undefined ? ".dockerignore\n" : /[^\n]$/.test(before) ? newline : "";
      appendFileSync(ignoreFile, start + line + newline);
      say(`Added ${line} to ${path.relative(".", ignoreFile)}.`);
    }
}
