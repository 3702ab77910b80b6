import { UserError } from "../common/errors";
import { hadImageStore, stacksOnImageStore } from "../last-state/image-store";
import type { Wanted } from "./wanted";

/**
 * Refuses to turn off the image store while a stack still uses its images. nodes-program/src/image-store.sh repeats
 * the check for other projects' stacks, but only after the firewall has closed the store's port.
 */
export async function refuseToDropImages(name: string, { errorPrefix, swarm }: Wanted): Promise<void> {
  if (swarm.ports.store !== undefined || !(await hadImageStore(name))) return;
  const stacks = await stacksOnImageStore();
  if (stacks.length > 0)
    throw new UserError(
      `${errorPrefix}: the image store still has the images of ${stacks.join(", ")}, and nothing was changed. Keep \`imageStore: true\` until a \`pulumi up\` has moved the images to a registry, or has removed their stacks`,
    );
}
