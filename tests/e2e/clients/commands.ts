/** Runs the commands of `digitalocean-swarm` and of the Pulumi CLI on a world's stack. */
import * as assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { rmSync, writeFileSync, type WriteStream } from "node:fs";
import * as path from "node:path";
import { createInterface } from "node:readline";

import { execa, type Options, type Subprocess } from "execa";

import { CliDriver } from "../../../lab/drivers/cli";
import type { World } from "../runner/world";

const CLI = path.resolve(__dirname, "../../../commands/cli.ts");
const LONGEST_MS = 900_000;
const LONGEST_BACKGROUND_MS = 1_800_000;

/** Returns the arguments with which Node.js runs `digitalocean-swarm`. A run of all scenarios starts it as it starts the program. */
export function cli(entry = CLI): string[] {
  const loader = process.env.SWARM_QUICK_START
    ? "../../../lab/drivers/quick-start.js"
    : "../../../tools/register.cjs";
  return ["--require", require.resolve(loader), entry];
}

/** The exit code and the output of a command. */
export interface CommandResult {
  /** It is missing if a signal has ended the command. */
  readonly exitCode?: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** With these options, a result has the output as text, and a failure does not throw. */
type TextOptions = Readonly<{ all: true; reject: false }>;
export type StartedCommand = Subprocess<TextOptions>;

export interface StartOptions extends Pick<
  Options,
  "cwd" | "detached" | "env" | "stripFinalNewline" | "timeout"
> {
  readonly input?: string | Uint8Array;
  readonly stdin?: "ignore" | "pipe";
  readonly stdout?: WriteStream;
  readonly encoding?: "latin1";
  /** Gives the command a file of the stack's outputs, with these changes, instead of the Pulumi stack. */
  readonly outputs?: Readonly<Record<string, unknown>>;
  /** The command's source file in another version of the package. */
  readonly entry?: string;
}

/** Starts a command of `digitalocean-swarm`, as a user does. Without `outputs`, it runs in the folder of the Pulumi project. */
export function startCommand(
  world: World,
  args: readonly string[],
  { outputs, entry, ...options }: StartOptions = {},
): StartedCommand {
  const start = (source: readonly string[], place: StartOptions) =>
    execa(process.execPath, [...cli(entry), ...source, ...args], {
      ...place,
      all: true,
      reject: false,
      timeout: LONGEST_MS * world.patience,
      ...options,
      env: { ...place.env, ...options.env },
    } as TextOptions);

  if (!outputs) {
    assert.ok(world.driver instanceof CliDriver);
    return start(["--stack", "lab"], world.driver.place);
  }

  const file = path.join(world.dir, `outputs-${randomUUID()}.json`);
  writeFileSync(file, JSON.stringify({ ...world.outputs, ...outputs }), { mode: 0o600 });
  const child = start(["--outputs", file], {
    cwd: path.dirname(CLI),
    stdin: options.input ? "pipe" : "ignore",
  });
  child.nodeChildProcess.once("exit", () => rmSync(file));
  return child;
}

/** Runs a command line, asserts its exit status, and returns all that it has printed. */
export async function command(
  world: World,
  line: string,
  status = 0,
  options: StartOptions = {},
): Promise<string> {
  const { all, exitCode } = await startCommand(world, line.split(" "), options);
  world.report(`$ ${line}\n${all}\n`);
  assert.equal(exitCode, status, `${line}:\n${all}`);
  return all;
}

/** Runs `command` with the file of outputs, which spares the start of Pulumi, and works with the rehearsal. */
export const run = (world: World, line: string, status = 0): Promise<string> =>
  command(world, line, status, { outputs: {} });

export interface CommandOptions extends StartOptions {
  /** Presses Ctrl-C when the command has printed this on stderr. */
  readonly interruptAt?: RegExp;
  /** Gets the first line on stdout. The command is interrupted when this has finished. */
  readonly meanwhile?: (line: string) => Promise<void>;
}

/** Runs a command with the file of outputs, may interrupt it, and returns its two streams separately. */
export async function swarm(
  world: World,
  args: readonly string[],
  { interruptAt, meanwhile, ...options }: CommandOptions = {},
): Promise<CommandResult> {
  const child = startCommand(world, args, {
    outputs: {},
    detached: Boolean(interruptAt),
    ...(meanwhile && { timeout: LONGEST_BACKGROUND_MS * world.patience }),
    ...options,
  });
  if (interruptAt) interrupt(child, interruptAt);
  if (meanwhile) await afterFirstLine(child, meanwhile);
  const { exitCode, stdout, stderr } = await child;
  return { exitCode, stdout, stderr };
}

async function afterFirstLine(child: StartedCommand, act: (line: string) => Promise<void>): Promise<void> {
  const { stdout: input } = child;
  assert.ok(input);
  const line = new Promise<string>(resolve => createInterface({ input }).once("line", resolve));
  const first = await Promise.race([line, child]);
  if (typeof first === "string") await act(first).finally(() => child.kill("SIGINT"));
}

/** Like a terminal, this signals the whole process group. */
function interrupt({ pid, stderr }: StartedCommand, pattern: RegExp): void {
  assert.ok(pid && stderr);
  let printed = "";
  stderr.on("data", function watch(chunk: Buffer) {
    printed += chunk.toString();
    if (!pattern.test(printed)) return;
    stderr.off("data", watch);
    process.kill(-pid, "SIGINT");
  });
}

/** Runs a command of the Pulumi CLI on the world's stack. It must succeed. Returns its output. */
export async function pulumi(
  world: World,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<string> {
  assert.ok(world.driver instanceof CliDriver);
  const { all } = await execa("pulumi", [...args, "--stack", "lab"], {
    ...world.driver.place,
    env: { ...world.driver.place.env, ...env },
    all: true,
  });
  world.report(all);
  return all;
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
