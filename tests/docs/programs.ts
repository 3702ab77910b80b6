import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { fencesOf } from "../../tools/markdown";
import { quiet, type Recording, startRecording } from "../unit/helpers/mocks";
import { pageAt } from "./pages";

/** The pages whose first TypeScript block is a complete program with a cluster. */
export const PAGES_WITH_PROGRAM = ["README.md", "docs/swarm.md"];

/** Runs the first TypeScript block of a page under mocks, and returns its resources and its exports. */
export async function runProgramOf(page: string): Promise<{ world: Recording; exported: object }> {
  const program = fencesOf(pageAt(page)).find(({ language }) => language === "ts");
  if (!program) throw new Error(`${page} has no program`);

  const folder = mkdtempSync(path.join(tmpdir(), "page-"));
  try {
    const file = path.join(folder, "index.ts");
    writeFileSync(file, program.text);
    const world = await startRecording();
    const exported = jest.requireActual<object>(file);
    await quiet();
    return { world, exported };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
