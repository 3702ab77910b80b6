import { isIPv4 } from "node:net";

import * as pulumi from "@pulumi/pulumi";

import { map, oneOf, type Reader, type Report } from "../common/reader";
import { reportVpcOverlaps } from "./address-pools";
import { ControlEndpoint, type FirewallOptions, type FirewallRule, type VpcOptions } from "./args";
import { isWorld } from "./cidr";
import {
  checkRuleCount,
  type ConfiguredRule,
  type Firewall,
  inboundRules,
  outboundRules,
  parsePublished,
  parseRanges,
  parseRule,
} from "./firewall";
import { parsePorts, type SwarmPorts } from "./ports";
import { parseVpcRange } from "./vpc-range";

/** The validated network settings, with defaults applied. */
export interface NetworkSettings {
  /** `undefined` if the `vpc` argument is not set. */
  readonly vpc?: VpcOptions;
  readonly firewall: Firewall;
  readonly controlEndpoint: ControlEndpoint;
  /** An existing reserved IP to use as the control endpoint. */
  readonly reservedIp?: pulumi.Input<string>;
  /** Whether the Docker API over TLS is enabled, which is the case if `firewall.dockerApiFrom` is not empty. */
  readonly servesDockerApi: boolean;
}

/** Reads `firewall`, `vpc`, `controlEndpoint` and `reservedIp`. */
export function resolveNetwork(
  reader: Reader,
  {
    firewall,
    vpc,
    reservedIp,
    controlEndpoint = ControlEndpoint.ReservedIp,
  }: {
    readonly firewall: FirewallOptions;
    readonly vpc?: VpcOptions;
    readonly controlEndpoint?: ControlEndpoint;
    readonly reservedIp?: pulumi.Input<string>;
  },
  ports: SwarmPorts,
  addressPools: pulumi.Input<readonly string[]>,
): NetworkSettings {
  oneOf(controlEndpoint, Object.values(ControlEndpoint), reader.at("controlEndpoint"));
  if (reservedIp !== undefined && controlEndpoint === ControlEndpoint.FirstManager)
    reader.addError("reservedIp", "is not used with `controlEndpoint: firstManager`: remove one of the two");

  return {
    controlEndpoint,
    ...(reservedIp === undefined ? {} : { reservedIp: reader.read("reservedIp", reservedIp, parseAddress) }),
    firewall: resolveFirewall(reader, firewall, ports, controlEndpoint === ControlEndpoint.ReservedIp),
    ...(vpc ? { vpc: resolveVpc(reader, vpc, addressPools) } : {}),
    servesDockerApi: (firewall.dockerApiFrom ?? []).length > 0,
  };
}

/** Returns the `reservedIp` argument, and reports a validation error unless it is an IPv4 address. */
function parseAddress(address: string, report: Report): string {
  if (!isIPv4(address))
    report(`"${address}" is not an IPv4 address: \`doctl compute reserved-ip list\` lists your reserved IPs`);
  return address;
}

/** Validates the range of a new VPC, which must not overlap the overlay networks' address pools. */
function resolveVpc(
  reader: Reader,
  { id, range }: VpcOptions,
  addressPools: pulumi.Input<readonly string[]>,
): VpcOptions {
  // There is no range to validate for an existing VPC, or if DigitalOcean chooses the range.
  if (id !== undefined || range === undefined) return { id };

  const given = { range: reader.read("vpc.range", range, parseVpcRange), addressPools };
  return {
    range: reader.read("swarm.addressPools", given, (resolved, report) => {
      reportVpcOverlaps(resolved.addressPools, resolved.range, report);
      return resolved.range;
    }),
  };
}

/** Validates and parses the `firewall` argument, and checks that its rules fit within DigitalOcean's limit. */
function resolveFirewall(
  reader: Reader,
  args: FirewallOptions,
  ports: SwarmPorts,
  hasReservedIp: boolean,
): Firewall {
  const { dockerApiFrom = [], publish = [] } = args;
  const rules = (direction: "inbound" | "outbound") =>
    args[direction]?.map((rule, i) =>
      resolveRule(reader, `firewall.${direction}[${i}]`, rule, (resolved, report) =>
        parseRule(resolved, direction, ports, report),
      ),
    );

  const parts = {
    sshFrom: reader.read("firewall.sshFrom", args.sshFrom, (ranges, report) => {
      if (ranges.length === 0)
        report(
          "is empty: this program reaches the nodes by SSH; allow your own address, e.g. `203.0.113.7/32`",
        );
      else if (ranges.every(range => range.includes(":")))
        report(
          "allows only IPv6 addresses, but this program reaches the nodes over IPv4: add your own IPv4 address",
        );
      return parseRanges(ranges, report);
    }),
    dockerApiFrom:
      dockerApiFrom.length === 0
        ? undefined
        : reader.read("firewall.dockerApiFrom", dockerApiFrom, (ranges, report) => {
            if (ranges.some(isWorld) && !args.allowWorldDockerApi)
              report(
                "opens the Docker API (2376) to the world: anyone who gains access is root on every node. List only the addresses that need the API",
              );
            return parseRanges(ranges, report);
          }),
    inbound: rules("inbound") ?? [],
    outbound: rules("outbound"),
  };

  return {
    ...parts,
    publish: reader.read("firewall.publish", publish, (texts, report) => {
      const published = parsePublished(texts, ports, report);
      // Only the number of rules matters here, so an empty string serves as a placeholder for the control endpoint.
      const outbound = outboundRules(parts, ports, hasReservedIp ? "" : undefined);
      checkRuleCount([...inboundRules(parts, published, ports), ...outbound], report);
      return published;
    }),
  };
}

/**
 * Validates a firewall rule. If the rule contains Outputs, returns one Output per field, so that the ports can resolve
 * before the sources or destinations do.
 */
function resolveRule(
  reader: Reader,
  path: string,
  rule: FirewallRule,
  parse: (rule: pulumi.Unwrap<FirewallRule>, report: Report) => pulumi.Unwrap<ConfiguredRule>,
): ConfiguredRule {
  const parsed = reader.read(path, rule, parse);
  if (!pulumi.Output.isInstance(parsed)) return parsed as ConfiguredRule;

  const peers = (["addresses", "tags", "loadBalancers"] as const).filter(kind => rule[kind] !== undefined);
  return {
    ports: map(rule.ports, parsePorts),
    peers: Object.fromEntries(
      peers.map(kind => [kind, parsed.apply(resolved => resolved.peers[kind] ?? [])]),
    ),
  };
}
