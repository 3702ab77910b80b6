/**
 * Computes each droplet's packet filter rules from the account's cloud firewalls. The functions do no I/O and read no clock.
 *
 * As on DigitalOcean, a droplet's rules are the union of all firewalls that apply to it by id or by tag. A rule that names
 * droplets or tags matches all addresses of those droplets: public, private, IPv6, and assigned reserved IPs. A rule that
 * names load balancers matches their public and private addresses.
 */
import type { HostFirewall, HostRule } from "../hosts/hosts";
import { asRange } from "./addresses";
import type { FirewallRule, RuleTarget } from "./records";

/** The properties of a droplet that are needed to resolve firewall rules. */
export interface Member {
  readonly id: number;
  readonly tags: readonly string[];
  /** All addresses at which the droplet can be reached. */
  readonly addresses: readonly string[];
}

/** The properties of a firewall that are needed to compute a droplet's rules. */
export interface FirewallView {
  readonly id: string;
  readonly dropletIds: readonly number[];
  readonly tags: readonly string[];
  readonly inbound: readonly FirewallRule[];
  readonly outbound: readonly FirewallRule[];
}

/** The properties of a load balancer that are needed to resolve firewall rules. */
export interface Balancer {
  readonly id: string;
  readonly addresses: readonly string[];
}

/** A host's firewall, with a key that changes whenever the rules change. */
export interface ResolvedFirewall {
  readonly firewall: HostFirewall;
  readonly key: string;
}

/** Returns whether a firewall applies to a droplet. */
export function applies(
  firewall: Pick<FirewallView, "dropletIds" | "tags">,
  droplet: Pick<Member, "id" | "tags">,
): boolean {
  return firewall.dropletIds.includes(droplet.id) || firewall.tags.some(tag => droplet.tags.includes(tag));
}

/**
 * Computes the firewall rules of every droplet.
 *
 * Droplets with the same set of firewalls share one result. This matters in a cluster of a thousand nodes, which has only a
 * few such sets, while each rule expands to a thousand addresses.
 */
export function resolveFirewalls(
  firewalls: readonly FirewallView[],
  members: readonly Member[],
  balancers: readonly Balancer[] = [],
): Map<number, ResolvedFirewall> {
  const index = indexMembers(members, balancers);
  const byCombination = new Map<string, ResolvedFirewall>();
  const result = new Map<number, ResolvedFirewall>();
  for (const member of members) {
    const applying = firewalls.filter(firewall => applies(firewall, member));
    const combination = applying.map(firewall => firewall.id).join(",");
    let resolved = byCombination.get(combination);
    if (resolved === undefined) {
      const firewall = union(applying, index);
      resolved = { firewall, key: JSON.stringify(firewall) };
      byCombination.set(combination, resolved);
    }
    result.set(member.id, resolved);
  }
  return result;
}

interface MemberIndex {
  readonly byBalancer: ReadonlyMap<string, Balancer>;
  readonly byId: ReadonlyMap<number, Member>;
  readonly byTag: ReadonlyMap<string, readonly Member[]>;
}

function indexMembers(members: readonly Member[], balancers: readonly Balancer[]): MemberIndex {
  const byTag = new Map<string, Member[]>();
  for (const member of members) {
    for (const tag of member.tags) {
      const tagged = byTag.get(tag);
      if (tagged === undefined) byTag.set(tag, [member]);
      else tagged.push(member);
    }
  }
  return {
    byId: new Map(members.map(member => [member.id, member])),
    byTag,
    byBalancer: new Map(balancers.map(balancer => [balancer.id, balancer])),
  };
}

function union(firewalls: readonly FirewallView[], index: MemberIndex): HostFirewall {
  if (firewalls.length === 0) return {};
  const collect = (rules: (firewall: FirewallView) => readonly FirewallRule[]): HostRule[] =>
    firewalls.flatMap(rules).map(rule => resolveRule(rule, index));
  return {
    rules: {
      inbound: collect(firewall => firewall.inbound),
      outbound: collect(firewall => firewall.outbound),
    },
  };
}

function resolveRule(rule: FirewallRule, index: MemberIndex): HostRule {
  return {
    ...(rule.action === "deny" && { isDeny: true }),
    protocol: rule.protocol,
    // DigitalOcean writes "0" for all ports.
    ports: rule.ports === "0" ? "all" : rule.ports,
    ranges: resolveTarget(rule.target, index),
  };
}

function resolveTarget(target: RuleTarget, index: MemberIndex): string[] {
  const named = (target.droplet_ids ?? []).flatMap(id => index.byId.get(id) ?? []);
  const tagged = (target.tags ?? []).flatMap(tag => index.byTag.get(tag) ?? []);
  const balancers = (target.load_balancer_uids ?? []).flatMap(id => index.byBalancer.get(id) ?? []);
  const ranges = [
    ...(target.addresses ?? []),
    ...[...named, ...tagged, ...balancers].flatMap(member => member.addresses),
  ].map(asRange);
  // Sort and deduplicate the ranges, so that a mere change of order does not trigger a firewall update.
  return [...new Set(ranges)].sort();
}
