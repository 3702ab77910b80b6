/** Predicts which droplets an update keeps. A program cannot see `pulumi up --replace`, so those droplets count as kept. */
import type { ExistingCluster } from "../account/existing-cluster";
import { exportedResources } from "../last-state/read";
import { isReplacementRequested, lookUpNode, type WantedNode } from "../nodes/node";

/** Returns the ID of a node's droplet, unless this update creates a droplet for the node. */
export function keptDropletOf(node: WantedNode, existingCluster: ExistingCluster): string | undefined {
  const { cluster, last } = existingCluster;
  const id = lookUpNode(last.droplets, cluster, node)?.id;
  const { revision = node.revision } = lookUpNode(last.savedNodes, cluster, node) ?? {};
  const isKept =
    id && revision === node.revision && !isReplacementRequested(id) && !existingCluster.isGone(id);
  return isKept ? id : undefined;
}

/** Returns the IDs of the droplets that this update deletes before it creates their replacements. */
export async function dropletsReplacedFirst(
  nodes: readonly WantedNode[],
  existingCluster: ExistingCluster,
): Promise<string[]> {
  const { cluster, last } = existingCluster;
  const withVolumes = nodes.flatMap(node => {
    const id = lookUpNode(last.droplets, cluster, node)?.id;
    return node.volumes && id ? { node, id } : [];
  });
  if (withVolumes.length === 0) return [];

  // An unfinished update may not have saved the pool's revisions, but each droplet has its revision as its trigger.
  const exported = await exportedResources();
  const isTriggered = (id: string, { revision }: WantedNode) =>
    (exported.find(resource => resource.id === id)?.replacementTrigger ?? revision) !== revision;
  return withVolumes
    .filter(({ node, id }) => isTriggered(id, node) || !keptDropletOf(node, existingCluster))
    .map(({ id }) => id);
}
