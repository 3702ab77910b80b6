/** The `logs`, `run` and `exec` commands, which take a service name and find the nodes that run the service's tasks. */
import { Command } from "commander";

import type { Cluster } from "./cluster";
import type { EngineService } from "./inspect/engine-objects";
import { inspectSwarm, type SwarmView } from "./inspect/swarm";
import { printLastRun, runJob } from "./jobs";
import { CommandFailed } from "./process";
import { Ssh } from "./ssh";
import { liveTasks, stackOf } from "./status/facts";

const SERVICE = "a service such as shop_web, or just web if only one stack has such a service";

/** Returns the service with this name. @throws CommandFailed if no service or several services match. */
export function serviceIn({ services }: SwarmView, name: string): EngineService {
  const named = (all: readonly EngineService[]) =>
    all
      .map(({ Spec }) => Spec.Name)
      .sort()
      .join(", ");
  const exact = services.filter(({ Spec }) => Spec.Name === name);
  const found =
    exact.length > 0
      ? exact
      : services.filter(service => service.Spec.Name === `${stackOf(service)}_${name}`);
  if (found.length === 1 && found[0]) return found[0];
  throw new CommandFailed(
    found.length > 1
      ? `several stacks have a service ${name}: name one of ${named(found)}`
      : `there is no service ${name}; the swarm has ${named(services) || "none"}`,
  );
}

/** Returns the node and container of a running task: the first replica, or the first replica on the node `on`. */
export function containerOf(
  cluster: Cluster,
  swarm: SwarmView,
  service: EngineService,
  on?: string,
): { node: string; id: string } {
  const [found] = liveTasks(service, swarm)
    .sort((first, second) => (first.Slot ?? 0) - (second.Slot ?? 0))
    .flatMap(({ NodeID, Status }) => {
      const node = cluster.nodes.find(({ nodeId }) => nodeId === NodeID)?.name;
      const id = Status.ContainerStatus?.ContainerID;
      return node && id && (on ?? node) === node ? { node, id } : [];
    });
  if (found) return found;
  const { Name } = service.Spec;
  throw new CommandFailed(
    `${Name} runs no task${on ? ` on ${on}` : ""}; \`status\` and \`logs ${Name}\` say why`,
  );
}

/** Resolves names to services. A name that matches a stack and no service selects all services of that stack. */
export function servicesIn(swarm: SwarmView, names: readonly string[]): EngineService[] {
  const found = names.flatMap(name => {
    const isService = swarm.services.some(
      service => service.Spec.Name === name || service.Spec.Name === `${stackOf(service)}_${name}`,
    );
    const stack = swarm.services.filter(service => stackOf(service) === name);
    return !isService && stack.length > 0 ? stack : serviceIn(swarm, name);
  });
  return [...new Set(found)].sort((a, b) => a.Spec.Name.localeCompare(b.Spec.Name));
}

interface ExecOptions {
  readonly node?: string;
  readonly user?: string;
}

const withExecOptions = (command: Command): Command =>
  command
    .option("--node <name>", "the node of the task; by default the first replica's node")
    .option(
      "-u, --user <user>",
      "the user name or ID to run as in the container; by default the service's own user",
    )
    .passThroughOptions();

/**
 * Splits the arguments after the service name into options and the command. Options after the command's first word belong
 * to the command, as in `psql --user shop`. There is one exception: a trailing `--node NAME` is read as an option of `exec`
 * if NAME is a node of the cluster and the arguments do not contain `--`.
 */
export function splitCommand(
  words: readonly string[],
  nodes: readonly string[],
): { options: ExecOptions; command: string[] } {
  const parser = withExecOptions(new Command().exitOverride().helpOption(false).argument("[command...]"));
  const { args: command } = parser.parse(words, { from: "user" });
  const [, node = ""] = /\0--node[\0=]([^\0]+)$/.exec(command.join("\0")) ?? [];
  if (!nodes.includes(node) || words.includes("--")) return { options: parser.opts(), command };
  const end = command.findLastIndex(word => word.startsWith("--node"));
  return { options: { ...parser.opts(), node }, command: command.slice(0, end) };
}

