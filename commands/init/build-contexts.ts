/** Keeps the new project's folder out of the application's images. */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { ignoreFileOf } from "../../components/stack/build/context";
import { lineFor } from "../../components/stack/build/dockerignore";
import type { Application } from "./application";
import { say } from "./questions";

export function excludeFromBuilds(dir: string, { file, compose }: Application): void {
  // The image may also be built without the compose file.
  const beside = { context: path.dirname(file), dockerfile: { path: "Dockerfile" } };
  const builds = [
    ...Object.values(compose.builds),
    ...(existsSync(path.join(beside.context, "Dockerfile")) ? [beside] : []),
  ];
  for (const build of builds) {
    const [ignoreFile, inContext] = [ignoreFileOf(build), path.relative(build.context, dir)];
    const before = existsSync(ignoreFile) ? readFileSync(ignoreFile, "utf8") : undefined;
    const line = lineFor(inContext);
    if (inContext.startsWith("../") || before?.trimEnd().split(/\r?\n/).at(-1) === line) continue;
    const newline = before?.includes("\r\n") ? "\r\n" : "\n";
    const start = before === undefined ? ".dockerignore\n" : /[^\n]$/.test(before) ? newline : "";
    appendFileSync(ignoreFile, start + line + newline);
    say(`Added ${line} to ${path.relative(".", ignoreFile)}.`);
  }
}
