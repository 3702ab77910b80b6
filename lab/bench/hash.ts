/** Measures how long it takes to hash a large Docker build context. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { Hasher } from "../../components/applications/stack/build/hash";
import { markdownTable, spread } from "./table";

const [FOLDERS, FILES_IN_EACH, RUNS] = [1000, 50, 5];

/** Runs the benchmark, and returns the results as a Markdown table. */
export function measureHash(scratch: string): Promise<string> {
  const context = path.join(scratch, "context");
  for (let i = 0; i < FOLDERS; i++) {
    const folder = path.join(context, `part-${i % 10}`, `folder-${i}`);
    mkdirSync(folder, { recursive: true });
    for (let j = 0; j < FILES_IN_EACH; j++)
      writeFileSync(path.join(folder, `file-${j}.js`), Buffer.alloc(4096, i + j));
  }
  writeFileSync(path.join(context, ".dockerignore"), "node_modules\n**/*.log\n.env\ndist\n!dist/keep\n");
  const build = {
    context,
    dockerfile: { text: "FROM scratch" },
    args: {},
    labels: {},
    platforms: [],
    secrets: {},
    options: [],
  };
  const seconds = Array.from({ length: RUNS }, () => {
    const start = performance.now();
    new Hasher("").of(build);
    return (performance.now() - start) / 1000;
  });
  rmSync(context, { recursive: true });
  return Promise.resolve(
    markdownTable(["`npm run bench -- hash`", "s"], [["50,000 files of 4 KiB", spread(seconds)]]),
  );
}
