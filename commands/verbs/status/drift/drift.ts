/** Finds drift: the differences between the account and Pulumi's state that affect a cluster's safety or service. */
import { isDeepStrictEqual } from "node:util";

import type { Problem } from "../../../../components/common/problem";
import { ApiRefusal } from "../../../common/api";
import type { Cluster } from "../../../pulumi/cluster";
import { componentOf } from "../../../pulumi/current-cluster";
import type { StateResource } from "../../../pulumi/state";
import { compareBalancer } from "./balancer";
import { compareCertificate } from "./certificate";
import type { Comparison, Difference, DriftContext, Path } from "./difference";
import { compareRecord } from "./dns-record";
import { compareClusterFirewall, compareIngressFirewall } from "./firewall";

/** The part of a cluster that a resource belongs to. */
type Part = "firewall" | "ingress";

const FIREWALL = "digitalocean:index/firewall:Firewall";
const DNS_RECORD = "digitalocean:index/dnsRecord:DnsRecord";

/** The comparison of each resource type. The state has the outputs that each comparison declares. */
const COMPARISONS: Readonly<Record<Part, Readonly<Record<string, Comparison<never>>>>> = {
  firewall: { [FIREWALL]: compareClusterFirewall },
  ingress: {
    [FIREWALL]: compareIngressFirewall,
    "digitalocean:index/loadBalancer:LoadBalancer": compareBalancer,
    "digitalocean:index/certificate:Certificate": compareCertificate,
    [DNS_RECORD]: compareRecord,
  },
};

export interface Drift {
  readonly problems: readonly Problem[];
  readonly blocked: readonly Path[];
  /** Why some resources were not compared. */
  readonly unchecked: readonly string[];
}

interface Managed {
  readonly part: Part;
  readonly resource: StateResource;
  readonly compare: Comparison<never>;
}

/**
 * Compares the cluster's firewall and its ingress with the account, all at once.
 *
 * A deployment changes the account before it saves the state. So if a resource differs, this function reads the state
 * again, and reports the resource only if Pulumi has not worked on it in the meantime.
 *
 * @throws CommandFailed if the API does not respond, or refuses the token.
 */
export async function findDrift(
  cluster: Cluster,
  state: readonly StateResource[],
  readStateAgain: () => Promise<readonly StateResource[]>,
  context: DriftContext,
): Promise<Drift> {
  const unchecked = new Set<string>();
  const results = managedResources(cluster, state).map(async managed => {
    try {
      const { id, outputs } = managed.resource;
      const difference = await managed.compare({ ...outputs, id } as never, context);
      return difference ? [{ ...managed, difference }] : [];
    } catch (error) {
      // The token may lack the scope for only this type of resource.
      if (!(error instanceof ApiRefusal) || error.status === 401) throw error;
      unchecked.add(`a part of the ${managed.part} is unchecked: ${error.message}`);
      return [];
    }
  });
  const differing = (await Promise.all(results)).flat();
  const current = differing.length > 0 ? managedResources(cluster, await readStateAgain()) : [];

  const confirmed = new Map<string, Difference & { readonly part: Part }>();
  for (const { part, resource, difference } of differing) {
    const now = current.find(managed => managed.resource.urn === resource.urn)?.resource;
    if (now?.isPending)
      unchecked.add(`the ${part} is unchecked: a deployment is changing the ${part}, or was interrupted`);
    else if (isDeepStrictEqual(now, resource)) confirmed.set(difference.what, { ...difference, part });
  }

  const differences = [...confirmed.values()];
  return {
    problems: differences.map(({ part, what, todo }) => ({ about: part, what, todo })),
    blocked: differences.flatMap(({ blocks }) => blocks),
    unchecked: [...unchecked],
  };
}

/**
 * Returns whether a component is the cluster's `Network`, which creates the firewall, or the cluster's ingress. Returns
 * `undefined` for any other component, such as the ingress of another cluster in the same program.
 */
function partManagedBy(
  { type, parent, outputs }: StateResource,
  cluster: Cluster,
  clusterUrn: string | undefined,
): Part | undefined {
  if (type === "digitalocean-swarm:index:Network" && parent === clusterUrn) return "firewall";

  const { host } = (outputs?.access ?? {}) as { host?: string };
  const isIngress = type === "digitalocean-swarm:index:SwarmIngress" && host === cluster.controlEndpoint;
  return isIngress ? "ingress" : undefined;
}

/** Returns the resources of the cluster's network and ingress that have a comparison. */
function managedResources(cluster: Cluster, state: readonly StateResource[]): Managed[] {
  const component = componentOf(cluster, state);

  const managed = state
    .filter(resource => resource.type.startsWith("digitalocean:") && !resource.delete)
    // After a change to `dns: elsewhere`, the records are the user's.
    .filter(({ type, retainOnDelete }) => !(type === DNS_RECORD && retainOnDelete))
    .flatMap(resource => {
      const parent = state.find(({ urn }) => urn === resource.parent);
      const part = parent && partManagedBy(parent, cluster, component?.urn);
      const compare = part && COMPARISONS[part][resource.type];
      return part && compare ? [{ part, resource, compare }] : [];
    });

  // A refresh removes a deleted firewall from the state, but the cluster's outputs still name that firewall.
  const id = component?.outputs?.firewallId;
  if (typeof id !== "string" || managed.some(({ part }) => part === "firewall")) return managed;
  const resource = { urn: id, type: FIREWALL, id };
  return [{ part: "firewall", resource, compare: compareClusterFirewall }, ...managed];
}
