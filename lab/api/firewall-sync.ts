/**
 * Keeps the packet filter rules in each droplet in sync with the account's cloud firewalls. Changes are batched and applied
 * in the background. At most one update is queued per droplet, and it applies the rules that are current when it runs.
 */
import { setImmediate as nextTurn } from "node:timers/promises";

import { messageOf } from "../engine/errors";
import type { HostFirewall, Hosts } from "../hosts/hosts";
import { applies, type Member, type ResolvedFirewall, resolveFirewalls } from "./firewall-rules";
import { ipv6Of } from "./ipv6";
import type { Lanes } from "./lanes";
import type { DropletRecord, FirewallRecord } from "./records";
import type { Store } from "./store";

/** Returns the name of the queue (lane) that serializes all operations on a droplet. */
export function dropletLane(id: number): string {
  return `droplet/${id}`;
}

/** A droplet to which a firewall's current rules have not been applied yet. */
export interface PendingChange {
  readonly droplet_id: number;
  readonly removing: boolean;
  readonly status: string;
}

/** Updates the firewalls of all hosts. */
export class FirewallSync {
  /** The {@link ResolvedFirewall.key} of the rules last applied to each droplet, by droplet id. */
  private readonly applied = new Map<number, string>();
  /** The ids of the droplets that have a firewall update queued. */
  private readonly queued = new Set<number>();
  /** The ids of the droplets whose last firewall update failed. */
  private readonly failed = new Set<number>();
  private scheduled = false;
  private resolved: Map<number, ResolvedFirewall> | undefined;

  public constructor(
    private readonly store: Store,
    private readonly hosts: Hosts,
    private readonly lanes: Lanes,
    private readonly log: (line: string) => void,
    /** Called after each batch of changes to update the load balancers, whose targets also depend on droplets and tags. */
    private readonly onBatch: () => void,
  ) {}

  /**
   * Schedules a firewall update. Call it after a firewall, droplet, tag, reserved IP, load balancer or NAT gateway changes.
   */
  public changed(): void {
    this.resolved = undefined;
    if (this.scheduled) return;
    this.scheduled = true;
    void this.lanes.run("firewalls", async () => {
      // Wait for one turn of the event loop, so that simultaneous changes (such as ten new droplets) cause only one update.
      await nextTurn();
      this.scheduled = false;
      this.enqueue();
      this.onBatch();
    });
  }

  /** Returns the firewall rules to boot a droplet with, and records them as applied. */
  public take(id: number): HostFirewall {
    const resolved = this.current(id);
    this.applied.set(id, resolved.key);
    this.failed.delete(id);
    return resolved.firewall;
  }

  /** Forgets which rules were applied to a droplet, because the droplet was removed or failed to start. */
  public forget(id: number): void {
    this.applied.delete(id);
    this.failed.delete(id);
  }

  /**
   * Returns whether a firewall's rules have been applied to all its droplets, and lists the droplets that are still waiting.
   */
  public progress(firewall: FirewallRecord): {
    status: "waiting" | "succeeded" | "failed";
    pending: PendingChange[];
  } {
    const members = this.store.droplets
      .all()
      .filter(
        droplet =>
          !droplet.deleting &&
          droplet.hostless !== true &&
          (droplet.status === "new" || droplet.status === "active") &&
          applies(firewall, droplet),
      );
    if (members.some(droplet => this.failed.has(droplet.id))) return { status: "failed", pending: [] };
    const pending = members
      .filter(droplet => this.applied.get(droplet.id) !== this.current(droplet.id).key)
      .map(droplet => ({ droplet_id: droplet.id, removing: false, status: "waiting" }));
    return { status: pending.length > 0 ? "waiting" : "succeeded", pending };
  }

  private current(id: number): ResolvedFirewall {
    this.resolved ??= resolveFirewalls(
      this.store.firewalls.all(),
      this.store.droplets.all().map(droplet => memberOf(droplet, this.store)),
      this.store.loadBalancers.all().map(({ id, publicAddress, privateAddress }) => ({
        id,
        addresses: [publicAddress, privateAddress],
      })),
    );
    const { firewall = {}, key = "{}" } = this.resolved.get(id) ?? {};
    const droplet = this.store.droplets.get(id);
    if (!droplet?.isPrivate) return { firewall, key };
    const served = this.store.natGateways.all().flatMap(({ vpcs }) => vpcs);
    const hasNat = served.some(vpc => vpc.vpc_uuid === droplet.vpcId && vpc.default_gateway);
    return { firewall: { ...firewall, isolated: { hasNat } }, key: `${key} ${String(hasNat)}` };
  }

  private enqueue(): void {
    for (const droplet of this.store.droplets.all()) {
      if (droplet.hostless === true || this.queued.has(droplet.id)) continue;
      if (this.applied.get(droplet.id) === this.current(droplet.id).key) continue;
      this.queued.add(droplet.id);
      void this.lanes.run(dropletLane(droplet.id), () => this.apply(droplet.id));
    }
  }

  private async apply(id: number): Promise<void> {
    this.queued.delete(id);
    const droplet = this.store.droplets.get(id);
    // A host that is off, or being booted, gets its firewall when it starts.
    if (droplet?.status !== "active" || droplet.deleting) return;
    const { firewall, key } = this.current(id);
    if (this.applied.get(id) === key) return;
    // The host's rules are unknown meanwhile, so even a change back to the former rules queues another update.
    this.applied.delete(id);
    try {
      await this.hosts.applyFirewall(id, firewall);
      this.applied.set(id, key);
      this.failed.delete(id);
    } catch (error) {
      // The next change retries the update. Until then, the API reports the firewall's status as `failed`.
      this.failed.add(id);
      this.log(`could not apply the firewall of droplet ${id}: ${messageOf(error)}`);
    }
  }
}

function memberOf(droplet: DropletRecord, store: Store): Member {
  const reserved = store.reservedIps.all().filter(record => record.dropletId === droplet.id);
  return {
    id: droplet.id,
    tags: droplet.tags,
    addresses: [
      droplet.publicAddress,
      droplet.privateAddress,
      ...reserved.map(record => record.ip),
      ...(droplet.features.includes("ipv6") ? [ipv6Of(droplet.publicAddress)] : []),
    ],
  };
}
