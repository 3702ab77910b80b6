/** Queries Git about local files. Git is optional, so each result may be unknown. */
import { spawnSync } from "node:child_process";
import * as path from "node:path";

const TIMEOUT_MS = 10_000;
const MAX_OUTPUT_BYTES = 64 * 2 ** 20;

/** Returns Git's output, or `undefined` if the command fails, as it does without Git or outside a repository. */
export function gitBytes(folder: string, ...args: string[]): Buffer | undefined {
  const { status, stdout } = spawnSync("git", ["--no-optional-locks", "--literal-pathspecs", ...args], {
    cwd: folder,
    timeout: TIMEOUT_MS,
    maxBuffer: MAX_OUTPUT_BYTES,
  });
  return status === 0 ? stdout : undefined;
}

/** Returns the result of `gitBytes` as text. */
export const git = (folder: string, ...args: string[]): string | undefined =>
  gitBytes(folder, ...args)?.toString();

/** Runs a Git command that lists files below a folder, and returns their absolute paths. */
export function gitFiles(folder: string, command: string, ...args: string[]): string[] | undefined {
  const names = git(folder, command, "-z", ...args)?.split("\0");
  return names?.filter(Boolean).map(name => path.resolve(folder, name));
}

/** Returns whether the last commit has a file with its present contents. */
export function isCommitted(file: string): boolean {
  const folder = path.dirname(file);
  const name = path.basename(file);
  const isTracked = git(folder, "ls-files", "--error-unmatch", "--", name) !== undefined;
  return isTracked && git(folder, "status", "--porcelain", "--", name) === "";
}

/** Returns a file as the last commit has it. A file that a filter such as git-crypt encrypts stays encrypted. */
export const committedTextOf = (file: string): string | undefined =>
  git(path.dirname(file), "cat-file", "blob", `HEAD:./${path.basename(file)}`);

export function isIgnoredByGit(file: string): boolean {
  const ignored = ["--others", "--ignored", "--exclude-standard"];
  return Boolean(git(path.dirname(file), "ls-files", ...ignored, "--", path.basename(file)));
}

/** Returns who is acting: the user who started a GitHub workflow, Git's user name, or the login. */
export function currentUser(folder = "."): string {
  const { GITHUB_ACTOR, USER, USERNAME, LOGNAME } = process.env;
  const names = [GITHUB_ACTOR, git(folder, "config", "user.name")?.trim(), USER, USERNAME, LOGNAME];
  return names.find(Boolean) ?? "unknown";
}

/** Where a release comes from. Without Git, `commit` and `subject` are empty. */
export interface Origin {
  readonly commit: string;
  readonly subject: string;
  /** Whether the checkout has uncommitted changes or untracked files. */
  readonly dirty: boolean;
  readonly who: string;
}

/**
 * Returns the commit that is checked out in a folder, whether the checkout has changes, and the current
 * user.
 */
export function originOf(folder: string): Origin {
  const head = git(folder, "log", "-1", "--no-show-signature", "--format=%H%n%<(200,trunc)%s") ?? "";
  const [commit = "", subject = ""] = head.split("\n");
  const dirty = commit !== "" && git(folder, "status", "--porcelain", "--untracked-files=normal") !== "";
  return { commit, subject: subject.trimEnd(), dirty, who: currentUser(folder) };
}
