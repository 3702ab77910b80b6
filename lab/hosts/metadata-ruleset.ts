/** Redirects a droplet's requests to the metadata service, with nftables rules in the droplet's own network namespace. */
import type { MetadataEndpoint } from "./hosts";

/** The address at which processes in a droplet reach the metadata service. */
export const METADATA_ADDRESS = "169.254.169.254";

const TABLE = "table ip metadata_service";

/**
 * Renders the rules as input for `nft -f`. The lab's metadata server really listens on the gateway of the public network.
 * The rules rewrite the destination of requests to that address, after the droplet's own rules have run, and rewrite the
 * source of replies back before anything in the droplet sees them. To the droplet's own packet filter and connection
 * tracking, the service therefore appears as it does on DigitalOcean: at 169.254.169.254, through eth0.
 *
 * All other packets to 169.254.169.254 are dropped, because with `--egress` they would reach this machine's own metadata
 * service.
 */
export function renderMetadataRuleset({ address, port }: MetadataEndpoint): string {
  return `${TABLE}
delete ${TABLE}
${TABLE} {
  chain outbound {
    type filter hook postrouting priority 310; policy accept;
    oifname != "eth0" accept
    ip daddr ${METADATA_ADDRESS} tcp dport 80 ip daddr set ${address} tcp dport set ${port} accept
    ip daddr ${METADATA_ADDRESS} drop
  }
  chain inbound {
    type filter hook prerouting priority -450; policy accept;
    iifname "eth0" ip saddr ${address} tcp sport ${port} ip saddr set ${METADATA_ADDRESS} tcp sport set 80
  }
}
`;
}
