import * as ipaddr from "ipaddr.js";

/** A parsed CIDR range. */
export interface Cidr {
  readonly address: ipaddr.IPv4 | ipaddr.IPv6;
  /** Prefix length. */
  readonly prefix: number;
}

/** Parses an IPv4 or IPv6 CIDR range. Returns `undefined` if the text is malformed or has no prefix length. */
export function parseCidr(text: string): Cidr | undefined {
  if (!ipaddr.isValidCIDR(text)) return undefined;
  const [address, prefix] = ipaddr.parseCIDR(text);
  // Refuse the short, octal and hexadecimal forms that the library accepts, such as `10.1/16`.
  if (address.kind() === "ipv4" && !ipaddr.IPv4.isValidFourPartDecimal(text.split("/")[0] ?? ""))
    return undefined;
  return { address, prefix };
}

/** Returns whether the range is written with its network address (`10.0.0.0/8`), without host bits (`10.1.2.3/8`). */
export function isNetworkAddress(cidr: Cidr): boolean {
  const text = `${cidr.address.toString()}/${cidr.prefix}`;
  const network =
    cidr.address.kind() === "ipv4"
      ? ipaddr.IPv4.networkAddressFromCIDR(text)
      : ipaddr.IPv6.networkAddressFromCIDR(text);
  return network.toString() === cidr.address.toString();
}

/** Returns whether the range `outer` contains every address of the range `inner`. */
export function contains(outer: Cidr, inner: Cidr): boolean {
  return (
    outer.address.kind() === inner.address.kind() &&
    inner.prefix >= outer.prefix &&
    matches(inner.address, outer.address, outer.prefix)
  );
}

/** Returns whether an address is in one of the ranges. */
export function isIn(address: string, ranges: readonly string[]): boolean {
  const single = parseCidr(`${address}/${address.includes(":") ? 128 : 32}`);
  return ranges.some(text => {
    const range = parseCidr(text);
    return range !== undefined && single !== undefined && contains(range, single);
  });
}

/** Returns whether two CIDR ranges share an address, which is only possible if one contains the other. */
export function overlap(a: Cidr, b: Cidr): boolean {
  return contains(a, b) || contains(b, a);
}

/** Returns whether a range covers the whole internet: `0.0.0.0/0` or `::/0`. */
export function isWorld(text: string): boolean {
  return parseCidr(text)?.prefix === 0;
}

function matches(address: Cidr["address"], range: Cidr["address"], prefix: number): boolean {
  if (address instanceof ipaddr.IPv4) return range instanceof ipaddr.IPv4 && address.match(range, prefix);
  return range instanceof ipaddr.IPv6 && address.match(range, prefix);
}
