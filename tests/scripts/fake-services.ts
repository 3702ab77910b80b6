/** Services of the fake engine with whole specs, and their tasks. A test sets them, or a script deploys them. */
import { type EngineNode, OUT_OF_SEQUENCE, refuse } from "./engine-objects";

type Labels = Record<string, string>;

/** The parts of a service's spec that scripts read. */
export interface ServiceSpec {
  Name: string;
  Labels: Labels;
  Mode: Record<string, object>;
  TaskTemplate: {
    ContainerSpec: { Image: string; Mounts?: object[]; Labels?: Labels };
    Placement: { Constraints: string[] };
    ForceUpdate?: number;
  };
  EndpointSpec?: { Ports?: object[] };
}
interface Service {
  readonly ID: string;
  Version: { Index: number };
  Spec: ServiceSpec;
}
interface Task {
  readonly ID: string;
  readonly ServiceID: string;
  readonly CreatedAt: string;
  readonly Slot: number;
  readonly Spec: ServiceSpec["TaskTemplate"];
  NodeID?: string;
  DesiredState: string;
  Status: { State: string; Err?: string; ContainerStatus?: { ContainerID: string } };
}

/** A service as a test describes it. */
export interface ServiceState {
  /** Volumes and paths, or whole mounts. */
  readonly mounts?: readonly (string | object)[];
  readonly constraints?: readonly string[];
  readonly labels?: Labels;
  readonly mode?: Record<string, object>;
  /** The stack that has deployed it, as a `SwarmStack`. */
  readonly stack?: string;
  readonly ports?: readonly number[];
  /** The nodes that run it. @default those that the scheduler chooses */
  readonly on?: readonly string[];
}

export const OWNER = "urn:pulumi:dev::shop::SwarmStack::shop";
const STACK_LABEL = "com.docker.stack.namespace";

/** The services, and a scheduler that gives each task to the first node that fits. */
export class FakeServices {
  public readonly all = new Map<string, Service>();
  public readonly tasks: Task[] = [];
  /** The nodes that reject every task, as they lack the image. */
  public readonly rejecting = new Set<string>();

  public constructor(
    private readonly nodes: ReadonlyMap<string, EngineNode>,
    private readonly changed: (what: string) => void,
  ) {}

  public add(
    name: string,
    { mounts = [], constraints = [], labels, mode, stack, ports = [], on }: ServiceState = {},
  ): void {
    const Mounts = mounts.map(one =>
      typeof one === "string" ? { Type: one.startsWith("/") ? "bind" : "volume", Source: one } : one,
    );
    const service = this.put({
      Name: name,
      Labels: { ...labels, ...(stack ? { [STACK_LABEL]: stack, "digitalocean-swarm.owner": OWNER } : {}) },
      Mode: mode ?? { Replicated: { Replicas: on?.length ?? 1 } },
      TaskTemplate: {
        ContainerSpec: { Image: "image", Mounts },
        Placement: { Constraints: [...constraints] },
      },
      EndpointSpec: { Ports: ports.map(PublishedPort => ({ PublishedPort, Protocol: "tcp" })) },
    });
    for (const [i, node] of (on ?? []).entries()) this.start(service, i + 1, node);
    this.schedule();
  }

  /** Creates or updates a service. Its tasks are replaced if their container changes. */
  public put(Spec: ServiceSpec): Service {
    const service = this.all.get(Spec.Name) ?? { ID: Spec.Name, Version: { Index: 0 }, Spec };
    const essence = ({ TaskTemplate }: ServiceSpec) => JSON.stringify({ ...TaskTemplate, Placement: null });
    if (essence(Spec) !== essence(service.Spec))
      for (const task of this.toRun(Spec.Name)) stop(task, "shutdown");
    service.Spec = Spec;
    service.Version.Index++;
    this.all.set(Spec.Name, service);
    return service;
  }

  /** Returns the nodes that run a service. */
  public placesOf(name: string): (string | undefined)[] {
    this.schedule();
    return this.toRun(name).flatMap(({ Status, NodeID }) => (Status.State === "running" ? [NodeID] : []));
  }

  public constraintsOf(name: string): string[] | undefined {
    return this.all.get(name)?.Spec.TaskTemplate.Placement.Constraints;
  }

