/**
 * Makes sure that a failing program prints its error and exits. Three bugs in Node.js and in Pulumi's runner (the SDK
 * module that starts the program) can hide an error or make the program hang. The bugs affect every kind of error, so
 * the workarounds apply to the whole process. They are installed only if the Pulumi CLI started the process.
 */
import { writeSync } from "node:fs";
import type { Session } from "node:inspector";
import { createRequire } from "node:module";

import * as pulumi from "@pulumi/pulumi";

import { runner } from "./lazy-sdk";

/**
 * Matches a stack frame whose file is directly in `node_modules` or `node_modules/@scope`, and so belongs to no
 * package.
 */
const IN_NO_PACKAGE = /([/\\])(node_modules\1(?:@[^/\\]+\1)?)(?=[^/\\\s]+:\d+:\d+)/g;

if (runner) {
  if (Number.parseInt(process.versions.node) < 22) void disableDebugger(runner);
  keepTracesInPackages();
  printUndeliveredErrors();
}

/**
 * Disables V8's debugger, which Pulumi's runner enables. With the debugger on, each `throw` in an async function makes
 * Node.js 20 search for a handler along every chain of promises that waits for the function. A cluster's Outputs form
 * so many chains that the search runs out of memory.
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
 * Inserts a dummy folder into stack frames such as `node_modules/@pulumi/output.ts`, which come from the SDK's source
 * maps and belong to no package. When Node.js 20 or 22 colours a stack trace with such a frame, it loops until the heap
 * is full: https://github.com/nodejs/node/issues/64011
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
 * On process exit, prints any error that the SDK could not send to the engine. The SDK sends log messages in order, and
 * a message about a resource waits for that resource's URN. If an error prevents the resource from being registered,
 * the error is stuck in the queue behind that message.
 */
function printUndeliveredErrors(): void {
  const undelivered = new Set<unknown>();
  const seen = new Set<unknown>();
  // The listeners of Pulumi's runner run before this one: they queue the error for logging and set the exit code.
  const watch = (error: unknown) => {
    if (seen.has(error)) return;
    seen.add(error);
    undelivered.add(error);
    void pulumi.log.debug("The error was logged.").then(() => undelivered.delete(error));
  };
  process.on("uncaughtException", watch).on("unhandledRejection", watch);
  // Without a listener, Node.js warns whenever a resource starts to wait for an Output that has failed already.
  process.on("rejectionHandled", () => undefined);
  process.on("exit", () => {
    for (const error of undelivered) writeSync(process.stderr.fd, `error: ${textOf(error)}\n`);
  });
}

function textOf(error: unknown): string {
  if (pulumi.RunError.isInstance(error)) return error.message;
  return (error instanceof Error ? error.stack : undefined) ?? String(error);
}
