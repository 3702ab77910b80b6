#!/bin/sh
# Carries the ESP packets of Docker's encrypted overlay networks in UDP, because DigitalOcean's firewall drops ESP.
# Docker still encrypts, and the swarm still rotates the keys, so the tunnel has no keys and no list of peers.
# Usage: tunnel.sh modules | up ADDRESS | down | check | port
# ADDRESS is the node's data path address. A systemd unit runs `up` at every boot: see shared/tunnel.sh.
set -eu

MODULES=${MODULES:-/sys/module}
DEVICE=swarm-esp
TABLE=digitalocean-swarm-tunnel
# The UDP port, which also numbers the routing table and its rule. components/network/ports.ts has the same number.
PORT=7949
# The size of the IP and UDP headers that the tunnel adds to a packet.
OVERHEAD=28
# Docker sets this mark on the packets that it is about to encrypt, and their route is chosen before the encryption.
# Do not route by `ipproto esp` instead: with any such rule on the host, the kernel encrypts each packet twice.
MARK=0xd0c4e3

has_port() { ip fou show 2>/dev/null | grep -q "^port $PORT ipproto 4"; }
has_device() { ip link show $DEVICE >/dev/null 2>&1; }
has_rule() { ip rule show priority $PORT | grep -q "fwmark $MARK"; }
has_route() { ip route show table $PORT 2>/dev/null | grep -q "dev $DEVICE"; }
has_filter() { nft list table ip $TABLE >/dev/null 2>&1; }
has_module() { [ -e "$MODULES/$1" ] || grep -qs "/$1\.ko" "/lib/modules/$(uname -r)/modules.builtin"; }

load_modules() {
  for module in xfrm_user esp4 fou ipip; do
    ! has_module $module || continue
    [ $module != ipip ] || prevent_fallback_devices
    # modprobe also succeeds if a line such as `install esp4 /bin/true` blocks the module.
    if ! reason=$(modprobe $module 2>&1) || ! has_module $module; then
      echo "the kernel module $module does not load${reason:+ ($reason)}" >&2
      exit 1
    fi
  done
}

# By default, loading the module ipip adds a device tunl0 to every container.
prevent_fallback_devices() {
  setting=/proc/sys/net/core/fb_tunnels_only_for_init_net
  [ ! -w $setting ] || [ "$(cat $setting)" != 0 ] || echo 1 >$setting
}

# load_filter ADDRESS INTERFACE: lets only ESP enter or leave the tunnel, and blocks containers from the tunnel's port.
# Each packet passes its hook twice, once as ESP and once decrypted. Only members have the keys that decrypt a packet.
# As in guard.sh, a container's packets are those that arrive on a bridge. INTERFACE is exempt, as it may be a bridge too.
load_filter() {
  nft -f - <<RULES
table ip $TABLE
delete table ip $TABLE
table ip $TABLE {
  chain incoming {
    type filter hook prerouting priority mangle
    iifname != "$2" meta iifkind "bridge" ct direction original udp dport $PORT drop
    iifname $DEVICE ip daddr != $1 drop
    iifname $DEVICE ip protocol != esp meta ipsec missing drop
    iifname $DEVICE meta mark set $MARK
  }
  chain to-this-host {
    type filter hook input priority mangle
    udp dport $PORT ip daddr != $1 drop
  }
  chain outgoing {
    type filter hook postrouting priority filter
    oifname $DEVICE ip protocol != esp rt ipsec missing drop
  }
}
RULES
}

# up ADDRESS: adds the parts of the tunnel that are missing. Running it again interrupts no traffic.
up() {
  interface=$(ip -oneline address show to "$1" | awk '{ print $2; exit }')
  # At boot, the address may not be assigned yet.
  mtu=1500
  [ -z "$interface" ] || mtu=$(cat "/sys/class/net/$interface/mtu")

  load_modules
  load_filter "$1" "${interface:-lo}"
  has_port || ip fou add port $PORT ipproto 4

  ! has_device || ip link show $DEVICE | grep -qF "link/ipip $1 " || ip link delete $DEVICE
  # Without `remote`, the device sends each packet to the packet's own destination.
  has_device || ip link add $DEVICE type ipip local "$1" encap fou encap-sport auto encap-dport $PORT
  # With this setting, rp_filter uses the mark of an incoming packet, and finds that the way back leads through the tunnel.
  echo 1 >/proc/sys/net/ipv4/conf/$DEVICE/src_valid_mark
  ip link set $DEVICE mtu $((mtu - OVERHEAD)) up

  ip route replace default dev $DEVICE table $PORT
  # systemd-networkd deletes the routing rules of other programs, unless their protocol is `kernel`.
  has_rule || ip rule add priority $PORT fwmark $MARK table $PORT protocol kernel
}

down() {
  ! has_rule || ip rule delete priority $PORT fwmark $MARK
  ! has_device || ip link delete $DEVICE
  ! has_port || ip fou del port $PORT
  ! has_filter || nft delete table ip $TABLE
}

case ${1-} in
  modules) load_modules ;;
  up) up "$2" ;;
  down) down ;;
  check) has_port && has_rule && has_route && has_filter ;;
  port) echo $PORT ;;
  *) echo "usage: $0 modules | up ADDRESS | down | check | port" >&2 && exit 2 ;;
esac
