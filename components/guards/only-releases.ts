/** An update that asks for confirmation targets only the releases, so it must not go on if the cluster may need a change. */
import type { ExistingCluster } from "../account/existing-cluster";
import { promptsDuringUpdate, STATE_VARIABLE } from "../common/question";
import { clusterHash } from "../last-state/cluster-hash";
import { encryptedState } from "../last-state/read";
import { requirePreview } from "../stack/preview/confirmation";

/**
 * Requires a full preview if Pulumi's state or a droplet has changed. This applies only when `deploy` has
 * skipped the preview, and prompts during an update that targets only the stacks.
 */
export async function previewIfClusterChanged(existingCluster: ExistingCluster): Promise<void> {
  if (!promptsDuringUpdate()) return;

  // The preview reports why the export fails.
  const hash = await encryptedState().then(clusterHash, () => undefined);
  // `deploy` passes the hash that it expects in an environment variable.
  if (!hash || hash !== process.env[STATE_VARIABLE]) await requirePreview("Pulumi's state has changed");

  const { droplets, tag = "", isKnown } = existingCluster.last;
  const areIntact = [...droplets.values()].every(({ id = "" }) => {
    const droplet = existingCluster.droplet(id);
    return droplet?.status === "active" && droplet.tags.includes(tag);
  });
  if (!isKnown || !areIntact) await requirePreview("a droplet may have changed");
}
