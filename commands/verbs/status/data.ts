/** Reads what the hosts report about a cluster's volumes, host paths and block volumes. */
import type { Copy } from "../../inspect/data";
import { percentUsed } from "../../inspect/facts";
import type { ClusterView } from "../../inspect/inspect";
import type { Cluster } from "../../pulumi/cluster";
import type { Inventories } from "../../remote/inventory";

/** Returns the list of Docker volumes on each host that responded, keyed by hostname. */
export function inventoriesOf({ nodes }: Cluster, { hosts }: ClusterView): Inventories {
  return new Map(
    nodes.flatMap(({ name, hostname }) => {
      const host = hosts.get(name);
      return host && "view" in host ? [[hostname, host.view.inventory] as const] : [];
    }),
  );
}

/**
 * Returns the usage of the file system that holds a node's volume or host path, such as `12 %`. Empty if the host does not
 * respond.
 */
export function diskUsageOf({ name }: Copy, node: string | undefined, { hosts }: ClusterView): string {
  const host = hosts.get(node ?? "");
  if (!host || "error" in host) return "";
  const { mounts, disk, volumesDisk } = host.view;
  if (!name.startsWith("/")) return percentUsed(volumesDisk);
  const mount = mounts.find(({ folder }) => `${name}/`.startsWith(`${folder}/`));
  return !mount ? percentUsed(disk) : mount.share ? percentUsed(mount.share) : "not mounted";
}
