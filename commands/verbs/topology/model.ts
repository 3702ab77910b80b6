/**
 * Builds the data for a cluster diagram: its services, pools and nodes. Diagrams are meant for READMEs, so they omit
 * addresses, and show an ID only if there is no name.
 */
import type { EngineNode, EnginePort, EngineService, EngineTask } from "../../inspect/engine-objects";
import { hostnameOf, stackOf, taskCounts } from "../../inspect/facts";
import type { SwarmView } from "../../inspect/swarm";
import type { Cluster } from "../../pulumi/cluster";

/** The content of a picture of a cluster. */
export interface Topology {
  readonly services: readonly ServicePicture[];
  readonly pools: readonly PoolPicture[];
}

export interface ServicePicture {
  readonly name: string;
  /** Missing if the service belongs to no stack. */
  readonly stack?: string;
  /** The image without its registry and its digest: `shop/web:2.14`. */
  readonly image: string;
  readonly running: number;
  readonly desired: number;
  /** The published ports: `80/tcp`. */
  readonly ports: readonly string[];
}

export interface PoolPicture {
  /** `manager`, the name of a pool of workers, or `not in the program`. */
  readonly name: string;
  readonly nodes: readonly NodePicture[];
}

export interface NodePicture {
  readonly name: string;
  /** The role shown in the diagram. Empty for a worker. */
  readonly role: "leader" | "manager" | "";
  /** `ready`, `drained`, `paused`, `down` ... */
  readonly state: string;
  /** The size of the node: `2 CPUs, 4 GB`. Empty if the node has not reported it. */
  readonly size: string;
  /** The number of running tasks of each service. */
  readonly tasks: readonly { readonly service: string; readonly count: number }[];
}

const AVAILABILITIES = { active: "ready", pause: "paused", drain: "drained" } as const;

/** Returns the content of the diagram: the services, and the swarm's nodes grouped by pool. */
export function topologyOf({ nodes: declared }: Cluster, swarm: SwarmView): Topology {
  const pools = new Map<string, NodePicture[]>();
  const declaredById = new Map(declared.map(node => [node.nodeId, node]));
  const serviceNames = new Map(swarm.services.map(({ ID, Spec }) => [ID, Spec.Name]));
  const order = (node: EngineNode) => {
    const place = declared.findIndex(({ nodeId }) => nodeId === node.ID);
    return place < 0 ? declared.length : place;
  };

  for (const node of [...swarm.nodes].sort((first, second) => order(first) - order(second))) {
    const { name = hostnameOf(node), pool = "not in the program" } = declaredById.get(node.ID) ?? {};
    const running = swarm.tasks.filter(
      ({ NodeID, Status }) => NodeID === node.ID && Status.State === "running",
    );
    pools.set(pool, [...(pools.get(pool) ?? []), nodePicture(node, name, running, serviceNames)]);
  }

  return {
    services: swarm.services
      .map(service => servicePicture(service, swarm))
      .sort(
        (first, second) => second.ports.length - first.ports.length || (first.name < second.name ? -1 : 1),
      ),
    pools: [...pools].map(([name, nodes]) => ({ name, nodes })),
  };
}

/**
 * Returns what the diagram shows of a node.
 * @param names - The services' names, by ID.
 */
function nodePicture(
  { Spec, Status, ManagerStatus, Description: { Resources } }: EngineNode,
  name: string,
  running: readonly EngineTask[],
  names: ReadonlyMap<string, string>,
): NodePicture {
  const tasks = new Map<string, number>();
  for (const { ServiceID } of running) {
    const service = names.get(ServiceID) ?? ServiceID;
    tasks.set(service, (tasks.get(service) ?? 0) + 1);
  }

  return {
    name,
    role: ManagerStatus?.Leader ? "leader" : Spec.Role === "manager" ? "manager" : "",
    state: Status.State === "ready" ? AVAILABILITIES[Spec.Availability] : Status.State,
    size: Resources?.NanoCPUs ? sizeOf(Resources.NanoCPUs / 1e9, (Resources.MemoryBytes ?? 0) / 2 ** 30) : "",
    tasks: [...tasks]
      .map(([service, count]) => ({ service, count }))
      .sort((first, second) => (first.service < second.service ? -1 : 1)),
  };
}

function sizeOf(cpus: number, gib: number): string {
  return `${cpus} CPU${cpus === 1 ? "" : "s"}, ${gib < 1 ? gib.toFixed(1) : Math.round(gib)} GB`;
}

/** Returns what the diagram shows of a service. */
function servicePicture(service: EngineService, swarm: SwarmView): ServicePicture {
  const { Spec, Endpoint } = service;
  return {
    name: Spec.Name,
    stack: stackOf(service),
    image: imageName(Spec.TaskTemplate?.ContainerSpec?.Image ?? ""),
    ...taskCounts(service, swarm),
    ports: (Endpoint?.Ports ?? []).map(formatPort),
  };
}

function formatPort({ PublishedPort, TargetPort, Protocol }: EnginePort): string {
  return `${PublishedPort ?? TargetPort}/${Protocol}`;
}

function imageName(image: string): string {
  const [registry = "", ...rest] = image.replace(/@sha256:.*/, "").split("/");
  return rest.length > 0 && /[.:]/.test(registry) ? rest.join("/") : [registry, ...rest].join("/");
}
