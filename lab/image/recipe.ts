/** Computes a short hash of a build's input files, which is used as the build's cache key. */
import { createHash } from "node:crypto";
import { statSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import * as path from "node:path";

/** Hashes all files in these directories except TypeScript files, so that a changed build input causes a rebuild. */
export async function recipeHash(...directories: readonly string[]): Promise<string> {
  const hash = createHash("sha256");
  for (const directory of directories) {
    const entries = await readdir(directory, { recursive: true, withFileTypes: true });
    const files = entries
      .map(entry => path.join(entry.parentPath, entry.name))
      .filter(file => !file.endsWith(".ts") && statSync(file, { throwIfNoEntry: false })?.isFile())
      .sort();
    for (const file of files) {
      const content = await readFile(file);
      hash.update(`${file.slice(directory.length)}\0${content.length}\0`).update(content);
    }
  }
  return hash.digest("hex").slice(0, 12);
}
