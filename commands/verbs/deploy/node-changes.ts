/** Compares the outputs of a `Swarm` before and after an update, and says what has happened to its nodes. */
import { briefly } from "../../../components/applications/stack/preview/brief";
import type { NodeOutput } from "../../../components/nodes/node";

type Node = Pick<NodeOutput, "name" | "pool" | "hostname" | "nodeId">;

/** The outputs in Pulumi's events. A secret output is the text `[secret]`. */
export type Outputs = Readonly<Record<string, unknown>>;

export interface NodeChanges {
  /** Clauses such as "added the node worker-0". */
  readonly clauses: readonly string[];
  /** The nodes whose new or deleted droplets those clauses explain. */
  readonly explained: readonly string[];
}

const MAX_LISTED_NODES = 4;
const NO_CHANGES: NodeChanges = { clauses: [], explained: [] };

const namesOf = (nodes: readonly Node[]): string[] => nodes.map(({ name }) => name);
const theNodes = (names: readonly string[]): string =>
  `the ${names.length === 1 ? "node" : "nodes"} ${briefly(names, MAX_LISTED_NODES)}`;

/** Returns a node's name without its revision, as in `web-1` for `web-1-r2`. */
const positionOf = ({ name, pool }: Node): string =>
  name.startsWith(pool) ? pool + name.slice(pool.length).replace(/^(-\d+)-.*/, "$1") : name;

/** Returns the nodes, or `undefined` if the outputs are missing or secret. */
function nodesIn({ managers, workers }: Outputs): Node[] | undefined {
  if (!Array.isArray(managers) || !Array.isArray(workers)) return undefined;

  const nodes = [...(managers as Partial<Node>[]), ...(workers as Partial<Node>[])];
  return nodes.every(({ name, pool }) => name && pool) ? (nodes as Node[]) : undefined;
}

/** Describes a swarm that the update has created. */
export function describeFirstNodes(outputs: Outputs): string {
  const nodes = nodesIn(outputs);
  return nodes ? `created the cluster with ${theNodes(namesOf(nodes))}` : "created the cluster";
}

/** Describes the nodes that were added, replaced, repaired or removed. */
export function compareNodes(before: Outputs, after: Outputs): NodeChanges {
  const oldNodes = nodesIn(before);
  const newNodes = nodesIn(after);
  if (!oldNodes || !newNodes) return NO_CHANGES;

  // A node of a renamed pool has a new name, but keeps its host.
  const oldHosts = new Map(oldNodes.map(node => [node.hostname, node]));
  const newHosts = new Set(newNodes.map(({ hostname }) => hostname));
  const gone = oldNodes.filter(({ hostname }) => !newHosts.has(hostname));
  const arrived = newNodes.filter(({ hostname }) => !oldHosts.has(hostname));

  const predecessorOf = (node: Node) => gone.find(old => positionOf(old) === positionOf(node));
  const predecessors = arrived.map(predecessorOf);
  const added = namesOf(arrived.filter(node => !predecessorOf(node)));
  const removed = namesOf(gone.filter(node => !predecessors.includes(node)));
  const replaced = arrived.flatMap(node => {
    const oldName = predecessorOf(node)?.name;
    if (oldName === undefined) return [];
    return oldName === node.name ? oldName : `${oldName} with ${node.name}`;
  });

  // In a new swarm, each node has a new ID, although no node was broken.
  const hasNewId = ({ hostname, nodeId }: Node) => (oldHosts.get(hostname)?.nodeId ?? nodeId) !== nodeId;
  const repaired = before.clusterId === after.clusterId ? namesOf(newNodes.filter(hasNewId)) : [];
  const rejoined = repaired.length === 1 ? "has rejoined under a new ID" : "have rejoined under new IDs";

  const clauses = [
    added.length > 0 && `added ${theNodes(added)}`,
    replaced.length > 0 && `replaced ${theNodes(replaced)}`,
    repaired.length > 0 && `repaired ${theNodes(repaired)}, which ${rejoined}`,
    removed.length > 0 && `removed ${theNodes(removed)}`,
  ];
  return { clauses: clauses.filter(clause => clause !== false), explained: namesOf([...gone, ...arrived]) };
}
