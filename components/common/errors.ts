import * as pulumi from "@pulumi/pulumi";

import { withFlags } from "./log";

/** A validation error in one argument. */
export interface ValidationError {
  /** Property path of the argument: `workers.web.count`. */
  readonly path: string;
  /** The problem, and how to fix it. */
  readonly reason: string;
}

/** An error that the user can fix. It is a `RunError`, so that the CLI prints the message without a stack trace. */
export class UserError extends pulumi.RunError {
  public constructor(text: string) {
    const message = withFlags(text);
    super(message);
    // Make the message read-only. An error thrown in an `apply` passes through every resource that waits for the value,
    // and Pulumi would prefix the message with the name of each resource.
    Object.defineProperty(this, "message", { get: () => message, set: () => undefined });

    // Pulumi attaches the rejected promise to an error. Node.js's test runner cannot copy a promise from a test's process,
    // and would then report an empty message.
    Object.defineProperty(this, "promise", { set: () => undefined });

    // For an error thrown after the program's main function has returned, Pulumi prints `stack` instead of `message`.
    // Overwrite `stack`, so that the user sees no stack trace then either.
    this.stack = message;
  }
}

/**
 * Lists all validation errors in a program's arguments. Plain values are validated before any resource is created, and
 * Outputs as soon as they resolve.
 */
export class InvalidArgsError extends UserError {
  public constructor(
    /** Names the source of the arguments in the error message: either a component, or the stack's configuration. */
    errorPrefix: string,
    public readonly faults: readonly ValidationError[],
    /** A last line, which applies to all of the errors. */
    advice?: string,
  ) {
    const lines = [
      `${errorPrefix}: ${faults.length === 1 ? "1 error" : `${faults.length} errors`} in the arguments`,
      ...faults.map(error => `  - ${error.path}: ${error.reason}`),
      ...(advice ? [advice] : []),
    ];
    super(lines.join("\n"));
    this.name = "InvalidArgsError";
  }
}

/** Throws an {@link InvalidArgsError} unless the list of validation errors is empty. */
export function raise(errorPrefix: string, errors: readonly ValidationError[], advice?: string): void {
  if (errors.length > 0) throw new InvalidArgsError(errorPrefix, errors, advice);
}

/** Returns an error's message as a single line. The error may come from Pulumi's engine, a provider or a subprocess. */
export function reasonOf(error: unknown): string {
  const { stderr = "", message = String(error) } = error as { stderr?: string; message?: string };
  // Drop the prefix with which Pulumi wraps the cause.
  return (stderr || message)
    .replace(/^.*(?:returned an error:|\b1 error occurred:\s*\*) /s, "")
    .replaceAll(/\s+/g, " ")
    .trim();
}
