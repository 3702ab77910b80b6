# shellcheck shell=bash
# For bootstrap.sh and join.sh: detects a firewall on the host itself (not the cloud firewall) that may block the swarm's
# ports.
. shared/lib.sh

# Warns about a host firewall but does not fail, because the firewall may allow traffic from other nodes. newcomers.py tests
# the ports of each new node, except for the first manager.
warn_of_host_firewall() {
  local found
  found=$(active_host_firewall "${LISTEN##*:}" 7946 "$DATA_PATH_PORT") || return 0
  say "warning: on this host $found. That firewall must let the other nodes reach ${LISTEN##*:}/tcp on managers, 7946/tcp, 7946/udp and $DATA_PATH_PORT/udp"
}

# active_host_firewall PORT...: prints one line about a host firewall that drops incoming traffic by default, or drops
# traffic to one of these ports. Prints nothing and returns 1 if there is no such firewall. Needs root. Ignores the rules of
# Docker and of guard.sh.
active_host_firewall() {
  if command -v ufw >/dev/null && LC_ALL=C ufw status 2>/dev/null | grep -q '^Status: active'; then
    echo "ufw is active (see 'ufw status')"
  elif command -v firewall-cmd >/dev/null && firewall-cmd --state >/dev/null 2>&1; then
    echo "firewalld is running (see 'firewall-cmd --list-all')"
  else
    iptables_that_drop "$@" || nftables_that_drop
  fi
}

# iptables_that_drop PORT...: describes the first iptables rule that drops all incoming traffic, or traffic to a PORT.
# Fails if there is no such rule.
iptables_that_drop() {
  command -v iptables >/dev/null || return
  local rules ports=${*:-none} found
  rules=$(iptables -w 10 -S INPUT 2>/dev/null) || return
  # Ignores comments, and Docker's own rule for encrypted networks, which matches packets without an IPsec policy.
  found=$(sed -E -e '/--pol none/d' -e 's/ -m comment --comment ("[^"]*"|[^ ]+)//' <<<"$rules" | grep -m 1 -E \
    -e '^-P INPUT DROP' -e '^-A INPUT( ! ?-i lo| -i [^l][^ ]*)? -j (DROP|REJECT)' \
    -e "^-A INPUT .*--dports? ([0-9:]+,)*(${ports// /|})(,[0-9:]+)* .*-j (DROP|REJECT)") || return
  echo "iptables drops incoming traffic (see 'iptables -S INPUT': $found)"
}

# Looks for an nftables input chain that drops traffic. Skips chains named INPUT (iptables_that_drop checks those), Docker's
# own tables, and IPv6 tables, because nodes talk to each other over IPv4.
nftables_that_drop() {
  command -v nft >/dev/null || return
  local found
  found=$(nft list ruleset 2>/dev/null | awk '
    /^table / { table = $2 " " $3 }
    /^[ \t]*chain / { chain = $2; input = 0 }
    / hook input / { input = chain != "INPUT" && table !~ /^ip6 | docker/ }
    input && / hook input .*policy drop/ { print table " " chain; exit }
    input && /^[ \t]*(counter packets [0-9]+ bytes [0-9]+ )?(drop|reject)/ { print table " " chain; exit }')
  [[ -n $found ]] || return
  echo "nftables drops incoming traffic (see 'nft list chain $found')"
}
