/** Writes the cloud firewall as nftables rules, for the droplet's own network namespace. */
import ipaddr from "ipaddr.js";

import type { HostFirewall, HostRule } from "./hosts";
import { METADATA_ADDRESS } from "./metadata-ruleset";

const TABLE = "table inet cloud_firewall";

/**
 * Allows IPv6 neighbour discovery, which cloud firewalls never block. IPv4 needs no such rule, because ARP bypasses this
 * table.
 */
const NEIGHBOURS =
  "icmpv6 type { nd-router-solicit, nd-router-advert, nd-neighbor-solicit, nd-neighbor-advert } accept";

/**
 * Allows requests to the metadata service. The lab assumes that DigitalOcean's hypervisor serves them before a cloud
 * firewall could block them. A security test therefore cannot pass by relying on the firewall to block the service.
 */
const METADATA = `ip daddr ${METADATA_ADDRESS} tcp dport 80 accept`;

/**
 * Renders a firewall as input for `nft -f`. The new rules replace the old ones in one transaction, so no packet is filtered
 * by a mixture of both.
 *
 * Inbound packets are filtered after connection tracking (priority -200) and before destination NAT (-100). Rules therefore
 * match the port that the sender connected to, and also cover published container ports, like a cloud firewall outside the
 * machine. Packets that no rule allows are dropped silently.
 * @throws If a range, port or protocol is malformed. This prevents the injection of rules.
 */
export function renderRuleset(firewall: HostFirewall): string {
  // Declare the table before deleting it, because `delete` fails if the table does not exist.
  const lines = [TABLE, `delete ${TABLE}`];
  if (firewall.rules !== undefined) {
    lines.push(
      `${TABLE} {`,
      ...renderChain("inbound", firewall.rules.inbound),
      ...renderChain("outbound", firewall.rules.outbound),
      "}",
    );
  }
  if (firewall.isolated) lines.push(renderIsolation(firewall.isolated.hasNat));
  return `${lines.join("\n")}\n`;
}

/**
 * Renders rules that close the public interface of a private droplet. The lab's metadata service and name server stay
 * reachable.
 */
function renderIsolation(hasNat: boolean): string {
  return `${TABLE} {
  chain no_way_in {
    type filter hook prerouting priority -151; policy accept;
    iifname "eth0" ct state new drop
  }
  chain way_out {
    type filter hook postrouting priority 49; policy accept;
    ${METADATA}
    udp dport 53 accept
    oifname "eth0" ${hasNat ? "accept" : "drop"}
  }
}`;
}

function renderChain(direction: "inbound" | "outbound", rules: readonly HostRule[]): string[] {
  const [hook, priority, interfaceName, peer] =
    direction === "inbound"
      ? (["prerouting", -150, "iifname", "saddr"] as const)
      : (["postrouting", 50, "oifname", "daddr"] as const);
  const denyRulesFirst = [...rules.filter(rule => rule.isDeny), ...rules.filter(rule => !rule.isDeny)];
  return [
    `  chain ${direction} {`,
    `    type filter hook ${hook} priority ${priority}; policy accept;`,
    // The rules apply only to the droplet's own two interfaces, not to loopback and the networks of its containers.
    `    ${interfaceName} != { "eth0", "eth1" } accept`,
    "    ct state established,related accept",
    `    ${NEIGHBOURS}`,
    ...(direction === "outbound" ? [`    ${METADATA}`] : []),
    ...denyRulesFirst.flatMap(rule => renderRule(rule, peer)).map(rule => `    ${rule}`),
    "    drop",
    "  }",
  ];
}

function renderRule(rule: HostRule, peer: "saddr" | "daddr"): string[] {
  const ranges = outermost(rule.ranges.map(parseCidr));
  return (["ipv4", "ipv6"] as const).flatMap(family => {
    const matching = ranges.filter(range => range.address.kind() === family);
    if (matching.length === 0) return [];
    return [
      `${matchPeer(matching, family, peer)} ${matchService(rule, family)} ${rule.isDeny ? "drop" : "accept"}`,
    ];
  });
}

function matchPeer(ranges: readonly Cidr[], family: "ipv4" | "ipv6", peer: string): string {
  if (ranges.some(range => range.prefix === 0)) return `meta nfproto ${family}`;
  const elements = ranges.map(range => `${range.address.toString()}/${range.prefix}`);
  return `${family === "ipv4" ? "ip" : "ip6"} ${peer} { ${elements.join(", ")} }`;
}

function matchService(rule: HostRule, family: "ipv4" | "ipv6"): string {
  switch (rule.protocol) {
    case "icmp":
      return family === "ipv4" ? "meta l4proto icmp" : "meta l4proto ipv6-icmp";
    case "tcp":
    case "udp":
      return rule.ports === "all"
        ? `meta l4proto ${rule.protocol}`
        : `${rule.protocol} dport ${parsePorts(rule.ports)}`;
    default:
      throw new Error(`firewall rule: unknown protocol ${JSON.stringify(rule.protocol)}`);
  }
}

function parsePorts(ports: string): string {
  const match = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(ports);
  const first = Number(match?.[1]);
  const last = Number(match?.[2] ?? match?.[1]);
  if (match === null || first > last || last > 65535) {
    throw new Error(`firewall rule: ${JSON.stringify(ports)} is not a port, a range of ports, or "all"`);
  }
  return first === last ? `${first}` : `${first}-${last}`;
}

interface Cidr {
  readonly address: ipaddr.IPv4 | ipaddr.IPv6;
  readonly prefix: number;
}

function parseCidr(text: string): Cidr {
  const cidr = text.includes("/") ? text : `${text}/${text.includes(":") ? 128 : 32}`;
  if (!ipaddr.isValidCIDR(cidr)) {
    throw new Error(`firewall rule: ${JSON.stringify(text)} is not an IPv4 or IPv6 range`);
  }
  const [given, prefix] = ipaddr.parseCIDR(cidr);
  const network =
    given.kind() === "ipv4"
      ? ipaddr.IPv4.networkAddressFromCIDR(cidr)
      : ipaddr.IPv6.networkAddressFromCIDR(cidr);
  return { address: network, prefix };
}

/** Removes ranges that lie within another one, because nft refuses sets whose elements overlap. */
function outermost(ranges: readonly Cidr[]): Cidr[] {
  const kept: Cidr[] = [];
  for (const range of [...ranges].sort((a, b) => a.prefix - b.prefix)) {
    if (!kept.some(wider => covers(wider, range))) kept.push(range);
  }
  return kept;
}

function covers(wider: Cidr, range: Cidr): boolean {
  return wider.address.kind() === range.address.kind() && range.address.match(wider.address, wider.prefix);
}
