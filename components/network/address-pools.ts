import type { Report } from "../common/reader";
import { isNetworkAddress, overlap, parseCidr } from "./cidr";

/**
 * The default address pools of overlay networks, with room for 8,192 networks of /24. Docker's own default, 10.0.0.0/8,
 * overlaps DigitalOcean's VPCs and the anchor addresses of droplets.
 */
export const DEFAULT_POOLS: readonly string[] = ["10.192.0.0/11"];

/**
 * Validates address pools: the ranges from which overlay networks get their addresses. `poolSize` is the prefix length
 * of each network, such as 24.
 */
export function parsePools(pools: readonly string[], poolSize: number, report: Report): readonly string[] {
  if (pools.length === 0) report("is empty; omit it to use the default");
  const parsed = pools.map(text => ({ text, range: parseCidr(text) }));
  parsed.forEach(({ text, range }, i) => {
    const reportPool = (reason: string) => {
      report(reason, `[${i}]`);
    };

    if (range?.address.kind() !== "ipv4") {
      reportPool(`"${text}" is not an IPv4 CIDR range such as \`${DEFAULT_POOLS[0]}\``);
      return;
    }

    if (!isNetworkAddress(range)) reportPool(`${text} has host bits set; use the network address`);
    if (range.prefix > poolSize)
      reportPool(`${text} is smaller than one overlay network (/${poolSize}): use a larger range`);
    for (const other of parsed.slice(0, i))
      if (other.range && overlap(other.range, range))
        reportPool(`${text} overlaps ${other.text}: choose ranges that do not overlap`);
  });

  return pools;
}

/** Reports an error for each address pool that overlaps the VPC. Does nothing if the VPC's range is not known. */
export function reportVpcOverlaps(
  pools: readonly string[],
  vpcRange: string | undefined,
  report: Report,
): void {
  const vpc = parseCidr(vpcRange ?? "");
  pools.forEach((text, i) => {
    const range = parseCidr(text);
    if (vpc && range && overlap(range, vpc))
      report(
        `${text} overlaps the VPC (${vpcRange}): containers could not reach the nodes. Choose other pools`,
        `[${i}]`,
      );
  });
}
