import * as pulumi from "@pulumi/pulumi";

import { map, type Report } from "../common/reader";
import type { FirewallRule } from "./args";
import { isWorld, parseCidr } from "./cidr";
import {
  DOCKER_API_PORT,
  GOSSIP_PORT,
  type OpenPortsOutput,
  parsePorts,
  type PortRange,
  portText,
  type SwarmPorts,
} from "./ports";

/** The sources or destinations of a rule. */
export interface Peers {
  /** CIDR ranges. */
  readonly addresses?: pulumi.Input<readonly pulumi.Input<string>[]>;
  readonly tags?: pulumi.Input<readonly pulumi.Input<string>[]>;
  /** Ids of load balancers. */
  readonly loadBalancers?: pulumi.Input<readonly pulumi.Input<string>[]>;
}

/** A rule of a DigitalOcean firewall. */
export interface Rule {
  readonly protocol: pulumi.Input<"tcp" | "udp" | "icmp">;
  /** A port or a port range. Omitted for ICMP. */
  readonly portRange?: pulumi.Input<string | undefined>;
  readonly peers: Peers | "members";
}

/** A rule of `firewall.inbound` or `firewall.outbound`, parsed. */
export interface ConfiguredRule {
  /** The rule's ports, or `undefined` for ICMP. */
  readonly ports?: pulumi.Input<PortRange | undefined>;
  readonly peers: Peers;
}

/**
 * The parsed firewall arguments. The list of rules is always a plain array, even if part of a rule is an unresolved
 * Output, because the provider rejects a firewall without any known rule, even in a preview.
 */
export interface Firewall {
  readonly sshFrom: pulumi.Input<readonly string[]>;
  /** `undefined` if the Docker API is closed to everyone. */
  readonly dockerApiFrom?: pulumi.Input<readonly string[]>;
  readonly publish: pulumi.Input<readonly PortRange[]>;
  readonly inbound: readonly ConfiguredRule[];
  /** `undefined` if all outbound traffic is allowed. */
  readonly outbound?: readonly ConfiguredRule[];
}

/** A port that the firewall must never open to the whole internet. */
export interface GuardedPort extends PortRange {
  readonly what: string;
  /** Whether the port is internal to the swarm, so that only swarm nodes may reach it. */
  readonly ofSwarm: boolean;
}

/** DigitalOcean's limits: https://docs.digitalocean.com/products/networking/firewalls/details/limits/ */
const MAX_RULES = 50;
const MAX_SOURCES = 1000;
const WORLD = ["0.0.0.0/0", "::/0"];
const tcp = (port: number): PortRange => ({ first: port, last: port, protocol: "tcp" });
const DOCKER_API = tcp(DOCKER_API_PORT);

/**
 * Returns the swarm's internal ports, which only its own nodes may connect to:
 * https://docs.docker.com/engine/swarm/swarm-tutorial/#open-protocols-and-ports-between-the-hosts
 */
function internalSwarmPorts({ listen, dataPath, report, store, tunnel }: SwarmPorts): GuardedPort[] {
  const port = (what: string, number: number, protocol: "tcp" | "udp") => ({
    what: `${what} (${number}/${protocol})`,
    ofSwarm: true,
    first: number,
    last: number,
    protocol,
  });
  return [
    port("the swarm's management port", listen, "tcp"),
    port("the swarm's gossip port", GOSSIP_PORT, "tcp"),
    port("the swarm's gossip port", GOSSIP_PORT, "udp"),
    port("the overlay networks' port", dataPath, "udp"),
    ...(report ? [port("the port on which nodes report for `alerts`", report, "tcp")] : []),
    ...(store ? [port("the port of `imageStore`", store, "tcp")] : []),
    ...(tunnel ? [port("the port of `swarm.encryptedOverlays`", tunnel, "udp")] : []),
  ];
}

/** Returns the ports that `firewall.publish` must not open: SSH, the Docker API and the swarm's internal ports. */
export function guardedPorts(ports: SwarmPorts): GuardedPort[] {
  return [
    { ...tcp(ports.ssh), what: `SSH (${ports.ssh}/tcp; use \`firewall.sshFrom\`)`, ofSwarm: false },
    { ...DOCKER_API, what: "the Docker API (2376/tcp; use `firewall.dockerApiFrom`)", ofSwarm: false },
    ...internalSwarmPorts(ports),
  ];
}

/** Validates a list of CIDR ranges. */
export function parseRanges(ranges: readonly string[], report: Report): readonly string[] {
  ranges.forEach((range, i) => {
    if (!parseCidr(range)) report(`"${range}" is not a CIDR range such as \`203.0.113.7/32\``, `[${i}]`);
  });
  if (ranges.length > MAX_SOURCES)
    report(`has ${ranges.length} ranges; a firewall rule allows at most ${MAX_SOURCES}`);
  return ranges;
}

/** Parses `firewall.publish`, the ports that are open to everyone. */
export function parsePublished(texts: readonly string[], ports: SwarmPorts, report: Report): PortRange[] {
  return texts.flatMap((text, i) => {
    const published = parsePorts(text);
    if (!published) {
      report(`"${text}" is not a port such as \`80/tcp\`, \`443\` or \`8000-8100/udp\``, `[${i}]`);
      return [];
    }

    for (const guarded of guardedPorts(ports))
      if (portsOverlap(published, guarded))
        report(`"${text}" opens ${guarded.what} to the world: remove that port from the list`, `[${i}]`);
    return [published];
  });
}

