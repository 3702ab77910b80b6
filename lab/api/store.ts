/**
 * The lab's records, kept in memory and saved as one JSON file. The whole file is written under a temporary name and then
 * renamed, so that a crash leaves either the old state or the new one. Only its owner can read the file, because it holds user
 * data.
 */
import { readFileSync } from "node:fs";
import { rename, rm, writeFile } from "node:fs/promises";

import type { CertificateRecord, LoadBalancerRecord } from "./balancers/record";
import type { DomainRecord } from "./domains/record";
import type {
  ActionRecord,
  DropletRecord,
  FirewallRecord,
  KeyRecord,
  NatGatewayRecord,
  PoolRecord,
  ProjectRecord,
  ReservedIpRecord,
  SeededRecord,
  SnapshotRecord,
  State,
  TagRecord,
  VolumeRecord,
  VolumeSnapshotRecord,
  VpcRecord,
} from "./records";

/** The number of actions that are kept. The oldest finished ones are forgotten first, so that the file stays small. */
const ACTIONS_KEPT = 2000;

/** The records of one kind by id, in the order in which they were added. */
export class Collection<Id extends string | number, Item> {
  private readonly items = new Map<Id, Item>();

  public constructor(
    private readonly idOf: (item: Item) => Id,
    items: readonly Item[],
  ) {
    for (const item of items) this.put(item);
  }

  public get size(): number {
    return this.items.size;
  }

  public get(id: Id): Item | undefined {
    return this.items.get(id);
  }

  public put(item: Item): void {
    this.items.set(this.idOf(item), item);
  }

  public delete(id: Id): boolean {
    return this.items.delete(id);
  }

  public clear(): void {
    this.items.clear();
  }

  public all(): Item[] {
    return [...this.items.values()];
  }

  /** Returns all records, each with its id. */
  public entries(): [Id, Item][] {
    return [...this.items];
  }
}

function emptyState(): State {
  return {
    version: 1,
    // DigitalOcean's ids are large, too. Small ids would hide bugs that confuse an id with an index.
    nextId: 400_000_001,
    keys: [],
    tags: [],
    vpcs: [],
    droplets: [],
    firewalls: [],
    reservedIps: [],
    volumes: [],
    volumeSnapshots: [],
    natGateways: [],
    projects: [],
    loadBalancers: [],
    certificates: [],
    domains: [],
    snapshots: [],
    actions: [],
    pools: [],
    seeded: [],
  };
}

function load(file: string | undefined): State {
  if (file === undefined) return emptyState();
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return emptyState();
    throw error;
  }
  let state: State;
  try {
    state = JSON.parse(text) as State;
  } catch {
    // JSON.parse quotes the text in its message, and the text holds user data.
    throw new Error(`${file} is not a state of the lab: it is not JSON`);
  }
  // The cast above checks nothing: the file may have another version, or may not be the lab's at all.
  if ((state as { version: unknown } | null)?.version !== 1) {
    throw new Error(`${file} is not a state of this version of the lab`);
  }
  return { ...emptyState(), ...state };
}

/** All records of one lab. Change a record in place or with `put`, then call {@link Store.changed}. */
export class Store {
  public readonly keys: Collection<number, KeyRecord>;
  public readonly tags: Collection<string, TagRecord>;
  public readonly vpcs: Collection<string, VpcRecord>;
  public readonly droplets: Collection<number, DropletRecord>;
  public readonly firewalls: Collection<string, FirewallRecord>;
  public readonly reservedIps: Collection<string, ReservedIpRecord>;
  public readonly volumes: Collection<string, VolumeRecord>;
  public readonly volumeSnapshots: Collection<string, VolumeSnapshotRecord>;
  public readonly natGateways: Collection<string, NatGatewayRecord>;
  public readonly projects: Collection<string, ProjectRecord>;
  public readonly loadBalancers: Collection<string, LoadBalancerRecord>;
  public readonly certificates: Collection<string, CertificateRecord>;
  public readonly domains: Collection<string, DomainRecord>;
  public readonly snapshots: Collection<number, SnapshotRecord>;
  public readonly actions: Collection<number, ActionRecord>;
  public readonly pools: Collection<string, PoolRecord>;
  public readonly seeded: Collection<string, SeededRecord>;
  private nextId: number;
  private dirty = false;
  private writing: Promise<void> | undefined;

