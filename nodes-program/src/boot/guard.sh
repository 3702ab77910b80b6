#!/bin/sh
# Blocks containers from the swarm's ports, the port of alerts and the metadata service. Runs at every boot, before Docker starts.
# Usage: guard.sh LISTEN_PORT DATA_PATH_PORT
#
# A container's packets leave with the host's address, so the cloud firewall cannot tell them from the node's own packets.
# The metadata service at 169.254.169.254 returns the user data, which contains this host's SSH key. It has no IPv6 address.
# The rules recognize a container's packets by their arrival on a bridge, which works for any Docker network. They do not
# affect overlay traffic between hosts, or a container's replies to a client whose source port is one of these ports.
set -eu

nft -f - <<RULES
table inet digitalocean-swarm
delete table inet digitalocean-swarm
table inet digitalocean-swarm {
  chain from-containers {
    ct direction original tcp dport { $1, 7946, 7947 } drop
    ct direction original udp dport { $2, 7946 } drop
  }
  chain to-this-host {
    type filter hook input priority mangle
    meta iifkind "bridge" jump from-containers
  }
  chain to-others {
    type filter hook forward priority mangle
    ip daddr 169.254.169.254 drop
    meta iifkind "bridge" jump from-containers
  }
}
RULES
