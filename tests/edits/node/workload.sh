#!/bin/sh
# The program of every task. It reports the markers in its mounts, and writes its own into the writable ones.
# Argument: the role, which is server, one-off or step. compose.ts sets the variables.
# shellcheck disable=SC2154
set -eu
role=$1
marker=$(printf %.8s "$TASK")
# Like most servers, it exits with 0 when it is asked to stop.
trap 'exit 0' TERM

for mount in $MOUNTS; do
  case $role:$mount in server:*:rw) ;; *) continue ;; esac
  for file in "${mount%%:*}/.$SERVICE-format-"*; do
    [ ! -e "$file" ] || [ "${file##*-}" -le "$FORMAT" ] || exit 1
  done
  : >"${mount%%:*}/.$SERVICE-format-$FORMAT"
done

# The nodes of a lab share one kernel, so their uptimes can be compared.
read -r began _ </proc/uptime
views=
for mount in $MOUNTS; do
  target=${mount%%:*}
  seen=
  for file in "$target"/*; do
    if [ -e "$file" ]; then seen=$seen${file##*/},; fi
  done
  case $mount in *:rw) : >"$target/$marker" ;; esac
  views="$views $mount:$seen"
done
read -r ended _ </proc/uptime
echo "$NAMESPACE $SERVICE $VERSION $role $marker $began $ended$views" 1<>/edits/reports

case $role:$FAULT in
server:crash | step:step) exit 1 ;;
one-off:*) sleep "$DURATION" && [ "$FAULT" != late ] ;;
server:exit) exit 0 ;;
server:*)
  sleep 1000000 &
  wait
  ;;
esac
