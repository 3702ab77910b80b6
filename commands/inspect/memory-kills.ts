/** Reads from the output of inspect.sh which containers have run out of memory, and why. */

/** A task's container in which the kernel has killed a process for lack of memory. */
export interface MemoryKill {
  readonly container: string;
  readonly serviceId: string;
  readonly serviceName: string;
  /** Missing while the container runs. */
  readonly endedAt?: Date;
  /** Whether the container has outlived the kill, and was stopped later. The time of the kill is then unknown. */
  readonly wasStopped?: boolean;
  /** The container's memory limit. Missing if it has none. */
  readonly limitBytes?: number;
  /** Whether the container has reached its own limit, or the node had no memory left. Missing if that is unknown. */
  readonly cause?: "limit" | "node";
}

/** The exit statuses of a program that has received SIGTERM. */
const ORDERLY_EXITS = ["0", "143"];
const CONTAINER = /^out-of-memory\t(\w+) (\w+) (\d+) true (\d+) (\S+) (\S+) (\S+)$/gm;
const KERNEL_LINE = /^oom-kill\t.*/gm;

/**
 * @param printed - Has the lines `out-of-memory<tab>ID SERVICE_ID PID true LIMIT FINISHED_AT EXIT_STATUS SERVICE_NAME`, and the
 * kernel's reports as `oom-kill<tab>LINE`, the oldest first.
 */
export function parseMemoryKills(printed: string): MemoryKill[] {
  const kernelLines: readonly string[] = printed.match(KERNEL_LINE) ?? [];

  return [...printed.matchAll(CONTAINER)].map(
    ([, container = "", serviceId = "", pid, limit, finishedAt = "", exitStatus = "", serviceName = ""]) => {
      const limitBytes = Number(limit) || undefined;
      return {
        container,
        serviceId,
        serviceName,
        endedAt: pid === "0" ? new Date(finishedAt) : undefined,
        wasStopped: pid === "0" && ORDERLY_EXITS.includes(exitStatus),
        limitBytes,
        cause: limitBytes ? causeOf(container, kernelLines) : "node",
      };
    },
  );
}

/**
 * Docker sets `OOMKilled` for both causes. The kernel names the victim's cgroup as `task_memcg`, and the cgroup that
 * has reached its limit, if any, as `oom_memcg`: see `mem_cgroup_print_oom_context` in
 * https://github.com/torvalds/linux/blob/v6.12/mm/memcontrol.c. A container's cgroup has the container's ID in its name.
 */
function causeOf(container: string, kernelLines: readonly string[]): MemoryKill["cause"] {
  const names = (field: string, line: string) => new RegExp(`,${field}=[^,]*${container}`).test(line);
  const lastKill = kernelLines.findLast(line => names("task_memcg", line));
  if (lastKill === undefined) return undefined;
  return names("oom_memcg", lastKill) ? "limit" : "node";
}
