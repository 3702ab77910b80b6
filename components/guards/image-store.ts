import { UserError } from "../common/errors";
import { hadImageStore, stacksOnImageStore } from "../last-state/image-store";
import type { Wanted } from "./wanted";

/** scripts/image-store.sh also sees other projects' stacks, but runs after the firewall has closed the store's port. */
export async function refuseToDropImages(name: string, { errorPrefix, swarm }: Wanted): Promise<void> {
  if (swarm.ports.store !== undefined || !(await hadImageStore(name))) return;
  const stacks = await stacksOnImageStore();
  if (stacks.length > 0)
    throw new UserError(
      `${errorPrefix}: the image store still has the images of ${stacks.join(", ")}, and nothing was changed. Keep \`imageStore: true\` until a \`pulumi up\` has moved them to a registry, or has removed their stacks`,
    );
}
