# shellcheck shell=bash
# Prints the state of a host or of the swarm. Each line has a name, a tab and a value. Values in JSON are answers of the Docker
# engine, each put on one line. whole.sh and inventory.sh have to stand before this text.
#
# $1: "host" for the host itself, or "swarm" for the swarm, which only a manager knows.

ask() {
  curl --silent --max-time 25 --unix-socket /var/run/docker.sock "http://docker$1" | tr -d '\n'
}

tell() {
  printf '%s\t%s\n' "$1" "$2"
}

# Prints the folder of each block volume, with its size and its free part in KiB if it is mounted.
block_volumes() {
  local folder
  awk '$1 ~ /^[^#]*scsi-0DO_Volume_/ { print $2 }' "${FSTAB:-/etc/fstab}" | while read -r folder; do
    echo "$folder $(mountpoint -q "$folder" && df --output=size,avail "$folder" | tail -n 1)"
  done
}

# Prints for each task's container the ID of its service, and its sockets that listen: 0A is that state of TCP, 07 that of UDP.
listeners() {
  local service pid kind
  timeout 25 docker ps --quiet --filter label=com.docker.swarm.task.id |
    xargs -r timeout 25 docker inspect --format '{{index .Config.Labels "com.docker.swarm.service.id"}} {{.State.Pid}}' |
    while read -r service pid; do
      [ -e "/proc/$pid/net/tcp" ] || continue
      printf %s "$service"
      for kind in tcp:0A udp:07; do
        cat "/proc/$pid/net/${kind%:*}"{,6} | awk -v kind="${kind%:*}" -v state="${kind#*:}" '$4 "" == state { printf " %s:%s", kind, $2 }'
      done
      printf ';'
    done
}

tell_host() {
  local root images
  root=$(sed -n 's/.*"DockerRootDir":"\([^"]*\)".*/\1/p' <<<"$1")
  root=${root:-/var/lib/docker}
  # containerd's image store, the default from Docker 29 on, does not follow `data-root`.
  images=$root
  [[ $1 != *io.containerd.snapshotter* ]] || images=${CONTAINERD_ROOT:-/var/lib/containerd}
  # In KiB. Of two file systems, the fuller one counts.
  tell disk "$(df --output=size,avail,pcent "$root" "$images" 2>/dev/null | sed 1d | sort -n -k 3 | tail -n 1)"
  tell volumes-disk "$(df --output=size,avail "$root/volumes" | tail -n 1)"
  tell mounts "$(block_volumes | tr '\n' ';')"
  tell memory "$(sed -n 's/^Mem\(Total\|Available\): *\([0-9]*\).*/\2/p' /proc/meminfo | tr '\n' ' ')"
  tell tasks "$([ -z "$1" ] || listeners 2>/dev/null)"
  [ -z "$1" ] || volume_inventory
  tell lacking "$(what_is_lacking)"
  tell certificate "$(base64 --wrap=0 "$root/swarm/certificates/swarm-node.crt" 2>/dev/null)"
}

# Prints by when a timer must have succeeded again: two turns of its schedule after the last time.
# $1: the engine's answer to /nodes. $2: backup or snapshots.
tell_due() {
  local timer=${UNITS:-/etc/systemd/system}/digitalocean-swarm-$2.timer since
  [ -e "$timer" ] || return 0
  # The time of the timer's file counts, too: the schedule was changed or turned on then.
  since=$(
    {
      date --utc --reference="$timer" '+%F %T'
      grep -o "\"digitalocean-swarm.$2\":\"[-0-9T:]*" <<<"$1" | cut -d '"' -f 4 | tr T ' '
    } | sort | tail -n 1
  )
  # systemd-analyze prints the forms of the expression, and for each turn one time in UTC, whatever the host's time zone is.
  tell "$2-due" "$(
    systemd-analyze calendar --base-time="$since UTC" --iterations=2 "$(sed -n 's/^OnCalendar=//p' "$timer")" |
      grep -v form: | grep -o '[-0-9]* [:0-9]* UTC$' | sed -n 2p
  )"
}

main() {
  local info nodes
  info=$(ask /info)
  tell info "$info"
  if [ "$1" = host ]; then
    tell_host "$info"
    return
  fi
  nodes=$(ask /nodes)
  tell nodes "$nodes"
  tell_due "$nodes" backup
  tell_due "$nodes" snapshots
  tell ingress "$(ask /networks/ingress)"
  tell services "$(ask '/services?status=true')"
  # Only the tasks that are to run. The filter is {"desired-state":["running"]}.
  tell tasks "$(ask '/tasks?filters=%7B%22desired-state%22%3A%5B%22running%22%5D%7D')"
}

main "$@" </dev/null
