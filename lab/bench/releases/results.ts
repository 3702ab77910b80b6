/** Formats the measurements of releases. */
import { markdownTable, median, spread } from "../table";

export interface Sample {
  /** The seconds until the first response of the new version. */
  readonly live: number;
  /** The seconds until the command has ended. */
  readonly end: number;
  readonly cpuSeconds: number;
  readonly megabytes: number;
  /** How often the site has stopped responding. */
  readonly outages: number;
}

export interface Comparison {
  readonly title: string;
  readonly baseline: string;
  readonly released: Sample[];
  readonly current: Sample[];
}

const TIMES = ["live", "end", "cpuSeconds"] as const;

export function describeSample({ live, end, cpuSeconds, megabytes, outages }: Sample): string {
  return `live ${live.toFixed(1)} s, end ${end.toFixed(1)} s, CPU ${cpuSeconds.toFixed(1)} s, ${megabytes.toFixed(0)} MB, ${outages} outages`;
}

/** Returns a table with three rows for each comparison: the released commit, the current code, and the ratios of their medians. */
export function comparisonTable(heading: string, comparisons: readonly Comparison[]): string {
  const medianOf = (samples: Sample[], key: keyof Sample) => median(samples.map(sample => sample[key]));
  const cells = (samples: Sample[]) => [
    ...TIMES.map(key => spread(samples.map(sample => sample[key]))),
    medianOf(samples, "megabytes").toFixed(0),
  ];

  const rows = comparisons.flatMap(({ title, baseline, released, current }) => {
    const ratios = [...TIMES, "megabytes" as const].map(
      key => medianOf(current, key) / medianOf(released, key),
    );
    return [
      [title, baseline, ...cells(released)],
      ["", "current", ...cells(current)],
      ["", "ratio", ...ratios.map(ratio => ratio.toFixed(2))],
    ];
  });
  return markdownTable([heading, "version", "live, s", "end, s", "CPU, s", "peak memory, MB"], rows);
}
