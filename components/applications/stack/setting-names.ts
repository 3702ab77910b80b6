/** Lets messages name a stack and its settings as the user writes them: in the configuration, or in a program. */
import { oncePerRun } from "../../common/run";

/** The Pulumi names of the stacks that come from the configuration's key `stacks`. */
export const configuredStacks = oncePerRun(() => new Set<string>());

export function namesOf(stack: string): { readonly errorPrefix: string; readonly settingPrefix: string } {
  return configuredStacks().has(stack)
    ? { errorPrefix: `stacks.${stack}`, settingPrefix: `stacks.${stack}.` }
    : { errorPrefix: `SwarmStack "${stack}"`, settingPrefix: "" };
}
