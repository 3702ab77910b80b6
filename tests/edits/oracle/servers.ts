/** Checks that servers run. */
import { isAlwaysRestarted, ONE_OFF } from "../model";
import type { Workload } from "../namespace";
import type { Observation } from "../observation";
import { Violation } from "./violation";

export class Servers {
  /** The services that were stopped by a node step or a move, and that their `restart` lets stay so. */
  private readonly mayStayStopped = new Map<string, string>();

  public noteInterruption(workloads: readonly Workload[]): void {
    for (const workload of workloads)
      if (!isAlwaysRestarted(workload)) this.mayStayStopped.set(workload.id, workload.version);
  }

  /** @param isExcused - Returns whether a service may lack tasks. */
  public check(
    workloads: readonly Workload[],
    observation: Observation,
    isExcused: (workload: Workload) => boolean,
  ): void {
    for (const workload of workloads) {
      const { id, key, version, replicas } = workload;
      if (key === ONE_OFF || (this.mayStayStopped.get(id) === version && !isAlwaysRestarted(workload)))
        continue;
      const count = observation.running.filter(
        task => task.service === id && task.version === version,
      ).length;
      if (count !== replicas && !(count < replicas && isExcused(workload)))
        throw new Violation(
          "server does not run",
          `${id} has ${count} tasks of its version, and should have ${replicas}`,
          id,
        );
    }
  }
}
