# shellcheck shell=bash
# For join.sh: starts a systemd unit that replies to the first manager's port probes. The unit survives a reboot of this
# host.
. shared/units.sh

answer_port_checks() {
  local -r unit=digitalocean-swarm-ports.service values=${MEMBERSHIP%/*}/port-checks
  mkdir -p "${values%/*}"
  # The arguments are in an environment file, so that the unit file never changes and systemd needs no reload.
  printf '%s\n' "SCRIPT=$PWD/shared/answer-port-checks.pl" "WORD=digitalocean-swarm $CLUSTER" "PORT=$DATA_PATH_PORT" "NODE=$NODE" >"$values"
  [[ -s $UNITS/$unit ]] || cat >"$UNITS/$unit" <<UNIT
[Unit]
Description=Answer the first manager, which wants to know whether it reaches the swarm's ports
[Service]
EnvironmentFile=$values
ExecStart=perl \${SCRIPT} \${WORD} 7946 \${PORT}
UNIT
  # Restart rather than start: a responder from an earlier join may still be running, and would disable the unit when it
  # exits.
  systemctl restart "$unit"
  enable_unit "$unit" multi-user
}
