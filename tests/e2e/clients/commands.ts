import * as assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { createInterface } from "node:readline";

import execa from "execa";

import type { World } from "../runner/world";

const CLI = path.resolve(__dirname, "../../../commands/cli.ts");
const LONGEST_MS = 300_000;
const LONGEST_BACKGROUND_MS = 1_800_000;

/** Returns the arguments with which Node.js runs `digitalocean-swarm`. A run of all scenarios starts it as it starts the program. */
export function cli(entry = CLI): string[] {
  const loader = process.env.SWARM_QUICK_START
    ? "../../../lab/drivers/quick-start.js"
    : "ts-node/register/transpile-only";
  return ["--require", require.resolve(loader), entry];
}

/** The exit code and the output of a command. */
export interface CommandResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  /** Changes to the stack's outputs, which the command gets. */
  readonly outputs?: Readonly<Record<string, unknown>>;
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** The command's source file in another version of the package. */
  readonly entry?: string;
  /** Presses Ctrl-C when the command has printed this on stderr. */
  readonly interruptAt?: RegExp;
  /** Gets the first line on stdout. The command is interrupted when this has finished. */
  readonly meanwhile?: (line: string) => Promise<void>;
}

/** Runs a command of `digitalocean-swarm` on the world's stack, as a user does. */
export async function swarm(
  world: World,
  args: readonly string[],
  { outputs = {}, env = {}, cwd = path.dirname(CLI), entry, interruptAt, meanwhile }: CommandOptions = {},
): Promise<CommandResult> {
  const file = path.join(world.dir, `outputs-${randomUUID()}.json`);
  writeFileSync(file, JSON.stringify({ ...world.outputs, ...outputs }), { mode: 0o600 });
  try {
    const child = execa(process.execPath, [...cli(entry), "--outputs", file, ...args], {
      cwd,
      env,
      reject: false,
      stdin: "ignore",
      timeout: (meanwhile ? LONGEST_BACKGROUND_MS : LONGEST_MS) * world.labs,
      detached: Boolean(interruptAt),
    });
    if (interruptAt) interrupt(child, interruptAt);
    if (meanwhile) await afterFirstLine(child, meanwhile);
    const { exitCode, stdout, stderr } = await child;
    return { exitCode, stdout, stderr };
  } finally {
    rmSync(file);
  }
}

async function afterFirstLine(
  child: execa.ExecaChildProcess,
  act: (line: string) => Promise<void>,
): Promise<void> {
  const { stdout: input } = child;
  assert.ok(input);
  const line = new Promise<string>(resolve => createInterface({ input }).once("line", resolve));
  const first = await Promise.race([line, child]);
  if (typeof first === "string") await act(first).finally(() => child.kill("SIGINT"));
}

/** Like a terminal, this signals the whole process group. */
function interrupt({ pid, stderr }: execa.ExecaChildProcess, pattern: RegExp): void {
  assert.ok(pid && stderr);
  let printed = "";
  stderr.on("data", function watch(chunk: Buffer) {
    printed += chunk.toString();
    if (!pattern.test(printed)) return;
    stderr.off("data", watch);
    process.kill(-pid, "SIGINT");
  });
}

/** Runs such a command, asserts its exit status, and returns all that it has printed. */
export async function run(world: World, line: string, status = 0): Promise<string> {
  const { exitCode, stdout, stderr } = await swarm(world, line.split(" "));
  assert.equal(exitCode, status, `${line}:\n${stdout}${stderr}`);
  return stdout + stderr;
}

/** Calls `act` with a file of the stack's configuration, as the Pulumi CLI prints it. `changes` adds or replaces keys. */
export async function withConfig<T>(
  world: World,
  changes: Readonly<Record<string, unknown>>,
  act: (file: string) => Promise<T>,
): Promise<T> {
  const file = path.join(world.dir, "config.json");
  const config = { ...world.askedFor, ...changes };
  const printed = Object.entries(config).map(([key, value]) => [
    key,
    typeof value === "string"
      ? { value, secret: key === "digitalocean:token" }
      : { value: JSON.stringify(value), objectValue: value, secret: false },
  ]);
  writeFileSync(file, JSON.stringify(Object.fromEntries(printed)), { mode: 0o600 });
  try {
    return await act(file);
  } finally {
    rmSync(file);
  }
}
