# shellcheck shell=bash
# For join.sh: lets the first manager find out which of this host's ports it reaches, even if this host reboots before that.
. shared/units.sh

answer_port_checks() {
  local -r unit=digitalocean-swarm-ports.service values=${MEMBERSHIP%/*}/port-checks
  # The values are in a file of their own: the unit never changes, so systemd needs no reload.
  printf '%s\n' "SCRIPT=$PWD/shared/answer-port-checks.pl" "WORD=digitalocean-swarm $CLUSTER" "PORT=$DATA_PATH_PORT" >"$values"
  [[ -s $UNITS/$unit ]] || cat >"$UNITS/$unit" <<UNIT
[Unit]
Description=Answer the first manager, which wants to know whether it reaches the swarm's ports
[Service]
EnvironmentFile=$values
ExecStart=perl \${SCRIPT} \${WORD} 7946 \${PORT}
UNIT
  # The unit may still run for a swarm that this host was to join before. That run would disable it when it ends.
  systemctl restart "$unit"
  enable_unit "$unit" multi-user
}
