/** Remembers the seeded things, finds out which of them were changed, and restores them. `seed.ts` creates them. */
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

/** The properties that all seedable records share. */
interface Thing {
  readonly name: string;
  readonly isDefault?: boolean;
}

function things(store: Store, kind: SeededKind): Collection<string | number, Thing> {
  return store[kind] as unknown as Collection<string | number, Thing>;
}

/** Notes that a thing was seeded, with its current properties. */
export function remember(store: Store, kind: SeededKind, key: string | number): void {
  const before = look(store, kind, key);
  if (before === undefined) throw new Error(`there is no ${NAMES[kind]} ${key}`);
  store.seeded.put({ kind, key, before });
}

/** Returns whether a thing was seeded. */
export function isSeeded(store: Store, kind: SeededKind, key: string | number): boolean {
  return store.seeded.get(`${kind}/${key}`) !== undefined;
}

/** Returns a line for each seeded thing that is gone or changed. */
export function touched(store: Store): string[] {
  return store.seeded.all().flatMap(({ kind, key, before }) => {
    const what = `${NAMES[kind]} ${before.name}`;
    const now = look(store, kind, key);
    if (now === undefined) return [`${what} is gone`];
    const fields = Object.keys({ ...before, ...now });
    const changed = fields.filter(field => !isDeepStrictEqual(now[field], before[field]));
    return changed.length > 0 ? [`${what} is changed: ${changed.join(", ")}`] : [];
  });
}

/** Restores all seeded things to the state in which they were seeded. */
export async function restore({ store, hosts }: Context): Promise<void> {
  for (const { kind, key, before } of store.seeded.all()) {
    // Only `before` has `appliedFirewalls`; a droplet's record does not.
    things(store, kind).put({ ...copyOf(before), ...{ appliedFirewalls: undefined } });
    const vpc = kind === "vpcs" ? store.vpcs.get(String(key)) : undefined;
    if (vpc !== undefined) await hosts.createNetwork({ id: vpc.id, range: vpc.range });
  }
}

/**
 * Resets the account to a new one, without even a default VPC. Snapshots and NAT gateways are neither checked nor removed.
 * @throws 409 if the account has any other resource that was not seeded, except default VPCs and the default project.
 */
export async function emptyAccount({ store, hosts, addresses }: Context): Promise<void> {
  const left = [
    ...KINDS.flatMap(kind =>
      things(store, kind)
        .entries()
        .filter(([key, thing]) => !isSeeded(store, kind, key) && thing.isDefault !== true)
        .map(([, { name }]) => `${NAMES[kind]} ${name}`),
    ),
    ...store.reservedIps.all().map(({ ip }) => `reserved IP ${ip}`),
    ...store.volumes.all().map(({ name }) => `volume ${name}`),
    ...store.certificates.all().map(({ name }) => `certificate ${name}`),
    ...store.domains.all().map(({ id }) => `domain ${id}`),
    ...store.projects.all().flatMap(({ name, isDefault }) => (isDefault ? [] : [`project ${name}`])),
  ];
  if (left.length > 0) throw new ApiError(409, `the account still has: ${left.join(", ")}`);
  for (const { id, range } of store.vpcs.all()) {
    await hosts.removeNetwork({ id, range });
    addresses.forget(id);
  }
  for (const kind of [...KINDS, "projects", "seeded"] as const) store[kind].clear();
  ensureFirstProject(store);
}

/**
 * Returns the current properties of a thing. For a droplet they include the names of the firewalls that apply to it, because
 * adding a tag to a firewall can affect the droplet without changing its record.
 */
function look(store: Store, kind: SeededKind, key: string | number): SeededRecord["before"] | undefined {
  const thing = things(store, kind).get(key);
  if (thing === undefined) return undefined;
  // A VPC does not count as changed because a droplet was in it for a while.
  const record = { ...copyOf(thing), memberLeftAt: undefined };
  if (kind !== "droplets") return record;
  const applied = store.firewalls.all().filter(firewall => applies(firewall, thing as DropletRecord));
  return { ...record, appliedFirewalls: applied.map(({ name }) => name) };
}

/** Returns a copy as it would be after a restart, when the state was written and read again. */
function copyOf<Item>(item: Item): Item {
  return JSON.parse(JSON.stringify(item)) as Item;
}
