/** Calculates the CPU and memory usage of containers from the samples of inspect.sh. */

/** A field is missing if it is unknown. */
export interface Usage {
  /** 100 is one core. */
  readonly cpuPercent?: number;
  /** Without the file cache that is not in use, as in `docker stats`. */
  readonly memoryBytes?: number;
}

const SAMPLE = /^sample\t(\w+) (\S+) (\d+) (\d*)$/gm;

/**
 * Calculates each container's CPU and memory usage from two consecutive samples. Returns the usage by
 * container ID.
 * @param printed - Lines of the form `sample<tab>ID TIME CPU_NANOSECONDS MEMORY_BYTES`.
 */
export function parseUsage(printed: string): ReadonlyMap<string, Usage> {
  const earlier = new Map<string, { ms: number; cpuMs: number }>();
  const usage = new Map<string, Usage>();
  for (const [, id = "", time = "", nanoseconds, bytes] of printed.matchAll(SAMPLE)) {
    const sample = { ms: Date.parse(time), cpuMs: Number(nanoseconds) / 1e6 };
    const first = earlier.get(id);
    earlier.set(id, sample);
    // A container that has stopped has a sample of the year 1.
    // So the comparison of times skips stopped containers.
    if (first && sample.ms > first.ms)
      usage.set(id, {
        cpuPercent: (100 * (sample.cpuMs - first.cpuMs)) / (sample.ms - first.ms),
        memoryBytes: bytes ? Number(bytes) : undefined,
      });
  }
  return usage;
}

/**
 * Adds up the usage of several containers. A total is unknown if a container's value is unknown, or the list
 * is empty.
 */
export function totalUsage(parts: readonly (Usage | undefined)[]): Usage {
  const total = (field: keyof Usage) => {
    const sum = parts.reduce((before, part) => before + (part?.[field] ?? NaN), 0);
    return parts.length === 0 || Number.isNaN(sum) ? undefined : Math.round(10 * sum) / 10;
  };
  return { cpuPercent: total("cpuPercent"), memoryBytes: total("memoryBytes") };
}
