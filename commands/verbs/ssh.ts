/** `ssh`: opens a shell on a node, or runs a command on it. */
import type { Source } from "../pulumi/cli";
import { nodeOf } from "../pulumi/cluster";
import { currentCluster } from "../pulumi/current-cluster";
import { Ssh } from "../remote/ssh";
import { CONTROL } from "../remote/ssh-files";
import { refuseTrailingStack, withStack } from "../usage/options";

/**
 * `ssh`: connects to the named node, or else to the control endpoint.
 * @param words - May begin with `--stack`. Any other option, such as `-L`, is for the system's `ssh`.
 */
export async function main(
  source: Source,
  name: string | undefined,
  words: readonly string[],
): Promise<void> {
  const [first = "", ...rest] = words;
  const stack = first === "--stack" ? rest.shift() : /^--stack=(.*)/.exec(first)?.[1];
  const command = stack === undefined ? words : rest;
  if (!hasSeparator(command)) refuseTrailingStack("ssh", command);

  const cluster = await currentCluster(withStack(source, stack));
  const host = name === undefined ? CONTROL : nodeOf(cluster, name).name;
  process.exitCode = await Ssh.within(cluster, ssh => ssh.shell(host, command));
}

/** Returns whether `--` precedes the remote command: only options of `ssh` and their values come before it. */
function hasSeparator(words: readonly string[]): boolean {
  const end = words.indexOf("--");
  return (
    end >= 0 && words.slice(0, end).every((word, i) => word.startsWith("-") || words[i - 1]?.startsWith("-"))
  );
}
