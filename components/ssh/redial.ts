/**
 * Repeats logins through a bastion. If a node breaks a login off, as it may while it boots, `@pulumi/command` uses up all its
 * tries on that dead connection. So it gets only a minute at a time, and Pulumi's engine then starts it anew.
 */
import * as pulumi from "@pulumi/pulumi";
import * as sdkState from "@pulumi/pulumi/runtime/state";

const ROUND_SECONDS = 60;
/** The CLIs that hand all errors of a provider to a hook. */
const CLI = ">=3.244.0";

/** Options and time limits for resources whose logins are repeated. */
export interface Redial {
  /** They are not for deletions: `pulumi destroy` runs no program, and so no hook. */
  readonly options: pulumi.CustomResourceOptions;
  /** Returns how long the provider tries before it is started anew, given the whole time limit. */
  readonly round: (seconds: number) => pulumi.Output<number>;
}

/** Repeats logins for about so many seconds. With a CLI before 3.244, the provider's own tries take the whole time. */
export function redial(name: string, seconds: number): Redial | undefined {
  // A program's tests have mocks in place of an engine.
  if (!pulumi.runtime.getEngine()) return undefined;
  // The SDK has no public way to ask this, and fails the program if it gets a hook that the CLI does not know.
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

/** Returns whether a login has failed, and there is time left. A script is never repeated. The newest error comes first. */
export function isToBeRepeated(errors: readonly string[], seconds: number): boolean {
  const [beforeScript = ""] = (errors[0] ?? "").split(': running "');
  return /proxy: after \d+ failed attempts/.test(beforeScript) && errors.length * ROUND_SECONDS < seconds;
}
