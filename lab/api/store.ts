/**
 * The lab's records, held in memory and saved as one JSON file. The file is written under a temporary name and then renamed,
 * so that a crash leaves either the old state or the new one. Only its owner can read the file, because it contains the
 * droplets' cloud-init user data.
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

/** The maximum number of stored actions. The oldest finished actions are dropped, so that the state file stays small. */
const ACTIONS_KEPT = 2000;

/** The stored resources of one type, such as droplets, indexed by id and kept in insertion order. */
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

/** The content of the state file. Besides these fields, it has one array of records for each collection. */
interface State {
  /** The version of the file format. The lab refuses to load any other version. */
  readonly version: 1;
  /** The next unused numeric id. */
  readonly nextId: number;
  readonly [collection: string]: unknown;
}

// Ids start at a large number, like DigitalOcean's. Small ids would hide bugs that confuse an id with an index.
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
    // The error from JSON.parse is dropped, because it quotes the file, whose user data may contain secrets.
    throw new Error(`the lab's state file ${file} is not valid JSON: ${advice}`);
  }
  // The type cast does not validate anything: the file may have another format version, or not be a state file at all.
  if ((state as { version: unknown } | null)?.version !== 1) {
    throw new Error(`${file} is not a state file for this version of the lab: ${advice}`);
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
   * @param file - The state file; without it nothing is saved. If the file does not exist, the lab starts empty.
   * @throws If the file cannot be read, or has another format version.
   */
  public constructor(private readonly file?: string) {
    const state = load(file);
    this.nextId = state.nextId;
    for (const [name, collection] of this.collections())
      for (const item of (state[name] ?? []) as unknown[]) collection.put(item);
  }

  /** Returns a new id, unique among all resources and actions that this lab has ever had. */
  public newId(): number {
    this.changed();
    return this.nextId++;
  }

  /** Marks the records as changed, so that the next {@link Store.flush} saves them. */
  public changed(): void {
    this.dirty = true;
  }

  /**
   * Resolves when all changes made so far are on disk. Concurrent calls share one write.
   * @throws If the file cannot be written. The next call then tries again.
   */
  public async flush(): Promise<void> {
    // A write in progress may lack the latest change. Wait for it to finish, and then write again if anything is unsaved.
    // All callers that were waiting share that second write.
    if (this.writing !== undefined) await this.writing;
    if (this.dirty) this.writing ??= this.write().finally(() => (this.writing = undefined));
    await this.writing;
  }

  private async write(): Promise<void> {
    this.dirty = false;
    this.forgetOldActions();
    if (this.file === undefined) return;
    const temporary = `${this.file}.${process.pid}.tmp`;
    try {
      // Remove any temporary file left by a crash, because writeFile would keep that file's permissions.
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

  /** Returns the store's collections as pairs of property name and collection, such as `["droplets", this.droplets]`. */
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
