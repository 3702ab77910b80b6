/** Runs the script that builds an image or the package repository, and reports its progress. */
import { createInterface } from "node:readline";

import { execa } from "execa";

import { type Report, searchPath } from "../engine/prerequisites";

/** Pairs of an mmdebstrap progress message and the description that the user sees for that step. */
const STEPS = [
  ["running apt-get update", "fetching Debian's list of packages"],
  ["downloading packages", "fetching the packages"],
  ["extracting archives", "unpacking the packages"],
  ["installing remaining packages", "installing the packages (the slowest step)"],
  ["creating tarball", "packing the result"],
] as const;

/** A build script and its settings. */
export interface Build {
  readonly command: readonly [string, ...string[]];
  readonly environment: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** A name for the result of the build, used in progress and error messages. */
  readonly what: string;
  /** Receives a progress message for each step. */
  readonly report: Report;
}

/** Runs a build script. @throws If it fails or times out. The error includes the last lines of its output. */
export async function runBuild({ command, environment, timeoutMs, what, report }: Build): Promise<void> {
  const [program, ...args] = command;
  const build = execa(program, args, {
    all: true,
    buffer: false,
    reject: false,
    stdin: "ignore",
    killDescendants: true,
    timeout: timeoutMs,
    env: { PATH: searchPath(), ...environment },
  });
  const tail: string[] = [];
  for await (const line of createInterface({ input: build.all })) {
    tail.push(line);
    if (tail.length > 20) tail.shift();
    const step = STEPS.findIndex(([prefix]) => line.startsWith(`I: ${prefix}`));
    if (step >= 0) report(`  ${what}, step ${step + 1} of ${STEPS.length}: ${STEPS[step]?.[1]}`);
  }
  const result = await build;
  if (result.exitCode === 0) return;
  const reason = result.timedOut ? `took more than ${timeoutMs / 60_000} minutes` : "failed";
  const { LAB_MIRROR: named = "" } = environment;
  const mirror = named === "" ? "Debian's default mirror" : named;
  throw new Error(
    `building ${what} from ${mirror} ${reason}. Check that the mirror can be reached. Last lines of the build's output:\n` +
      tail.join("\n"),
  );
}
