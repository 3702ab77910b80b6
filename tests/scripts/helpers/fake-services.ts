/** Services of the fake engine with whole specs, and their tasks. A test sets them, or a script deploys them. */
import { OWNER } from "../../stack-input";
import { type EngineNode, OUT_OF_SEQUENCE, refuse } from "./engine-objects";

type Labels = Record<string, string>;

/** The parts of a service's spec that scripts read. */
export interface ServiceSpec {
  Name: string;
  Labels: Labels;
  Mode: Record<string, object>;
  TaskTemplate: {
    ContainerSpec: {
      Image: string;
      Mounts?: object[];
      Command?: string[];
      Args?: string[];
      Env?: string[];
      Healthcheck?: object;
    };
    Placement: { Constraints: string[]; Platforms?: object[] };
    RestartPolicy?: { Condition: string };
    Networks?: object[];
    ForceUpdate?: number;
  };
  UpdateConfig?: { Order?: string; FailureAction?: string; Monitor?: number };
  EndpointSpec?: { Ports?: PublishedPort[] };
}
interface PublishedPort {
  readonly PublishedPort?: number;
  readonly Protocol?: string;
}
interface Service {
  readonly ID: string;
  Version: { Index: number };
  Spec: ServiceSpec;
  UpdateStatus?: { State: string };
  JobStatus?: { JobIteration: { Index: number } };
}
interface Task {
  readonly ID: string;
  readonly ServiceID: string;
  readonly CreatedAt: string;
  readonly Slot: number;
  readonly Spec: ServiceSpec["TaskTemplate"];
  readonly JobIteration?: { Index: number };
  /** How many times the tasks were listed since it was made. */
  age: number;
  NodeID?: string;
  DesiredState: string;
  Status: { State: string; Err?: string; ContainerStatus?: { ContainerID: string; PID?: number } };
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

export const STACK_LABEL = "com.docker.stack.namespace";

/** What becomes of a task: it runs, ends with a status, is refused by its node, or never passes its health check. */
export type Fate = "runs" | "ends" | "fails" | "rejected" | "unhealthy" | "no room";

/** The services, and a scheduler that gives each task to the first node that fits. A task meets its fate at the second look. */
export class FakeServices {
  public readonly all = new Map<string, Service>();
  public tasks: Task[] = [];
  /** The nodes that reject every task, as they lack the image. */
  public readonly rejecting = new Set<string>();
  /** Why the scheduler finds no node for a task with the fate `no room`. */
  public shortage = "insufficient resources";
  /** Whether tasks ignore the request to stop. */
  public hangs = false;
  /** At which look a task meets its fate. */
  public lifetime = 2;
  /** The error of a rejected task. */
  public rejection = "No such image";

  /** Decides the fate of a task. By default a command that is the name of a fate has it, and `true` ends. */
  public fateOf = ({ ContainerSpec: { Args } }: ServiceSpec["TaskTemplate"]): Fate =>
    Args?.join(" ") === "true"
      ? "ends"
      : ((["fails", "rejected", "unhealthy", "no room"] as const).find(one => one === Args?.join(" ")) ??
        "runs");
  /** The starts and ends of containers: `shop_web starts`. */
  public readonly events: string[] = [];
  private made = 0;
  /** The ports that an update has taken from a service. As in a swarm they are released later, here after two listings. */
  private readonly releasing = new Map<string, { readonly ports: PublishedPort[]; listings: number }>();

  public constructor(
    private readonly nodes: ReadonlyMap<string, EngineNode>,
    private readonly changed: (what: string) => void,
  ) {}

