/**
 * Finds the resources of an account that Pulumi's state lacks, and decides whose they are. `status` and `orphans` both
 * report this list.
 *
 * The cluster's tag alone proves nothing. A user's own droplet needs that tag to reach the nodes, and a user's own
 * firewall or load balancer selects the nodes by that tag.
 */
import type { Problem } from "../../components/common/problem";
import { GOSSIP_PORT } from "../../components/network/ports";
import { RANDOM_SUFFIX } from "../../components/nodes/generated-names";
import type { ListedDroplet } from "../common/api";
import type { EngineNode } from "../inspect/engine-objects";
import { span } from "../inspect/facts";
import type { Cluster } from "../pulumi/cluster";
import { isDeny, type Rule } from "./firewall-rules";
import { type ApiFirewall, isAccessFirewall, rulesOf } from "./firewalls";
import type { Owner } from "./owner";

interface OfCluster {
  readonly id: string;
  readonly name: string;
  /** The tag of the cluster. */
  readonly tag: string;
  /** Whether a deployment that is still running may be creating the resource. */
  readonly mayBeInProgress: boolean;
}

/** A droplet that has the cluster's tag and a node's name. */
export interface LeftoverDroplet extends OfCluster {
  readonly kind: "droplet";
  readonly addresses: readonly string[];
  readonly mayHaveData: boolean;
}

/** A copy of the cluster's firewall. */
export interface LeftoverFirewall extends OfCluster {
  readonly kind: "firewall";
  /** Whether droplets have the tag, and the account has no firewall of the state for that tag. */
  readonly isOnlyProtection: boolean;
}

/** A resource that is certainly the cluster's. */
export type Leftover = LeftoverDroplet | LeftoverFirewall;

/** A resource that may be the cluster's. */
export interface PossibleLeftover {
  readonly kind: "droplet" | "firewall" | "volume" | "load balancer" | "reserved IP";
  readonly id: string;
  readonly name: string;
  readonly reason: string;
}

/** A temporary firewall of `access allow`. */
export interface AccessRule {
  readonly id: string;
  readonly name: string;
  readonly tag: string;
  readonly addresses: readonly string[];
  readonly ageMs: number;
}

export interface Leftovers {
  readonly ours: readonly Leftover[];
  readonly possiblyOurs: readonly PossibleLeftover[];
  readonly accessRules: readonly AccessRule[];
}

export interface ApiVolume {
  readonly id: string;
  readonly name: string;
  readonly droplet_ids: readonly number[] | null;
}

export interface ApiLoadBalancer {
  readonly id: string;
  readonly name: string;
  /** The tag of the droplets that get the requests. */
  readonly tag?: string;
}

export interface ApiReservedIp {
  readonly ip: string;
  readonly droplet: object | null;
  readonly region: { readonly slug: string };
}

/** The resources of an account. The optional lists can only yield resources that are possibly ours. */
export interface Listing {
  readonly droplets: readonly ListedDroplet[];
  readonly firewalls: readonly ApiFirewall[];
  readonly volumes?: readonly ApiVolume[];
  readonly balancers?: readonly ApiLoadBalancer[];
  readonly reservedIps?: readonly ApiReservedIp[];
}

/** The part of a droplet's or volume's name that follows the cluster's name: the pool and the node's number. */
const POOL_AND_NUMBER = /^[a-z\d-]+-\d+-/;
const BY_NAME = "its name fits the cluster";
/** The provider waits at most this long for a new resource. */
const LONGEST_CREATION_MS = 3_600_000;

