/**
 * Keeps the droplets' machines in sync with the API's droplet records. Operations on one droplet run sequentially, in the
 * background. API requests do not wait for these operations, except that deleting a reserved IP waits until the IP is
 * unassigned. If an operation fails, the error is logged and the action gets the status `errored`.
 */
import { messageOf } from "../engine/errors";
import type { Hosts, HostSpec } from "../hosts/hosts";
import type { Actions } from "./actions";
import { type AddressPools, PUBLIC_POOL } from "./address-pools";
import type { Behaviour } from "./behaviour";
import { findSize } from "./catalog";
import { dropletLane, type FirewallSync } from "./firewall-sync";
import { hostImage, hostSnapshot, newSnapshot } from "./images";
import { IPV6_PREFIX, ipv6Of } from "./ipv6";
import type { Lanes } from "./lanes";
import { networksOf } from "./networks-of";
import type { ActionRecord, DropletRecord, ReservedIpRecord } from "./records";
import type { Settings } from "./settings";
import type { Store } from "./store";
import { hostVolumes, recordMounted } from "./volumes";

/** The parts of the API that {@link Machines} uses. */
export interface MachineParts {
  readonly store: Store;
  readonly hosts: Hosts;
  readonly lanes: Lanes;
  readonly actions: Actions;
  readonly firewalls: FirewallSync;
  readonly addresses: AddressPools;
  readonly behaviour: Behaviour;
  readonly settings: Settings;
  readonly log: (line: string) => void;
}

/** Starts, changes and removes the hosts of all droplets. */
export class Machines {
  public constructor(private readonly parts: MachineParts) {}

  /**
   * Boots a new droplet. Its addresses are already allocated, so other droplets' firewalls can allow them during the boot.
   */
  public boot(droplet: DropletRecord, action: ActionRecord): void {
    const { hosts, firewalls, behaviour } = this.parts;
    firewalls.changed();
    if (behaviour.current.dropletsVanish) {
      droplet.deleting = true;
      this.run(droplet, action, () => {
        this.forget(droplet);
        return Promise.reject(new Error("the lab was told to lose this droplet"));
      });
      return;
    }

    const created = behaviour.creation();
    this.run(droplet, action, async () => {
      await created;
      if (droplet.deleting) return;
      try {
        await hosts.create(this.spec(droplet));
        droplet.status = "active";
        behaviour.startLag("addressLagMs", droplet.id);
        recordMounted(this.parts.store, droplet.id);
      } catch (error) {
        droplet.status = "errored";
        firewalls.forget(droplet.id);
        throw error;
      } finally {
        firewalls.changed();
      }
    });
  }

  /** Removes a droplet's machine, then its record. If the removal fails, the record is kept and a client can retry. */
  public remove(droplet: DropletRecord): void {
    const { store, hosts, behaviour, log } = this.parts;
    droplet.deleting = true;
    store.changed();
    const { removalMs } = behaviour.current;
    this.enqueue(dropletLane(droplet.id), async () => {
      try {
        await hosts.remove(droplet.id);
      } catch (error) {
        droplet.deleting = false;
        log(`could not remove droplet ${droplet.id}: ${messageOf(error)}`);
        return;
      }
      await behaviour.pause(removalMs);
      this.forget(droplet);
    });
  }

  private forget(droplet: DropletRecord): void {
    const { store, addresses, firewalls } = this.parts;
    store.droplets.delete(droplet.id);
    for (const reserved of store.reservedIps.all()) {
      if (reserved.dropletId === droplet.id) this.unassign(reserved);
    }
    for (const volume of store.volumes.all()) {
      if (volume.dropletId === droplet.id) volume.dropletId = null;
    }
    for (const firewall of store.firewalls.all()) {
      firewall.dropletIds = firewall.dropletIds.filter(id => id !== droplet.id);
    }
    for (const balancer of store.loadBalancers.all()) {
      const { content } = balancer;
      balancer.content = { ...content, droplet_ids: content.droplet_ids.filter(id => id !== droplet.id) };
    }
    addresses.free(PUBLIC_POOL, droplet.publicAddress);
    addresses.free(droplet.vpcId, droplet.privateAddress);
    const vpc = store.vpcs.get(droplet.vpcId);
    if (vpc !== undefined) vpc.memberLeftAt = Date.now();
    firewalls.forget(droplet.id);
    firewalls.changed();
  }

  private unassign(reserved: ReservedIpRecord): void {
    if (reserved.dropletId !== null) this.parts.behaviour.startLag("releaseLagMs", reserved.ip);
    reserved.dropletId = null;
  }

  public async powerOff(droplet: DropletRecord, gracefully = false): Promise<void> {
    await this.parts.hosts.powerOff(droplet.id, gracefully);
    droplet.status = "off";
  }

