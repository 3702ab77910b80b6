/** Compares firewall rules by the traffic that they allow or deny, so that their order, grouping and spelling do not matter. */
import { BlockList, type IPVersion, isIP } from "node:net";

const LAST_PORT = 65535;

/** A firewall rule, with its sources or destinations. */
export interface Rule {
  /** `allow` or `deny`. A rule without an action allows. Read it with `isDeny`. */
  readonly action?: string | null;
  readonly direction: "inbound" | "outbound";
  readonly protocol: string;
  /** A port or a range. `0`, `all` and an empty text mean all ports. */
  readonly ports?: string | null;
  readonly addresses?: readonly string[] | null;
  readonly tags?: readonly string[] | null;
  readonly droplets?: readonly number[] | null;
  readonly loadBalancers?: readonly string[] | null;
  readonly kubernetesClusters?: readonly string[] | null;
}

/** One source or destination of a rule. */
interface Peer {
  readonly text: string;
  readonly range?: AddressRange;
}

interface AddressRange {
  readonly address: string;
  readonly prefix: number;
  readonly family: IPVersion;
}

/**
 * Returns whether a rule blocks its traffic. A deny rule wins over all allow rules, even those of another firewall:
 * https://docs.digitalocean.com/products/networking/firewalls/how-to/configure-rules/
 */
export const isDeny = ({ action }: Rule): boolean => !!action && action.toLowerCase() !== "allow";

/** Returns whether the deny rules among `others` block all ports of a rule for one of its peers. */
export function isBlocked(rule: Rule, others: readonly Rule[]): boolean {
  return peersOf(rule).some(peer => isCovered({ ...rule, action: "deny" }, peer, others));
}

/** Describes the parts of `rules` that allow traffic which `others` do not allow, or deny what `others` do not deny. */
export function rulesBeyond(rules: readonly Rule[], others: readonly Rule[]): string[] {
  return rules.flatMap(rule => {
    const peers = peersOf(rule).filter(peer => !isCovered(rule, peer, others));
    if (peers.length === 0) return [];

    const side = rule.direction === "inbound" ? "from" : "to";
    const traffic = `${rule.direction} ${trafficOf(rule)} ${side} ${peers.map(({ text }) => text).join(", ")}`;
    return isDeny(rule) ? `a rule that denies ${traffic}` : traffic;
  });
}

/** Returns whether `others` together take a rule's action on all its ports, for one of its peers. */
function isCovered(rule: Rule, peer: Peer, others: readonly Rule[]): boolean {
  const ranges = others
    .filter(other => isDeny(other) === isDeny(rule))
    .filter(({ direction, protocol }) => direction === rule.direction && protocol === rule.protocol)
    .filter(other => peersOf(other).some(otherPeer => includes(otherPeer, peer)))
    .map(portsOf)
    .sort((range, other) => range.first - other.first);

  const { first, last } = portsOf(rule);
  let firstUncovered = first;
  for (const range of ranges)
    if (range.first <= firstUncovered) firstUncovered = Math.max(firstUncovered, range.last + 1);
  return firstUncovered > last;
}

function includes(outer: Peer, inner: Peer): boolean {
  return outer.range && inner.range
    ? contains(outer.range, inner.range)
    : outer.text.toLowerCase() === inner.text.toLowerCase();
}

/** Parses an address or a CIDR range. components/network/cidr.ts needs a library, which `status` must not load. */
function parseRange(text: string): AddressRange | undefined {
  const [, address = "", length] = /^([^/]+)(?:\/(\d+))?$/.exec(text) ?? [];
  const version = isIP(address);
  const bits = version === 4 ? 32 : 128;
  const prefix = Number(length ?? bits);
  if (version === 0 || prefix > bits) return undefined;
  return { address, prefix, family: version === 4 ? "ipv4" : "ipv6" };
}

function contains(outer: AddressRange, inner: AddressRange): boolean {
  if (outer.family !== inner.family || outer.prefix > inner.prefix) return false;

  const addresses = new BlockList();
  addresses.addSubnet(outer.address, outer.prefix, outer.family);
  return addresses.check(inner.address, inner.family);
}

function peersOf({ addresses, tags, droplets, loadBalancers, kubernetesClusters }: Rule): Peer[] {
  const named = (kind: string, names?: readonly (string | number)[] | null) =>
    (names ?? []).map(name => ({ text: `the ${kind} ${name}` }));
  return [
    ...(addresses ?? []).map(text => ({ text, range: parseRange(text) })),
    ...named("tag", tags),
    ...named("droplet", droplets),
    ...named("load balancer", loadBalancers),
    ...named("Kubernetes cluster", kubernetesClusters),
  ];
}

export function portsOf({ protocol, ports }: Rule): { first: number; last: number } {
  if (protocol === "icmp" || !ports || ["0", "all"].includes(ports)) return { first: 1, last: LAST_PORT };
  const [first = 1, last = first] = ports.split("-").map(Number);
  return { first: Math.max(first, 1), last };
}

/** Returns a rule's ports and protocol as the configuration spells them: `4789/udp`, `1-65535/tcp` or `icmp`. */
export function trafficOf(rule: Rule): string {
  if (rule.protocol === "icmp") return rule.protocol;
  const { first, last } = portsOf(rule);
  return `${first === last ? first : `${first}-${last}`}/${rule.protocol}`;
}
