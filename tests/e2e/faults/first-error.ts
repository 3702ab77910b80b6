/** The CLI's prefix for a message of a resource in progress. */
const PROGRESS = /^\S+ +command:remote:Command \S+ [^;]*\(\d+s\)[^;]*; /;

/** Returns the first error in a log. A script's own error is preferred to that of the program that ran it. */
export function firstError(log: string): string {
  const lines = log.split("\n").map(line => line.trim().replace(PROGRESS, ""));
  return (
    lines.find(line => /^[\w -]+: error: /.test(line)) ??
    lines.find(line => /error: (?!update failed|Process exited)/i.test(line)) ??
    ""
  );
}
