/**
 * Makes the plugin print a `UserError` only once. By default it would appear three times, because Pulumi's SDK has
 * three listeners for uncaught errors. Two of them log the error. The third fails the engine's pending gRPC calls with
 * the error, which the CLI then prints as well.
 */
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "./errors";

/** The errors that have already been sent to Pulumi's engine. */
const reported = new WeakSet<UserError>();

// gRPC reads an error's `metadata` when it fails a call with that error, so this getter detects that the error was
// sent.
Object.defineProperty(UserError.prototype, "metadata", {
  get(this: UserError) {
    reported.add(this);
    return undefined;
  },
});

/**
 * Makes an uncaught `UserError` print only once, by passing it to just one of the listeners of Pulumi's SDK. Other
 * errors still reach all listeners. Call this function after the plugin's gRPC server has added its listener.
 */
export function reportRefusalsOnce(): void {
  const emitter: NodeJS.EventEmitter = process;
  for (const event of ["uncaughtException", "unhandledRejection"]) {
    const listeners = emitter.listeners(event) as ((error: unknown) => void)[];
    emitter.removeAllListeners(event).on(event, (error: unknown) => {
      if (!(error instanceof UserError)) {
        for (const listener of listeners) listener(error);
        return;
      }

      // The last listener is the gRPC server's. It fails the pending calls, which adds the error to `reported`.
      listeners.at(-1)?.(error);
      // If no gRPC call was pending, the engine has not received the error yet, so log it.
      if (!reported.has(error)) void pulumi.log.error(error.message);
      reported.add(error);
    });
  }
}
