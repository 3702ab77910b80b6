/** Compares a firewall's rules, and the droplets that it applies to. */
import type { types } from "@pulumi/digitalocean";

import { GOSSIP_PORT } from "../../../../components/network/ports";
import {
  isBlocked,
  isDeny,
  portsOf,
  type Rule,
  rulesBeyond,
  trafficOf,
} from "../../../account/firewall-rules";
import { type ApiFirewall, rulesOf } from "../../../account/firewalls";
import {
  changed,
  type Changes,
  changesBetween,
  type Comparison,
  deleted,
  type Path,
  REFRESH,
} from "./difference";

interface SavedFirewall {
  readonly id: string;
  readonly name: string;
  readonly tags?: readonly string[] | null;
  readonly dropletIds?: readonly number[] | null;
  readonly inboundRules?: readonly types.output.FirewallInboundRule[] | null;
  readonly outboundRules?: readonly types.output.FirewallOutboundRule[] | null;
}

const UNDO = `${REFRESH}, which undoes these changes`;
const KEEP_ALLOW_RULE =
  "To keep a rule that allows traffic, first add the rule to `firewall` in the configuration";
const KEEP_DENY_RULE =
  "To keep a rule that denies traffic, first copy the rule to a separate firewall for the same droplets. The configuration has only rules that allow traffic";

/** Compares the firewall that protects the cluster's droplets. */
export const compareClusterFirewall: Comparison<SavedFirewall> = async (
  saved,
  { api, deletedDroplets, sshPort },
) => {
  const actual = await api.find<ApiFirewall>(`firewalls/${saved.id}`, "firewall");
  const lostTag = saved.tags?.find(tag => !actual?.tags?.includes(tag));
  if (actual && lostTag === undefined)
    return differenceOf(saved, actual, deletedDroplets, blockedPaths(saved, actual, sshPort));

  const what = actual ? `no longer applies to the tag ${lostTag}` : "was deleted";
  return {
    what: `the firewall ${what}, so all ports of the nodes are open, unless another firewall now blocks them`,
    todo: REFRESH,
    blocks: [],
  };
};

/** Compares the firewall that opens the proxy's ports. */
export const compareIngressFirewall: Comparison<SavedFirewall> = async (saved, { api, deletedDroplets }) => {
  const actual = await api.find<ApiFirewall>(`firewalls/${saved.id}`, "firewall");
  if (!actual) return deleted(`the firewall ${saved.name}`, ["urls"]);

  const isClosed =
    lostRules(saved, actual).length > 0 || targetChanges(saved, actual, deletedDroplets).missing.length > 0;
  return differenceOf(saved, actual, deletedDroplets, isClosed ? ["urls"] : []);
};

/** Returns the allow rules of the state that the firewall lacks, or that one of its deny rules overrides. */
function lostRules(saved: SavedFirewall, actual: ApiFirewall): Rule[] {
  const actualRules = rulesOf(actual);
  return rulesInState(saved).filter(
    rule => !isDeny(rule) && (rulesBeyond([rule], actualRules).length > 0 || isBlocked(rule, actualRules)),
  );
}

/** Returns the paths that need a rule which the cluster's firewall has lost. */
function blockedPaths(saved: SavedFirewall, actual: ApiFirewall, sshPort: number): Path[] {
  return lostRules(saved, actual).flatMap((rule): Path[] => {
    if (rule.protocol === "icmp") return [];

    const hasPort = (port: number) => portsOf(rule).first <= port && port <= portsOf(rule).last;
    const isBetweenNodes = rule.tags?.some(tag => saved.tags?.includes(tag));
    const isOfOverlay = isBetweenNodes
      ? rule.protocol === "udp" || hasPort(GOSSIP_PORT)
      : rule.direction === "outbound" && hasPort(GOSSIP_PORT);
    // The proxy reaches the services over an overlay network.
    if (isOfOverlay) return ["overlay", "urls"];
    if (rule.direction === "outbound") return [];
    return rule.protocol === "tcp" && hasPort(sshPort) ? ["ssh"] : [`port ${trafficOf(rule)}`];
  });
}

/** @param blocks - The paths that the difference blocks. */
function differenceOf(
  saved: SavedFirewall,
  actual: ApiFirewall,
  deletedDroplets: readonly string[],
  blocks: readonly Path[],
) {
  const targets = targetChanges(saved, actual, deletedDroplets);
  const savedRules = rulesInState(saved);
  const actualRules = rulesOf(actual);
  const addedAllowRules = rulesBeyond(
    actualRules.filter(rule => !isDeny(rule)),
    savedRules,
  );
  const addedDenyRules = rulesBeyond(actualRules.filter(isDeny), savedRules);

  const missing = [...targets.missing, ...rulesBeyond(savedRules, actualRules)];
  const added = [...targets.added, ...addedAllowRules, ...addedDenyRules];
  const steps = [
    targets.added.length > 0 &&
      "Give the added targets a firewall of their own, because they will lose this firewall",
    UNDO,
    addedAllowRules.length > 0 && KEEP_ALLOW_RULE,
    addedDenyRules.length > 0 && KEEP_DENY_RULE,
  ];
  return changed(`the firewall ${saved.name}`, { missing, added }, steps.filter(Boolean).join(". "), blocks);
}

/** A deleted droplet leaves its firewalls, and is reported separately. */
function targetChanges(
  saved: SavedFirewall,
  actual: ApiFirewall,
  deletedDroplets: readonly string[],
): Changes {
  const targetsOf = (tags?: readonly string[] | null, droplets?: readonly number[] | null) => [
    ...(tags ?? []).map(tag => `the target tag ${tag}`),
    ...(droplets ?? [])
      .filter(id => !deletedDroplets.includes(String(id)))
      .map(id => `the target droplet ${id}`),
  ];
  return changesBetween(targetsOf(saved.tags, saved.dropletIds), targetsOf(actual.tags, actual.droplet_ids));
}

function rulesInState({ inboundRules, outboundRules }: SavedFirewall): Rule[] {
  const inbound = (inboundRules ?? []).map((rule): Rule => ({
    action: rule.action,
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
    action: rule.action,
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