/** Adds the `logs` and `exec` commands. Each fails if the Docker command that it runs fails. */
export function addTaskCommands(program: Command, clusterOf: () => Promise<Cluster>): void {
  async function withSwarm(
    act: (ssh: Ssh, swarm: SwarmView, cluster: Cluster) => Promise<number>,
  ): Promise<void> {
    const cluster = await clusterOf();
    process.exitCode = await Ssh.within(cluster, async ssh => {
      const swarm = await inspectSwarm(cluster, ssh);
      if ("error" in swarm)
        throw new CommandFailed(`no manager could report the swarm's state: ${swarm.error}`);
      return act(ssh, swarm.view, cluster);
    });
  }

  program
    .command("logs")
    .description("prints the logs of services or of a stack, from all nodes")
    .argument("<service|stack...>", `${SERVICE}, or shop for all services of that stack`)
    .option("-f, --follow", "keep printing new lines until Ctrl-C")
    .option("-n, --tail <count>", "the number of lines from the end of each task's log, or `all`", "100")
    .option("--since <time>", "only lines newer than this, such as 10m, or 2026-01-02T13:00:00")
    .option("-t, --timestamps", "show the time of each line")
    .action((names: readonly string[], options: Readonly<Record<string, string | boolean>>) =>
      withSwarm(async (ssh, swarm) => {
        const flags = Object.entries(options).map(([key, value]) => `--${key}=${value}`);
        const ids: string[] = [];
        const removed = swarm.removedJobs?.filter(({ name }) => names.includes(name)) ?? [];
        const services = servicesIn(
          swarm,
          names.filter(name => !removed.some(job => job.name === name)),
        );
        const sources = services.map(
          ({ ID, Spec }) => swarm.jobs.find(({ name }) => name === Spec.Name) ?? { service: ID },
        );
        for (const source of [...sources, ...removed])
          if ("log" in source && !source.service)
            await printLastRun(ssh, swarm.from, source, String(options.tail));
          else ids.push(source.service);
        // `docker service logs` accepts only one service, so run it once per service. It prefixes each line with the task's
        // name.
        const each = `echo ${ids.join(" ")} | xargs -r -n 1 -P ${options.follow ? 0 : 1} "$@" || exit 1`;
        return ssh.attach(swarm.from, ["sh", "-c", each, "sh", "docker", "service", "logs", ...flags], false);
      }),
    );

  program
    .command("run")
    .description("runs a job or a one-off now, prints its output, and exits with its status")
    .argument("<job>", "a job or a one-off of a compose file, such as dump or shop_migrate")
    .action((name: string) =>
      withSwarm((ssh, swarm, cluster) => runJob(cluster, ssh, swarm, serviceIn(swarm, name).Spec.Name)),
    );

  withExecOptions(program.command("exec"))
    .description("opens a shell in a task of a service, or runs a command in it")
    .argument("<service>", SERVICE)
    .argument("[command...]", "the command to run instead of a shell")
    .action((name: string, words: readonly string[], leading: ExecOptions) =>
      withSwarm((ssh, swarm, cluster) => {
        const { options, command } = splitCommand(
          words,
          cluster.nodes.map(node => node.name),
        );
        const { node: on, user } = { ...leading, ...options };
        const { node, id } = containerOf(cluster, swarm, serviceIn(swarm, name), on);
        // Allocate a terminal only if nothing is redirected, because a terminal would corrupt output such as `pg_dump
        // >file`.
        const isTerminal = process.stdin.isTTY && process.stdout.isTTY;
        const flags = [isTerminal ? "-it" : "-i", ...(user === undefined ? [] : [`--user=${user}`])];
        const shell = ["sh", "-c", "command -v bash >/dev/null && exec bash || exec sh"];
        return ssh.attach(
          node,
          ["docker", "exec", ...flags, id, ...(command.length > 0 ? command : shell)],
          isTerminal,
        );
      }),
    );
}
