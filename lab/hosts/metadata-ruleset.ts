/** Redirects a droplet's requests to the metadata service, with nftables rules in the droplet's own network namespace. */
import type { MetadataEndpoint } from "./hosts";

/** The address at which processes in a droplet reach the metadata service. */
export const METADATA_ADDRESS = "169.254.169.254";

const TABLE = "table ip metadata_service";

/**
 * Renders `nft -f` input that makes the metadata service appear at 169.254.169.254 on eth0, as on DigitalOcean. The lab's
 * metadata server actually listens on the gateway address of the public network, so the rules redirect requests to the
 * gateway. Requests are rewritten after the droplet's own packet filter and connection tracking have seen them, and replies
 * are rewritten back before those see them, so the droplet cannot notice the redirection.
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
