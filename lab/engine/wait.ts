/** Polls for a condition, with a timeout. */
import { setTimeout as sleep } from "node:timers/promises";

/** Thrown by {@link waitFor} when the timeout expires. */
export class WaitTimeout extends Error {
  public override readonly name = "WaitTimeout";
}

/** The options of {@link waitFor}. */
export interface WaitOptions {
  /** Describes the awaited event. It completes the timeout message "waited 10 s for ...". */
  readonly what: string;
  readonly timeoutMs: number;
  /** The time between two calls of `probe`, in ms; 100 by default. */
  readonly intervalMs?: number;
  /** Details or advice to add to the error message if the timeout expires. */
  readonly advice?: string | (() => string | Promise<string>);
}

/**
 * Calls `probe` until it returns something other than `undefined`. Errors from `probe` are rethrown.
 * @throws {WaitTimeout} When the timeout expires.
 */
export async function waitFor<Result>(
  options: WaitOptions,
  probe: () => Promise<Result | undefined>,
): Promise<Result> {
  const deadline = Date.now() + options.timeoutMs;
  for (;;) {
    const result = await probe();
    if (result !== undefined) return result;
    if (Date.now() >= deadline) {
      const { advice = "" } = options;
      const more = typeof advice === "string" ? advice : await advice();
      throw new WaitTimeout(`waited ${options.timeoutMs / 1000} s for ${options.what}. ${more}`.trimEnd());
    }
    await sleep(options.intervalMs ?? 100);
  }
}

/** Returns whether a process with this id exists. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error instanceof Error && "code" in error && error.code === "EPERM";
  }
}
