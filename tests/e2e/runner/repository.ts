/** Asks Git about the code that a run tests. The file of last passes does not count, because each run changes it. */
import * as path from "node:path";

import { execa } from "execa";

import { LAST_PASSES } from "./last-passes";

export const ROOT = path.resolve(__dirname, "../../..");

export const git = async (args: readonly string[], root = ROOT): Promise<string> =>
  (await execa("git", args, { cwd: root })).stdout;

/** Returns the uncommitted edits, as `git status` lists them. */
export const uncommittedEdits = (root = ROOT): Promise<string> =>
  git(["status", "--porcelain", "--", ".", `:!${LAST_PASSES}`], root);

/** Returns the name of the current commit, with a plus sign if there are uncommitted edits. */
export async function testedCommit(): Promise<string> {
  return `${await git(["rev-parse", "--short=8", "HEAD"])}${(await uncommittedEdits()) ? "+" : ""}`;
}

/** Returns the files that were edited since the branch left `main`, whether the edits are committed or not. */
export async function changedFiles(root = ROOT): Promise<string[]> {
  const edited = await git(["diff", "-z", "--name-only", "--no-renames", "--merge-base", "main"], root);
  const added = await git(["ls-files", "-z", "--others", "--exclude-standard"], root);
  return `${edited}${added}`.split("\0").filter(file => file && file !== LAST_PASSES);
}

/** Returns the files of paths that a user has typed. A folder stands for all files in it. */
export async function filesAt(paths: readonly string[]): Promise<string[]> {
  const listed = await git(["ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", ...paths]);
  // Git no longer lists a deleted file.
  return [...paths, ...listed.split("\0").filter(Boolean)];
}
