/** Measures the time and memory needed to read compose files and env files of increasing size. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { execa } from "execa";

import { readCompose } from "../../components/applications/stack/compose/compose";
import { markdownTable, spread } from "./table";

const RUNS = 5;
const lines = (count: number, line: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => line(i)).join("");

const extending = (count: number) => ({
  "base.yaml": `services:\n${lines(count, i => `  b${i}: { image: i, environment: [A=${i}, B=b], ports: ["${10_000 + i}:80"] }\n`)}`,
  "compose.yaml": `services:\n${lines(count, i => `  s${i}: { extends: { file: base.yaml, service: b${i} }, environment: [C=c] }\n`)}`,
});
const withEnvFile = (count: number) => ({
  "app.env": `V0=0\n${lines(count - 1, i => `V${i + 1}="value ${i} of \${V0}"\n`)}`,
  "compose.yaml": "services: { web: { image: i, env_file: app.env } }\n",
});
const CASES = {
  "100 services that extend from one file": extending(100),
  "1,000 services that extend from one file": extending(1000),
  "an env file of 1,000 lines": withEnvFile(1000),
  "an env file of 10,000 lines": withEnvFile(10_000),
};

/** Runs the benchmark and returns a Markdown table. Each measurement uses a new process, as each `pulumi up` does. */
export async function measureCompose(scratch: string): Promise<string> {
  const folder = path.join(scratch, "compose");
  const rows: string[][] = [];
  for (const [name, files] of Object.entries(CASES)) {
    mkdirSync(folder, { recursive: true });
    for (const [file, text] of Object.entries(files)) writeFileSync(path.join(folder, file), text);
    const runs: number[][] = [];
    for (let i = 0; i < RUNS; i++) {
      const { stdout } = await execa(process.execPath, [
        "-r",
        require.resolve("../../tools/register.cjs"),
        __filename,
        folder,
      ]);
      runs.push(JSON.parse(stdout) as number[]);
    }
    rows.push([name, ...[0, 1].map(column => spread(runs.map(run => run[column] ?? NaN)))]);
    rmSync(folder, { recursive: true });
  }
  return markdownTable(["`npm run bench -- compose`", "time, ms", "additional memory, MB"], rows);
}

if (require.main === module) {
  const [memory, start] = [process.memoryUsage.rss(), performance.now()];
  const files = [path.join(String(process.argv[2]), "compose.yaml")];
  const { errors } = readCompose({ name: "shop", files, variables: {}, profiles: [] });
  if (errors.length > 0) throw new Error(JSON.stringify(errors));
  process.stdout.write(
    JSON.stringify([performance.now() - start, (process.memoryUsage.rss() - memory) / 1e6]),
  );
}
