# shellcheck shell=bash
# Checks whether a host is fully provisioned: its first boot has completed all steps of its user data, and firewall rules
# block its containers from reaching the swarm's ports. This file is sourced by scripts on the host, and is sent over SSH by
# the `status` command.

MARKER=${MARKER:-/var/lib/digitalocean-swarm/prepared}
PROGRESS=${PROGRESS:-/var/lib/digitalocean-swarm/preparing}
CLOUD=${CLOUD:-/var/lib/cloud/instance}

# preparation: prints the result of the host's first-boot preparation: "ok", the reason for a failure, or nothing while it is
# unfinished. On a host that this project did not create, it prints "ok" once cloud-init has finished, or if there is no
# cloud-init.
preparation() {
  if [[ -s $MARKER ]]; then
    cat "$MARKER"
  elif ! is_ours && { ! command -v cloud-init >/dev/null || [[ -e $CLOUD/boot-finished ]]; }; then
    echo ok
  fi
}
is_ours() { grep -qs /usr/local/sbin/digitalocean-swarm-prepare "$CLOUD/user-data.txt"; }

# Succeeds if the firewall rules of guard.sh are loaded. Hosts of an upgraded cluster may have them in iptables instead of
# nftables.
is_guarded() {
  nft list table inet digitalocean-swarm >/dev/null 2>&1 ||
    iptables -w -t mangle -C FORWARD -d 169.254.169.254 -j DROP 2>/dev/null
}

# what_is_lacking: prints a description of the host's incomplete provisioning, which messages append to the host's name.
# Prints nothing if the host is fully provisioned.
what_is_lacking() {
  local result
  result=$(preparation)
  case $result in
    ok) ! is_ours || is_guarded || echo "does not keep its containers from the metadata service and the swarm's ports" ;;
    '') echo "has not finished its first boot: its last step was $(cat "$PROGRESS" 2>/dev/null || echo starting)" ;;
    *) echo "is not prepared: it failed $result" ;;
  esac
}
