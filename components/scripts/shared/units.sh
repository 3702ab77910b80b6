# shellcheck shell=bash
# Turns systemd units on and off. A timer runs a step on a schedule, as the unit digitalocean-swarm-NAME.

UNITS=${UNITS:-/etc/systemd/system}
# Only root may read the files here: some hold credentials.
TIMER_INPUTS=${TIMER_INPUTS:-/etc/digitalocean-swarm}

# enable_unit UNIT TARGET: does what `systemctl enable` does, without the reload, which takes a small host a good part of a second.
enable_unit() {
  [[ -d $UNITS/$2.target.wants ]] || mkdir "$UNITS/$2.target.wants"
  ln -sf "$UNITS/$1" "$UNITS/$2.target.wants/"
}

# require_schedule ARGUMENT SCHEDULE
require_schedule() {
  systemd-analyze calendar "$2" >/dev/null 2>&1 || fail "$1: \"$2\" is not a time that systemd knows; see 'man systemd.time'"
}

# start_timer NAME SCRIPT SCHEDULE INPUT [LINE]: runs the Python script with its input. LINE is added to the service.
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
ExecStart=python3 -ES $PWD/$2 $NODE
StandardInput=file:$input
PrivateTmp=yes
TimeoutStartSec=1h
${5-}
UNIT
  # All managers start at the same second, and choose the one that does the work.
  printf -v timer '[Timer]\nOnCalendar=%s\nAccuracySec=1s\nPersistent=yes\n[Install]\nWantedBy=timers.target' "$3"
  # `status` counts from this file's modification time: it is only written if the schedule changes.
  [[ $was_there && $timer == "$(<"$UNITS/$unit.timer")" ]] || echo "$timer" >"$UNITS/$unit.timer"
  [[ ! $was_there ]] || systemctl daemon-reload
  enable_unit "$unit.timer" timers
  systemctl restart "$unit.timer"
}

# stop_timer NAME WORDS: removes the timer and its input, and says WORDS if there was one.
stop_timer() {
  local -r unit=digitalocean-swarm-$1 input=$TIMER_INPUTS/$1.json
  [[ -e $UNITS/$unit.timer || -e $input ]] || return 0
  [[ ! -e $UNITS/$unit.timer ]] || systemctl --quiet disable --now "$unit.timer"
  rm -f "$UNITS/$unit.timer" "$UNITS/$unit.service" "$input"
  systemctl daemon-reload
  say "$2"
}

# schedule_cleanup DAYS: turns the removal of old images on, or off with 0. Each host has its own minute, to spare the registries.
schedule_cleanup() {
  if (($1 > 0)); then
    start_timer images clean-images.py "*:$((RANDOM % 60))" "{\"days\": $1}"
  else
    stop_timer images "keeps all images"
  fi
}
