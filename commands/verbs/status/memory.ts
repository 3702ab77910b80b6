/** Reports the containers that have run out of memory. */
import type { Problem } from "../../../components/common/problem";
import { bytesText } from "../../common/table";
import { span } from "../../inspect/facts";
import type { ClusterView } from "../../inspect/inspect";
import { viewOf } from "../../inspect/membership";
import type { MemoryKill } from "../../inspect/memory-kills";
import type { SwarmProblem, SwarmView } from "../../inspect/swarm";

/** How long a container that has ended is reported. Docker may keep it for months. */
const REPORTED_MS = 7 * 86_400_000;

interface Kill extends MemoryKill {
  readonly node: string;
}

/** Returns a problem that the manager has found. If one of its failed containers ran out of memory, adds that cause. */
export function withMemoryCause(
  { about, what, todo, containers = [] }: SwarmProblem,
  inspection: ClusterView,
  now: Date,
): Problem {
  const kill = killsOf(inspection).findLast(({ container }) => containers.includes(container));
  if (!kill) return { about, what, todo };

  return {
    about,
    what: `${what}. A container ran out of memory on ${kill.node}${endOf(kill, now)}. ${causeOf(kill)}`,
    todo: `${adviceFor(kill)}. ${todo}`,
  };
}

/** Finds the running tasks that have lost a process, such as a worker of gunicorn, for lack of memory. */
export function killedProcessProblems({ tasks, services }: SwarmView, inspection: ClusterView): Problem[] {
  const running = tasks
    .filter(({ Status }) => Status.State === "running")
    .filter(({ ServiceID }) => services.some(({ ID }) => ID === ServiceID))
    .map(({ Status }) => Status.ContainerStatus?.ContainerID);
  const kills = killsOf(inspection).filter(
    ({ container, endedAt }) => !endedAt && running.includes(container),
  );

  return byServiceAndNode(kills).map(({ last }) => ({
    about: last.serviceName,
    what: `the service ${last.serviceName} runs, but one of its processes ran out of memory on ${last.node} and was killed. ${causeOf(last)}`,
    todo: `${adviceFor(last)}. \`digitalocean-swarm restart ${last.serviceName}\` replaces its tasks, which clears this problem`,
  }));
}

/**
 * Finds the containers that have recently ended after they ran out of memory. These are only warnings, because the
 * outage is over. A service that still fails has a problem instead, which gets the cause from `withMemoryCause`.
 */
export function killedContainerWarnings(inspection: ClusterView, now: Date): Problem[] {
  const swarm = viewOf(inspection.swarm);
  const kills = killsOf(inspection);
  const failedContainers = swarm?.violations.flatMap(({ containers = [] }) => containers) ?? [];
  const failingServices = kills
    .filter(({ container }) => failedContainers.includes(container))
    .map(({ serviceId }) => serviceId);
  const recent = kills
    .filter(({ endedAt }) => endedAt && now.getTime() - endedAt.getTime() < REPORTED_MS)
    .filter(({ serviceId }) => !failingServices.includes(serviceId));

  return byServiceAndNode(recent).map(({ last, count }) => {
    // Each run of a job has a service of its own.
    const name = swarm?.jobs.find(({ service }) => service === last.serviceId)?.name ?? last.serviceName;
    const others = count > 1 ? `. It is the last of at least ${count} such containers` : "";
    return {
      about: name,
      what: `a container of ${name} ran out of memory on ${last.node}${endOf(last, now)}${others}. ${causeOf(last)}`,
      todo: hasHigherLimit(last, swarm)
        ? "The service's memory limit has been raised since"
        : adviceFor(last),
    };
  });
}

/** Returns the kills on all nodes, in the order in which their containers have ended. */
function killsOf({ hosts }: ClusterView): Kill[] {
  return [...hosts]
    .flatMap(([node, host]) => (viewOf(host)?.outOfMemory ?? []).map(kill => ({ ...kill, node })))
    .sort((first, second) => (first.endedAt?.getTime() ?? 0) - (second.endedAt?.getTime() ?? 0));
}

/** Returns the last kill and the number of kills, for each service on each node. */
function byServiceAndNode(kills: readonly Kill[]): { last: Kill; count: number }[] {
  const groups = new Map<string, { last: Kill; count: number }>();
  for (const kill of kills) {
    const key = `${kill.serviceId} ${kill.node}`;
    groups.set(key, { last: kill, count: (groups.get(key)?.count ?? 0) + 1 });
  }
  return [...groups.values()];
}

/** Returns whether the service now has a higher limit than the container had, or no limit, and that can have helped. */
function hasHigherLimit({ serviceId, limitBytes, cause }: Kill, swarm: SwarmView | undefined): boolean {
  const service = swarm?.services.find(({ ID }) => ID === serviceId);
  if (!service || !limitBytes || cause === "node") return false;

  const currentLimit = service.Spec.TaskTemplate?.Resources?.Limits?.MemoryBytes ?? 0;
  return currentLimit === 0 || currentLimit > limitBytes;
}

/** The time is Docker's. The times in the kernel's log drift away from the clock. */
function endOf({ endedAt, wasStopped }: Kill, now: Date): string {
  if (!endedAt) return "";
  const time = endedAt.toISOString().replace(/\.\d+Z$/, "Z");
  const end = wasStopped ? " at an unknown time. It lost a process, and ran until" : ", and ended at";
  return `${end} ${time} (${span(now.getTime() - endedAt.getTime())} ago)`;
}

function causeOf({ cause, limitBytes = 0 }: Kill): string {
  if (cause === "node") return "The node had no memory left";
  const limit = `its memory limit of ${bytesText(limitBytes)}`;
  return cause === "limit"
    ? `The container had reached ${limit}`
    : `The kernel's log does not say whether the container had reached ${limit}, or the node had no memory left`;
}

function adviceFor({ cause }: Kill): string {
  switch (cause) {
    case "limit":
      return "Raise the service's memory limit, or look for a leak";
    case "node":
      return "Raise the node's `size`, or look for a leak in any of the node's services";
    case undefined:
      return "Raise the service's memory limit or the node's `size`, or look for a leak";
  }
}