/**
 * Parses a rule of `firewall.inbound` or `firewall.outbound`. An inbound rule must not open the swarm's internal ports
 * at all, and must not open SSH or the Docker API to the whole internet.
 */
export function parseRule(
  rule: pulumi.Unwrap<FirewallRule>,
  direction: "inbound" | "outbound",
  ports: SwarmPorts,
  report: Report,
): pulumi.Unwrap<ConfiguredRule> {
  const text = rule.ports;
  const range = text === "icmp" ? undefined : parsePorts(text);
  if (!range && text !== "icmp")
    report(`"${text}" is not a port such as \`80/tcp\` or \`8000-8100/udp\`, nor \`icmp\``, ".ports");

  const { addresses = [], tags = [], loadBalancers = [] } = rule;
  parseRanges(addresses, (reason, subpath = "") => report(reason, `.addresses${subpath}`));
  if (addresses.length + tags.length + loadBalancers.length === 0)
    report("has no source or destination: set `addresses`, `tags` or `loadBalancers`");

  if (range && direction === "inbound")
    for (const guarded of guardedPorts(ports)) {
      if (!portsOverlap(range, guarded)) continue;
      if (guarded.ofSwarm)
        report(
          `"${text}" opens ${guarded.what} to hosts outside the cluster; the swarm's nodes can reach that port without a rule`,
          ".ports",
        );
      else if (addresses.some(isWorld))
        report(
          `"${text}" opens ${guarded.what} to the world: list only the addresses that need the port`,
          ".ports",
        );
    }

  return { ...(range ? { ports: range } : {}), peers: { addresses, tags, loadBalancers } };
}

/**
 * Returns the firewall's inbound rules. Traffic that no rule allows is dropped.
 *
 * @param publish - The published ports, once they are known.
 */
export function inboundRules(
  firewall: Omit<Firewall, "publish">,
  publish: readonly PortRange[],
  ports: SwarmPorts,
): Rule[] {
  const { dockerApiFrom } = firewall;
  return [
    ruleOf(tcp(ports.ssh), { addresses: firewall.sshFrom }),
    ...internalSwarmPorts(ports).map(port => ruleOf(port, "members")),
    ...(dockerApiFrom ? [ruleOf(DOCKER_API, { addresses: dockerApiFrom })] : []),
    ...publish.map(port => ruleOf(port, { addresses: WORLD })),
    ...firewall.inbound.map(({ ports: range, peers }) => ruleOf(range, peers)),
  ];
}

/**
 * Returns the firewall's outbound rules. Traffic that no rule allows is dropped. The cluster's nodes can always reach
 * each other's swarm ports.
 *
 * @param control - The control endpoint as a /32 range, if it is a reserved IP. Nodes connect to that IP to join the
 * swarm.
 */
export function outboundRules(
  firewall: Pick<Firewall, "outbound">,
  ports: SwarmPorts,
  control?: pulumi.Input<string>,
): Rule[] {
  const allPorts: PortRange[] = [
    { first: 1, last: 65535, protocol: "tcp" },
    { first: 1, last: 65535, protocol: "udp" },
  ];
  if (!firewall.outbound) return [...allPorts, undefined].map(range => ruleOf(range, { addresses: WORLD }));

  return [
    ...internalSwarmPorts(ports).map(port => ruleOf(port, "members")),
    ...(control === undefined ? [] : [ruleOf(tcp(ports.listen), { addresses: [control] })]),
    ...firewall.outbound.map(({ ports: range, peers }) => ruleOf(range, peers)),
  ];
}

/** Returns the ports that the firewall opens for services. */
export function openPorts({ publish, inbound }: Firewall): pulumi.Output<OpenPortsOutput> {
  const texts = (ranges: readonly (PortRange | undefined)[]) =>
    ranges.flatMap(range => (range ? `${portText(range)}/${range.protocol}` : []));
  return pulumi
    .output({ toAll: publish, toSome: inbound.map(({ ports }) => ports) })
    .apply(({ toAll, toSome }) => ({ toAll: texts(toAll), toSome: texts(toSome) }));
}

/** Reports an error if the inbound and outbound rules together exceed DigitalOcean's limit for one firewall. */
export function checkRuleCount(rules: readonly Rule[], report: Report): void {
  if (rules.length > MAX_RULES)
    report(
      `results in ${rules.length} rules; a firewall allows at most ${MAX_RULES}. Combine adjacent ports into ranges`,
    );
}

/** Returns a rule that allows traffic with `peers` on a range of ports. Without a range, the rule is for ICMP. */
function ruleOf(range: ConfiguredRule["ports"], peers: Rule["peers"]): Rule {
  return {
    protocol: map(range, resolved => resolved?.protocol ?? "icmp"),
    portRange: map(range, resolved => resolved && portText(resolved)),
    peers,
  };
}

function portsOverlap(a: PortRange, b: PortRange): boolean {
  return a.protocol === b.protocol && a.first <= b.last && b.first <= a.last;
}
