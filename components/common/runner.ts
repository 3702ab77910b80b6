/**
 * Makes sure that a failing program prints its error, which Pulumi's runner (the SDK module that starts the program) can
 * lose. That affects every kind of error, so the workaround applies to the whole process. It is installed only if the Pulumi
 * CLI started the process.
 */
import { writeSync } from "node:fs";

import * as pulumi from "@pulumi/pulumi";

import { runner } from "./lazy-sdk";

if (runner) printUndeliveredErrors();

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
