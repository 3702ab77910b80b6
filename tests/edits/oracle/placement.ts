/** Says where the data of services is, and which services a drain may stop. */
import { fitsOn } from "../model";
import type { Workload } from "../namespace";
import { activeNodes, isRecordOf, type Observation } from "../observation";
import type { Markers } from "./markers";

export class Placement {
  /** @param workloads - The services of both stacks. */
  public constructor(
    public readonly workloads: readonly Workload[],
    public readonly observation: Observation,
    public readonly markers: Markers,
  ) {}

  /** Returns the services that are linked with a service through shared volumes, and that service. */
  public groupOf(workload: Workload): Workload[] {
    const group = new Set([workload]);
    for (const member of group)
      for (const other of this.workloads)
        if (other.mounts.some(({ name }) => member.mounts.some(mount => mount.name === name)))
          group.add(other);
    return [...group];
  }

  /** Returns the nodes that have a volume or path of a service's group, or a record that reserves the node for one. */
  public dataNodes(workload: Workload): string[] {
    const { volumes, labels } = this.observation;
    const names = this.groupOf(workload).flatMap(({ mounts }) => mounts.map(({ name }) => name));
    const nodes = names.flatMap(name => [
      ...volumes.filter(volume => volume.name === name).map(({ node }) => node),
      ...labels.filter(({ key }) => isRecordOf(key, name)).map(({ node }) => node),
      ...this.markers.nodesOf(name),
    ]);
    return [...new Set(nodes)];
  }

  public exists(volume: string): boolean {
    return this.observation.volumes.some(({ name }) => name === volume);
  }

  /** Returns whether the constraints or the ports of a service need the drained node. */
  public lacksNodes(workload: Workload): boolean {
    return !fitsOn(workload, activeNodes(this.observation));
  }

  /** Returns whether the drain may keep a service from running. */
  public isStranded(workload: Workload): boolean {
    const { drained } = this.observation;
    return drained !== undefined && (this.lacksNodes(workload) || this.dataNodes(workload).includes(drained));
  }
}
