/** Redirects a droplet's requests to the metadata service, with nftables rules in the droplet's own network namespace. */
import type { MetadataEndpoint } from "./hosts";

/** The address at which a droplet's processes reach the service. */
export const METADATA_ADDRESS = "169.254.169.254";

const TABLE = "table ip metadata_service";

/**
 * Renders the rules as input for `nft -f`. The lab's server listens on the gateway of the public network. The rules
 * give requests the server's address as their destination, after the droplet's own rules have run. They give replies
 * the service's address as their source, before anything in the droplet sees them. So the droplet, with its own packet
 * filter and connection tracking, sees the service where DigitalOcean has it: at the other side of eth0.
 *
 * All other packets to that address are dropped: with egress they would reach the metadata service of this machine.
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
