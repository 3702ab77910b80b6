/** Calculates figures about a swarm, and formats them. */
import type { Cluster } from "../cluster";
import type { EngineNode, EngineService, EngineTask } from "../inspect/engine-objects";
import type { ClusterView, Share, SwarmView } from "../inspect/inspect";

/** The managers' Raft group. The swarm can only be changed while more than half of the voters are reachable. */
export interface Raft {
  readonly voters: number;
  readonly reachable: number;
  /** How many more managers can fail without losing the quorum. Negative if the quorum is already lost. */
  readonly mayFail: number;
}

/**
 * @param removed - The number of removed managers that are still members of the Raft group (see {@link removedVoters}). They
 * count as unreachable, because their droplets are deleted.
 */
export function raftOf({ nodes }: SwarmView, removed: number): Raft {
  const managers = nodes.flatMap(({ ManagerStatus }) => ManagerStatus ?? []);
  const voters = managers.length + removed;
  const reachable = managers.filter(({ Reachability }) => Reachability === "reachable").length;
  return { voters, reachable, mayFail: reachable - (Math.floor(voters / 2) + 1) };
}

/**
 * Returns the managers that were removed from the swarm, but that the leader still lists as members of the Raft group. Each
 * entry has the removed manager's address and the leader's node name.
 */
export function removedVoters(
  { nodes }: Cluster,
  swarm: SwarmView,
  { hosts }: ClusterView,
): { address: string; leader: string }[] {
  const leaderId = swarm.nodes.find(({ ManagerStatus }) => ManagerStatus?.Leader)?.ID;
  const leader = nodes.find(({ nodeId }) => nodeId === leaderId)?.name ?? "";
  const host = hosts.get(leader);
  const voters = host && "view" in host ? host.view.engine?.Swarm?.RemoteManagers : [];
  return (voters ?? [])
    .filter(({ NodeID }) => !swarm.nodes.some(({ ID }) => ID === NodeID))
    .map(({ Addr }) => ({ address: Addr, leader }));
}

/**
 * Returns a service's running and desired task counts, taken from the post-deployment checks. If those checks could not run,
 * falls back to Docker's counts, which treat a completed task as missing unless the service is a job.
 */
export function taskCounts(service: EngineService, swarm: SwarmView): { running: number; desired: number } {
  const { Spec, ServiceStatus } = service;
  const checked = "view" in swarm.data && swarm.data.view.services.find(({ name }) => name === Spec.Name);
  if (checked) return { running: checked.running, desired: checked.desired };
  const { RunningTasks = 0, DesiredTasks = 0 } = ServiceStatus ?? {};
  if ("ReplicatedJob" in Spec.Mode || "GlobalJob" in Spec.Mode)
    return { running: RunningTasks, desired: RunningTasks };
  // Docker's `RunningTasks` includes tasks on nodes that are down, so count the live tasks instead.
  return { running: liveTasks(service, swarm).length, desired: DesiredTasks };
}

/** Returns the tasks of a service that run on a node that is ready. */
export function liveTasks({ ID }: EngineService, { nodes, tasks }: SwarmView): EngineTask[] {
  const ready = new Set(nodes.filter(({ Status }) => Status.State === "ready").map(node => node.ID));
  return tasks.filter(
    ({ ServiceID, NodeID = "", Status }) =>
      ServiceID === ID && Status.State === "running" && ready.has(NodeID),
  );
}

/** Returns the name of the stack that a service belongs to, if there is one. */
export function stackOf({ Spec }: EngineService): string | undefined {
  return Spec.Labels?.["com.docker.stack.namespace"];
}

/**
 * Counts the total and free addresses of the ingress network. One address is used by each node, by each service that
 * publishes a port through the routing mesh, and by each task of such a service.
 */
export function ingressOf({ ingress = "/32", nodes, services }: SwarmView): Share {
  const published = services.filter(({ Endpoint }) =>
    Endpoint?.Ports?.some(({ PublishMode = "ingress" }) => PublishMode === "ingress"),
  );
  const used = published.reduce(
    (sum, { ServiceStatus }) => sum + 1 + (ServiceStatus?.DesiredTasks ?? 0),
    nodes.length,
  );
  // Subtract the three unusable addresses: the network address, the gateway and the broadcast address.
  const total = 2 ** (32 - Number(ingress.split("/")[1])) - 3;
  return { total, free: total - used };
}

/** Returns the time of the last swarm backup, or of the last snapshots of all volumes, if a node label records that time. */
export function backupOf({ nodes }: SwarmView, kind: "backup" | "snapshots"): Date | undefined {
  const times = nodes
    .map(({ Spec }) => Date.parse(Spec.Labels?.[`digitalocean-swarm.${kind}`] ?? ""))
    .filter(time => !Number.isNaN(time));
  return times.length === 0 ? undefined : new Date(Math.max(...times));
}

/** Returns the hostname of a node, or its ID if the swarm does not know the hostname yet. */
export function hostnameOf({ ID, Description }: EngineNode): string {
  return Description.Hostname ?? ID;
}

/** Returns whether the free fraction of a resource is below `least`. */
export function isShort({ total, free }: Share, least: number): boolean {
  return free < least * total;
}

/** Formats the used fraction of a resource, such as `12 %`. */
export function percentUsed({ total, free }: Share): string {
  return total === 0 ? "" : `${Math.round(100 * (1 - free / total))} %`;
}

/** Formats a span of time in its largest unit: `3 days`. */
export function span(ms: number): string {
  const units = [
    ["day", 86_400_000],
    ["hour", 3_600_000],
    ["minute", 60_000],
  ] as const;
  const [unit, length] = units.find(([, unitMs]) => ms >= unitMs) ?? ["minute", 60_000];
  const count = Math.max(0, Math.floor(ms / length));
  return `${count} ${unit}${count === 1 ? "" : "s"}`;
}
