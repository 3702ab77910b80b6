#!/bin/bash
# systemctl: records its call, and fails if $FAKE/fail-systemctl is there. The engine runs if $FAKE/active is there, and does
# not start beside the file that $FAKE/refused names, or beside a file that $FAKE/damaged lists while it has that text. Like systemd this starts it three times a minute, which no test lasts,
# and then only after `reset-failed`.
if [[ $1 == is-active ]]; then
  [[ -e $FAKE/active ]]
  exit
fi
{ printf 'systemctl'; printf ' %q' "$@"; echo; } >>"$FAKE/calls"
[[ ! -e $FAKE/fail-systemctl ]] || { cat "$FAKE/fail-systemctl"; exit 1; }
case "$1 ${!#}" in
  "cat docker.service")
    cat "$FAKE/unit"
    for drop_in in "$FAKE"/docker.service.d/*.conf; do
      [[ ! -e $drop_in ]] || printf '# %s\n%s\n' "$drop_in" "$(<"$drop_in")"
    done
    ;;
  "stop docker.service") [[ ! -e $FAKE/damaged ]] || rm -f "$FAKE/active" ;;
  "is-enabled docker.service") [[ ! -e $FAKE/unit-state ]] || cat "$FAKE/unit-state" ;;
  "show docker.service") cat "$FAKE/started" ;;
  # One that has not been started is not loaded.
  "reset-failed docker.service") rm "$FAKE/starts" ;;
  "start docker.service" | "restart docker.service")
    [[ $1 == restart || ! -e $FAKE/active ]] || exit 0
    # The script that asks for it is killed.
    [[ ! -e $FAKE/cut ]] || kill -9 $PPID
    rm -f "$FAKE/active"
    printf x >>"$FAKE/starts"
    [[ $(<"$FAKE/starts") != xxxx* ]] || { echo "docker.service: Start request repeated too quickly."; exit 1; }
    [[ ! -e $FAKE/refused || ! -e $(<"$FAKE/refused") ]] || exit 1
    [[ ! -e $FAKE/damaged ]] || ! xargs grep -qs damaged <"$FAKE/damaged" || exit 1
    date >"$FAKE/started"
    : >"$FAKE/active"
    ;;
esac
