/** Decides whether a node is a working member of the swarm, from what its host and the managers report. */
import type { NodeOutput } from "../../components/nodes/node";
import { type ListedNode, START_SECONDS } from "../../components/swarm/membership/members";
import type { HostView } from "./host";
import type { Inspected, SwarmView } from "./swarm";

/** What was observed on a node that is not a working member. None of these is a cause. */
export type Fault =
  // The engine does not respond.
  | "masked"
  | "crashed"
  | "stopped"
  | "hanging"
  // The engine responds, but does not report its state.
  | "slow"
  // The engine reports that it is not an active member.
  | "locked"
  | "error"
  | "pending"
  | "left"
  | "noLeader"
  // The engine and the managers disagree.
  | "rejoined"
  | "otherSwarm"
  | "removed"
  | "down"
  | "wrongRole"
  // The node is a member, but one of its engine's databases is damaged.
  | "defect";

/** Returns the result of an inspection, or `undefined` if the inspection has failed. */
export function viewOf<View>(result: Inspected<View> | undefined): View | undefined {
  return result && "view" in result ? result.view : undefined;
}

/** Returns whether a host's engine runs as a manager, with or without a leader. */
export function runsAsManager(host: HostView | undefined): boolean {
  return host?.engine?.Swarm?.ControlAvailable === true;
}

export function hasLeader(host: HostView | undefined): boolean {
  return runsAsManager(host) && Boolean(host?.engine?.Swarm?.Cluster?.ID);
}

/** Returns whether a host's engine has had too little time to find its swarm. */
export function isStarting(host: HostView | undefined): boolean {
  return (host?.runningSeconds ?? Infinity) < START_SECONDS && host?.engineUnit?.state !== "failed";
}

export function workingManagers({ members }: SwarmView): ListedNode[] {
  return members.filter(({ role, works }) => role === "manager" && works);
}

/** Returns the managers' entry for the node ID in the stack's outputs. */
export function listingOf({ nodeId }: NodeOutput, swarm: SwarmView | undefined): ListedNode | undefined {
  return swarm?.members.find(({ id }) => id === nodeId);
}

/** Returns the managers' entry for a node's host, if that entry is not the node in the stack's outputs. */
export function rejoinedListing(
  { nodeId }: NodeOutput,
  swarm: SwarmView | undefined,
  host: HostView | undefined,
): ListedNode | undefined {
  return swarm?.members.find(({ id }) => id === host?.engine?.Swarm?.NodeID && id !== nodeId);
}

/** Returns why a node does not count as a working member. @param swarm - Missing if no manager has responded. */
export function faultOf(node: NodeOutput, swarm: SwarmView | undefined, host: HostView): Fault | undefined {
  const { engine, engineUnit, isEngineUp } = host;
  if (engineUnit) return engineUnit.state === "failed" ? "crashed" : engineUnit.state;
  if (!engine) return isEngineUp ? "slow" : "hanging";

  const listed = listingOf(node, swarm);
  const { LocalNodeState: state, Error: error } = engine.Swarm ?? {};
  if (state === "locked") return "locked";
  if (state === "inactive") return "left";
  // An engine that has recovered may keep the state `error`, without a reason, until it restarts.
  if (state === "error" && (error || (swarm && !listed?.works))) return "error";
  if (rejoinedListing(node, swarm, host)) return "rejoined";
  if (swarm && !listed?.works && isInOtherSwarm(swarm, host)) return "otherSwarm";
  if (swarm && !listed) return "removed";
  if (runsAsManager(host) && !hasLeader(host)) return "noLeader";
  if (state === "pending") return "pending";
  if (listed && !listed.works) return "down";
  if (listed && listed.role !== node.role) return "wrongRole";
  return host.defect ? "defect" : undefined;
}

/** A manager that was made a swarm of its own keeps the swarm's ID, and a worker does not report that ID. */
function isInOtherSwarm(swarm: SwarmView, host: HostView): boolean {
  const { RemoteManagers, Cluster, NodeID } = host.engine?.Swarm ?? {};
  if (hasLeader(host) && Cluster?.ID !== swarm.clusterId) return true;

  const managerIds = (RemoteManagers ?? []).map(manager => manager.NodeID);
  const isOurs = hasLeader(host)
    ? workingManagers(swarm).some(({ id }) => managerIds.includes(id))
    : swarm.members.some(({ id }) => id === NodeID || managerIds.includes(id));
  return managerIds.length > 0 && !isOurs;
}
