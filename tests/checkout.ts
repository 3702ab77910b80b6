import { execFileSync } from "node:child_process";

/** Git needs no sample hooks here, and no process for its maintenance after each commit. */
const GIT =
  "git -c user.name=Author -c user.email=author@example.com -c init.templateDir= -c maintenance.auto=false";

/** A large process is slow to start a program, so one shell starts all commands of a step. */
function shell(cwd: string, script: string, args: readonly string[]): string {
  const env = { ...process.env, GIT_CONFIG_GLOBAL: "/dev/null", GIT_CONFIG_NOSYSTEM: "1" };
  const options = { cwd, env, encoding: "utf8", stdio: "pipe" } as const;
  return execFileSync("sh", ["-ec", script, "sh", ...args], options).trim();
}

/** Runs Git in a folder, regardless of this machine's settings, and returns its output. */
export const gitIn = (cwd: string, ...args: string[]): string => shell(cwd, `exec ${GIT} "$@"`, args);

/** Commits all files, and returns the commit's hash. */
export const commitAll = (folder: string, subject: string): string =>
  shell(
    folder,
    `${GIT} add --all; ${GIT} commit --quiet --allow-empty --message "$1"; ${GIT} rev-parse HEAD`,
    [subject],
  );

/** Makes a folder a repository, and commits some of its files, even if they are ignored. */
export function commitOnly(folder: string, files: readonly string[]): void {
  shell(folder, `${GIT} init; ${GIT} add --force "$@"; ${GIT} commit --message "Add files"`, files);
}
