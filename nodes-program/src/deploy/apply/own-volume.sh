# shellcheck shell=sh
# Gives a volume to a service's user. owners.py runs it as root, in the service's image.
# $1: the volume's folder. $2: USER[:GROUP]. $3: the image's folder that the volume will cover.
# $4: "imported" if the volume's files come from a laptop, and no service has had them yet.
set -eu
volume=$1 user=${2%%:*} covered=$3 origin=$4

case $user in
  *[!0-9]*) uid=$(id -u "$user") ;;
  *) uid=$user ;;
esac
case $2 in
  *:*) group=${2#*:} ;;
  *) group=$(id -g "$user" 2>/dev/null || echo 0) ;;
esac

is_empty() {
  entries=$(ls -A "$1") || exit
  [ -z "$entries" ]
}

is_writable() {
  details=$(stat -L -c '%u %g %a' "$1") || exit
  case $details in
    "$uid "* | *" $group "*[37]? | *[37]) return 0 ;;
    *) return 1 ;;
  esac
}

if ! is_empty "$volume"; then
  if [ "$origin" != imported ] || is_writable "$volume"; then exit 0; fi
elif [ -d "$covered" ]; then
  # Whenever Docker mounts an empty volume, it gives it the files and the owner of the image's folder.
  if is_writable "$covered"; then exit 0; fi
  cp -a "$covered/." "$volume"
  if is_empty "$volume"; then : >"$volume/.keep"; fi
fi
chown -R -h "$uid:$group" "$volume"
