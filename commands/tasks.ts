/** `logs` and `exec`: a service by its name, on whatever node it runs. */
import type { Command } from "commander";

import type { Cluster } from "./cluster";
import type { EngineService } from "./look/engine-objects";
import { lookAtSwarm, type SwarmView } from "./look/look";
import { CommandFailed } from "./process";
import { Ssh } from "./ssh";
import { liveTasks, stackOf } from "./status/facts";

const SERVICE = ["<service>", "shop_web, or web if only one stack has such a service"] as const;

/** Returns the service of this name. @throws CommandFailed with the names that there are. */
export function serviceIn({ services }: SwarmView, name: string): EngineService {
  const named = (all: readonly EngineService[]) =>
    all
      .map(({ Spec }) => Spec.Name)
      .sort()
      .join(", ");
  const whole = services.filter(({ Spec }) => Spec.Name === name);
  const found =
    whole.length > 0 ? whole : services.filter(one => one.Spec.Name === `${stackOf(one)}_${name}`);
  if (found.length === 1 && found[0]) return found[0];
  throw new CommandFailed(
    found.length > 1
      ? `several stacks have a service ${name}: name one of ${named(found)}`
      : `there is no service ${name}; the swarm has ${named(services) || "none"}`,
  );
}

/** Returns the node and the container of a task that runs: that of the first replica, or one on a certain node. */
export function containerOf(
  cluster: Cluster,
  swarm: SwarmView,
  service: EngineService,
  on?: string,
): { node: string; id: string } {
  const [found] = liveTasks(service, swarm)
    .sort((one, other) => (one.Slot ?? 0) - (other.Slot ?? 0))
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

/** Adds both commands. Each passes on the exit status of Docker's own. */
export function addTaskCommands(program: Command, clusterOf: () => Promise<Cluster>): void {
  async function withService(
    name: string,
    act: (ssh: Ssh, service: EngineService, swarm: SwarmView, cluster: Cluster) => Promise<number>,
  ): Promise<void> {
    const cluster = await clusterOf();
    process.exitCode = await Ssh.within(cluster, async ssh => {
      const { swarm } = await lookAtSwarm(cluster, ssh);
      if ("fault" in swarm) throw new CommandFailed(`no manager could tell about the swarm: ${swarm.fault}`);
      return act(ssh, serviceIn(swarm.view, name), swarm.view, cluster);
    });
  }

  program
    .command("logs")
    .description("prints the logs of a service's tasks, from all nodes")
    .argument(...SERVICE)
    .option("-f, --follow", "go on until Ctrl-C")
    .option("-n, --tail <count>", "the last lines of each task, or `all`", "100")
    .option("--since <time>", "only what is newer: 10m, or 2026-01-02T13:00:00")
    .option("-t, --timestamps", "with the time of each line")
    .action((name: string, options: Readonly<Record<string, string | boolean>>) =>
      withService(name, (ssh, { ID }, { from }) => {
        const flags = Object.entries(options).map(([key, value]) => `--${key}=${value}`);
        return ssh.attach(from, ["docker", "service", "logs", ...flags, ID], false);
      }),
    );

  program
    .command("exec")
    .description("opens a shell in a task of a service, or runs a command there")
    .argument(...SERVICE)
    .argument("[command...]", "in place of a shell")
    .option("--node <name>", "the node of the task; by default that of the first replica")
    .passThroughOptions()
    .action((name: string, given: readonly string[], { node: on }: { readonly node?: string }) =>
      withService(name, (ssh, service, swarm, cluster) => {
        const { node, id } = containerOf(cluster, swarm, service, on);
        const command = given[0] === "--" ? given.slice(1) : given;
        // A terminal would change the bytes of `pg_dump >file`.
        const isTerminal = process.stdin.isTTY && process.stdout.isTTY;
        const shell = ["sh", "-c", "command -v bash >/dev/null && exec bash || exec sh"];
        return ssh.attach(
          node,
          ["docker", "exec", isTerminal ? "-it" : "-i", id, ...(command.length > 0 ? command : shell)],
          isTerminal,
        );
      }),
    );
}
