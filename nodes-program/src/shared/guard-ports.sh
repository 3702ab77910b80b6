# shellcheck shell=bash
# For join.sh: keeps the rules of boot/guard.sh on the swarm's ports.
. shared/units.sh

# correct_guard_ports LISTEN_PORT DATA_PATH_PORT: a droplet gets the guard's ports at its first boot. A restored swarm has the
# ports of its backup, so the user may have corrected the settings since. A user's own host has no guard.
correct_guard_ports() {
  local -r unit=$UNITS/digitalocean-swarm-guard.service pattern=$'\nExecStart=([^ ]+) ([0-9]+ [0-9]+)\n'
  [[ -e $unit && $(<"$unit") =~ $pattern && ${BASH_REMATCH[2]} != "$1 $2" ]] || return 0
  local -r guard=${BASH_REMATCH[1]}

  # The rules change before the unit, so that the next run continues an interrupted one.
  "$guard" "$1" "$2" ||
    fail "the firewall rules that keep containers from the swarm's ports could not be changed. Fix the error above, then run 'pulumi up' again"
  sed -i -E "/^ExecStart=/ s/[0-9]+ [0-9]+$/$1 $2/" "$unit"
  systemctl daemon-reload
  say "now keeps containers from the swarm's ports $1/tcp and $2/udp"
}
