/** The cloud firewalls as the API describes them, and the temporary firewalls of `access allow`. */
import type { Api } from "../common/api";
import type { Rule } from "./firewall-rules";

export interface ApiFirewall {
  readonly id: string;
  readonly name: string;
  /** `waiting`, `succeeded` or `failed`. */
  readonly status: string;
  readonly created_at: string;
  readonly tags?: readonly string[] | null;
  readonly droplet_ids?: readonly number[] | null;
  readonly inbound_rules?: readonly ApiRule[] | null;
  readonly outbound_rules?: readonly ApiRule[] | null;
}

interface ApiRule {
  readonly action?: string;
  readonly protocol: string;
  readonly ports?: string;
  readonly sources?: ApiPeers;
  readonly destinations?: ApiPeers;
}

interface ApiPeers {
  readonly addresses?: readonly string[];
  readonly tags?: readonly string[];
  readonly droplet_ids?: readonly number[];
  readonly load_balancer_uids?: readonly string[];
  readonly kubernetes_ids?: readonly string[];
}

export const listFirewalls = (api: Api): Promise<ApiFirewall[]> => api.list("firewalls", "firewalls");

export function rulesOf({ inbound_rules: inbound, outbound_rules: outbound }: ApiFirewall): Rule[] {
  const ruleOf = (
    direction: Rule["direction"],
    { action, protocol, ports }: ApiRule,
    peers: ApiPeers = {},
  ): Rule => ({
    action,
    direction,
    protocol,
    ports,
    addresses: peers.addresses,
    tags: peers.tags,
    droplets: peers.droplet_ids,
    loadBalancers: peers.load_balancer_uids,
    kubernetesClusters: peers.kubernetes_ids,
  });
  return [
    ...(inbound ?? []).map(rule => ruleOf("inbound", rule, rule.sources)),
    ...(outbound ?? []).map(rule => ruleOf("outbound", rule, rule.destinations)),
  ];
}

/** The start of each temporary firewall's name. */
export const accessPrefix = (tag: string): string => `${tag}-access`;

/** Returns whether `access allow` has created a firewall for the cluster with this tag. */
export function isAccessFirewall({ name, tags }: ApiFirewall, tag: string): boolean {
  // LEGACY: up to version 0.7.0, everybody shared one firewall, whose name was only the prefix.
  return name === accessPrefix(tag) || (name.startsWith(`${accessPrefix(tag)}-`) && !!tags?.includes(tag));
}
