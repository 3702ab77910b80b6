/**
 * Public IPv6 addresses of droplets. They come from the documentation range (RFC 3849), which is not routed on the internet.
 * All labs use the same prefix, because the networks of two labs are never connected. Each address embeds the droplet's
 * public IPv4 address, which makes it unique.
 */
import { toNumber } from "./addresses";

const NETWORK = "2001:db8:c612::";

/** The length of the network's prefix. */
export const IPV6_PREFIX = 64;

/** The IPv6 gateway that the API reports. No machine has this address, because IPv6 packets never leave the lab. */
export const IPV6_GATEWAY = `${NETWORK}1`;

/** Returns the IPv6 address of the droplet with this public IPv4 address. */
export function ipv6Of(publicAddress: string): string {
  const number = toNumber(publicAddress);
  return `${NETWORK}${(number >>> 16).toString(16)}:${(number % 65536).toString(16)}`;
}
