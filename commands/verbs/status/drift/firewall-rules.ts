/** Compares firewall rules by the traffic that they allow, so that their order, grouping and spelling do not matter. */
import { BlockList, type IPVersion, isIP } from "node:net";

const LAST_PORT = 65535;

/** A firewall rule, with its sources or destinations. */
export interface Rule {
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

/** Describes the parts of `rules` that allow traffic which `others` do not allow. */
export function rulesBeyond(rules: readonly Rule[], others: readonly Rule[]): string[] {
  return rules.flatMap(rule => {
    const peers = peersOf(rule).filter(peer => !isAllowed(rule, peer, others));
    if (peers.length === 0) return [];

    const side = rule.direction === "inbound" ? "from" : "to";
    return `${rule.direction} ${trafficOf(rule)} ${side} ${peers.map(({ text }) => text).join(", ")}`;
  });
}

/** Returns whether `others` together open all ports of a rule for one of its peers. */
function isAllowed(rule: Rule, peer: Peer, others: readonly Rule[]): boolean {
  const openRanges = others
    .filter(({ direction, protocol }) => direction === rule.direction && protocol === rule.protocol)
    .filter(other => peersOf(other).some(otherPeer => includes(otherPeer, peer)))
    .map(portsOf)
    .sort((range, other) => range.first - other.first);

  const { first, last } = portsOf(rule);
  let firstClosed = first;
  for (const range of openRanges)
    if (range.first <= firstClosed) firstClosed = Math.max(firstClosed, range.last + 1);
  return firstClosed > last;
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
