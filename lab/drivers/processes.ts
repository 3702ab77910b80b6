import { readdirSync, readFileSync, readlinkSync } from "node:fs";

/** Returns the processes that any thread of a process has started. */
export function childrenOf(pid: number): number[] {
  return readdirSync(`/proc/${pid}/task`)
    .flatMap(thread => readFileSync(`/proc/${pid}/task/${thread}/children`, "utf8").split(" "))
    .filter(word => word !== "")
    .map(Number);
}

/** Returns a process and all processes below it, at any depth. */
export function descendantsOf(pid: number): number[] {
  try {
    return [pid, ...childrenOf(pid).flatMap(descendantsOf)];
  } catch (error) {
    return ended(error);
  }
}

/**
 * Finds the processes that have a name and run in a directory. It looks at the process `pid` and at all processes below
 * it, at any depth.
 * @param dir - The directory, without symbolic links.
 */
export function processesIn(dir: string, name: string, pid = process.pid): number[] {
  try {
    const named = readFileSync(`/proc/${pid}/comm`, "utf8") === `${name}\n`;
    const here = named && readlinkSync(`/proc/${pid}/cwd`) === dir ? [pid] : [];
    return [...here, ...childrenOf(pid).flatMap(child => processesIn(dir, name, child))];
  } catch (error) {
    return ended(error);
  }
}

/** Ends a process at once. It may have ended already. */
export function end(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch (error) {
    ended(error);
  }
}

/** Ignores the errors that mean that a process has already exited, and rethrows all others. */
export function ended(error: unknown): [] {
  const { code = "" } = error as NodeJS.ErrnoException;
  if (!["ENOENT", "ESRCH"].includes(code)) throw error;
  return [];
}