  public async powerOn(droplet: DropletRecord): Promise<void> {
    const { hosts, firewalls, store } = this.parts;
    try {
      await hosts.powerOn(droplet.id, firewalls.take(droplet.id), hostVolumes(store, droplet.id));
    } catch (error) {
      firewalls.forget(droplet.id);
      throw error;
    }
    droplet.status = "active";
    recordMounted(store, droplet.id);
    for (const reserved of store.reservedIps.all()) {
      if (reserved.dropletId === droplet.id) await hosts.attachAddress(droplet.id, reserved.ip);
    }
    // The firewall rules may have changed while the droplet was starting.
    firewalls.changed();
  }

  /** Makes a snapshot of a droplet, which may be running. */
  public async snapshot(droplet: DropletRecord, name: string): Promise<void> {
    const { hosts, store } = this.parts;
    const snapshot = newSnapshot(store, droplet, name);
    await hosts.snapshot(droplet.id, hostSnapshot(snapshot.id));
    store.snapshots.put(snapshot);
  }

  /**
   * Restarts a droplet's container after a reboot from inside the droplet, and restores its firewall, volumes and reserved
   * IP.
   */
  public rebooted(id: number): void {
    const { store, log } = this.parts;
    this.enqueue(dropletLane(id), async () => {
      const droplet = store.droplets.get(id);
      if (droplet?.status !== "active" || droplet.deleting) return;
      try {
        await this.powerOn(droplet);
      } catch (error) {
        log(`droplet ${id} failed to start after its reboot: ${messageOf(error)}`);
      }
    });
  }

  /** Assigns a reserved IP to a droplet, or unassigns it if `to` is `null`, and then finishes the action. */
  public assign(reserved: ReservedIpRecord, to: DropletRecord | null, action: ActionRecord): void {
    const { store, hosts, firewalls, actions, log } = this.parts;
    reserved.locked = true;
    reserved.nextDropletId = to?.id ?? null;
    store.changed();
    const move = async (): Promise<void> => {
      const from = reserved.dropletId === null ? undefined : store.droplets.get(reserved.dropletId);
      if (from?.status === "active" && from.id !== to?.id) {
        await this.onLane(from.id, () => hosts.detachAddress(from.id, reserved.ip));
      }
      this.unassign(reserved);
      if (to === null) return;
      await this.onLane(to.id, async () => {
        if (!store.droplets.get(to.id) || to.deleting) throw new Error(`droplet ${to.id} was deleted`);
        // A droplet that is off gets its reserved IP when it is powered on.
        if (to.status === "active") await hosts.attachAddress(to.id, reserved.ip);
        reserved.dropletId = to.id;
      });
    };
    void this.parts.lanes.run(`reserved_ip/${reserved.ip}`, async () => {
      await this.pause();
      let status: "completed" | "errored" = "completed";
      try {
        await move();
      } catch (error) {
        status = "errored";
        log(`could not move reserved IP ${reserved.ip}: ${messageOf(error)}`);
      }
      reserved.locked = false;
      reserved.nextDropletId = null;
      firewalls.changed();
      actions.finish(action, status);
      await this.save();
    });
  }

  /** Queues an operation on a droplet. When the operation finishes, marks the action as `completed` or `errored`. */
  public run(droplet: DropletRecord, action: ActionRecord, job: () => Promise<void>): void {
    this.runOn(dropletLane(droplet.id), action, job);
  }

  /** Like {@link run}, but queues the operation in the named lane, for resources other than droplets. */
  public runOn(lane: string, action: ActionRecord, job: () => Promise<void>): void {
    const { actions, log } = this.parts;
    this.enqueue(lane, async () => {
      await this.pause();
      try {
        await job();
        actions.finish(action, "completed");
      } catch (error) {
        actions.finish(action, "errored");
        log(`${lane.replace("/", " ")}: ${action.type} failed: ${messageOf(error)}`);
      }
    });
  }

  /** Saves changes that were made outside a request. */
  public async save(): Promise<void> {
    try {
      await this.parts.store.flush();
    } catch (error) {
      this.parts.log(`could not save the lab's state: ${messageOf(error)}`);
    }
  }

  private enqueue(lane: string, job: () => Promise<void>): void {
    void this.parts.lanes.run(lane, async () => {
      await job();
      this.parts.store.changed();
      await this.save();
    });
  }

  private onLane<Result>(id: number, job: () => Promise<Result>): Promise<Result> {
    return this.parts.lanes.run(dropletLane(id), job);
  }

  private pause(): Promise<void> {
    const { behaviour } = this.parts;
    return behaviour.pause(behaviour.current.actionMs);
  }

  private spec(droplet: DropletRecord): HostSpec {
    const { store, firewalls, settings } = this.parts;
    return {
      id: droplet.id,
      hostname: droplet.name,
      image: hostImage(store, droplet.image),
      userData: droplet.userData,
      sshKeys: droplet.sshKeys,
      memoryMiB: findSize(droplet.size)?.memory ?? 1024,
      ...networksOf(store, settings, droplet),
      publicIpv6: droplet.features.includes("ipv6")
        ? `${ipv6Of(droplet.publicAddress)}/${IPV6_PREFIX}`
        : undefined,
      volumes: hostVolumes(store, droplet.id),
      firewall: firewalls.take(droplet.id),
    };
  }
}
