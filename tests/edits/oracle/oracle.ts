/**
 * Judges deployments by the rules for volumes and lifecycles. It knows the compose files, the script's messages and what the
 * tasks see, and imports nothing from the code under test. Each check throws a `Violation`.
 */
import type { Files, StackKey } from "../model";
import { isUnchanged, type Namespace, type Workload } from "../namespace";
import { isRecordOf, type Observation, type Report } from "../observation";
import { type Outcome, warnsOf } from "../outcome";
import { Markers } from "./markers";
import { Placement } from "./placement";
import { type Attempt, checkAccepted, checkNothingChanged, checkReasons, checkRecords } from "./refusals";
import { Runs } from "./runs";
import { Servers } from "./servers";
import { Violation } from "./violation";
import { checkVisits } from "./visitor";

export interface Deployment {
  readonly stack: StackKey;
  /** The files of both stacks, with the edit. */
  readonly files: Files;
  readonly outcome: Outcome;
  readonly before: Observation;
  readonly visits?: readonly Observation[];
  readonly after: Observation;
  /** The reports of the tasks that have started since the last check. */
  readonly reports: readonly Report[];
}

export class Oracle {
  /** The file of each stack's last green deployment. */
  public deployed: Files = {};
  public readonly markers: Markers;
  private readonly runs = new Runs();
  private readonly servers = new Servers();

  public constructor(
    private readonly namespace: Namespace,
    nodes: readonly string[],
  ) {
    this.markers = new Markers(nodes);
  }

  private get workloads(): Workload[] {
    return this.namespace.workloads(this.deployed);
  }

  public checkDeployment(deployment: Deployment): void {
    const { stack, files, outcome, before, after, reports } = deployment;
    if (outcome.status === "crashed")
      throw new Violation("script crashes", "it printed neither a refusal nor a failure");
    const wanted = this.namespace.workloads(files);
    const attempt = { stack, before: this.workloads, placement: new Placement(wanted, before, this.markers) };
    if (outcome.status === "refused") {
      checkNothingChanged(attempt, after);
      checkReasons(attempt, outcome.reasons);
    }
    if (outcome.status === "green") checkAccepted(attempt, after);
    checkVisits(attempt.before, wanted, [before, ...(deployment.visits ?? [])], workload =>
      this.runs.followsOtherStep(workload),
    );
    this.markers.allowWarned(
      wanted.filter(workload => workload.stack === stack),
      outcome.warnings,
      reports,
    );
    this.markers.checkReports(reports);
    this.runs.check(reports, attempt.before, wanted, outcome.status === "green", workload =>
      attempt.placement.isStranded(workload),
    );
    if (outcome.status === "green") this.checkGreen(attempt, deployment);
    if (outcome.status === "failed") this.checkFailed(attempt, after);
    for (const task of after.running) this.markers.check(task);
  }

  /** Checks the swarm once it has settled after a drain, its end, or an engine restart. */
  public checkNodeStep(observation: Observation, reports: readonly Report[]): void {
    this.servers.noteInterruption(this.workloads);
    this.markers.checkReports(reports);
    this.runs.check(reports, this.workloads, this.workloads, false);
    this.checkServers(observation);
    for (const task of observation.running) this.markers.check(task);
  }

  /** Checks that the servers of these files run with their data after a command, and that nothing else has run. */
  public checkCommand(files: Files, observation: Observation, reports: readonly Report[]): void {
    const other = reports.find(({ role }) => role !== "server");
    if (other)
      throw new Violation(
        other.role === "step" ? "pre_start runs again" : "one-off runs again",
        `as task ${other.task}`,
        other.service,
      );
    this.deployed = files;
    this.markers.checkReports(reports);
    this.checkServers(observation);
    for (const task of observation.running) this.markers.check(task);
  }

  /** Checks the swarm after `volumes move`. A service whose constraints exclude the new node waits for the next deployment. */
  public checkMove(name: string, node: string, observation: Observation, reports: readonly Report[]): void {
    const placement = new Placement(this.workloads, observation, this.markers);
    const moved = placement.workloads
      .filter(({ mounts }) => mounts.some(mount => mount.name === name))
      .flatMap(workload => placement.groupOf(workload));
    const names = new Set([name, ...moved.flatMap(({ mounts }) => mounts.map(mount => mount.name))]);
    for (const data of names)
      if (observation.labels.some(label => label.node === node && isRecordOf(label.key, data)))
        this.markers.noteMoved(data, node);
    this.servers.noteInterruption(moved);
    this.markers.checkReports(reports);
    for (const task of observation.running) this.markers.check(task);
  }

  /** Returns whether the drain may keep a task of a service from getting a node. */
  public mayBePending(swarmName: string, observation: Observation): boolean {
    const placement = new Placement(this.workloads, observation, this.markers);
    return placement.workloads.some(
      workload => workload.swarmName === swarmName && placement.isStranded(workload),
    );
  }

  private checkGreen({ stack, before, placement }: Attempt, { files, outcome, after }: Deployment): void {
    const own = placement.workloads.filter(workload => workload.stack === stack);
    const broken = own.find(({ fault }) => fault);
    if (broken)
      throw new Violation(
        "broken release is green",
        `${broken.id} has the fault "${broken.fault}"`,
        broken.id,
      );
    for (const { id, swarmName } of own.filter(({ slow }) => slow))
      if (after.desired.some(task => task.swarmName === swarmName && task.state === "running"))
        throw new Violation("one-off is not awaited", `${id} is still running`, id);
    this.servers.check(
      own,
      after,
      workload =>
        placement.isStranded(workload) &&
        isUnchanged(workload, before) &&
        warnsOf(outcome.warnings, workload.key),
    );
    this.markers.noteDeployed(stack, placement.workloads);
    this.deployed = files;
  }

  private checkFailed(attempt: Attempt, after: Observation): void {
    const { stack, before, placement } = attempt;
    const changed = placement.workloads.filter(
      workload => workload.stack === stack && !isUnchanged(workload, before),
    );
    if (!changed.some(workload => workload.fault ?? placement.lacksNodes(workload)))
      throw new Violation(
        "failure without a reason",
        "no release is broken, and each changed service has a node",
      );
    checkRecords(attempt, after);
    this.checkServers(after);
  }

  private checkServers(observation: Observation): void {
    const placement = new Placement(this.workloads, observation, this.markers);
    this.servers.check(placement.workloads, observation, workload => placement.isStranded(workload));
  }
}
