/** Measures how long it takes to hash a large Docker build context. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { SourceReader } from "../../components/applications/stack/build/sources";
import type { Build } from "../../components/applications/stack/compose/translate/builds";
import { markdownTable, spread } from "./table";

const FOLDERS = 2000;
const FILES_IN_EACH = 50;
const RUNS = 5;

/** The Dockerfiles of a stack's builds. Each service's own folder has a tenth of the files. */
const STACKS = {
  "one build that copies all files": ["COPY . ."],
  "three builds that share 70 % of the files": [0, 1, 2].map(i => `COPY part-${i} part-[3-9] ./`),
  "three builds that each copy 10 % of the files": [0, 1, 2].map(i => `COPY part-${i} ./`),
};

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

  const rows = Object.entries(STACKS).map(([name, copies]) => {
    const builds = copies.map(copy => buildOf(context, copy));
    return [name, spread(Array.from({ length: RUNS }, () => secondsToHash(builds)))];
  });
  rmSync(context, { recursive: true });
  return Promise.resolve(markdownTable(["`npm run bench -- hash`: 100,000 files of 4 KiB", "s"], rows));
}

const buildOf = (context: string, copy: string): Build => ({
  context,
  dockerfile: { text: `FROM scratch\n${copy}` },
  args: {},
  labels: {},
  platforms: [],
  secrets: {},
  options: [],
});

function secondsToHash(builds: readonly Build[]): number {
  const start = performance.now();
  const reader = new SourceReader(builds);
  for (const build of builds) reader.sourcesOf(build);
  return (performance.now() - start) / 1000;
}
