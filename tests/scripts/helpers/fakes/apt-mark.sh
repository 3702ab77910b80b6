#!/bin/bash
# apt-mark: records its call. $FAKE/held has the packages that are on hold.
{ printf 'apt-mark'; printf ' %q' "$@"; echo; } >>"$FAKE/calls"
held=$(cat "$FAKE/held" 2>/dev/null)
names=$(printf '%s\n' "${@:2}")
case $1 in
  showhold) [[ -z $held ]] || echo "$held" ;;
  hold) awk 'NF && !seen[$0]++' <<<"$held"$'\n'"$names" >"$FAKE/held" ;;
  unhold) awk -v names="$names" 'index("\n" names "\n", "\n" $0 "\n") == 0' <<<"$held" >"$FAKE/held" ;;
esac
