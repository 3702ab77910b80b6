/** Tracks the resources that `seed.ts` creates to simulate another user: detects changes to them, and restores them. */
import { isDeepStrictEqual } from "node:util";

import type { Context } from "./context";
import { ApiError } from "./errors";
import { applies } from "./firewall-rules";
import { ensureFirstProject } from "./projects";
import type { DropletRecord, SeededKind, SeededRecord } from "./records";
import type { Collection, Store } from "./store";

const NAMES: Readonly<Record<SeededKind, string>> = {
  keys: "SSH key",
  tags: "tag",
  vpcs: "VPC",
  droplets: "droplet",
  loadBalancers: "load balancer",
  firewalls: "firewall",
};
const KINDS = Object.keys(NAMES) as SeededKind[];

/** The properties that all kinds of seeded resources share. */
interface Seedable {
  readonly name: string;
  readonly isDefault?: boolean;
}

function collectionOf(store: Store, kind: SeededKind): Collection<string | number, Seedable> {
  return store[kind] as unknown as Collection<string | number, Seedable>;
}

/** Marks a resource as seeded, and saves its current properties so that later changes can be detected. */
export function remember(store: Store, kind: SeededKind, key: string | number): void {
  const before = propertiesOf(store, kind, key);
  if (before === undefined) throw new Error(`there is no ${NAMES[kind]} ${key}`);
  store.seeded.put({ kind, key, before });
}

/** Returns whether a resource was created by seeding, to simulate another user of the account. */
export function isSeeded(store: Store, kind: SeededKind, key: string | number): boolean {
  return store.seeded.get(`${kind}/${key}`) !== undefined;
}

/** Returns one line of text for each seeded resource that was deleted or changed. */
export function touched(store: Store): string[] {
  return store.seeded.all().flatMap(({ kind, key, before }) => {
    const what = `${NAMES[kind]} ${before.name}`;
    const current = propertiesOf(store, kind, key);
    if (current === undefined) return [`${what} was deleted`];
    const fields = Object.keys({ ...before, ...current });
    const changed = fields.filter(field => !isDeepStrictEqual(current[field], before[field]));
    return changed.length > 0 ? [`${what} was changed: ${changed.join(", ")}`] : [];
  });
}

/** Restores all seeded resources to their original state. */
export async function restore({ store, hosts }: Context): Promise<void> {
  for (const { kind, key, before } of store.seeded.all()) {
    // Drop `appliedFirewalls`, which is saved only to detect changes and is not a field of a droplet's record.
    collectionOf(store, kind).put({ ...copyOf(before), ...{ appliedFirewalls: undefined } });
    const vpc = kind === "vpcs" ? store.vpcs.get(String(key)) : undefined;
    if (vpc !== undefined) await hosts.createNetwork({ id: vpc.id, range: vpc.range });
  }
}

/**
 * Resets the account to the state of a new account, which has no VPC at all. Snapshots and NAT gateways are ignored.
 * @throws 409 if the account contains anything other than seeded resources, default VPCs and the default project.
 */
export async function emptyAccount({ store, hosts, addresses }: Context): Promise<void> {
  const left = [
    ...KINDS.flatMap(kind =>
      collectionOf(store, kind)
        .entries()
        .filter(([key, resource]) => !isSeeded(store, kind, key) && resource.isDefault !== true)
        .map(([, { name }]) => `${NAMES[kind]} ${name}`),
    ),
    ...store.reservedIps.all().map(({ ip }) => `reserved IP ${ip}`),
    ...store.volumes.all().map(({ name }) => `volume ${name}`),
    ...store.certificates.all().map(({ name }) => `certificate ${name}`),
    ...store.domains.all().map(({ id }) => `domain ${id}`),
    ...store.projects.all().flatMap(({ name, isDefault }) => (isDefault ? [] : [`project ${name}`])),
  ];
  if (left.length > 0)
    throw new ApiError(409, `cannot reset the account, because it still has: ${left.join(", ")}`);
  for (const { id, range } of store.vpcs.all()) {
    await hosts.removeNetwork({ id, range });
    addresses.forget(id);
  }
  for (const kind of [...KINDS, "projects", "seeded"] as const) store[kind].clear();
  ensureFirstProject(store);
}

/**
 * Returns a resource's current properties. For a droplet, they include the names of the firewalls that apply to it, because
 * adding a tag to a firewall can affect the droplet without changing its record.
 */
function propertiesOf(
  store: Store,
  kind: SeededKind,
  key: string | number,
): SeededRecord["before"] | undefined {
  const resource = collectionOf(store, kind).get(key);
  if (resource === undefined) return undefined;
  // Ignore `memberLeftAt`: creating and deleting a droplet in a VPC does not count as a change to the VPC.
  const record = { ...copyOf(resource), memberLeftAt: undefined };
  if (kind !== "droplets") return record;
  const applied = store.firewalls.all().filter(firewall => applies(firewall, resource as DropletRecord));
  return { ...record, appliedFirewalls: applied.map(({ name }) => name) };
}

/**
 * Returns a deep copy made through JSON, so that it equals what the server would load from the state file after a restart.
 */
function copyOf<Item>(item: Item): Item {
  return JSON.parse(JSON.stringify(item)) as Item;
}
