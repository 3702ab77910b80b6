/** Resolves the names of services for `logs`, `exec`, `restart` and `run`, without any check of the cluster. */
import { CommandFailed } from "../common/process";
import type { Cluster } from "../pulumi/cluster";
import type { Session } from "../remote/session";
import type { EngineService } from "./engine-objects";
import { liveTasks, stackOf } from "./facts";
import { type ServiceList, withView } from "./swarm";

/**
 * Lists the services, and runs `act` over the same SSH connection. The result of `act` becomes the exit
 * status.
 */
export async function withServices(
  cluster: Cluster,
  act: (session: Session, swarm: ServiceList) => Promise<number>,
): Promise<void> {
  process.exitCode = await withView(cluster, "services", act);
}

/** Returns whether `name` is a service's full name, or its name in the compose file. */
export function isNamed(service: EngineService, name: string): boolean {
  return [name, `${stackOf(service)}_${name}`].includes(service.Spec.Name);
}

const namesOf = (services: readonly EngineService[]): string =>
  services
    .map(({ Spec }) => Spec.Name)
    .sort()
    .join(", ");

/** Returns the message for a name that matches no service. */
export const noSuchService = ({ services }: ServiceList, name: string): string =>
  `there is no service ${name}; the swarm has ${namesOf(services) || "none"}`;

/** Returns the service with this name. @throws CommandFailed if no service or several services match. */
export function findService(swarm: ServiceList, name: string): EngineService {
  const { services } = swarm;
  const exact = services.filter(({ Spec }) => Spec.Name === name);
  const matches = exact.length > 0 ? exact : services.filter(service => isNamed(service, name));
  if (matches.length === 1 && matches[0]) return matches[0];

  throw new CommandFailed(
    matches.length > 1
      ? `several stacks have a service ${name}: name one of ${namesOf(matches)}`
      : noSuchService(swarm, name),
  );
}

/** Returns the node and container of a running task: the first replica, or the first replica on `onNode`. */
export function findContainer(
  cluster: Cluster,
  swarm: ServiceList,
  service: EngineService,
  onNode?: string,
): { node: string; id: string } {
  const [container] = liveTasks(service, swarm)
    .sort((first, second) => (first.Slot ?? 0) - (second.Slot ?? 0))
    .flatMap(({ NodeID, Status }) => {
      const node = cluster.nodes.find(({ nodeId }) => nodeId === NodeID)?.name;
      const id = Status.ContainerStatus?.ContainerID;
      const isOnWantedNode = (onNode ?? node) === node;
      return node && id && isOnWantedNode ? { node, id } : [];
    });
  if (container) return container;

  const { Name } = service.Spec;
  throw new CommandFailed(
    `${Name} runs no task${onNode ? ` on ${onNode}` : ""}; \`digitalocean-swarm status\` and \`digitalocean-swarm logs ${Name}\` say why`,
  );
}

/** Resolves names to services. A name that matches a stack and no service selects all services of that stack. */
export function resolveServices(swarm: ServiceList, names: readonly string[]): EngineService[] {
  const selected = names.flatMap(name => {
    const isService = swarm.services.some(service => isNamed(service, name));
    const stackServices = swarm.services.filter(service => stackOf(service) === name);
    return !isService && stackServices.length > 0 ? stackServices : findService(swarm, name);
  });
  return [...new Set(selected)].sort((a, b) => a.Spec.Name.localeCompare(b.Spec.Name));
}
