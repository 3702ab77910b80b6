/** The code under test: that of the working tree, or that of a commit. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";

import type * as ScriptCopy from "../../components/swarm/commands/script-copy";
import type * as StackInput from "../stack-input";
import { releasedProgram } from "../upgrade/released-program";

const ROOT = path.join(__dirname, "../..");
const STACK_INPUT = "tests/stack-input.ts";

export interface Program {
  /** Reads a compose file, and returns the stdin of deploy-stack.py. */
  readonly stackInput: typeof StackInput.stackInput;
  /** The tar file of the scripts, as a `SwarmStack` uploads it. */
  readonly scripts: Buffer;
  /** The entry file of `digitalocean-swarm`. */
  readonly cli: string;
}

export async function loadProgram(root = ROOT): Promise<Program> {
  const load = createRequire(path.join(root, "index.ts"));
  const { stackInput } = load(`./${STACK_INPUT}`) as typeof StackInput;
  const { scriptArchive } = load("./components/swarm/commands/script-copy") as typeof ScriptCopy;
  return {
    stackInput,
    scripts: readFileSync(await scriptArchive().path),
    cli: path.join(root, "commands/cli.ts"),
  };
}

/** @param dir - The directory to create for the commit's files. */
export function loadCommit(commit: string, dir: string): Promise<Program> {
  releasedProgram(commit, dir);
  mkdirSync(path.join(dir, "tests"), { recursive: true });
  writeFileSync(
    path.join(dir, STACK_INPUT),
    execFileSync("git", ["show", `${commit}:${STACK_INPUT}`], { cwd: ROOT }),
  );
  return loadProgram(dir);
}
