/** Formats rows as a table. Each column is as wide as its widest cell, and columns without any value are left out. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const allRows = [head, ...rows];
  const hasValue = (column: number) => rows.some(row => row[column]);
  const widthOf = (column: number) => Math.max(...allRows.map(row => (row[column] ?? "").length));
  const columns = [...head.keys()].filter(hasValue).map(index => ({ index, width: widthOf(index) }));

  const formatRow = (row: readonly string[]) =>
    columns.map(({ index, width }) => (row[index] ?? "").padEnd(width)).join("  ");
  return allRows.map(row => formatRow(row).trimEnd()).join("\n");
}

/** Formats a number of bytes: `1.5 GiB`. */
export function bytesText(bytes: number): string {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${(bytes / 1024 ** power).toFixed(power > 1 ? 1 : 0)} ${["B", "KiB", "MiB", "GiB", "TiB"][power] ?? ""}`;
}
