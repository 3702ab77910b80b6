# shellcheck shell=bash
# Turns systemd units on and off. Each timer runs a script on a schedule, in a unit named digitalocean-swarm-NAME.

UNITS=${UNITS:-/etc/systemd/system}
# The directory for the input files of scheduled scripts. Only root may read it, because some files contain credentials.
TIMER_INPUTS=${TIMER_INPUTS:-/etc/digitalocean-swarm}

# enable_unit UNIT TARGET: like `systemctl enable`, but without the daemon reload, which takes most of a second on a small
# host.
enable_unit() {
  [[ -d $UNITS/$2.target.wants ]] || mkdir "$UNITS/$2.target.wants"
  ln -sf "$UNITS/$1" "$UNITS/$2.target.wants/"
}

# require_schedule ARGUMENT SCHEDULE: fails unless SCHEDULE is a systemd calendar expression. The error names ARGUMENT.
require_schedule() {
  systemd-analyze calendar "$2" >/dev/null 2>&1 || fail "$1: \"$2\" is not a time that systemd knows; see 'man systemd.time'"
}

# start_timer NAME SCRIPT SCHEDULE INPUT [LINE [ARGUMENT]]: installs a timer that runs the Python script SCRIPT with INPUT on
# stdin. LINE is an extra line for the service unit. ARGUMENT follows the node's name in the script's command line.
start_timer() {
  local -r unit=digitalocean-swarm-$1 input=$TIMER_INPUTS/$1.json
  local was_there='' timer
  [[ ! -e $UNITS/$unit.timer ]] || was_there=yes
  (umask 077 && mkdir -p "$TIMER_INPUTS" && printf '%s\n' "$4" >"$input.new" && mv "$input.new" "$input")
  cat >"$UNITS/$unit.service" <<UNIT
[Unit]
After=docker.service network-online.target
[Service]
Type=oneshot
ExecStart=python3 -ES $PWD/$2 $NODE${6:+ $6}
StandardInput=file:$input
PrivateTmp=yes
TimeoutStartSec=1h
${5-}
UNIT
  # AccuracySec=1s starts the script on all managers in the same second. The scripts then choose one manager to do the work.
  printf -v timer '[Timer]\nOnCalendar=%s\nAccuracySec=1s\nPersistent=yes\n[Install]\nWantedBy=timers.target' "$3"
  # The `status` command uses the timer file's modification time as the start of the schedule, so the file is rewritten only
  # if the schedule changes.
  [[ $was_there && $timer == "$(<"$UNITS/$unit.timer")" ]] || echo "$timer" >"$UNITS/$unit.timer"
  [[ ! $was_there ]] || systemctl daemon-reload
  enable_unit "$unit.timer" timers
  # systemd remembers a failed service whose file was deleted, and sees its new file only after a reload.
  systemctl restart "$unit.timer" 2>/dev/null || { systemctl daemon-reload && systemctl restart "$unit.timer"; }
}

# stop_timer NAME [MESSAGE]: removes the timer and its input file. Prints MESSAGE if either existed.
stop_timer() {
  local -r unit=digitalocean-swarm-$1 input=$TIMER_INPUTS/$1.json
  [[ -e $UNITS/$unit.timer || -e $input ]] || return 0
  [[ ! -e $UNITS/$unit.timer ]] || systemctl --quiet disable --now "$unit.timer"
  rm -f "$UNITS/$unit.timer" "$UNITS/$unit.service" "$input"
  systemctl daemon-reload
  [[ ! ${2-} ]] || say "$2"
}

# schedule_cleanup DAYS: turns the hourly removal of old images on, or off if DAYS is 0. Each host picks a random minute, to
# spread the load on registries.
schedule_cleanup() {
  if (($1 > 0)); then
    start_timer images clean-images.py "*:$((RANDOM % 60))" "{\"days\": $1}"
  else
    stop_timer images "keeps all images"
  fi
}

# Installs a manager's timer for jobs and alerts. Every manager has it, because another project may deploy a job. The script
# needs no private /tmp, which systemd cannot create on a full disk.
schedule_minute() { start_timer minute every-minute.py minutely '{}' $'TimeoutStartSec=2min\nPrivateTmp=no'; }
