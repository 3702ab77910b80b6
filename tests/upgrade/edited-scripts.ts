import { appendFileSync, cpSync, readdirSync, symlinkSync } from "node:fs";
import * as path from "node:path";

import { WITH_STACKS } from "../e2e/fixtures/with-stacks";
import { BUILD_CONTEXT } from "./released-program";

const ROOT = path.join(__dirname, "../..");
const SCRIPTS = "nodes-program/src";
const PROGRAM = [
  "index.ts",
  "package.json",
  "tsconfig.json",
  "tools/use-sucrase.cjs",
  "components",
  SCRIPTS,
  path.relative(ROOT, WITH_STACKS),
  BUILD_CONTEXT,
];

/**
 * Copies the program as a later release might have it: every script that runs on nodes has another text, and does the same.
 *
 * @param copy - The directory to create.
 * @returns The program's entry file.
 */
export function withEditedScripts(copy: string): string {
  for (const file of PROGRAM) cpSync(path.join(ROOT, file), path.join(copy, file), { recursive: true });
  symlinkSync(path.join(ROOT, "node_modules"), path.join(copy, "node_modules"));
  const files = readdirSync(path.join(copy, SCRIPTS), { recursive: true, encoding: "utf8" });
  for (const script of files.filter(file => /\.(sh|py)$/.test(file)))
    // This line is valid in both Bash and Python.
    appendFileSync(path.join(copy, SCRIPTS, script), "edited=1\n");
  return path.join(copy, "index.ts");
}
