import type { LastCluster } from "../last-state/cluster";
import type { Account } from "./account";
import type { AccountDroplet } from "./checks";

/**
 * A cluster's last Pulumi state and the list of droplets in its DigitalOcean account. Both are read before the
 * cluster registers any resource.
 */
export class ExistingCluster {
  /** @param all - All droplets of the account; `undefined` if they could not be listed. */
  public constructor(
    public readonly cluster: string,
    public readonly account: Account,
    public readonly last: LastCluster,
    public readonly all: readonly AccountDroplet[] | undefined,
  ) {}

  /**
   * Returns the cluster's existing droplets: managers before workers, and oldest first within each role. Callers use
   * the first droplet to determine which VPC the cluster runs in.
   *
   * @param tag - The cluster's tag, which also identifies droplets that are missing from the Pulumi state.
   */
  public droplets(tag = this.last.tag): AccountDroplet[] {
    const savedDroplets = [...this.last.droplets.values()].map(
      ({ id = "", name = "", vpcUuid = "", tags = [], volumeIds = [] }) =>
        ({ id, name, vpcId: vpcUuid, tags, volumeIds }) satisfies AccountDroplet,
    );

    // A droplet keeps its name when the cluster is renamed, so prefer the name of its Pulumi resource.
    const resourceNames = new Map([...this.last.droplets].map(([resource, { id = "" }]) => [id, resource]));
    const isManager = ({ id, name }: AccountDroplet) =>
      Number((resourceNames.get(id) ?? name).startsWith(`${this.cluster}-manager-`));
    return (
      this.all?.filter(({ id, tags }) => resourceNames.has(id) || tags.includes(tag ?? "")) ?? savedDroplets
    ).sort((a, b) => isManager(b) - isManager(a) || Number(a.id) - Number(b.id));
  }

  /** Whether {@link droplets} is known to return all droplets of the cluster. */
  public get isComplete(): boolean {
    return this.all !== undefined || this.last.isKnown;
  }

  /** Returns a droplet of the account. */
  public droplet(id: string): AccountDroplet | undefined {
    return this.all?.find(droplet => droplet.id === id);
  }

  /** Returns whether a droplet is known to be deleted. A droplet that is powered off, renamed or untagged still exists. */
  public isGone(id: string): boolean {
    return this.all?.every(droplet => droplet.id !== id) ?? false;
  }
}