  public add(
    name: string,
    { mounts = [], constraints = [], labels, mode, stack, ports = [], on }: ServiceState = {},
  ): void {
    const Mounts = mounts.map(one =>
      typeof one === "string"
        ? { Type: one.startsWith("/") ? "bind" : "volume", Source: one, Target: "/data" }
        : one,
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
    const before = this.all.get(Spec.Name);
    const service = before ?? { ID: Spec.Name, Version: { Index: 0 }, Spec };
    const isJob = Object.keys(Spec.Mode).join().endsWith("Job");
    if (isJob) service.JobStatus = { JobIteration: { Index: service.Version.Index } };
    const isUpdate = before && !isJob && essenceOf(Spec.TaskTemplate) !== essenceOf(before.Spec.TaskTemplate);
    service.UpdateStatus = isUpdate ? { State: "completed" } : undefined;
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

  /** Sets the state of a service's tasks that have not ended. */
  public setState(name: string, State: string): void {
    for (const { ServiceID, Status } of this.tasks)
      if (ServiceID === name && ["starting", "running"].includes(Status.State)) Status.State = State;
  }

  public constraintsOf(name: string): string[] | undefined {
    return this.all.get(name)?.Spec.TaskTemplate.Placement.Constraints;
  }

  public list(query: URLSearchParams): object[] {
    this.schedule();
    for (const [name, release] of this.releasing) if (++release.listings > 2) this.releasing.delete(name);
    return this.ofStack(query).map(service => ({
      ...service,
      Endpoint: { Ports: [...portsOf(service.Spec), ...(this.releasing.get(service.ID)?.ports ?? [])] },
    }));
  }

  public listTasks(query: URLSearchParams): Task[] {
    this.schedule();
    if (filtersOf(query).label) for (const task of this.tasks) this.advance(task);
    const { node, service } = filtersOf(query);
    const ids = this.ofStack(query).map(({ ID }) => ID);
    return this.tasks.filter(
      ({ NodeID = "", ServiceID }) =>
        ids.includes(ServiceID) && (node?.includes(NodeID) ?? true) && (service?.includes(ServiceID) ?? true),
    );
  }

  /** Answers a request about one service. */
  public route(
    method: string,
    name: string,
    query: URLSearchParams,
    body: string,
    hasLogin: boolean,
  ): unknown {
    if (name === "create") {
      const { ID } = this.accept({
        Name: `unnamed-${this.made++}`,
        ...(JSON.parse(body) as Partial<ServiceSpec>),
      } as ServiceSpec);
      this.changed(`create ${ID}`);
      return { ID };
    }
    const service = this.all.get(name);
    if (!service) throw refuse(`service ${name} not found`, 404);
    if (method === "GET") return service;
    if (method === "DELETE") this.remove(name);
    else if (Number(query.get("version")) === service.Version.Index)
      this.accept(JSON.parse(body) as ServiceSpec);
    else throw OUT_OF_SEQUENCE;
    this.changed(`${method === "DELETE" ? "remove" : "update"} ${name}${hasLogin ? " with login" : ""}`);
    return undefined;
  }

  public remove(name: string): void {
    this.all.delete(name);
    this.releasing.delete(name);
    this.tasks = this.tasks.filter(({ ServiceID }) => ServiceID !== name);
  }

  /** Stores a spec that a script has sent, unless it has a port that another service has not released yet. */
  private accept(spec: ServiceSpec): Service {
    const isWanted = (port: PublishedPort) =>
      portsOf(spec).some(one => one.PublishedPort === port.PublishedPort && one.Protocol === port.Protocol);
    for (const [name, { ports }] of this.releasing)
      if (name !== spec.Name && ports.some(isWanted))
        throw refuse(`port is already in use by service '${name}'`, 400);
    const ports = portsOf(this.all.get(spec.Name)?.Spec).filter(port => !isWanted(port));
    if (ports.length > 0) this.releasing.set(spec.Name, { ports, listings: 0 });
    return this.put(spec);
  }

  private ofStack(query: URLSearchParams): Service[] {
    const { label } = filtersOf(query);
    return [...this.all.values()].filter(({ Spec: { Labels } }) => {
      const stack = `${STACK_LABEL}=${Labels[STACK_LABEL] ?? ""}`;
      return label?.some(wanted => wanted === stack || wanted in Labels) ?? true;
    });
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
      if (isPull(service.Spec)) {
        this.pull(service, fitting);
        continue;
      }
      const isCurrent = (task: Task) =>
        essenceOf(task.Spec) === essenceOf(service.Spec.TaskTemplate) &&
        task.JobIteration === service.JobStatus?.JobIteration;
      for (const task of this.toRun(service.ID)) {
        const isMisplaced = task.NodeID
          ? !fitting.some(({ ID }) => ID === task.NodeID)
          : free && this.fateOf(task.Spec) !== "no room";
        if (isMisplaced || !isCurrent(task) || task.Slot > replicasOf(service.Spec))
          stop(task, this.hangs ? "running" : "shutdown");
      }
      for (let slot = 1; slot <= replicasOf(service.Spec); slot++) {
        const last = this.tasks.findLast(task => task.ServiceID === service.ID && task.Slot === slot);
        if (!last || !isCurrent(last) || (last.DesiredState !== "running" && restarts(service, last)))
          this.start(service, slot, free);
      }
    }
  }

  /** Gives each node one task that fails for lack of its command, unless the node rejects the image. */
  private pull(service: Service, nodes: readonly EngineNode[]): void {
    if (this.tasks.some(({ ServiceID }) => ServiceID === service.ID)) return;
    const { length } = this.events;
    for (const [i, { ID }] of nodes.entries()) this.start(service, i + 1, ID);
    // No container starts.
    this.events.length = length;
    for (const task of this.toRun(service.ID)) stop(task, "failed");
  }

  private start(service: Service, Slot: number, node?: string): void {
    const { ID: ServiceID, Spec, JobStatus } = service;
    const ID = `task-${String(this.made++).padStart(4, "0")}`;
    const fate = this.rejecting.has(node ?? "") ? "rejected" : this.fateOf(Spec.TaskTemplate);
    const NodeID = fate === "no room" ? undefined : node;
    const lacks = fate === "no room" ? this.shortage : "scheduling constraints not satisfied";
    const Status = !NodeID
      ? {
          State: "pending",
          Err: Spec.Mode.Global ? `${lacks} on 1 node` : `no suitable node (${lacks} on 2 nodes)`,
        }
      : fate === "rejected"
        ? { State: "rejected", Err: this.rejection }
        : {
            State: fate === "unhealthy" || (fate === "ends" && hasCheck(Spec)) ? "starting" : "running",
            ContainerStatus: { ContainerID: ID },
          };
    if (Status.State === "rejected") pauseUpdate(service);
    if (Status.ContainerStatus) this.events.push(`${ServiceID} starts`);
    const CreatedAt = `${new Date().toISOString().slice(0, 19)}.${ID.slice(-4)}Z`;
    const DesiredState = Status.State === "rejected" ? "shutdown" : "running";
    this.tasks.push({
      ID,
      ServiceID,
      CreatedAt,
      Slot,
      Spec: Spec.TaskTemplate,
      ...JobStatus,
      age: 0,
      NodeID,
      DesiredState,
      Status,
    });
  }

  /** Lets a task meet its fate. */
  private advance(task: Task): void {
    const [service, fate] = [this.all.get(task.ServiceID), this.fateOf(task.Spec)];
    // A container that exits with 0 before it is healthy is listed as running for a moment, without a process.
    if (fate === "ends" && task.Status.State === "starting")
      task.Status = { State: "running", ContainerStatus: { ContainerID: task.ID, PID: 0 } };
    if (++task.age < this.lifetime || !service || !["starting", "running"].includes(task.Status.State))
      return;
    if (fate !== "ends" && fate !== "fails") return;
    stop(task, fate === "ends" ? "complete" : "failed");
    if (fate === "fails") task.Status.Err = "task: non-zero exit (3)";
    this.events.push(`${service.ID} ${fate}`);
    pauseUpdate(service);
    this.schedule();
  }
}

const portsOf = (spec?: ServiceSpec) => spec?.EndpointSpec?.Ports ?? [];
const isPull = ({ TaskTemplate }: ServiceSpec) =>
  TaskTemplate.ContainerSpec.Command?.[0] === "/dev/null/pull";
const hasCheck = ({ TaskTemplate }: ServiceSpec) =>
  JSON.stringify(TaskTemplate.ContainerSpec.Healthcheck ?? {}).includes("CMD");
const essenceOf = (spec: ServiceSpec["TaskTemplate"]) =>
  JSON.stringify({ ...spec, Placement: null, ForceUpdate: spec.ForceUpdate ?? 0 });

/** Returns whether a task that has ended is due to be replaced. The delay after an exit is two looks. */
function restarts({ Spec, JobStatus }: Service, { Status: { State }, age }: Task): boolean {
  if (["failed", "complete"].includes(State) && age < 4) return false;
  const condition = JobStatus ? "on-failure" : (Spec.TaskTemplate.RestartPolicy?.Condition ?? "any");
  return State === "shutdown" || condition === "any" || (condition === "on-failure" && State !== "complete");
}

/** As in a swarm, any early end of a task pauses the update that has made it. */
function pauseUpdate({ UpdateStatus, Spec }: Service): void {
  if (UpdateStatus && Spec.UpdateConfig?.FailureAction !== "continue") UpdateStatus.State = "paused";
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

function fits({ ID, Spec, Description }: EngineNode, constraint: string): boolean {
  const [key = "", value] = constraint.split("==").map(part => part.trim());
  const facts: Record<string, string> = {
    "node.id": ID,
    "node.role": Spec.Role,
    "node.hostname": Description.Hostname,
  };
  return (facts[key] ?? Spec.Labels?.[key.replace("node.labels.", "")]) === value;
}
