/** Runs a command that may hang or fill the memory, and measures what it uses. */
import type { ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";

import { execa, type Options } from "execa";

import { descendantsOf, ignoreIfExited, killProcess } from "../../../lab/drivers/processes";

const SAMPLE_MS = 100;
/** The unit of the times in /proc/PID/stat. */
export const TICKS_PER_SECOND = 100;

/** The result of a command, and what it has used together with all processes below it. */
export interface Measured {
  /** It is missing if the command was killed. */
  readonly exitCode?: number;
  readonly log: string;
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** The peak of the memory that the processes had written to at one time. Mapped files do not count. */
  readonly megabytes: number;
}

/**
 * Runs a command. It kills all of its processes when they exceed a limit.
 * @param interact - Gets the started process, to answer its prompts.
 */
export async function measured(
  [file = "", ...args]: readonly string[],
  options: Pick<Options, "cwd" | "env" | "extendEnv">,
  limits: Pick<Measured, "seconds" | "megabytes">,
  interact?: (child: ChildProcess) => void,
): Promise<Measured> {
  const started = performance.now();
  const elapsed = () => (performance.now() - started) / 1000;
  const child = execa(file, args, {
    ...options,
    all: true,
    reject: false,
    stdin: interact ? "pipe" : "ignore",
  });
  interact?.(child.nodeChildProcess);
  const cpu = new Map<number, number>();
  let megabytes = 0;
  const timer = setInterval(() => {
    const all = child.pid === undefined ? [] : descendantsOf(child.pid).flatMap(usageOf);
    for (const { pid, cpuSeconds } of all) cpu.set(pid, cpuSeconds);
    megabytes = Math.max(megabytes, sum(all.map(usage => usage.megabytes)));
    if (megabytes > limits.megabytes || elapsed() > limits.seconds)
      for (const { pid } of all) killProcess(pid);
  }, SAMPLE_MS);
  const { exitCode, all: log } = await child.finally(() => clearInterval(timer));
  return { exitCode, log, seconds: elapsed(), cpuSeconds: sum([...cpu.values()]), megabytes };
}

/** Returns the memory that the processes below a process have written to. */
export function megabytesBelow(pid: number): number {
  return sum(
    descendantsOf(pid)
      .slice(1)
      .flatMap(usageOf)
      .map(usage => usage.megabytes),
  );
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Returns the CPU time of a process, and that of its children that have exited: https://man7.org/linux/man-pages/man5/proc_pid_stat.5.html */
export function cpuSecondsOf(pid: number): { readonly own: number; readonly children: number } {
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  const ticks = stat.slice(stat.lastIndexOf(")")).split(" ").slice(12, 16).map(Number);
  return { own: sum(ticks.slice(0, 2)) / TICKS_PER_SECOND, children: sum(ticks.slice(2)) / TICKS_PER_SECOND };
}

/** Returns what a process has used, unless it has exited. */
function usageOf(pid: number): { pid: number; cpuSeconds: number; megabytes: number }[] {
  try {
    const cpuSeconds = cpuSecondsOf(pid).own;
    const [, kilobytes = 0] = /^RssAnon:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
    return [{ pid, cpuSeconds, megabytes: Number(kilobytes) / 1024 }];
  } catch (error) {
    return ignoreIfExited(error);
  }
}
