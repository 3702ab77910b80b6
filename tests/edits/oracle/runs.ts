/** Checks how often `pre_start` steps and one-offs run. */
import { ONE_OFF } from "../model";
import { hasSameContainers, isUnchanged, type Workload } from "../namespace";
import type { Report } from "../observation";
import { Violation } from "./violation";

export class Runs {
  /** For each service, the versions whose step has run since another version last had tasks. */
  private readonly prepared = new Map<string, Set<string>>();
  /** The services that have changed since they last had tasks. */
  private readonly changedWhileStopped = new Set<string>();
  /** For each service, the versions of failed deployments since the last green one, and whether their step has run. */
  private readonly failed = new Map<string, Map<string, boolean>>();

  /** The one-offs that a rollback has removed, so that the next deployment runs them again. */
  private readonly removed = new Set<string>();

  /**
   * Checks the reports of one deployment or node step.
   *
   * @param before - The services of the last green deployments.
   * @param wanted - The services that were to be deployed.
   * @param isStranded - Whether a drain may keep a service from running.
   */
  public check(
    reports: readonly Report[],
    before: readonly Workload[],
    wanted: readonly Workload[],
    isGreen: boolean,
    isStranded: (workload: Workload) => boolean = () => false,
  ): void {
    for (const workload of wanted) {
      const own = reports.filter(({ service }) => service === workload.id).sort((x, y) => x.began - y.began);
      if (workload.key === ONE_OFF) {
        checkOneOff(workload, own, this.removed.has(workload.id) ? [] : before, isGreen);
        if (own.length > 0 && workload.fault) this.removed.add(workload.id);
        else if (own.length > 0) this.removed.delete(workload.id);
      } else {
        this.checkSteps(workload, own, before, isGreen);
        this.checkRepeatedStep(workload, own, isGreen, isStranded(workload));
      }
    }
  }

  /** Returns whether a failed deployment may have run the step of another version, which no rollback undoes. */
  public followsOtherStep({ id, version, preStart }: Workload): boolean {
    return preStart && [...(this.failed.get(id)?.keys() ?? [])].some(other => other !== version);
  }

  private checkRepeatedStep(
    { id, version, preStart, replicas }: Workload,
    reports: readonly Report[],
    isGreen: boolean,
    isStranded: boolean,
  ): void {
    const failed = this.failed.get(id) ?? new Map<string, boolean>();
    const hasRun = reports.some(report => report.role === "step" && report.version === version);
    if (!isGreen) {
      if (preStart) this.failed.set(id, failed.set(version, hasRun || (failed.get(version) ?? false)));
      return;
    }
    if (isStranded && !hasRun) return;
    const isOverwritten = [...failed].some(([other, ran]) => ran && other !== version);
    if (preStart && replicas > 0 && !hasRun && isOverwritten)
      throw new Violation("pre_start is not repeated", `the step of another version of ${id} ran last`, id);
    this.failed.delete(id);
  }

  private checkSteps(
    workload: Workload,
    reports: readonly Report[],
    before: readonly Workload[],
    isGreen: boolean,
  ): void {
    const { id, version, preStart, replicas } = workload;
    const prepared = this.prepared.get(id) ?? new Set();
    const previous = before.find(other => other.id === id);
    let mayRun = !previous || !hasSameContainers(previous, workload) || !prepared.has(version);
    // A version that changed while it had no tasks may run its step when it gets some.
    mayRun ||= previous?.replicas === 0 && this.changedWhileStopped.has(id);
    mayRun ||= this.followsOtherStep(workload);
    for (const { role, task } of reports.filter(report => report.version === version)) {
      if (role === "step" && !mayRun)
        throw new Violation(
          "pre_start runs again",
          `the step of ${id} ran again for the same version, as task ${task}`,
          id,
        );
      if (role === "step") {
        prepared.add(version);
        mayRun = false;
      } else if (preStart && !prepared.has(version))
        throw new Violation(
          "pre_start is skipped",
          `task ${task} of ${id} started before the step of its version`,
          id,
        );
    }
    const hasTasks = isGreen && replicas > 0;
    this.prepared.set(id, hasTasks ? new Set(prepared.has(version) ? [version] : []) : prepared);
    if (hasTasks) this.changedWhileStopped.delete(id);
    else if (isGreen && mayRun) this.changedWhileStopped.add(id);
  }
}

function checkOneOff(
  workload: Workload,
  reports: readonly Report[],
  before: readonly Workload[],
  isGreen: boolean,
): void {
  const { id, version } = workload;
  const most = isUnchanged(workload, before) ? 0 : 1;
  if (reports.length > most)
    throw new Violation(
      "one-off runs again",
      `${id} ran ${reports.length} times, where ${most} is the most`,
      id,
    );
  const isNew = !before.some(other => other.id === id && other.version === version);
  if (isGreen && isNew && reports.length === 0)
    throw new Violation("one-off is skipped", `${id} has not run`, id);
}
