/** What `status` has observed, in the form that its checks need. */
import type { NodeOutput } from "../../../components/nodes/node";
import type { HostView } from "../../inspect/host";
import type { ClusterView } from "../../inspect/inspect";
import { type Fault, faultOf, viewOf } from "../../inspect/membership";
import type { Failure, SwarmView } from "../../inspect/swarm";
import type { Cluster } from "../../pulumi/cluster";
import type { AccountView } from "./account-view";

export class Evidence {
  /** Missing if no manager has reported the swarm's state. */
  public readonly swarm: SwarmView | undefined;
  /** The nodes that the program declares as managers. */
  public readonly managers: readonly NodeOutput[];

  public constructor(
    public readonly cluster: Cluster,
    public readonly inspection: ClusterView,
    public readonly account: AccountView,
  ) {
    this.swarm = viewOf(inspection.swarm);
    this.managers = cluster.nodes.filter(({ role }) => role === "manager");
  }

  /** Returns `undefined` if the host could not be inspected. */
  public host(name: string): HostView | undefined {
    return viewOf(this.inspection.hosts.get(name));
  }

  /** Returns why a host could not be inspected. */
  public hostFailure(name: string): Failure | undefined {
    const result = this.inspection.hosts.get(name) ?? { error: "the host was not inspected" };
    return "error" in result ? result : undefined;
  }

  /** Returns `undefined` if the node works, or if its host could not be inspected. */
  public fault(name: string): Fault | undefined {
    const node = this.cluster.nodes.find(candidate => candidate.name === name);
    const host = this.host(name);
    return node && host && faultOf(node, this.swarm, host);
  }

  /** Returns the IDs of the nodes that a new leader has not heard from yet. The entry of a failed join has no host name. */
  public awaitedByLeader(): string[] {
    return (this.swarm?.nodes ?? [])
      .filter(({ Status, Description }) => Status.State === "unknown" && Description.Hostname)
      .map(({ ID }) => ID);
  }

  public isOnlyManager(name: string): boolean {
    return this.managers.length === 1 && this.managers[0]?.name === name;
  }
}
