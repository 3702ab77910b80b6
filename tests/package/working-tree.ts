import { existsSync } from "node:fs";
import { cp, mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { execa } from "execa";

const ROOT = path.resolve(__dirname, "../..");

/**
 * Runs `act` with a temporary copy of the working tree, without its tests. Pack the package only from such a copy:
 * packing rebuilds `dist/`, and a `deploy` in another scenario would notice that change in the working tree.
 */
export async function withWorkingTreeCopy<T>(act: (copy: string) => Promise<T>): Promise<T> {
  const copy = await mkdtemp(path.join(tmpdir(), "working-tree-"));
  try {
    const list = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", ":(exclude)tests"];
    const { stdout } = await execa("git", list, { cwd: ROOT });
    // Git lists a deleted file until the deletion is staged.
    const files = stdout.split("\0").filter(file => file && existsSync(path.join(ROOT, file)));
    for (const file of files) await cp(path.join(ROOT, file), path.join(copy, file), { recursive: true });

    await symlink(path.join(ROOT, "node_modules"), path.join(copy, "node_modules"));
    return await act(copy);
  } finally {
    await rm(copy, { recursive: true, force: true });
  }
}
