# shellcheck shell=bash
# Installs and removes a node's tunnel for encrypted overlay networks: see boot/tunnel.sh.
. shared/engine.sh
. shared/host-firewall.sh
. shared/packages.sh
. shared/units.sh

# commands/inspect/scripts/inspect.sh has this path too.
TUNNEL=${TUNNEL:-/usr/local/sbin/digitalocean-swarm-tunnel}
TUNNEL_UNIT=digitalocean-swarm-tunnel.service
TUNNEL_DROP_IN=$UNITS/nftables.service.d/digitalocean-swarm-tunnel.conf

# install_tunnel ADDRESS DATA_PATH_PORT: sets the tunnel up now, and at every boot. Restarts neither Docker nor a task.
# If a first setup of the tunnel fails, nothing of it remains, because Pulumi would not know that it has anything to remove.
install_tunnel() {
  local port reason alternative="remove the setting"
  port=$(sh boot/tunnel.sh port)
  # The setting cannot be removed once encrypted networks depend on it.
  [[ ! -e $TUNNEL ]] || alternative="replace the node"
  require_encrypting_engine "$2"
  require_package nft "filters the tunnel of encrypted overlay networks" nftables
  reason=$(sh boot/tunnel.sh modules 2>&1) ||
    fail "encryptedOverlays: $reason. Check that this node's kernel has the module, and that no file in /etc/modprobe.d blocks it, or $alternative. Then run 'pulumi up' again"

  if [[ ! -e $TUNNEL ]] && reason=$(active_host_firewall "$port"); then
    say "warning: on this host $reason. For encryptedOverlays, that firewall must let the other nodes reach $port/udp, and must accept the packets of the interface swarm-esp"
  fi

  if ! reason=$(sh boot/tunnel.sh up "$1" 2>&1); then
    [[ -e $TUNNEL ]] || sh boot/tunnel.sh down
    fail "encryptedOverlays: the tunnel could not be set up ($reason). Stop any program on this node that uses $port/udp (see 'ss -lunp'), or $alternative"
  fi

  install --mode 755 boot/tunnel.sh "$TUNNEL"
  cat >"$UNITS/$TUNNEL_UNIT" <<UNIT
[Unit]
Description=Carry Docker's encrypted overlay networks in UDP
After=network-online.target nftables.service
Before=docker.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=$TUNNEL up $1
UNIT
  # nftables.service deletes all tables, including the tunnel's filter, whenever it starts, reloads or stops.
  mkdir -p "${TUNNEL_DROP_IN%/*}"
  printf '%s\n' '[Service]' {ExecStartPost,ExecReload,ExecStopPost}"=-$TUNNEL up $1" >"$TUNNEL_DROP_IN"
  enable_unit "$TUNNEL_UNIT" multi-user
  systemctl daemon-reload
  systemctl restart "$TUNNEL_UNIT" || fail "encryptedOverlays: the tunnel's unit did not start; see 'journalctl -u $TUNNEL_UNIT' on the node"
}

# require_encrypting_engine DATA_PATH_PORT: fails if the engine may leave the traffic on that port unencrypted:
# https://github.com/moby/moby/issues/45635
require_encrypting_engine() {
  (($1 != 4789)) || return 0
  local version
  version=$(running_version)
  [[ $version =~ ^([0-9]+)\. ]] || fail "encryptedOverlays: the Docker engine does not report its version; see 'journalctl -u docker' on the node"
  ((BASH_REMATCH[1] >= 25)) ||
    fail "encryptedOverlays needs Docker 25 or later if dataPathPort is not 4789, and this node has Docker $version. Remove the setting, and run 'pulumi up' again. Turn the setting on after you have upgraded Docker"
}

remove_tunnel() {
  [[ ! -e $UNITS/$TUNNEL_UNIT ]] || systemctl stop "$TUNNEL_UNIT"
  sh boot/tunnel.sh down
  rm -f "$TUNNEL" "$TUNNEL_DROP_IN" "$UNITS/$TUNNEL_UNIT" "$UNITS/multi-user.target.wants/$TUNNEL_UNIT"
  systemctl daemon-reload
}
