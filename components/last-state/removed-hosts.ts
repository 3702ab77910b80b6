/** Finds the hosts of a standalone `Swarm` that are in the last Pulumi state, but no longer in the program. */
import { type CommandOutputs, valuesIn } from "./commands";
import { lastStateOf } from "./components";
import { undeletableUrns } from "./read";
import type { LastState } from "./state";
import { isLeaveOf } from "./swarm";

/** An entry of a swarm's outputs `managers` and `workers`. */
interface ListedHost {
  readonly name: string;
  readonly publicAddress: string;
  readonly privateAddress: string;
  readonly sshHostKey?: string;
}

export interface RemovedHost {
  readonly name: string;
  /** The node's name before a rename, which may be unfinished. */
  readonly formerName?: string;
  readonly identity: string;
  readonly nodeId: string;
  /** The swarm that the node has joined. */
  readonly clusterId: string;
  readonly generation: number;
  /** Whether an earlier update has removed the node from the swarm. */
  readonly hasLeft: boolean;
  /** Whether the host's machine is a resource of this Pulumi stack, so that the update may delete its disk. */
  readonly mayBeDeleted: boolean;
  /** Where the host is reached. Absent once an update has finished the host's removal. */
  readonly login?: { readonly host: string; readonly hostKey?: string };
}

/**
 * Returns the hosts that have a `leave` Command, but are not listed. Omits a host if Pulumi would not run the deletion of
 * that Command, because of the option `protect` or `retainOnDelete`.
 *
 * @param listed - The names of the nodes in the program, including their former names.
 */
export async function removedHosts(swarm: string, listed: readonly string[]): Promise<RemovedHost[]> {
  const state = await lastStateOf("swarm", swarm);
  const leaves = state
    .all<CommandOutputs>("Command")
    .filter(({ name }) => name.startsWith(`${swarm}-`) && name.endsWith("-leave"))
    .map(leave => ({ ...leave, node: leave.name.slice(swarm.length + 1, -"-leave".length) }))
    .filter(({ node, outputs }) => !listed.includes(node) && isLeaveOf(node, outputs));

  const isPending = leaves.some(({ outputs }) => outputs.delete !== undefined);
  const undeletable = isPending ? await undeletableUrns(state) : [];
  return leaves
    .filter(({ urn }) => !undeletable.includes(urn))
    .map(({ node, outputs }) => removedHost(state, swarm, node, outputs));
}

function removedHost(
  state: LastState,
  swarm: string,
  name: string,
  leave: Partial<CommandOutputs>,
): RemovedHost {
  const [identity = "", nodeId = ""] = leave.triggers ?? [];
  const { cluster, generation = 0, former_name: formerName } = valuesIn(leave.stdin);
  const login = loginOf(state, swarm, name);
  return {
    name,
    ...(typeof formerName === "string" && { formerName }),
    identity,
    nodeId,
    clusterId: String(cluster),
    generation: Number(generation),
    hasLeft: leave.delete === undefined,
    mayBeDeleted: state.hasId(identity) || (login !== undefined && state.hasAddress(login.host)),
    login,
  };
}

/** The `join` Command keeps the address of the join, so the swarm's outputs come first. A failed update may lack them. */
function loginOf(state: LastState, swarm: string, name: string): RemovedHost["login"] {
  const joined = state.byName<CommandOutputs>("Command").get(`${swarm}-${name}-join`)?.connection;
  if (!joined?.host) return undefined;

  const outputs = state.byName<Record<"managers" | "workers", ListedHost[]>>("Swarm").get(swarm);
  const node = [outputs?.managers, outputs?.workers].flat().find(listed => listed?.name === name);
  return node
    ? { host: node.publicAddress || node.privateAddress, hostKey: node.sshHostKey }
    : { host: joined.host, hostKey: joined.hostKey };
}
