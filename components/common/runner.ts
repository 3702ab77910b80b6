/**
 * Makes sure that a program that fails prints its error and exits. Three defects of Node.js and of Pulumi's runner prevent that, for
 * any error, whoever throws it. So they are repaired for the whole process, but only if the Pulumi CLI has started it.
 */
import { writeSync } from "node:fs";
import type { Session } from "node:inspector";
import { createRequire } from "node:module";

import * as pulumi from "@pulumi/pulumi";

/** The module of Pulumi's SDK that runs a program or a plugin. */
const RUNNER = /[/\\]@pulumi[/\\]pulumi[/\\]cmd[/\\]run(-plugin)?[/\\]run\.js$/;
/** A position in a file that lies directly in `node_modules` or in the folder of a scope. */
const IN_NO_PACKAGE = /([/\\])(node_modules\1(?:@[^/\\]+\1)?)(?=[^/\\\s]+:\d+:\d+)/g;

const runner = Object.keys(require.cache).find(file => RUNNER.test(file));
if (runner) {
  if (Number.parseInt(process.versions.node) < 22) void disableDebugger(runner);
  keepTracesInPackages();
  printUndeliveredErrors();
}

/**
 * The runner enables V8's debugger. At each `throw` in an async function, Node.js 20 then looks for a handler along every path through
 * the promises that wait for that function. A cluster's Outputs have so many paths that the search fills any memory.
 *
 * The SDK needs the debugger only to name the file of a function that it cannot serialize.
 */
async function disableDebugger(runnerFile: string): Promise<void> {
  const hooks = createRequire(runnerFile)("../../runtime/closure/v8Hooks") as {
    getSessionAsync(): Promise<Session>;
  };
  (await hooks.getSessionAsync()).post("Debugger.disable");
}

/**
 * The SDK's source maps name files that are in no package, such as `node_modules/@pulumi/output.ts`. When the runner colours a trace
 * with such a file, Node.js 20 and 22 loop until the heap is full: https://github.com/nodejs/node/issues/64011. So it gets a folder.
 */
function keepTracesInPackages(): void {
  const { prepareStackTrace: mapped } = Error as {
    readonly prepareStackTrace?: (error: Error, frames: NodeJS.CallSite[]) => unknown;
  };
  if (!mapped) return;
  Error.prepareStackTrace = (error, frames) => {
    const trace = mapped(error, frames);
    return typeof trace === "string" ? trace.replace(IN_NO_PACKAGE, "$1$2...$1") : trace;
  };
}

/**
 * The SDK sends log messages in order, and one about a resource waits for its URN. If an error keeps that resource from being
 * registered, the error waits behind the message until the process exits. It is printed then.
 */
function printUndeliveredErrors(): void {
  const undelivered = new Set<unknown>();
  const seen = new Set<unknown>();
  // The runner's own listeners come first. They have logged the error, and they set the exit code.
  const watch = (error: unknown) => {
    if (seen.has(error)) return;
    seen.add(error);
    undelivered.add(error);
    void pulumi.log.debug("The error was logged.").then(() => undelivered.delete(error));
  };
  process.on("uncaughtException", watch).on("unhandledRejection", watch);
  process.on("exit", () => {
    for (const error of undelivered) writeSync(process.stderr.fd, `error: ${textOf(error)}\n`);
  });
}

function textOf(error: unknown): string {
  if (pulumi.RunError.isInstance(error)) return error.message;
  return (error instanceof Error ? error.stack : undefined) ?? String(error);
}
