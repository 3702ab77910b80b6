/** Compares an account's billed resources with a Pulumi stack's state, and decides whose the unknown resources are. */
import type { AccountDroplet } from "../../../components/account/checks";
import type { Api } from "../../common/api";
import { CommandFailed } from "../../common/process";
import type { Owner } from "./owner";

export type Kind = "droplet" | "volume" | "load balancer" | "reserved IP";

/** A billed resource that is not in the stack's state. */
export interface Orphan {
  readonly kind: Kind;
  readonly id: number | string;
  readonly name: string;
}

export interface Search {
  /** Whether the state has a cluster's tag. Without a tag, nothing is certainly ours. */
  readonly hasTag: boolean;
  /** The orphans that the cluster's random tag proves to be the cluster's. */
  readonly ours: readonly (Orphan & { readonly tag: string })[];
  readonly possiblyOurs: readonly (Orphan & { readonly reason: string })[];
  /** For each list that could not be read, the reason. */
  readonly unchecked: readonly string[];
}

interface Volume {
  readonly id: string;
  readonly name: string;
  readonly droplet_ids: readonly number[] | null;
}

interface LoadBalancer {
  readonly id: string;
  readonly name: string;
  /** The tag of the droplets that get the requests. */
  readonly tag?: string;
}

interface ReservedIp {
  readonly ip: string;
  readonly droplet: object | null;
  readonly region: { readonly slug: string };
}

/** Pulumi appends a hyphen and seven random hex digits to the name of each resource. */
const RANDOM_SUFFIX = /-[\da-f]{7}$/;
/** The part of a droplet's or volume's name that follows the cluster's name: the pool and the node's number. */
const POOL_AND_NUMBER = /^[a-z\d-]+-\d+-/;
const BY_NAME = "its name fits the cluster";

/** Searches the account for resources that a stack's clusters may have left behind. */
export async function findOrphans(api: Api, owner: Owner): Promise<Search> {
  const unchecked: string[] = [];
  // A token needs the scopes for volumes and load balancers only if its cluster has such resources.
  const list = <T>(path: string) =>
    api.list<T>(path, path).catch((error: unknown) => {
      if (!(error instanceof CommandFailed)) throw error;
      unchecked.push(error.message);
      return [];
    });
  const droplets = await api.droplets();
  const volumes = await list<Volume>("volumes");
  const balancers = await list<LoadBalancer>("load_balancers");
  const addresses = await list<ReservedIp>("reserved_ips");

  const ours: Search["ours"][number][] = [];
  const possiblyOurs: Search["possiblyOurs"][number][] = [];
  const isUnknown = ({ id }: { readonly id: string }) => !owner.ids.has(id);
  const otherTags = droplets.flatMap(clusterTagsOf).filter(tag => !owner.tags.includes(tag));

  for (const { id, name, tags } of droplets.filter(isUnknown)) {
    const droplet = { kind: "droplet", id: Number(id), name } as const;
    const tag = owner.tags.find(clusterTag => tags.includes(clusterTag));
    if (tag) ours.push({ ...droplet, tag });
    else if (isNamedLikeNode(name, owner) && !tags.some(dropletTag => otherTags.includes(dropletTag)))
      possiblyOurs.push({ ...droplet, reason: BY_NAME });
  }

  // Volumes have no tag, so a volume is never certainly ours.
  const orphanedDroplets = [...ours, ...possiblyOurs].map(({ id }) => id);
  const isOurDroplet = (id: number) => owner.ids.has(String(id)) || orphanedDroplets.includes(id);
  for (const { id, name, droplet_ids: dropletIds } of volumes.filter(isUnknown))
    if (isNamedLikeNode(name, owner) && (dropletIds ?? []).every(isOurDroplet))
      possiblyOurs.push({ kind: "volume", id, name, reason: BY_NAME });

  // The tag alone proves nothing here, because a user's own load balancer selects the cluster's droplets by that tag too.
  for (const { id, name, tag = "" } of balancers.filter(isUnknown)) {
    const balancer = { kind: "load balancer", id, name } as const;
    const hasName = isNamedLikeIngress(name, owner);
    if (!owner.tags.includes(tag)) {
      if (hasName && !otherTags.includes(tag)) possiblyOurs.push({ ...balancer, reason: BY_NAME });
    } else if (hasName && owner.ingressesInState.length > 0) ours.push({ ...balancer, tag });
    else possiblyOurs.push({ ...balancer, reason: "it sends requests to the cluster's droplets" });
  }

  for (const { ip, droplet, region } of addresses)
    if (!droplet && isUnknown({ id: ip }) && (owner.regions?.includes(region.slug) ?? true))
      possiblyOurs.push({
        kind: "reserved IP",
        id: ip,
        name: ip,
        reason: `it is unassigned in ${region.slug}`,
      });

  return { hasTag: owner.tags.length > 0, ours, possiblyOurs, unchecked };
}

/** Returns the droplet's tags that look like the tag of the cluster that the droplet is named after. */
function clusterTagsOf({ name, tags }: AccountDroplet): string[] {
  return tags.filter(tag => RANDOM_SUFFIX.test(tag) && name.startsWith(tag.replace(RANDOM_SUFFIX, "-")));
}

/** Returns whether one of the owner's clusters could have given this name to a droplet or a volume. */
function isNamedLikeNode(name: string, { clusterNames }: Owner): boolean {
  const prefixes = clusterNames?.map(cluster => `${cluster}-`) ?? [""];
  return (
    RANDOM_SUFFIX.test(name) &&
    prefixes.some(prefix => name.startsWith(prefix) && POOL_AND_NUMBER.test(name.slice(prefix.length)))
  );
}

function isNamedLikeIngress(name: string, { ingressNames }: Owner): boolean {
  return RANDOM_SUFFIX.test(name) && (ingressNames?.includes(name.replace(RANDOM_SUFFIX, "")) ?? true);
}