export function findLeftovers(owner: Owner, listing: Listing): Leftovers {
  const isUnknown = ({ id }: { readonly id: string }) => !owner.ids.has(id);
  const otherTags = listing.droplets.flatMap(clusterTagsOf).filter(tag => !owner.tags.includes(tag));

  // A droplet has the status `archive` while it is being deleted.
  const droplets = listing.droplets
    .filter(droplet => isUnknown(droplet) && droplet.status !== "archive")
    .flatMap(droplet => judgeDroplet(droplet, owner, otherTags) ?? []);
  const firewalls = listing.firewalls
    .filter(isUnknown)
    .flatMap(firewall => judgeFirewall(firewall, owner, listing) ?? []);
  const ourDropletIds = new Set([...owner.ids, ...droplets.map(({ id }) => id)]);
  const judged = [
    ...droplets,
    ...firewalls,
    ...(listing.volumes ?? [])
      .filter(isUnknown)
      .flatMap(volume => judgeVolume(volume, owner, ourDropletIds) ?? []),
    ...(listing.balancers ?? [])
      .filter(isUnknown)
      .flatMap(balancer => judgeBalancer(balancer, owner, otherTags) ?? []),
    ...(listing.reservedIps ?? []).flatMap(reservedIp => judgeReservedIp(reservedIp, owner) ?? []),
  ];

  return {
    ours: judged.filter(found => "tag" in found),
    possiblyOurs: judged.filter(found => "reason" in found),
    accessRules: owner.tags.flatMap(tag => accessRulesOf(tag, listing.firewalls)),
  };
}

/** @param otherTags - The tags of the account's other clusters. */
function judgeDroplet(
  { id, name, tags, addresses, volumeIds, createdAt }: ListedDroplet,
  owner: Owner,
  otherTags: readonly string[],
): LeftoverDroplet | PossibleLeftover | undefined {
  const droplet = { kind: "droplet", id, name } as const;
  const tag = owner.tags.find(clusterTag => tags.includes(clusterTag));
  const hasName = isNamedLikeNode(name, owner);
  if (tag === undefined) {
    const isOfOtherCluster = tags.some(dropletTag => otherTags.includes(dropletTag));
    return hasName && !isOfOtherCluster ? { ...droplet, reason: BY_NAME } : undefined;
  }
  if (!hasName) return { ...droplet, reason: "it has the cluster's tag, but not a node's name" };

  // A droplet that never was in the state never ran a task. A repeated request leaves such a droplet with a node's exact name.
  const wasNeverInState =
    owner.dropletNames.includes(name) || owner.creations.some(creation => creation.name === name);
  return {
    ...droplet,
    tag,
    addresses,
    mayHaveData: volumeIds.length > 0 || !wasNeverInState,
    mayBeInProgress: mayBeInProgress(name, createdAt, owner),
  };
}

function judgeFirewall(
  firewall: ApiFirewall,
  owner: Owner,
  { droplets, firewalls }: Listing,
): LeftoverFirewall | PossibleLeftover | undefined {
  const { id, name } = firewall;
  const tag = owner.tags.find(clusterTag => firewall.tags?.includes(clusterTag));
  if (tag === undefined || isAccessFirewall(firewall, tag)) return undefined;

  const hasName = isNamedAfter(name, owner.clusterNames);
  if (hasName && connectsNodes(firewall, tag)) {
    const isReplaced = firewalls.some(other => owner.ids.has(other.id) && connectsNodes(other, tag));
    return {
      kind: "firewall",
      id,
      name,
      tag,
      isOnlyProtection: !isReplaced && droplets.some(({ tags }) => tags.includes(tag)),
      mayBeInProgress: mayBeInProgress(name, firewall.created_at, owner),
    };
  }
  return hasName || isNamedAfter(name, owner.ingressNames ?? [])
    ? { kind: "firewall", id, name, reason: `${BY_NAME}, and it applies to the cluster's droplets` }
    : undefined;
}

/** Returns whether a firewall has the rule for Docker's gossip between the nodes, which only a cluster's firewall needs. */
function connectsNodes(firewall: ApiFirewall, tag: string): boolean {
  const isForGossip = (rule: Rule) =>
    rule.direction === "inbound" && !isDeny(rule) && rule.ports === String(GOSSIP_PORT);
  return (
    !!firewall.tags?.includes(tag) &&
    rulesOf(firewall).some(rule => isForGossip(rule) && rule.tags?.includes(tag))
  );
}

