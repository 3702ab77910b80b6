# shellcheck shell=bash
# Turns the scheduled backups of the swarm's state and the snapshots of volumes on or off, on this manager.
# In: WANTED (on or off, for backups), CHANGE (a new value reruns this script). If WANTED is on, also SCHEDULE (OnCalendar of systemd)
#     and SETTINGS (the input of take-backup.py, as JSON; secret).
#     For snapshots: SNAPSHOT_SCHEDULE and SNAPSHOTS (the input of take-snapshots.py, as JSON; secret).
. shared/packages.sh
. shared/units.sh

main() {
  if [[ $WANTED == on ]]; then turn_on_backups; else stop_timer backup "scheduled backups are now off"; fi
  # This script runs with each new version of the scripts, and join.sh does not.
  schedule_minute
  # Deletes backup.py, a file with credentials that may be left over on a manager of an upgraded cluster.
  rm -f "$TIMER_INPUTS/backup.py"
  if [[ ${SNAPSHOTS-} ]]; then turn_on_snapshots; else stop_timer snapshots "scheduled snapshots of volumes are now off"; fi
}

turn_on_backups() {
  require_python
  require_schedule backup.schedule "$SCHEDULE"
  require_age
  # A stop of the engine would stop its tasks, and the swarm considers a node down after five seconds of silence. So
  # take-backup.py pauses the Docker engine. The unit's ExecStopPost line resumes the engine even if that script fails or is
  # killed.
  start_timer backup take-backup.py "$SCHEDULE" "$SETTINGS" 'ExecStopPost=-systemctl kill --signal=SIGCONT docker.service'
  say "takes backups: $SCHEDULE"
}

turn_on_snapshots() {
  require_schedule volumeSnapshots.schedule "$SNAPSHOT_SCHEDULE"
  printf %s "$SNAPSHOTS" | python3 -ES take-snapshots.py "$NODE" --check
  start_timer snapshots take-snapshots.py "$SNAPSHOT_SCHEDULE" "$SNAPSHOTS"
  say "takes snapshots of volumes: $SNAPSHOT_SCHEDULE"
}

run_step "$@"