  /**
   * @param file - The file for the state; without it nothing is saved. If the file does not exist, the lab starts empty.
   * @throws If the file cannot be read, or does not hold a state of this version.
   */
  public constructor(private readonly file?: string) {
    const state = load(file);
    this.nextId = state.nextId;
    this.keys = new Collection(key => key.id, state.keys);
    this.tags = new Collection(tag => tag.name, state.tags);
    this.vpcs = new Collection(vpc => vpc.id, state.vpcs);
    this.droplets = new Collection(droplet => droplet.id, state.droplets);
    this.firewalls = new Collection(firewall => firewall.id, state.firewalls);
    this.reservedIps = new Collection(reserved => reserved.ip, state.reservedIps);
    this.volumes = new Collection(volume => volume.id, state.volumes);
    this.volumeSnapshots = new Collection(snapshot => snapshot.id, state.volumeSnapshots);
    this.natGateways = new Collection(gateway => gateway.id, state.natGateways);
    this.projects = new Collection(project => project.id, state.projects);
    this.loadBalancers = new Collection(balancer => balancer.id, state.loadBalancers);
    this.certificates = new Collection(certificate => certificate.id, state.certificates);
    this.domains = new Collection(domain => domain.id, state.domains);
    this.snapshots = new Collection(snapshot => snapshot.id, state.snapshots);
    this.actions = new Collection(action => action.id, state.actions);
    this.pools = new Collection(pool => pool.id, state.pools);
    this.seeded = new Collection(({ kind, key }) => `${kind}/${key}`, state.seeded);
  }

  /** Returns a number that no resource or action of this lab has had as its id. */
  public newId(): number {
    this.changed();
    return this.nextId++;
  }

  /** Notes that records changed; {@link Store.flush} writes them. */
  public changed(): void {
    this.dirty = true;
  }

  /**
   * Resolves when all changes noted so far are on disk. Calls that overlap share a write.
   * @throws If the file cannot be written. The changes stay noted, and the next call tries again.
   */
  public async flush(): Promise<void> {
    // The current write may have begun before the latest change. Then one more is enough, whichever call starts it.
    if (this.writing !== undefined) await this.writing;
    if (!this.dirty) return;
    this.writing ??= this.write().finally(() => (this.writing = undefined));
    await this.writing;
  }

  private async write(): Promise<void> {
    this.dirty = false;
    this.forgetOldActions();
    if (this.file === undefined) return;
    const temporary = `${this.file}.${process.pid}.tmp`;
    try {
      // A file that a crash left behind could have another mode, and writeFile would keep that.
      await rm(temporary, { force: true });
      await writeFile(temporary, JSON.stringify(this.state()), { mode: 0o600 });
      await rename(temporary, this.file);
    } catch (error) {
      this.dirty = true;
      throw error;
    }
  }

  private state(): State {
    return {
      version: 1,
      nextId: this.nextId,
      keys: this.keys.all(),
      tags: this.tags.all(),
      vpcs: this.vpcs.all(),
      droplets: this.droplets.all(),
      firewalls: this.firewalls.all(),
      reservedIps: this.reservedIps.all(),
      volumes: this.volumes.all(),
      volumeSnapshots: this.volumeSnapshots.all(),
      natGateways: this.natGateways.all(),
      projects: this.projects.all(),
      loadBalancers: this.loadBalancers.all(),
      certificates: this.certificates.all(),
      domains: this.domains.all(),
      snapshots: this.snapshots.all(),
      actions: this.actions.all(),
      pools: this.pools.all(),
      seeded: this.seeded.all(),
    };
  }

  private forgetOldActions(): void {
    let surplus = this.actions.size - ACTIONS_KEPT;
    if (surplus <= 0) return;
    for (const action of this.actions.all()) {
      if (surplus <= 0) return;
      if (action.status === "in-progress") continue;
      this.actions.delete(action.id);
      surplus--;
    }
  }
}