/** Volumes have no tag, so a volume is never certainly ours. */
function judgeVolume(
  { id, name, droplet_ids: dropletIds }: ApiVolume,
  owner: Owner,
  ourDropletIds: ReadonlySet<string>,
): PossibleLeftover | undefined {
  const isAttachedElsewhere = dropletIds?.some(dropletId => !ourDropletIds.has(String(dropletId)));
  return isNamedLikeNode(name, owner) && !isAttachedElsewhere
    ? { kind: "volume", id, name, reason: BY_NAME }
    : undefined;
}

/** Another Pulumi stack can give the cluster a load balancer with any name, so a load balancer is never certainly ours. */
function judgeBalancer(
  { id, name, tag = "" }: ApiLoadBalancer,
  owner: Owner,
  otherTags: readonly string[],
): PossibleLeftover | undefined {
  const balancer = { kind: "load balancer", id, name } as const;
  if (owner.tags.includes(tag)) return { ...balancer, reason: "it sends requests to the cluster's droplets" };
  return isNamedAfter(name, owner.ingressNames) && !otherTags.includes(tag)
    ? { ...balancer, reason: BY_NAME }
    : undefined;
}

function judgeReservedIp({ ip, droplet, region }: ApiReservedIp, owner: Owner): PossibleLeftover | undefined {
  const isInOurRegion = owner.regions?.includes(region.slug) ?? true;
  return !droplet && !owner.ids.has(ip) && isInOurRegion
    ? { kind: "reserved IP", id: ip, name: ip, reason: `it is unassigned in ${region.slug}` }
    : undefined;
}

/** Pulumi keeps the creations of a killed deployment in the state, so an old or repeated creation does not count. */
function mayBeInProgress(name: string, createdAt: string, { creations }: Owner): boolean {
  const time = Date.parse(createdAt);
  const isRepeated = (savedAt = "") => Date.parse(savedAt) > time;
  return (
    Date.now() - time < LONGEST_CREATION_MS &&
    creations.some(creation => creation.name === name && !isRepeated(creation.savedCreatedAt))
  );
}

function accessRulesOf(tag: string, firewalls: readonly ApiFirewall[]): AccessRule[] {
  return firewalls
    .filter(firewall => isAccessFirewall(firewall, tag))
    .map(firewall => ({
      id: firewall.id,
      name: firewall.name,
      tag,
      addresses: rulesOf(firewall)
        .filter(rule => rule.direction === "inbound" && !isDeny(rule))
        .flatMap(({ addresses }) => addresses ?? []),
      ageMs: Date.now() - Date.parse(firewall.created_at),
    }))
    .filter(({ addresses }) => addresses.length > 0);
}

/** The age is that of the firewall. The owner's next `access allow` only replaces the address. */
export function accessNote({ name, addresses, ageMs }: AccessRule): Problem {
  return {
    about: "firewall",
    what: `SSH is open to ${addresses.join(", ")} through the firewall ${name}, which \`access allow\` created ${span(ageMs)} ago`,
    todo: "To close all temporary access, run `digitalocean-swarm access revoke`",
  };
}

/**
 * Returns the node with which a leftover droplet is in the swarm.
 * @param listed - The nodes that the managers list.
 */
export function swarmNodeOf(
  { id, name, addresses }: LeftoverDroplet,
  { nodes }: Cluster,
  listed: readonly EngineNode[],
): EngineNode | undefined {
  return listed.find(({ ID, Description, Status }) => {
    // The droplet of a declared node may have the same name as the leftover.
    const dropletId = nodes.find(({ nodeId }) => nodeId === ID)?.dropletId;
    if (dropletId !== undefined) return dropletId === id;
    return Description.Hostname === name || addresses.includes(Status.Addr ?? "");
  });
}

/** Returns the droplet's tags that look like the tag of the cluster that the droplet is named after. */
function clusterTagsOf({ name, tags }: ListedDroplet): string[] {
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

/** Returns whether Pulumi could have made this name from a resource's name. Without `resourceNames`, any name fits. */
function isNamedAfter(name: string, resourceNames: readonly string[] | undefined): boolean {
  return RANDOM_SUFFIX.test(name) && (resourceNames?.includes(name.replace(RANDOM_SUFFIX, "")) ?? true);
}
