import { isIPv4 } from "node:net";

import * as pulumi from "@pulumi/pulumi";

import { map, oneOf, type Reader, type Report } from "../common/reader";
import { keepOutOfVpc } from "./address-pools";
import { ControlEndpoint, type FirewallOptions, type FirewallRule, type VpcOptions } from "./args";
import { isWorld } from "./cidr";
import {
  type AskedRule,
  countRules,
  type Firewall,
  inboundRules,
  outboundRules,
  parsePublished,
  parseRanges,
  parseRule,
} from "./firewall";
import { parsePorts, type SwarmPorts } from "./ports";
import { parseVpcRange } from "./vpc-range";

/** The settings of the network, with defaults for what was left out. */
export interface NetworkSettings {
  /** `undefined`: no VPC is asked for. */
  readonly vpc?: VpcOptions;
  readonly firewall: Firewall;
  readonly controlEndpoint: ControlEndpoint;
  /** A reserved IP of the account, if that is to be the control endpoint. */
  readonly reservedIp?: pulumi.Input<string>;
  /** Whether the Docker API is on, as `firewall.dockerApiFrom` lets somebody reach it. */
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
    reader.fault("reservedIp", "is not used with `controlEndpoint: firstManager`: remove one of the two");
  return {
    controlEndpoint,
    ...(reservedIp === undefined ? {} : { reservedIp: reader.read("reservedIp", reservedIp, parseAddress) }),
    firewall: resolveFirewall(reader, firewall, ports, controlEndpoint === ControlEndpoint.ReservedIp),
    ...(vpc ? { vpc: resolveVpc(reader, vpc, addressPools) } : {}),
    servesDockerApi: (firewall.dockerApiFrom ?? []).length > 0,
  };
}

function parseAddress(address: string, report: Report): string {
  if (!isIPv4(address))
    report(`"${address}" is not an IPv4 address: \`doctl compute reserved-ip list\` shows yours`);
  return address;
}

function resolveVpc(
  reader: Reader,
  { id, range }: VpcOptions,
  addressPools: pulumi.Input<readonly string[]>,
): VpcOptions {
  if (id !== undefined || range === undefined) return { id };
  const given = { range: reader.read("vpc.range", range, parseVpcRange), addressPools };
  return {
    range: reader.read("swarm.addressPools", given, (known, report) => {
      keepOutOfVpc(known.addressPools, known.range, report);
      return known.range;
    }),
  };
}

function resolveFirewall(
  reader: Reader,
  args: FirewallOptions,
  ports: SwarmPorts,
  hasReservedIp: boolean,
): Firewall {
  const { dockerApiFrom = [], publish = [] } = args;
  const rules = (direction: "inbound" | "outbound") =>
    args[direction]?.map((rule, i) =>
      resolveRule(reader, `firewall.${direction}[${i}]`, rule, (known, report) =>
        parseRule(known, direction, ports, report),
      ),
    );
  const parts = {
    sshFrom: reader.read("firewall.sshFrom", args.sshFrom, (given, report) => {
      if (given.length === 0)
        report(
          "is empty: this program reaches the nodes by SSH; allow your own address, e.g. `203.0.113.7/32`",
        );
      else if (given.every(range => range.includes(":")))
        report(
          "lets in IPv6 addresses only, and this program reaches the nodes by IPv4: add your own address",
        );
      return parseRanges(given, report);
    }),
    dockerApiFrom:
      dockerApiFrom.length === 0
        ? undefined
        : reader.read("firewall.dockerApiFrom", dockerApiFrom, (given, report) => {
            if (given.some(isWorld) && !args.allowWorldDockerApi)
              report(
                "opens the Docker API (2376) to the world: whoever gets in is root on every node. Name the addresses that need it",
              );
            return parseRanges(given, report);
          }),
    inbound: rules("inbound") ?? [],
    outbound: rules("outbound"),
  };
  return {
    ...parts,
    publish: reader.read("firewall.publish", publish, (texts, report) => {
      const published = parsePublished(texts, ports, report);
      // Only the number of rules matters here, so any control endpoint will do.
      const outbound = outboundRules(parts, ports, hasReservedIp ? "" : undefined);
      countRules([...inboundRules(parts, published, ports), ...outbound], report);
      return published;
    }),
  };
}

/** Reads a rule in which each part is known as early as possible. */
function resolveRule(
  reader: Reader,
  path: string,
  rule: FirewallRule,
  parse: (rule: pulumi.Unwrap<FirewallRule>, report: Report) => pulumi.Unwrap<AskedRule>,
): AskedRule {
  const read = reader.read(path, rule, parse);
  if (!pulumi.Output.isInstance(read)) return read as AskedRule;
  const peers = (["addresses", "tags", "loadBalancers"] as const).filter(kind => rule[kind] !== undefined);
  return {
    ports: map(rule.ports, parsePorts),
    peers: Object.fromEntries(peers.map(kind => [kind, read.apply(known => known.peers[kind] ?? [])])),
  };
}
