import type { LastCluster } from "../last-state/cluster";
import type { Account } from "./account";
import type { AccountDroplet } from "./checks";

/** What a cluster knows about itself before it registers a resource. */
export class Findings {
  /** @param all - All droplets of the account. `undefined` if DigitalOcean does not list them. */
  public constructor(
    public readonly cluster: string,
    public readonly account: Account,
    public readonly last: LastCluster,
    public readonly all: readonly AccountDroplet[] | undefined,
  ) {}

  /**
   * Returns the cluster's droplets that exist: the managers first, each kind by age. The first one shows where the cluster runs.
   *
   * @param tag - The cluster's tag. It also finds droplets that the state lacks.
   */
  public droplets(tag = this.last.tag): AccountDroplet[] {
    const noted = [...this.last.droplets.values()].map(
      ({ id = "", name = "", vpcUuid = "", tags = [], volumeIds = [] }) =>
        ({ id, name, vpcId: vpcUuid, tags, volumeIds }) satisfies AccountDroplet,
    );
    const ids = new Set(noted.map(({ id }) => id));
    const isManager = ({ name }: AccountDroplet) => Number(name.startsWith(`${this.cluster}-manager-`));
    return (this.all?.filter(({ id, tags }) => ids.has(id) || tags.includes(tag ?? "")) ?? noted).sort(
      (one, other) => isManager(other) - isManager(one) || Number(one.id) - Number(other.id),
    );
  }

  /** Whether {@link droplets} has all droplets of the cluster. */
  public get isComplete(): boolean {
    return this.all !== undefined || this.last.isKnown;
  }

  /** Returns whether a droplet is known to be gone. One that is off, renamed or without its tag is not. */
  public isGone(id: string): boolean {
    return this.all?.every(one => one.id !== id) ?? false;
  }
}
