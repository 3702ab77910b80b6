/** Compares the backups of a volume with many small files with restic alone. It needs root, but no lab. */
import * as path from "node:path";

import { execa } from "execa";

import { markdownTable } from "./table";

const ROOT = path.resolve(__dirname, "../..");
const SCRIPTS = "nodes-program/src";

/** A line that nodes-program/tests/bench_backup.py prints. */
interface Measurement {
  case: string;
  /** Null for restic alone. */
  scripts: string | null;
  pause: number;
  cpu: number;
  memory: number;
}

/** Runs the benchmark for each number of files, and returns the results as a Markdown table. */
export async function measureBackupOfFiles(counts: readonly number[]): Promise<string> {
  const rows: string[][] = [];
  for (const count of counts) {
    const { stdout } = await execa(
      "python3",
      ["-B", "nodes-program/tests/bench_backup.py", `${count}`, SCRIPTS],
      {
        cwd: ROOT,
        env: { PYTHONPATH: SCRIPTS },
      },
    );
    const measurements = stdout.split("\n").map(line => JSON.parse(line) as Measurement);

    for (const ours of measurements.filter(({ scripts }) => scripts)) {
      const both = [ours, ...measurements.filter(other => other.case === ours.case && !other.scripts)];
      rows.push([
        `${count.toLocaleString("en")} files, ${ours.case}`,
        ours.pause.toFixed(2),
        ...both.map(({ cpu }) => cpu.toFixed(1)),
        ...both.map(({ memory }) => memory.toFixed(0)),
      ]);
    }
  }
  return markdownTable(
    ["`npm run bench -- backup-files`", "pause, s", "CPU, s", "restic, CPU s", "memory, MiB", "restic, MiB"],
    rows,
  );
}
