# shellcheck shell=bash
# Starts or stops the unit that keeps the logs of removed tasks: see logs/. It restarts neither Docker nor a task.
# In: LOG_DAYS (0 turns log retention off, and deletes the kept logs).
. shared/lib.sh
. shared/host-image.sh
. shared/units.sh

UNIT=digitalocean-swarm-logs.service

main() {
  local root
  root=$(swarm_field .DockerRootDir)
  if ((LOG_DAYS == 0)); then
    [[ ! -e $UNITS/$UNIT ]] || systemctl --quiet disable --now "$UNIT"
    rm -rf "${UNITS:?}/$UNIT" "$root/digitalocean-swarm-logs"
    systemctl daemon-reload
    say "keeps no logs of removed tasks"
    return
  fi

  require_python logRetention
  ! mountpoint -q "$root/containers" ||
    fail "logRetention needs $root/containers on the same file system as $root. Mount that disk at $root, or remove the setting"
  # remove-stack.sh deletes a stack's logs in a container of the host image.
  create_host_image
  cat >"$UNITS/$UNIT" <<UNIT
[Unit]
Description=Keep the logs of removed Docker tasks
RequiresMountsFor="$root"
[Service]
WorkingDirectory=$PWD
ExecStart=python3 -ES -m logs.keeper "$root" $LOG_DAYS
Restart=always
RestartSec=5
UNIT
  systemctl daemon-reload
  enable_unit "$UNIT" multi-user
  systemctl restart "$UNIT"
  wait_until 60 "$UNIT to start" test -d "$root/digitalocean-swarm-logs" || fail "the unit that keeps logs did not start; see 'journalctl -u $UNIT' on the node"
}

run_step "$@"
