/**
 * Retries SSH logins through a bastion. If a booting node drops a login, `@pulumi/command` spends all its retries on
 * that dead connection. The provider is therefore limited to one minute per round, after which an error hook makes
 * Pulumi's engine start the operation again with a new connection.
 */
import * as pulumi from "@pulumi/pulumi";
import * as sdkState from "@pulumi/pulumi/runtime/state";

const ROUND_SECONDS = 60;
/** The Pulumi CLI versions that pass every provider error to an error hook. */
const CLI = ">=3.244.0";

/** Options and time limits for resources whose logins are repeated. */
export interface Redial {
  /**
   * Resource options with the retry hook. They do not help deletions: `pulumi destroy` does not run the program, so no
   * hook runs.
   */
  readonly options: pulumi.CustomResourceOptions;
  /** Given the total time limit, returns how many seconds the provider may try to connect in one round. */
  readonly round: (seconds: number) => pulumi.Output<number>;
}

/**
 * Sets up login retries for about `seconds` in total. With a Pulumi CLI before 3.244, there is a single round of that
 * length.
 */
export function redial(name: string, seconds: number): Redial | undefined {
  // Unit tests run with mocks instead of a Pulumi engine, so they cannot register hooks.
  if (!pulumi.runtime.getEngine()) return undefined;
  // The SDK has no public API to detect support for error hooks, and fails the program if the CLI lacks that support.
  const { getStore } = sdkState as { getStore?: () => { supportsErrorHooks?: boolean } };
  if (!getStore?.().supportsErrorHooks) return undefined;
  const works = pulumi.output(
    pulumi.requirePulumiVersion(CLI).then(
      () => true,
      () => false,
    ),
  );
  const hook = new pulumi.ErrorHook(`${name}-redial`, ({ errors }) => isToBeRepeated(errors, seconds));
  return {
    options: { hooks: { onError: [hook] } },
    round: all => works.apply(yes => (yes ? Math.min(all, ROUND_SECONDS) : all)),
  };
}

/**
 * Returns whether to retry: only if the login failed, rather than the script, and time remains. `errors` has the newest
 * error first.
 */
export function isToBeRepeated(errors: readonly string[], seconds: number): boolean {
  const [beforeScript = ""] = (errors[0] ?? "").split(': running "');
  return /proxy: after \d+ failed attempts/.test(beforeScript) && errors.length * ROUND_SECONDS < seconds;
}
