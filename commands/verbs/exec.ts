/** `exec`: opens a shell in a task of a service, or runs a command in it. */
import { Command } from "commander";

import { withoutSecrets } from "../common/usage-errors";
import { findContainer, findService, withServices } from "../inspect/services";
import type { Source } from "../pulumi/cli";
import { currentCluster } from "../pulumi/current-cluster";
import { NODE_FLAG, refuseTrailingStack, STACK_FLAG, USER_FLAG, withStack } from "../usage/options";

const SHELL = ["sh", "-c", "command -v bash >/dev/null && exec bash || exec sh"];

interface ExecOptions {
  readonly node?: string;
  readonly user?: string;
  readonly stack?: string;
}

/**
 * `exec`: runs `docker exec` on the node of a service's task.
 * @param words - The arguments after the service's name.
 * @param leading - The options before the service's name.
 */
export async function main(
  source: Source,
  name: string,
  words: readonly string[],
  leading: ExecOptions,
): Promise<void> {
  // Parse twice: first to find `--stack`, and again once the names of that stack's nodes are known.
  const typed = splitCommand(words, []);
  const hasSeparator = words.at(-typed.command.length - 1) === "--";
  if (!hasSeparator) refuseTrailingStack("exec", typed.command);

  const cluster = await currentCluster(withStack(source, typed.options.stack));
  const { options, command } = splitCommand(
    words,
    cluster.nodes.map(node => node.name),
  );
  const { node: chosenNode, user } = { ...leading, ...options };
  // Allocate a terminal only if nothing is redirected, because a terminal would corrupt output such as `pg_dump >file`.
  const isTerminal = process.stdin.isTTY && process.stdout.isTTY;
  const flags = [isTerminal ? "-it" : "-i", ...(user === undefined ? [] : [`--user=${user}`])];
  await withServices(cluster, ({ ssh }, swarm) => {
    const { node, id } = findContainer(cluster, swarm, findService(swarm, name), chosenNode);
    return ssh.attach(
      node,
      ["docker", "exec", ...flags, id, ...(command.length > 0 ? command : SHELL)],
      isTerminal,
    );
  });
}

/**
 * Splits the arguments after the service name into options and the command. Options after the command's first word belong
 * to the command, as in `psql --user shop`. There is one exception: a trailing `--node NAME` is read as an option of `exec`
 * if NAME is a node of the cluster and the arguments do not contain `--`.
 */
export function splitCommand(
  words: readonly string[],
  nodes: readonly string[],
): { options: ExecOptions; command: string[] } {
  const parser = new Command()
    .exitOverride()
    .configureOutput({ outputError: (text, write) => write(withoutSecrets(text)) })
    .helpOption(false)
    .option(...STACK_FLAG)
    .option(...NODE_FLAG)
    .option(...USER_FLAG)
    .passThroughOptions()
    .argument("[command...]");

  const { args: command } = parser.parse(words, { from: "user" });
  // Match a final `--node NAME` or `--node=NAME`. NUL joins the words, because no argument can contain NUL.
  const [, node = ""] = /\0--node[\0=]([^\0]+)$/.exec(command.join("\0")) ?? [];
  if (!nodes.includes(node) || words.includes("--")) return { options: parser.opts(), command };

  const end = command.findLastIndex(word => word.startsWith("--node"));
  return { options: { ...parser.opts(), node }, command: command.slice(0, end) };
}
