/** An inclusive range of TCP or UDP ports. */
export interface PortRange {
  readonly first: number;
  readonly last: number;
  readonly protocol: "tcp" | "udp";
}

/** The configurable ports of a node. */
export interface SwarmPorts {
  /** The TCP port for SSH. */
  readonly ssh: number;
  /** The TCP port of the managers' swarm API. */
  readonly listen: number;
  /** The UDP port for traffic between containers. */
  readonly dataPath: number;
  /** The TCP port on which nodes report to the managers. Set only with `alerts`. */
  readonly report?: number;
  /** The TCP port from which nodes pull built images. Set only with `imageStore`. */
  readonly store?: number;
  /** The UDP port of the tunnel for encrypted overlay networks. Set only with `encryptedOverlays`. */
  readonly tunnel?: number;
}

/** The ports that a cluster's firewall opens for services, such as `80/tcp` and `8000-8100/udp`. */
export interface OpenPortsOutput {
  /** The ports that `firewall.publish` opens to everyone. */
  readonly toAll: string[];
  /** The ports that `firewall.inbound` opens to specific sources. */
  readonly toSome: string[];
}

export const DOCKER_API_PORT = 2376;
/** The port for node discovery (gossip), TCP and UDP. Docker does not allow changing it. */
export const GOSSIP_PORT = 7946;
/** nodes-program/src/checks/hosts.py has the same number. */
export const REPORT_PORT = 7947;
/** The scripts define this port once in each of their languages, and tests/scripts/tunnel.test.ts compares the numbers. */
export const TUNNEL_PORT = 7949;

const PORT_RANGE_PATTERN = /^(\d+)(?:-(\d+))?(?:\/(tcp|udp))?$/;

/** Parses `port[-port][/tcp|/udp]`: `8000-8100/udp`. Returns `undefined` if it is malformed. */
export function parsePorts(text: string): PortRange | undefined {
  const match = PORT_RANGE_PATTERN.exec(text);
  if (!match) return undefined;
  const first = Number(match[1]);
  const last = Number(match[2] ?? match[1]);
  if (first < 1 || last > 65535 || first > last) return undefined;
  return { first, last, protocol: match[3] === "udp" ? "udp" : "tcp" };
}

/** Formats a port range for DigitalOcean's firewall API: `80` or `8000-8100`. */
export function portText({ first, last }: PortRange): string {
  return first === last ? String(first) : `${first}-${last}`;
}

/** Returns whether the firewall opens a port to everyone, to some sources, or to nobody. */
export function accessTo(port: number, protocol: string, open: OpenPortsOutput): "all" | "some" | "nobody" {
  const includesPort = (texts: readonly string[]) =>
    texts
      .map(parsePorts)
      .some(range => range?.protocol === protocol && range.first <= port && port <= range.last);
  return includesPort(open.toAll) ? "all" : includesPort(open.toSome) ? "some" : "nobody";
}

/** Returns the ports configured in a swarm's options. The defaults are Docker's own: 2377/tcp and 4789/udp. */
export function swarmPorts(
  options: { listenPort?: number; dataPathPort?: number; encryptedOverlays?: boolean } = {},
  ssh = 22,
): SwarmPorts {
  return {
    ssh,
    listen: options.listenPort ?? 2377,
    dataPath: options.dataPathPort ?? 4789,
    ...(options.encryptedOverlays && { tunnel: TUNNEL_PORT }),
  };
}

/** The usual ports of mail, SSH, DNS, databases and message brokers. */
const NON_HTTP_PORTS = [
  21, 22, 25, 53, 465, 587, 993, 1025, 1433, 1883, 2222, 3306, 4222, 5432, 5672, 6379, 9092, 11211, 27017,
];

export const mayBeHttp = (port: number): boolean => !NON_HTTP_PORTS.includes(port);

/**
 * Returns the TCP port ranges that are open to everyone, as `[first, last]` pairs. A range is split around
 * the ports that usually have no web server.
 */
export function httpRanges({ toAll }: OpenPortsOutput): number[][] {
  return toAll.flatMap(text => {
    const range = parsePorts(text);
    if (range?.protocol !== "tcp") return [];

    const excludedPorts = NON_HTTP_PORTS.filter(port => range.first <= port && port <= range.last);

    // Return the gaps between the excluded ports. `before` is the port just before a gap.
    return [range.first - 1, ...excludedPorts].flatMap((before, i) => {
      const last = (excludedPorts[i] ?? range.last + 1) - 1;
      return before < last ? [[before + 1, last]] : [];
    });
  });
}

/** Returns whether a published TCP port is shown and checked as a URL, in a cluster without an ingress. */
export const hasUrl = (port: number, open: OpenPortsOutput): boolean =>
  mayBeHttp(port) && accessTo(port, "tcp", open) === "all";

/** Returns the URL of a web server at a published port. */
export const urlAt = (address: string, port: number): string =>
  `http${port === 443 ? "s" : ""}://${address}:${port}`;