  public list(query: URLSearchParams): object[] {
    this.schedule();
    return this.ofStack(query).map(service => ({
      ...service,
      Endpoint: service.Spec.EndpointSpec ?? {},
      ServiceStatus: {
        RunningTasks: this.placesOf(service.ID).length,
        DesiredTasks: replicasOf(service.Spec),
      },
    }));
  }

  public listTasks(query: URLSearchParams): Task[] {
    this.schedule();
    const { node, service } = filtersOf(query);
    const ids = this.ofStack(query).map(({ ID }) => ID);
    return this.tasks.filter(
      ({ NodeID = "", ServiceID }) =>
        ids.includes(ServiceID) && (node?.includes(NodeID) ?? true) && (service?.includes(ServiceID) ?? true),
    );
  }

  /** Answers a request about one service. */
  public route(method: string, name: string, query: URLSearchParams, body: string): unknown {
    const service = this.all.get(name);
    if (!service) throw refuse(`service ${name} not found`, 404);
    if (method === "GET") return service;
    if (method === "DELETE") this.all.delete(name);
    else if (Number(query.get("version")) === service.Version.Index)
      this.put(JSON.parse(body) as ServiceSpec);
    else throw OUT_OF_SEQUENCE;
    this.changed(`${method === "DELETE" ? "remove" : "update"} ${name}`);
    return undefined;
  }

  private ofStack(query: URLSearchParams): Service[] {
    const { label } = filtersOf(query);
    return [...this.all.values()].filter(
      ({ Spec }) => label?.includes(`${STACK_LABEL}=${Spec.Labels[STACK_LABEL] ?? ""}`) ?? true,
    );
  }

  private toRun(name: string): Task[] {
    return this.tasks.filter(
      ({ ServiceID, DesiredState }) => ServiceID === name && DesiredState === "running",
    );
  }

  /** Ends the tasks whose node no longer fits, and starts those that are missing. */
  private schedule(): void {
    for (const service of this.all.values()) {
      const { Constraints } = service.Spec.TaskTemplate.Placement;
      const fitting = [...this.nodes.values()].filter(
        node =>
          node.Status.State === "ready" &&
          node.Spec.Availability !== "drain" &&
          Constraints.every(one => fits(node, one)),
      );
      const free = fitting.find(({ Spec }) => Spec.Availability === "active")?.ID;
      for (const task of this.toRun(service.ID))
        if (task.NodeID ? !fitting.some(({ ID }) => ID === task.NodeID) : free) stop(task, "shutdown");
      for (let slot = 1; slot <= replicasOf(service.Spec); slot++)
        if (!this.toRun(service.ID).some(({ Slot }) => Slot === slot)) this.start(service, slot, free);
    }
  }

  private start({ ID: ServiceID, Spec }: Service, Slot: number, NodeID?: string): void {
    const ID = `task-${String(this.tasks.length).padStart(4, "0")}`;
    const Status = NodeID
      ? { State: "running", ContainerStatus: { ContainerID: ID } }
      : { State: "pending", Err: "no suitable node (scheduling constraints not satisfied on 2 nodes)" };
    const task: Task = {
      ID,
      ServiceID,
      CreatedAt: ID,
      Slot,
      Spec: Spec.TaskTemplate,
      NodeID,
      DesiredState: "running",
      Status,
    };
    if (this.rejecting.has(NodeID ?? ""))
      Object.assign(task, { DesiredState: "shutdown", Status: { State: "rejected", Err: "No such image" } });
    this.tasks.push(task);
  }
}

function stop(task: Task, State: string): void {
  task.DesiredState = "shutdown";
  task.Status.State = State;
}

const filtersOf = (query: URLSearchParams) =>
  JSON.parse(query.get("filters") ?? "{}") as Partial<Record<"node" | "service" | "label", string[]>>;

function replicasOf({ Mode }: ServiceSpec): number {
  const [{ Replicas = 1 } = {}] = Object.values(Mode) as { Replicas?: number }[];
  return Replicas;
}

function fits({ Spec, Description }: EngineNode, constraint: string): boolean {
  const [key = "", value] = constraint.split("==").map(part => part.trim());
  const facts: Record<string, string> = { "node.role": Spec.Role, "node.hostname": Description.Hostname };
  return (facts[key] ?? Spec.Labels?.[key.replace("node.labels.", "")]) === value;
}
