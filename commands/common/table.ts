/** Formats rows as a table. Each column is as wide as its widest cell, and columns without any value are left out. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const columns = head.map((_, i) => i).filter(i => rows.some(row => row[i]));
  const widths = columns.map(i => Math.max(...[head, ...rows].map(row => (row[i] ?? "").length)));
  return [head, ...rows]
    .map(row =>
      columns
        .map((column, i) => (row[column] ?? "").padEnd(widths[i] ?? 0))
        .join("  ")
        .trimEnd(),
    )
    .join("\n");
}

/** Formats a number of bytes: `1.5 GiB`. */
export function bytesText(bytes: number): string {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${(bytes / 1024 ** power).toFixed(power > 1 ? 1 : 0)} ${["B", "KiB", "MiB", "GiB", "TiB"][power] ?? ""}`;
}
