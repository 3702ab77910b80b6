/** Measures how the time to plan a deployment grows with the number of services. */
import * as path from "node:path";

import { execa } from "execa";

import { markdownTable, spread } from "./table";

const ROOT = path.resolve(__dirname, "../..");
const NODES = 50;

/** Runs the benchmark, and returns the results as a Markdown table. */
export async function measurePlan(): Promise<string> {
  const rows: string[][] = [];
  for (const services of [30, 300, 3000]) {
    const { stdout } = await execa(
      "python3",
      ["-B", "nodes-program/tests/bench_plan.py", `${services}`, `${NODES}`],
      {
        cwd: ROOT,
        env: { PYTHONPATH: "nodes-program/src" },
      },
    );
    const seconds = JSON.parse(stdout) as number[];
    rows.push([`${services} services on ${NODES} nodes`, spread(seconds.map(run => run * 1000))]);
  }
  return markdownTable(["`npm run bench -- plan`", "time, ms"], rows);
}
