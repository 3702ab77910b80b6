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

  public constructor(private readonly idOf: (item: Item) => Id) {}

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

/** A lab's state as it is saved. Besides these fields it has the records of each collection, by the collection's name. */
interface State {
  /** The version of the file's format. The lab refuses any other. */
  readonly version: 1;
  /** The next number that is free as an id. */
  readonly nextId: number;
  readonly [collection: string]: unknown;
}

// DigitalOcean's ids are large, too. Small ids would hide bugs that confuse an id with an index.
const EMPTY: State = { version: 1, nextId: 400_000_001 };

function load(file: string | undefined): State {
  if (file === undefined) return EMPTY;
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return EMPTY;
    throw error;
  }
  const advice = "take the lab down with `npm run lab -- down --name NAME`, and start it again";
  let state: State;
  try {
    state = JSON.parse(text) as State;
  } catch {
    // JSON.parse quotes the text in its message, and the text holds user data.
    throw new Error(`${file} is not a state of the lab, as it is not JSON: ${advice}`);
  }
  // The cast above checks nothing: the file may have another version, or may not be the lab's at all.
  if ((state as { version: unknown } | null)?.version !== 1) {
    throw new Error(`${file} is not a state of this version of the lab: ${advice}`);
  }
  return state;
}

/** All records of one lab. Change a record in place or with `put`, then call {@link Store.changed}. */
export class Store {
  public readonly keys = new Collection<number, KeyRecord>(key => key.id);
  public readonly tags = new Collection<string, TagRecord>(tag => tag.name);
  public readonly vpcs = new Collection<string, VpcRecord>(vpc => vpc.id);
  public readonly droplets = new Collection<number, DropletRecord>(droplet => droplet.id);
  public readonly firewalls = new Collection<string, FirewallRecord>(firewall => firewall.id);
  public readonly reservedIps = new Collection<string, ReservedIpRecord>(reserved => reserved.ip);
  public readonly volumes = new Collection<string, VolumeRecord>(volume => volume.id);
  public readonly volumeSnapshots = new Collection<string, VolumeSnapshotRecord>(snapshot => snapshot.id);
  public readonly natGateways = new Collection<string, NatGatewayRecord>(gateway => gateway.id);
  public readonly projects = new Collection<string, ProjectRecord>(project => project.id);
  public readonly loadBalancers = new Collection<string, LoadBalancerRecord>(balancer => balancer.id);
  public readonly certificates = new Collection<string, CertificateRecord>(certificate => certificate.id);
  public readonly domains = new Collection<string, DomainRecord>(domain => domain.id);
  public readonly snapshots = new Collection<number, SnapshotRecord>(snapshot => snapshot.id);
  public readonly actions = new Collection<number, ActionRecord>(action => action.id);
  public readonly pools = new Collection<string, PoolRecord>(pool => pool.id);
  public readonly seeded = new Collection<string, SeededRecord>(({ kind, key }) => `${kind}/${key}`);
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
    for (const [name, collection] of this.collections())
      for (const item of (state[name] ?? []) as unknown[]) collection.put(item);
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
    // The current write may have begun before the latest change. One more write is then enough for all waiting calls.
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
    const records = this.collections().map(([name, collection]) => [name, collection.all()] as const);
    return { version: 1, nextId: this.nextId, ...Object.fromEntries(records) };
  }

  /** Returns all collections, each with the name of its field. */
  private collections(): [string, Collection<string | number, unknown>][] {
    return Object.entries(this).filter(
      (entry): entry is [string, Collection<string | number, unknown>] => entry[1] instanceof Collection,
    );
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
