/** Runs other programs. */
import {
  type ChildProcess,
  type ChildProcessWithoutNullStreams,
  spawn,
  type SpawnOptions,
} from "node:child_process";

/** An error that the user can fix. It is shown without a stack trace. */
export class CommandFailed extends Error {
  public override readonly name = "CommandFailed";
}

/** The user has pressed Ctrl-C, or the process was asked to terminate. */
export class Interrupted extends CommandFailed {
  public constructor() {
    super("interrupted");
  }
}

/** Returns an error's message. A thrown value that is not an Error is converted to a string. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The signals that ask a process to terminate. */
export const TERMINATION_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Runs `act`, and lets it clean up if this process is asked to terminate, for example by Ctrl-C.
 * @param act - Receives a signal that is aborted with a `CommandFailed` on termination.
 */
export async function interruptible<T>(act: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const abort = () => controller.abort(new Interrupted());
  for (const name of TERMINATION_SIGNALS) process.on(name, abort);

  try {
    return await act(controller.signal);
  } finally {
    for (const name of TERMINATION_SIGNALS) process.off(name, abort);
  }
}

/** The running child processes. They are killed when this process exits. */
const running = new Set<ChildProcess>();
process.once("exit", () => {
  for (const child of running) child.kill();
});

/** The result of a program. */
export interface Result {
  /** The exit status; `null` if a signal killed the program. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Options for running a program. */
export interface RunOptions {
  /** @default nothing */
  readonly stdin?: string;
  /** The program is killed after this time, in seconds. @default 60 */
  readonly seconds?: number;
  /** @default this process's working directory */
  readonly cwd?: string;
  /** Further environment variables. */
  readonly env?: NodeJS.ProcessEnv;
  /** Kills the program. */
  readonly signal?: AbortSignal;
}

/**
 * Runs a program and returns its result, even if it fails.
 * @throws CommandFailed if it is not installed.
 */
export function run(
  program: string,
  args: readonly string[],
  { stdin = "", seconds = 60, signal, cwd, env }: RunOptions = {},
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const child = start(program, args, {
      stdio: "pipe",
      signal,
      cwd,
      env: { ...process.env, ...env },
    });

    const output = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
    child.stdout?.on("data", (chunk: Buffer) => output.stdout.push(chunk));
    child.stderr?.on("data", (chunk: Buffer) => output.stderr.push(chunk));
    // Ignore write errors: the program may exit before it has read all of stdin.
    child.stdin?.on("error", () => undefined);
    child.stdin?.end(stdin);
    const timer = setTimeout(() => {
      output.stderr.push(Buffer.from(`${program} took longer than ${seconds} s\n`));
      child.kill("SIGKILL");
    }, seconds * 1000);

    child.on("error", error => {
      clearTimeout(timer);
      reject(spawnError(program, error));
    });

    child.on("close", code => {
      clearTimeout(timer);
      resolve({ code, stdout: text(output.stdout), stderr: text(output.stderr) });
    });
  });
}

/** Runs a program attached to this process's terminal. @returns its exit status. */
export function runInTerminal(
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<number> {
  return new Promise((resolve, reject) => {
    const child = start(program, args, { stdio: "inherit", env: { ...process.env, ...env } });
    child.on("error", error => reject(spawnError(program, error)));
    child.on("close", code => resolve(code ?? 1));
  });
}

/** Starts a program with piped stdin and stdout for the caller to use. {@link waitForExit} reads its stderr. */
export function startPiped(
  program: string,
  args: readonly string[],
  signal?: AbortSignal,
): ChildProcessWithoutNullStreams {
  const child = start(program, args, { stdio: "pipe", signal }) as ChildProcessWithoutNullStreams;
  // Ignore write errors: the program may exit before it has read all of stdin.
  child.stdin.on("error", () => undefined);
  return child;
}

/** The exit status and stderr of a program. */
export type ExitStatus = Pick<Result, "code" | "stderr">;

/** Waits for a program to exit. Returns its exit status and the first 4000 characters of its stderr. */
export function waitForExit(child: ChildProcessWithoutNullStreams): Promise<ExitStatus> {
  let stderr = "";
  child.stderr.on("data", (chunk: Buffer) => (stderr = (stderr + chunk.toString()).slice(0, 4000)));
  return new Promise(resolve => {
    child.on("error", error => resolve({ code: null, stderr: spawnError(child.spawnfile, error).message }));
    child.on("close", code => resolve({ code, stderr: stderr.trim() }));
  });
}

/**
 * Calls `act` for each item, with at most `concurrency` calls at a time. The results keep the order of the
 * items.
 */
export async function eachOf<T, R>(
  items: readonly T[],
  concurrency: number,
  act: (item: T) => Promise<R>,
): Promise<R[]> {
  const results = new Array<R>(items.length);
  const remaining = items.entries();
  const work = async () => {
    for (const [index, item] of remaining) results[index] = await act(item);
  };
  await Promise.all(Array.from({ length: Math.min(concurrency, items.length) }, work));
  return results;
}

/** Starts a child process that is killed when this process exits. */
function start(program: string, args: readonly string[], options: SpawnOptions): ChildProcess {
  const child = spawn(program, args, { env: process.env, ...options });
  running.add(child);
  return child.once("close", () => running.delete(child));
}

/** Converts an error of `spawn` into advice to install the program, if the program is missing. */
export function spawnError(program: string, error: NodeJS.ErrnoException): Error {
  return error.code === "ENOENT"
    ? new CommandFailed(`there is no \`${program}\` on PATH: install it, then run this command again`)
    : error;
}

function text(chunks: readonly Buffer[]): string {
  return Buffer.concat(chunks).toString();
}
