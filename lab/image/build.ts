/** Runs a build and reports its steps. */
import { createInterface } from "node:readline";

import execa from "execa";

import { type Report, searchPath } from "../engine/prerequisites";

/** How mmdebstrap announces its steps, and what they are. */
const STEPS = [
  ["running apt-get update", "fetching Debian's list of packages"],
  ["downloading packages", "fetching the packages"],
  ["extracting archives", "unpacking them"],
  ["installing remaining packages", "installing them, which takes longest"],
  ["creating tarball", "packing the result"],
] as const;

/** A build script and its settings. */
export interface Build {
  readonly command: readonly [string, ...string[]];
  readonly environment: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** The name of the thing that is built, for the error. */
  readonly what: string;
  /** Receives each step. */
  readonly report: Report;
}

/** Runs a build script. @throws If it fails or takes too long. The error has the end of its output. */
export async function runBuild({ command, environment, timeoutMs, what, report }: Build): Promise<void> {
  const [program, ...args] = command;
  const build = execa(program, args, {
    all: true,
    buffer: false,
    reject: false,
    stdin: "ignore",
    timeout: timeoutMs,
    env: { PATH: searchPath(), ...environment },
  });
  const tail: string[] = [];
  if (build.all !== undefined) {
    for await (const line of createInterface({ input: build.all })) {
      tail.push(line);
      if (tail.length > 20) tail.shift();
      const step = STEPS.findIndex(([said]) => line.startsWith(`I: ${said}`));
      if (step >= 0) report(`  ${what}, step ${step + 1} of ${STEPS.length}: ${STEPS[step]?.[1]}`);
    }
  }
  const result = await build;
  if (result.exitCode === 0) return;
  const reason = result.timedOut ? `took more than ${timeoutMs / 60_000} minutes` : "failed";
  const { LAB_MIRROR: named = "" } = environment;
  const mirror = named === "" ? "Debian's default mirror" : named;
  throw new Error(
    `building ${what} from ${mirror} ${reason}. Check that the mirror can be reached. The end of its output:\n` +
      tail.join("\n"),
  );
}
