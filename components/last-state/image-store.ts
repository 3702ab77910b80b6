/** What the last Pulumi state says about the cluster's image store. */
import { STORE_PREFIX } from "../common/image-store";
import type { CommandOutputs } from "./commands";
import { lastState } from "./read";

/**
 * Returns whether the last update left the image store enabled on any node. swarm/updates/timers.ts sets the
 * triggers.
 */
export async function hadImageStore(cluster: string): Promise<boolean> {
  return (await lastState())
    .all<CommandOutputs>("Command")
    .some(
      ({ name, outputs }) =>
        name.startsWith(`${cluster}-`) && name.endsWith("-image-store") && outputs.triggers?.[1] !== "off",
    );
}

/** Returns the stacks whose last successful deployment has used the store. */
export async function stacksOnImageStore(): Promise<string[]> {
  return (await lastState())
    .all<CommandOutputs>("Command")
    .filter(({ outputs }) => JSON.stringify(outputs.triggers ?? []).includes(`"image":"${STORE_PREFIX}`))
    .map(({ name }) => name.replace(/-stack-deploy$/, ""));
}
