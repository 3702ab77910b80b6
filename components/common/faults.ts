import * as pulumi from "@pulumi/pulumi";

/** One thing that is wrong with an argument. */
export interface Fault {
  /** Property path of the argument: `workers.web.count`. */
  readonly path: string;
  /** The problem, and how to fix it. */
  readonly reason: string;
}

/** An error that the user can fix. It is a `RunError`, so that the CLI prints the message without a stack trace. */
export class UserError extends pulumi.RunError {
  public constructor(message: string) {
    super(message);
    // If it is thrown in an `apply`, it passes through every resource that waits for the value, and each would put its
    // own name in front of the message.
    Object.defineProperty(this, "message", { get: () => message, set: () => undefined });
    // Once the program's own code has returned, Pulumi's runner prints `stack` in place of the message.
    this.stack = message;
  }
}

/**
 * All faults of a program's arguments in one error. Plain values are checked before any resource is created, an Output as
 * soon as it is known.
 */
export class InvalidArgsError extends UserError {
  public constructor(
    /** Whose arguments they are: a component's, by its name, or the stack's configuration. */
    subject: string,
    public readonly faults: readonly Fault[],
  ) {
    const lines = [
      `${subject}: ${faults.length === 1 ? "one fault" : `${faults.length} faults`} in the arguments`,
      ...faults.map(fault => `  - ${fault.path}: ${fault.reason}`),
    ];
    super(lines.join("\n"));
    this.name = "InvalidArgsError";
  }
}

/** Throws an {@link InvalidArgsError} when there is any fault. */
export function raise(subject: string, faults: readonly Fault[]): void {
  if (faults.length > 0) throw new InvalidArgsError(subject, faults);
}

/** Returns the message of an error of Pulumi's engine, a provider or a program, on one line. */
export function reasonOf(error: unknown): string {
  const { stderr = "", message = String(error) } = error as { stderr?: string; message?: string };
  return (stderr || message)
    .replace(/^.*(?:returned an error:|\b1 error occurred:\s*\*) /s, "")
    .replaceAll(/\s+/g, " ")
    .trim();
}
