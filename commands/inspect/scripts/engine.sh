# shellcheck shell=bash
# The part of inspect.sh that finds out why Docker does not run, and whether its firewall rules are in place.

# Prints the fields about the systemd unit of an engine that does not respond.
print_engine_unit() {
  if [[ $(systemctl is-enabled docker.service 2>/dev/null) == masked* ]]; then
    print_field engine-unit masked
  elif engine_has_failed; then
    print_field engine-unit failed
    print_field engine-error "$(why_engine_failed)"
    print_field engine-stack "$(functions_of_panic)"
  elif [[ $(systemctl is-active docker.service 2>/dev/null) == inactive ]]; then
    print_field engine-unit stopped
  fi
}

# print_container_rules INFO: prints the field `lost-rules` if the host lacks something that Docker sets up at its start,
# and without which containers have no connections beyond the overlay networks. Prints `unchecked-rules` if that is unknown.
print_container_rules() {
  local bridge nat forward
  # Docker creates this bridge, with its rules, when the node joins a swarm.
  bridge=$(engine_get /networks/docker_gwbridge 5 2>/dev/null)
  [[ $bridge == *'"Driver":"bridge"'* ]] || return 0
  # Its administrator may have taken over the host's rules.
  [[ $bridge != *'enable_ip_masquerade":"false"'* ]] || return 0
  ! grep -qsE '"iptables": *false' "$DAEMON_JSON" || return 0
  ! grep -qsa -e --iptables=false "/proc/$(cat /var/run/docker.pid 2>/dev/null)/cmdline" || return 0

  # The engine's own IPv4Forwarding has the value from its start.
  if [[ $(sysctl -n net.ipv4.ip_forward 2>/dev/null) == 0 ]]; then
    print_field lost-rules forwarding
  elif [[ $1 == *'"FirewallBackend":{"Driver":"nftables'* ]]; then
    print_field unchecked-rules "Docker uses nftables"
  elif ! nat=$(iptables -w 5 -t nat -S 2>&1) || ! forward=$(iptables -w 5 -S FORWARD 2>&1); then
    print_field unchecked-rules "$(tail -n 1 <<<"${forward:-$nat}")"
  elif [[ $nat == *"iptables-legacy tables present"* ]] && iptables-legacy -w 5 -t nat -S DOCKER &>/dev/null; then
    print_field unchecked-rules "Docker uses iptables-legacy"
  elif ! grep -qE '^-A POSTROUTING .*! -o docker_gwbridge -j (MASQUERADE|SNAT)' <<<"$nat" ||
    ! grep -qE '^-A PREROUTING .*-j DOCKER$' <<<"$nat"; then
    print_field lost-rules nat
  elif ! grep -qE -- '-j DOCKER(-FORWARD)?$' <<<"$forward"; then
    print_field lost-rules filter
  fi
}
