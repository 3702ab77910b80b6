/** Formats measurements as a Markdown table. */

/** Returns the middle value, or the mean of the two middle values. @throws RangeError if there are no values. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const high = sorted[Math.floor(sorted.length / 2)];
  const low = sorted[Math.floor((sorted.length - 1) / 2)];
  if (low === undefined || high === undefined) throw new RangeError("a median needs at least one value");
  return (low + high) / 2;
}

/** Formats times as `median (minimum to maximum)`. A single time is shown without the range. */
export function spread(seconds: readonly number[]): string {
  const digits = (value: number) => value.toFixed(value < 10 ? 2 : 1);
  if (seconds.length === 1) return digits(median(seconds));
  return `${digits(median(seconds))} (${digits(Math.min(...seconds))} to ${digits(Math.max(...seconds))})`;
}

/** Returns a table whose first column is aligned left, and whose other columns are aligned right. */
export function markdownTable(
  head: readonly string[],
  rows: readonly (readonly (string | number)[])[],
): string {
  const line = (cells: readonly (string | number)[]) => `| ${cells.join(" | ")} |`;
  return [line(head), line(head.map((_, i) => (i === 0 ? "---" : "---:"))), ...rows.map(line), ""].join("\n");
}
