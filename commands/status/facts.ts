/** Calculates figures about a swarm, and formats them. */
import type { Cluster } from "../cluster";
import type { EngineNode, EngineService, EngineTask } from "../look/engine-objects";
import type { Look, Share, SwarmView } from "../look/look";

/** The managers' raft. The swarm can only be changed while more than half of the voters are reachable. */
export interface Raft {
  readonly voters: number;
  readonly reachable: number;
  /** The number of managers that may still fail. Below 0 there is no quorum. */
  readonly mayFail: number;
}

/** @param removed - The number of {@link removedVoters}. They count as unreachable, as their droplets are deleted. */
export function raftOf({ nodes }: SwarmView, removed: number): Raft {
  const managers = nodes.flatMap(({ ManagerStatus }) => ManagerStatus ?? []);
  const voters = managers.length + removed;
  const reachable = managers.filter(({ Reachability }) => Reachability === "reachable").length;
  return { voters, reachable, mayFail: reachable - (Math.floor(voters / 2) + 1) };
}

/** Returns the managers that were removed, and have joined the raft again. `leader` is the node that lists them. */
export function removedVoters(
  { nodes }: Cluster,
  swarm: SwarmView,
  { hosts }: Look,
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
 * Returns how many tasks a service runs, and how many it is to run, as the checks of a deployment count them. If those could not
 * run, the engine's numbers are used, in which no service but a job is ever done.
 */
export function taskCounts(service: EngineService, swarm: SwarmView): { running: number; desired: number } {
  const { Spec, ServiceStatus } = service;
  const checked = "view" in swarm.data && swarm.data.view.services.find(({ name }) => name === Spec.Name);
  if (checked) return { running: checked.running, desired: checked.desired };
  const { RunningTasks = 0, DesiredTasks = 0 } = ServiceStatus ?? {};
  if ("ReplicatedJob" in Spec.Mode || "GlobalJob" in Spec.Mode)
    return { running: RunningTasks, desired: RunningTasks };
  // The swarm goes on counting the tasks of a node that is down.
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
 * Counts the addresses of the ingress network. Each node uses one, and so do each service that publishes a port there and each
 * task of such a service.
 */
export function ingressOf({ ingress = "/32", nodes, services }: SwarmView): Share {
  const published = services.filter(({ Endpoint }) =>
    Endpoint?.Ports?.some(({ PublishMode = "ingress" }) => PublishMode === "ingress"),
  );
  const used = published.reduce(
    (sum, { ServiceStatus }) => sum + 1 + (ServiceStatus?.DesiredTasks ?? 0),
    nodes.length,
  );
  // The network's own address, its gateway and the last address cannot be used.
  const total = 2 ** (32 - Number(ingress.split("/")[1])) - 3;
  return { total, free: total - used };
}

/** Returns the time of the last backup of the swarm's state, or of the last snapshots of all volumes, if a node has noted one. */
export function backupOf({ nodes }: SwarmView, kind: "backup" | "snapshots"): Date | undefined {
  const times = nodes
    .map(({ Spec }) => Date.parse(Spec.Labels?.[`digitalocean-swarm.${kind}`] ?? ""))
    .filter(time => !Number.isNaN(time));
  return times.length === 0 ? undefined : new Date(Math.max(...times));
}

/** Returns the hostname of a node, or its ID if it has not reported yet. */
export function hostnameOf({ ID, Description }: EngineNode): string {
  return Description.Hostname ?? ID;
}

/** Returns whether less than a part of something is free. */
export function isShort({ total, free }: Share, least: number): boolean {
  return free < least * total;
}

/** Formats the part of something that is in use: `12 %`. */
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
  const [unit, length] = units.find(([, one]) => ms >= one) ?? ["minute", 60_000];
  const count = Math.max(0, Math.floor(ms / length));
  return `${count} ${unit}${count === 1 ? "" : "s"}`;
}
