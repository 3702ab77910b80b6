/** `exec`: opens a shell in a task of a service, or runs a command in it. */
import { report } from "../common/print";
import { CommandFailed } from "../common/process";
import type { EngineService } from "../inspect/engine-objects";
import { liveTasks } from "../inspect/facts";
import { findContainer, findService, withServices } from "../inspect/services";
import { inspectSwarm, type ServiceList } from "../inspect/swarm";
import type { Source } from "../pulumi/cli";
import { currentCluster } from "../pulumi/current-cluster";
import { hasTerminal, stdinFlag } from "../remote/terminal";
import { NODE_FLAG, USER_FLAG, withStack } from "../usage/options";
import { parseRemoteCommand, refuseMisplacedStack } from "../usage/remote-command";

/** The exit statuses after SIGKILL and SIGTERM, with which a command ends when its container stops. */
const STOPPED = [137, 143];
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
  refuseMisplacedStack("exec", words, typed.command);

  const cluster = await currentCluster(withStack(source, typed.options.stack));
  const { options, command } = splitCommand(
    words,
    cluster.nodes.map(node => node.name),
  );
  const { node: chosenNode, user } = { ...leading, ...options };
  const flags = [stdinFlag(), ...(user === undefined ? [] : [`--user=${user}`])];
  await withServices(cluster, async ({ ssh }, swarm) => {
    const service = findService(swarm, name);
    const { node, id } = findContainer(cluster, swarm, service, chosenNode);
    const docker = ["docker", "exec", ...flags, id, ...(command.length > 0 ? command : SHELL)];
    const status = await ssh.attach(node, docker, hasTerminal());
    if (!STOPPED.includes(status)) return status;

    try {
      const reason = whyStopped(service, id, await inspectSwarm(cluster, ssh, "services", swarm.from));
      if (reason) report(reason);
    } catch (error) {
      if (!(error instanceof CommandFailed)) throw error;
      report(`the command was killed, and the cause is unknown: ${error.message}`);
    }
    return status;
  });
}

/**
 * Returns a message if the container in which a command was killed no longer runs.
 * @param before - The service when the command began.
 * @param swarm - The services after the command has ended.
 */
export function whyStopped(before: EngineService, container: string, swarm: ServiceList): string | undefined {
  const isRunning = liveTasks(before, swarm).some(
    ({ Status }) => Status.ContainerStatus?.ContainerID === container,
  );
  if (isRunning) return undefined;

  const { Name } = before.Spec;
  const after = swarm.services.find(({ ID }) => ID === before.ID);
  if (!after) return `the command was ended, because ${Name} was removed`;
  const wasUpdating = ["updating", "rollback_started"].includes(before.UpdateStatus?.State ?? "");
  if (after.UpdatedAt === before.UpdatedAt && !wasUpdating)
    return `the command was ended, because its container has stopped; \`digitalocean-swarm logs ${Name}\` may say why`;
  return `the command was ended, because a release, a rollback or a restart of ${Name} has stopped its container. \`digitalocean-swarm run ${Name} COMMAND\` uses a container that releases leave alone`;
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
  const { options, command } = parseRemoteCommand<ExecOptions>("exec", words, [NODE_FLAG, USER_FLAG]);
  // Match a final `--node NAME` or `--node=NAME`. NUL joins the words, because no argument can contain NUL.
  const [, node = ""] = /\0--node[\0=]([^\0]+)$/.exec(command.join("\0")) ?? [];
  if (!nodes.includes(node) || words.includes("--")) return { options, command };

  const end = command.findLastIndex(word => word.startsWith("--node"));
  return { options: { ...options, node }, command: command.slice(0, end) };
}
