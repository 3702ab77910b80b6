# shellcheck shell=bash
# Turns the scheduled backups of the swarm's state and the snapshots of volumes on or off, on this manager.
# In: WANTED (on or off, for backups), CHANGE (another text runs this again). If WANTED is on, also SCHEDULE (OnCalendar of systemd)
#     and SETTINGS (the input of take-backup.py, as JSON; secret).
#     For snapshots: SNAPSHOT_SCHEDULE and SNAPSHOTS (the input of take-snapshots.py, as JSON; secret).
. shared/age.sh
. shared/units.sh

main() {
  if [[ $WANTED == on ]]; then turn_on_backups; else stop_timer backup "takes no more backups"; fi
  # Earlier versions kept the credentials here.
  rm -f "$TIMER_INPUTS/backup.py"
  if [[ ${SNAPSHOTS-} ]]; then turn_on_snapshots; else stop_timer snapshots "takes no more snapshots of volumes"; fi
}

turn_on_backups() {
  require_python
  require_schedule backup.schedule "$SCHEDULE"
  require_age
  # ExecStopPost resumes the engine, however take-backup.py ends.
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
