# shellcheck shell=bash
# Turns the scheduled backups of this node's volumes on or off. The README describes their bucket.
# In: SCHEDULE (OnCalendar of systemd) and SETTINGS (JSON for backups/settings.py; secret). Both are empty to turn them off.
. shared/packages.sh
. shared/units.sh

AT_BOOT=digitalocean-swarm-volume-backups-boot.service

main() {
  if [[ ! $SETTINGS ]]; then
    systemctl stop digitalocean-swarm-{first,volume}-backups.service 2>/dev/null || true
    rm -f "$UNITS/$AT_BOOT" "$UNITS/multi-user.target.wants/$AT_BOOT"
    stop_timer first-backups
    stop_timer volume-backups "backups of volumes are now off; the bucket keeps the existing backups"
    return
  fi
  require_schedule volumeBackups.schedule "$SCHEDULE"
  require_package python3 "runs the backups of volumes"
  require_package restic "backs up volumes"
  printf %s "$SETTINGS" | python3 -ES take-volume-backups.py "$NODE" set-up
  local -r clean_up="python3 -ES $PWD/take-volume-backups.py $NODE clean-up"
  # After a power loss, this unit deletes the local copy and reports the interrupted backup.
  printf '%s\n' '[Unit]' 'After=docker.service network-online.target' 'Before=digitalocean-swarm-volume-backups.service' \
    '[Service]' Type=oneshot "ExecStart=$clean_up" TimeoutStartSec=15min >"$UNITS/$AT_BOOT"
  enable_unit "$AT_BOOT" multi-user
  # ExecStopPost resumes the paused containers, whatever has ended the backup. OOMPolicy keeps the unit running if the
  # kernel kills one restic, so that the other volumes are still backed up.
  local -r lines=$(printf '%s\n' "ExecStopPost=$clean_up" TimeoutStartSec=1d OOMScoreAdjust=900 OOMPolicy=continue)
  start_timer volume-backups take-volume-backups.py "$SCHEDULE" "$SETTINGS" "$lines"
  # Every five minutes, apart from the times at which jobs and scheduled backups usually start.
  start_timer first-backups take-volume-backups.py '*:2/5:30' '{}' "$lines" first
  say "backs up its volumes: $SCHEDULE"
}

run_step "$@"
