import { execFileSync } from "node:child_process";

/** Runs Git in a folder, regardless of this machine's settings, and returns its output. */
export function gitIn(cwd: string, ...args: string[]): string {
  const env = { ...process.env, GIT_CONFIG_GLOBAL: "/dev/null", GIT_CONFIG_NOSYSTEM: "1" };
  const author = ["-c", "user.name=Author", "-c", "user.email=author@example.com"];
  return execFileSync("git", [...author, ...args], { cwd, env, encoding: "utf8", stdio: "pipe" }).trim();
}

/** Commits all files, and returns the commit's hash. */
export function commitAll(folder: string, subject: string): string {
  gitIn(folder, "add", "--all");
  gitIn(folder, "commit", "--allow-empty", "--message", subject);
  return gitIn(folder, "rev-parse", "HEAD");
}
