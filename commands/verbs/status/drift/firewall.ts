/** Compares a firewall's rules, and the droplets that it applies to. */
import type { types } from "@pulumi/digitalocean";

import { changed, changesBetween, type Comparison, deleted, REFRESH } from "./difference";
import { type Rule, rulesBeyond } from "./firewall-rules";

interface SavedFirewall {
  readonly id: string;
  readonly name: string;
  readonly tags?: readonly string[] | null;
  readonly dropletIds?: readonly number[] | null;
  readonly inboundRules?: readonly types.output.FirewallInboundRule[] | null;
  readonly outboundRules?: readonly types.output.FirewallOutboundRule[] | null;
}

interface ApiRule {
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

interface ApiFirewall {
  readonly tags?: readonly string[] | null;
  readonly droplet_ids?: readonly number[] | null;
  readonly inbound_rules?: readonly ApiRule[] | null;
  readonly outbound_rules?: readonly ApiRule[] | null;
}

const UNDO = `${REFRESH}, which undoes these changes. To keep a rule, first add the rule to \`firewall\` in the configuration`;

/** Compares the firewall that protects the cluster's droplets. */
export const compareClusterFirewall: Comparison<SavedFirewall> = async (saved, { api, deletedDroplets }) => {
  const actual = await api.find<ApiFirewall>(`firewalls/${saved.id}`, "firewall");
  const lostTag = saved.tags?.find(tag => !actual?.tags?.includes(tag));
  if (actual && lostTag === undefined) return differenceOf(saved, actual, deletedDroplets);

  const what = actual ? `no longer applies to the tag ${lostTag}` : "was deleted";
  return {
    what: `the firewall ${what}, so all ports of the nodes are open, unless another firewall now blocks them`,
    todo: REFRESH,
    blocksTraffic: true,
  };
};

/** Compares the firewall that opens the proxy's ports. */
export const compareIngressFirewall: Comparison<SavedFirewall> = async (saved, { api, deletedDroplets }) => {
  const actual = await api.find<ApiFirewall>(`firewalls/${saved.id}`, "firewall");
  return actual ? differenceOf(saved, actual, deletedDroplets) : deleted(`the firewall ${saved.name}`);
};

function differenceOf(saved: SavedFirewall, actual: ApiFirewall, deletedDroplets: readonly string[]) {
  // A deleted droplet leaves its firewalls, and is reported separately.
  const targetsOf = (tags?: readonly string[] | null, droplets?: readonly number[] | null) => [
    ...(tags ?? []).map(tag => `the target tag ${tag}`),
    ...(droplets ?? [])
      .filter(id => !deletedDroplets.includes(String(id)))
      .map(id => `the target droplet ${id}`),
  ];
  const targets = changesBetween(
    targetsOf(saved.tags, saved.dropletIds),
    targetsOf(actual.tags, actual.droplet_ids),
  );

  const savedRules = rulesInState(saved);
  const actualRules = rulesInAccount(actual);
  const missing = [...targets.missing, ...rulesBeyond(savedRules, actualRules)];
  const added = [...targets.added, ...rulesBeyond(actualRules, savedRules)];
  const todo =
    targets.added.length > 0
      ? `Give the added targets a firewall of their own, because they will lose this firewall. ${UNDO}`
      : UNDO;
  return changed(`the firewall ${saved.name}`, { missing, added }, todo);
}

function rulesInState({ inboundRules, outboundRules }: SavedFirewall): Rule[] {
  const inbound = (inboundRules ?? []).map((rule): Rule => ({
    direction: "inbound",
    protocol: rule.protocol,
    ports: rule.portRange,
    addresses: rule.sourceAddresses,
    tags: rule.sourceTags,
    droplets: rule.sourceDropletIds,
    loadBalancers: rule.sourceLoadBalancerUids,
    kubernetesClusters: rule.sourceKubernetesIds,
  }));
  const outbound = (outboundRules ?? []).map((rule): Rule => ({
    direction: "outbound",
    protocol: rule.protocol,
    ports: rule.portRange,
    addresses: rule.destinationAddresses,
    tags: rule.destinationTags,
    droplets: rule.destinationDropletIds,
    loadBalancers: rule.destinationLoadBalancerUids,
    kubernetesClusters: rule.destinationKubernetesIds,
  }));
  return [...inbound, ...outbound];
}

function rulesInAccount({ inbound_rules: inbound, outbound_rules: outbound }: ApiFirewall): Rule[] {
  const ruleOf = (
    direction: Rule["direction"],
    { protocol, ports }: ApiRule,
    peers: ApiPeers = {},
  ): Rule => ({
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
