/** Predicts which droplets an update keeps. A program cannot see `pulumi up --replace`, so those droplets count as kept. */
import type { ExistingCluster } from "../account/existing-cluster";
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
export function dropletsReplacedFirst(
  nodes: readonly WantedNode[],
  existingCluster: ExistingCluster,
): string[] {
  return nodes
    .filter(node => node.volumes && !keptDropletOf(node, existingCluster))
    .flatMap(node => lookUpNode(existingCluster.last.droplets, existingCluster.cluster, node)?.id ?? []);
}
