/** What the last Pulumi state says about the cluster's image store. */
import { STORE_PREFIX } from "../common/image-store";
import type { CommandOutputs } from "./commands";
import { lastStateOf } from "./components";
import { lastState } from "./read";

/**
 * Returns whether the last `pulumi up` left the cluster's image store enabled on any node. Each node has a Command
 * `CLUSTER-NODE-image-store`, whose second trigger is "off" if the store is disabled: see swarm/updates/timers.ts.
 */
export async function hadImageStore(cluster: string): Promise<boolean> {
  return (await lastStateOf("swarm", cluster))
    .all<CommandOutputs>("Command")
    .some(
      ({ name, outputs }) =>
        name.startsWith(`${cluster}-`) && name.endsWith("-image-store") && outputs.triggers?.[1] !== "off",
    );
}

/**
 * Returns the names of the stacks whose last successful deployment used an image from the cluster's image store. The
 * triggers of the Command `STACK-stack-deploy` contain the deployed compose file.
 */
export async function stacksOnImageStore(): Promise<string[]> {
  return (await lastState())
    .all<CommandOutputs>("Command")
    .filter(({ outputs }) => JSON.stringify(outputs.triggers ?? []).includes(`"image":"${STORE_PREFIX}`))
    .map(({ name }) => name.replace(/-stack-deploy$/, ""));
}
