/**
 * Retries SSH logins through a bastion. If a booting node drops a login, `@pulumi/command` spends all its retries on
 * that dead connection. So the provider gets only one minute (a "round") to log in. If it fails, an error hook makes
 * Pulumi's engine restart the operation with a new connection.
 */
import * as pulumi from "@pulumi/pulumi";

import { supportsErrorHooks } from "../surroundings/engine";

const ROUND_SECONDS = 60;
/** The Pulumi CLI versions that pass every provider error to an error hook. */
const CLI = ">=3.244.0";

/** The resource options and time limits that make Pulumi retry a failed SSH login. */
export interface Redial {
  /**
   * Resource options that add the retry hook. Logins during `pulumi destroy` are not retried, because it does not run
   * the program, and so has no hooks.
   */
  readonly options: pulumi.CustomResourceOptions;
  /** Given the total time limit, returns how many seconds the provider may try to connect in one round. */
  readonly round: (seconds: number) => pulumi.Output<number>;
}

/**
 * Sets up SSH login retries for about `seconds` in total. Pulumi CLIs before 3.244 cannot restart a failed login, so
 * there the provider gets the whole time in a single attempt.
 */
export function redial(name: string, seconds: number): Redial | undefined {
  if (!supportsErrorHooks()) return undefined;

  const cliSupportsRetry = pulumi.output(
    pulumi.requirePulumiVersion(CLI).then(
      () => true,
      () => false,
    ),
  );
  const hook = new pulumi.ErrorHook(`${name}-redial`, ({ errors }) => isToBeRepeated(errors, seconds));

  return {
    options: { hooks: { onError: [hook] } },
    round: totalSeconds =>
      cliSupportsRetry.apply(isSupported =>
        isSupported ? Math.min(totalSeconds, ROUND_SECONDS) : totalSeconds,
      ),
  };
}

/**
 * Returns whether to retry a failed Command. It is retried only if the SSH login failed (not the script) and the time
 * limit has not been reached. `errors` lists the newest error first.
 */
export function isToBeRepeated(errors: readonly string[], seconds: number): boolean {
  const [beforeScript = ""] = (errors[0] ?? "").split(': running "');
  return /proxy: after \d+ failed attempts/.test(beforeScript) && errors.length * ROUND_SECONDS < seconds;
}
