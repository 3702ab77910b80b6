import { renderRuleset } from "../../hosts/firewall-ruleset";
import type { HostRule } from "../../hosts/hosts";

const inbound = (...rules: HostRule[]) => renderRuleset({ rules: { inbound: rules, outbound: [] } });
const tcp = (ports: string, ...ranges: string[]): HostRule => ({ protocol: "tcp", ports, ranges });

test("no firewall means no table, even if there was one before", () => {
  expect(renderRuleset({})).toBe("table inet cloud_firewall\ndelete table inet cloud_firewall\n");
});

test.each([
  [tcp("22", "0.0.0.0/0"), "meta nfproto ipv4 tcp dport 22 accept"],
  [tcp("22", "::/0"), "meta nfproto ipv6 tcp dport 22 accept"],
  [tcp("8000-9000", "10.0.0.1"), "ip saddr { 10.0.0.1/32 } tcp dport 8000-9000 accept"],
  [tcp("all", "10.0.0.9/8"), "ip saddr { 10.0.0.0/8 } meta l4proto tcp accept"],
  [
    { protocol: "udp", ports: "4789", ranges: ["fd00::1"] },
    "ip6 saddr { fd00::1/128 } udp dport 4789 accept",
  ],
  [
    { protocol: "icmp", ports: "", ranges: ["10.0.0.0/8"] },
    "ip saddr { 10.0.0.0/8 } meta l4proto icmp accept",
  ],
  [{ protocol: "icmp", ports: "", ranges: ["::/0"] }, "meta nfproto ipv6 meta l4proto ipv6-icmp accept"],
] satisfies [HostRule, string][])("%j", (rule, expected) => {
  expect(inbound(rule)).toContain(`\n    ${expected}\n`);
});

test("ranges within others are left out: nft refuses overlapping elements", () => {
  expect(inbound(tcp("22", "10.1.0.0/16", "10.0.0.0/8", "10.0.0.0/8", "192.0.2.1"))).toContain(
    "ip saddr { 10.0.0.0/8, 192.0.2.1/32 } tcp",
  );
});

test("a rule without ranges allows nothing", () => {
  expect(inbound(tcp("22"))).not.toContain("dport 22");
});

test.each(["22 accept; drop", "9-8", "65536", "", "-1", "1-2-3"])("refuses the port %j", ports => {
  expect(() => inbound(tcp(ports, "0.0.0.0/0"))).toThrow("is not a port");
});

test.each(["0.0.0.0/0 } accept #", "10.0.0.0/33", "tag", ""])("refuses the range %j", range => {
  expect(() => inbound(tcp("22", range))).toThrow("is not an IPv4 or IPv6 range");
});

test("the metadata service is reached whatever the rules are", () => {
  const [, outbound = ""] = inbound().split("chain outbound");
  expect(
    outbound
      .trim()
      .split("\n")
      .slice(-4)
      .map(line => line.trim()),
  ).toEqual(["ip daddr 169.254.169.254 tcp dport 80 accept", "drop", "}", "}"]);
});
