# shellcheck shell=bash
# Prints the state of a host or of the swarm. Each line has a name, a tab and a value. JSON values are Docker API responses,
# joined into one line. inspect.ts prepends the scripts that define what_is_lacking and volume_inventory.
#
# $1: "host" to print the host's state, or "swarm" to print the swarm's state, which works only on a manager.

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

# Prints the service ID and the listening sockets of each task's container. In /proc/net, listening TCP sockets have the
# state 0A, and UDP sockets 07.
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
  # containerd's image store, the default from Docker 29 on, ignores `data-root`. If the engine uses that store, measure
  # containerd's directory for the images.
  images=$root
  [[ $1 != *io.containerd.snapshotter* ]] || images=${CONTAINERD_ROOT:-/var/lib/containerd}
  # Sizes are in KiB. If the data root and the images are on different file systems, report the fuller file system.
  tell disk "$(df --output=size,avail,pcent "$root" "$images" 2>/dev/null | sed 1d | sort -n -k 3 | tail -n 1)"
  tell volumes-disk "$(df --output=size,avail "$root/volumes" | tail -n 1)"
  tell mounts "$(block_volumes | tr '\n' ';')"
  tell memory "$(sed -n 's/^Mem\(Total\|Available\): *\([0-9]*\).*/\2/p' /proc/meminfo | tr '\n' ' ')"
  tell tasks "$([ -z "$1" ] || listeners 2>/dev/null)"
  [ -z "$1" ] || volume_inventory
  tell lacking "$(what_is_lacking)"
  tell certificate "$(base64 --wrap=0 "$root/swarm/certificates/swarm-node.crt" 2>/dev/null)"
}

# Prints the time at which backups or snapshots become overdue: when their systemd timer is due for the second time since the
# last successful run. $1: the Docker API's response to /nodes. $2: "backup" or "snapshots".
tell_due() {
  local timer=${UNITS:-/etc/systemd/system}/digitalocean-swarm-$2.timer since
  [ -e "$timer" ] || return 0
  # Count the scheduled runs from the last successful run. If the timer file was modified later, count from that time instead,
  # because the schedule was changed or enabled then.
  since=$(
    {
      date --utc --reference="$timer" '+%F %T'
      grep -o "\"digitalocean-swarm.$2\":\"[-0-9T:]*" <<<"$1" | cut -d '"' -f 4 | tr T ' '
    } | sort | tail -n 1
  )
  # systemd-analyze prints the time of each scheduled run in UTC, whatever the host's time zone is. Skip its "form:" lines,
  # which only repeat the schedule.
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
  # The URL-encoded filter is {"desired-state":["running"]}.
  tell tasks "$(ask '/tasks?filters=%7B%22desired-state%22%3A%5B%22running%22%5D%7D')"
}

main "$@" </dev/null
