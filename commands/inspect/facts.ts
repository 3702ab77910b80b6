/** Calculates figures about a swarm, and formats them. */
import type { EngineNode, EngineService, EngineTask } from "./engine-objects";
import type { Share } from "./host";
import type { ServiceList, SwarmView } from "./swarm";

/** Returns a service's running and desired task counts, as the manager's checks count them. */
export function taskCounts(
  { Spec }: EngineService,
  { data }: SwarmView,
): { running: number; desired: number } {
  const { running = 0, desired = 0 } = data.services.find(({ name }) => name === Spec.Name) ?? {};
  return { running, desired };
}

/** Returns the tasks of a service that run on a node that is ready. */
export function liveTasks({ ID }: EngineService, { nodes, tasks }: ServiceList): EngineTask[] {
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

/** Returns the time of the last swarm backup, or of the last snapshots of all volumes, if a node label records that time. */
export function lastBackupTime({ nodes }: SwarmView, kind: "backup" | "snapshots"): Date | undefined {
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
export function hasLessFreeThan({ total, free }: Share, least: number): boolean {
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
