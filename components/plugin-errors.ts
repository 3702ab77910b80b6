/**
 * Makes the plugin report a refusal once. Pulumi's SDK has three listeners for an uncaught error: two log it, one of them with its
 * trace, and the last one fails the engine's pending calls with it, which the CLI prints as well.
 */
import * as pulumi from "@pulumi/pulumi";

import { UserError } from "./common/faults";

/** The refusals that the engine has got. */
const reported = new WeakSet<UserError>();

// gRPC reads this property of an error when it fails a call with it.
Object.defineProperty(UserError.prototype, "metadata", {
  get(this: UserError) {
    reported.add(this);
    return undefined;
  },
});

/** Replaces the SDK's listeners. Call it after the plugin's server has added its own. */
export function reportRefusalsOnce(): void {
  const emitter: NodeJS.EventEmitter = process;
  for (const event of ["uncaughtException", "unhandledRejection"]) {
    const listeners = emitter.listeners(event) as ((error: unknown) => void)[];
    emitter.removeAllListeners(event).on(event, (error: unknown) => {
      if (!(error instanceof UserError)) {
        for (const listener of listeners) listener(error);
        return;
      }
      listeners.at(-1)?.(error);
      // No call was pending.
      if (!reported.has(error)) void pulumi.log.error(error.message);
      reported.add(error);
    });
  }
}
