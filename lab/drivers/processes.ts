import { readdirSync, readFileSync, readlinkSync } from "node:fs";

/** Returns the PIDs of a process's children, whichever of its threads started them. */
export function childrenOf(pid: number): number[] {
  return readdirSync(`/proc/${pid}/task`)
    .flatMap(thread => readFileSync(`/proc/${pid}/task/${thread}/children`, "utf8").split(" "))
    .filter(word => word !== "")
    .map(Number);
}

/** Returns `pid` and the PIDs of all its descendants. */
export function descendantsOf(pid: number): number[] {
  try {
    return [pid, ...childrenOf(pid).flatMap(descendantsOf)];
  } catch (error) {
    return ignoreIfExited(error);
  }
}

/**
 * Returns the PIDs of the processes that are called `name` and whose working directory is `dir`. Searches the process
 * `pid` and all its descendants.
 * @param dir - The directory, without symbolic links.
 */
export function processesIn(dir: string, name: string, pid = process.pid): number[] {
  try {
    const named = readFileSync(`/proc/${pid}/comm`, "utf8") === `${name}\n`;
    const here = named && readlinkSync(`/proc/${pid}/cwd`) === dir ? [pid] : [];
    return [...here, ...childrenOf(pid).flatMap(child => processesIn(dir, name, child))];
  } catch (error) {
    return ignoreIfExited(error);
  }
}

/** Sends a signal to a process. Does nothing if the process has already exited. */
export function killProcess(pid: number, signal: NodeJS.Signals = "SIGKILL"): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    ignoreIfExited(error);
  }
}

/** Kills this process's descendants, except those in a session of their own, such as a lab's server and its Docker engine. */
export function killOwnChildren(): void {
  const sessionOf = (pid: number) =>
    readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ")[3];
  for (const pid of descendantsOf(process.pid).slice(1))
    try {
      if (sessionOf(pid) === sessionOf(process.pid)) killProcess(pid);
    } catch (error) {
      ignoreIfExited(error);
    }
}

/** Ignores the errors that mean that a process has already exited, and rethrows all others. */
export function ignoreIfExited(error: unknown): [] {
  const { code = "" } = error as NodeJS.ErrnoException;
  if (!["ENOENT", "ESRCH"].includes(code)) throw error;
  return [];
}
