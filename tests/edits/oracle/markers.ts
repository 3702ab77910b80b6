/** Knows which markers were written where, and which of them each task must see. */
import { allowedNodes } from "../model";
import { isPath, type NamedMount, type Workload } from "../namespace";
import type { Report, View } from "../observation";
import { warnsOf } from "../outcome";
import { Violation } from "./violation";

interface Marker {
  /** The volume or the host path. */
  readonly name: string;
  readonly task: string;
  /** It is missing if the marker was written by hand. */
  readonly service?: string;
  node: string;
  readonly time: number;
  /** Otherwise no task has to see it, as its writer was exempt from staying with its data. */
  isBinding: boolean;
}

const stackOf = (service: string) => service.split(".")[0];

export class Markers {
  private readonly markers: Marker[] = [];
  /** Services that need not see a volume or path, each as `SERVICE NAME`. */
  private exempt = new Set<string>();
  /** Volumes that had data at a stack's last green deployment, each as `STACK NAME`. */
  private readonly knownToStack = new Set<string>();

  public constructor(private readonly nodes: readonly string[]) {}

  public addByHand(name: string, node: string, task: string): void {
    this.markers.push({ name, node, task, time: 0, isBinding: true });
  }

  /** Returns the nodes that have markers in a volume or path. */
  public nodesOf(name: string): string[] {
    return [...new Set(this.in(name).map(({ node }) => node))];
  }

  public hasWritten(service: string, name: string): boolean {
    return this.in(name).some(marker => marker.service === service);
  }

  public hasWrittenOutside(stack: string, name: string): boolean {
    return this.in(name).some(({ service }) => service !== undefined && stackOf(service) !== stack);
  }

  /** Returns the volumes and paths that have markers on a node. */
  public namesOn(node: string): string[] {
    return this.markers.filter(marker => marker.node === node).map(({ name }) => name);
  }

  /** Exempts the services that have a reason not to share a volume, if a warning names both. */
  public allowWarned(
    workloads: readonly Workload[],
    warnings: readonly string[],
    reports: readonly Report[],
  ): void {
    const written = reports.flatMap(report => this.markersOf(report));
    for (const workload of workloads)
      for (const mount of workload.mounts) {
        const isWarned = warnsOf(warnings, workload.key, isPath(mount.name) ? mount.name : mount.source);
        if (isWarned && this.mayBeExempt(workload, mount, workloads, written))
          this.exempt.add(`${workload.id} ${mount.name}`);
      }
  }

  /** Notes a green deployment of a stack. Exemptions end with their reasons. */
  public noteDeployed(stack: string, workloads: readonly Workload[]): void {
    const justified = workloads.flatMap(workload =>
      workload.mounts
        .filter(mount => this.mayBeExempt(workload, mount, workloads, []))
        .map(({ name }) => `${workload.id} ${name}`),
    );
    this.exempt = new Set(justified.filter(entry => this.exempt.has(entry)));
    for (const { name } of this.markers) this.knownToStack.add(`${stack} ${name}`);
  }

  /** Notes a move. If there were several copies, the user has chosen one of them. */
  public noteMoved(name: string, node: string): void {
    const hadCopies = this.nodesOf(name).length > 1;
    for (const marker of this.in(name)) {
      marker.isBinding &&= !hadCopies;
      if (!hadCopies) marker.node = node;
    }
  }

  /** Records the markers of new tasks, and checks what each task saw when it started. */
  public checkReports(reports: readonly Report[]): void {
    this.markers.push(...reports.flatMap(report => this.markersOf(report)));
    for (const report of reports) this.check(report, report.began);
  }

  /** Checks that a task sees the markers that were written before a time. */
  public check({ service, task, node, mounts }: View, time = Infinity): void {
    for (const { name, readOnly, seen } of mounts) {
      const missed = this.required(service, name, readOnly).find(
        marker => marker.time < time && !seen.includes(marker.task),
      );
      if (!missed) continue;
      const kind = readOnly ? "reader misses data" : "writer misses data";
      throw new Violation(
        missed.service ? kind : "external volume is not found",
        `task ${task} of ${service} on ${node} sees ${seen.length} markers in ${name}, but not that of ${missed.service ?? "the user"} on ${missed.node}`,
        service,
      );
    }
  }

  private required(service: string, name: string, readOnly: boolean): Marker[] {
    // A path that is only read may be on every node.
    if (this.exempt.has(`${service} ${name}`) || (isPath(name) && readOnly)) return [];
    const binding = this.in(name).filter(({ isBinding }) => isBinding);
    if (this.isSplit(name)) return binding.filter(marker => marker.service === service);
    // The deployment of one stack does not move the tasks of another.
    const isKnown = this.knownToStack.has(`${stackOf(service)} ${name}`);
    return binding.filter(
      marker => isKnown || !marker.service || stackOf(marker.service) === stackOf(service),
    );
  }

  /** Returns whether an exempt writer has made a second copy. */
  private isSplit(name: string): boolean {
    return this.nodesOf(name).length > 1 && this.in(name).some(({ isBinding }) => !isBinding);
  }

  private mayBeExempt(
    workload: Workload,
    { name }: NamedMount,
    all: readonly Workload[],
    written: readonly Marker[],
  ): boolean {
    const hasSpreadWriter = all.some(
      ({ spread, mounts }) => spread && mounts.some(mount => mount.name === name && !mount.readOnly),
    );
    if (workload.spread || hasSpreadWriter || this.isSplit(name)) return true;
    if (isPath(name)) return workload.replicas > 1;
    const allowed = allowedNodes(workload, this.nodes);
    const outOfReach = [...this.markers, ...written].filter(
      marker => marker.name === name && !allowed.includes(marker.node),
    );
    return outOfReach.length > 0 && outOfReach.every(({ service }) => service !== workload.id);
  }

  private markersOf({ service, task, node, ended, mounts }: Report): Marker[] {
    return mounts
      .filter(({ readOnly }) => !readOnly)
      .map(({ name }) => ({
        name,
        task,
        service,
        node,
        time: ended,
        isBinding: !this.exempt.has(`${service} ${name}`),
      }));
  }

  private in(name: string): Marker[] {
    return this.markers.filter(marker => marker.name === name);
  }
}
