# shellcheck shell=bash
# Turns alerts on or off. Every node reports the problems of its disks and sockets on a port of its swarm address.
# The node reads no input from that port.
# In: PORT (0 turns alerts off), URL (secret; empty for a worker),
#     SET_UP (JSON for alerts/set_up.py; secret; empty except on the first manager).
. shared/lib.sh
. shared/units.sh

UNIT=digitalocean-swarm-report
URL_FILE=$TIMER_INPUTS/alerts-url

main() {
  if ((PORT == 0)); then
    [[ ! -e $UNITS/$UNIT.socket ]] || systemctl stop "$UNIT.socket"
    rm -f "$URL_FILE" "$UNITS/$UNIT.socket" "$UNITS/$UNIT@.service" "$UNITS/sockets.target.wants/$UNIT.socket"
    systemctl daemon-reload
    say "alerts are now off"
    return
  fi
  [[ ! $SET_UP ]] || printf %s "$SET_UP" | python3 -ES -m alerts.set_up "$NODE"
  local address root
  address=$(swarm_field .Swarm.NodeAddr)
  root=$(swarm_field .DockerRootDir)
  printf '%s\n' '[Socket]' "ListenStream=$address:$PORT" FreeBind=yes Accept=yes MaxConnections=8 TriggerLimitBurst=0 >"$UNITS/$UNIT.socket"
  printf '%s\n' '[Unit]' CollectMode=inactive-or-failed '[Service]' "WorkingDirectory=$PWD" StandardOutput=socket StandardError=journal \
    "ExecStart=bash -c '. shared/disk-problems.sh && disk_problems $NODE \"$root\" && echo end && python3 -ES report-containers.py'" RuntimeMaxSec=20 >"$UNITS/$UNIT@.service"
  systemctl daemon-reload
  enable_unit "$UNIT.socket" sockets
  systemctl restart "$UNIT.socket" || fail "alerts need the port $PORT/tcp of this node: stop the program that listens on that port ('ss -ltnp' shows it)"
  [[ ! $URL ]] || (umask 077 && mkdir -p "$TIMER_INPUTS" && printf %s "$URL" >"$URL_FILE.new" && mv "$URL_FILE.new" "$URL_FILE")
}

run_step "$@"
