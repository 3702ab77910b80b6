/** Moves the volumes and host paths of an old node to the node that replaces it, for the `replace` command. */
import { quote } from "../../../components/common/quote";
import { CommandFailed } from "../../common/process";
import type { Copy } from "../../inspect/data";
import type { Cluster } from "../../pulumi/cluster";
import { DROPLET, type StateResource } from "../../pulumi/state";
import { inSession } from "../../remote/session";
import { inspectData } from "../volumes/list";
import { move } from "../volumes/move";
import type { Replacement } from "./plan";

/** Data on a node that has to be moved before the node can be replaced. */
export interface PendingMove {
  readonly node: Replacement;
  readonly copy: Copy;
}

/** Returns the volumes and host paths that are still on the old droplets of the nodes being replaced. */
export async function pendingMoves(
  cluster: Cluster,
  state: readonly StateResource[],
  nodes: readonly Replacement[],
): Promise<PendingMove[]> {
  const { copies } = await inSession(cluster, inspectData);
  return nodes.flatMap(node => {
    const hostname = dropletOf(state, node.dropletId)?.outputs?.name;
    // `holdsNode` means that removing the node would lose this data.
    return copies.filter(copy => copy.holdsNode && copy.hostname === hostname).map(copy => ({ node, copy }));
  });
}

/**
 * Describes a planned move to the user.
 * @throws CommandFailed if the node has block volumes, because such a droplet is deleted before its successor is created.
 */
export function describeMove(state: readonly StateResource[], { node, copy }: PendingMove): string {
  const { name, services } = copy;
  if (copy.isAbandoned)
    return `the abandoned copy of ${name} does not move, and keeps ${node.name} from leaving. To delete that copy, run \`digitalocean-swarm volumes remove ${quote(name)} --from ${copy.hostname}\``;
  if ((dropletOf(state, node.dropletId)?.outputs?.volumeIds as unknown[] | undefined)?.length)
    throw new CommandFailed(
      `${node.name} has ${name} on its local disk. That data would be lost, because a droplet with block volumes is deleted before the new droplet is created. Move the data to another node now, and move it back after the replacement: \`digitalocean-swarm volumes move ${name} NODE\``,
    );
  return `${name} moves to the new ${node.name}${services.length > 0 ? `; these services are down while the data is copied: ${services.join(", ")}` : ""}`;
}

/** Moves data to the droplets that replace these nodes. Returns whether any data was moved. */
export async function moveToSuccessors(
  cluster: Cluster,
  state: readonly StateResource[],
  nodes: readonly Replacement[],
): Promise<boolean> {
  let hasMoved = false;
  for (const node of nodes) {
    // The new droplet has the old droplet's URN but another ID, and is not pending deletion.
    const successor = state.find(
      resource => resource.urn === node.urn && !resource.delete && resource.id !== node.dropletId,
    );
    if (!successor) continue;
    const moved = new Set<string>();
    // List the node's data again after each move, because moving one volume also moves all other volumes and paths of the
    // services that use it.
    for (;;) {
      const { copy } =
        (await pendingMoves(cluster, state, [node])).find(
          pending => pending.copy.state !== "old" && !moved.has(pending.copy.name),
        ) ?? {};
      if (!copy) break;
      await inSession(cluster, session =>
        move(session, copy.name, String(successor.outputs?.name), copy.hostname),
      );
      moved.add(copy.name);
      hasMoved = true;
    }
  }
  return hasMoved;
}

const dropletOf = (state: readonly StateResource[], dropletId: string) =>
  state.find(({ type, id }) => type === DROPLET && id === dropletId);
