/** Lets `replace` move the data of a node to its successor. */
import type { Cluster } from "../cluster";
import { CommandFailed } from "../process";
import type { Replacement } from "../replace";
import { DROPLET, type StateResource } from "../state";
import { inSession } from "./commands";
import { inspectData } from "./list";
import { move } from "./move";
import type { Copy } from "./view";

/** Data on a node that has to be moved before the node can be replaced. */
export interface Load {
  readonly node: Replacement;
  readonly copy: Copy;
}

/** Returns the data that the old droplets of these nodes have. */
export async function loadsOf(
  cluster: Cluster,
  state: readonly StateResource[],
  nodes: readonly Replacement[],
): Promise<Load[]> {
  const { copies } = await inSession(cluster, inspectData);
  return nodes.flatMap(node => {
    const hostname = dropletOf(state, node.dropletId)?.outputs?.name;
    return copies.filter(copy => copy.holdsNode && copy.hostname === hostname).map(copy => ({ node, copy }));
  });
}

/**
 * Describes a planned move to the user.
 * @throws CommandFailed if the node has block volumes, because such a droplet is deleted before its successor is created.
 */
export function offerOf(state: readonly StateResource[], { node, copy }: Load): string {
  const { name, services } = copy;
  if ((dropletOf(state, node.dropletId)?.outputs?.volumeIds as unknown[] | undefined)?.length)
    throw new CommandFailed(
      `${node.name} has ${name} on its droplet's own disk, and the droplet is deleted before its successor is created. Move the data to another node first, and back afterwards: \`digitalocean-swarm volumes move ${name} NODE\``,
    );
  return `${name} moves to the new ${node.name}${services.length > 0 ? `; ${services.join(", ")} is down while it is copied` : ""}`;
}

/** Moves data to the droplets that replace these nodes. Returns whether any data was moved. */
export async function moveToSuccessors(
  cluster: Cluster,
  state: readonly StateResource[],
  nodes: readonly Replacement[],
): Promise<boolean> {
  let hasMoved = false;
  for (const node of nodes) {
    const successor = state.find(one => one.urn === node.urn && !one.delete && one.id !== node.dropletId);
    if (!successor) continue;
    const moved = new Set<string>();
    // List the node's data again after each move, because a move includes all other data of the same services.
    for (;;) {
      const { copy } =
        (await loadsOf(cluster, state, [node])).find(
          one => one.copy.state !== "old" && !moved.has(one.copy.name),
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
