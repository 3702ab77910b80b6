# shellcheck shell=bash
# Prints the state of a host. Each line has a name, a tab and a value. JSON values are Docker API responses,
# joined into one line. host.ts prepends the scripts that define what_is_lacking, disk_problems and volume_inventory.
# $1: the node's name.

# ask PATH SECONDS
ask() {
  curl --silent --max-time "$2" --unix-socket /var/run/docker.sock "http://docker$1" | tr -d '\n'
}

tell() {
  printf '%s\t%s\n' "$1" "$2"
}

# Prints the folder of each block volume, with its size and its free part in KiB if it is mounted.
block_volumes() {
  local folder
  block_volume_folders | while read -r folder; do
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

out_of_memory() {
  timeout 25 docker ps --quiet --all --filter label=com.docker.swarm.task.id |
    xargs -r timeout 25 docker inspect --format '{{if .State.OOMKilled}}{{.Id}}{{end}}'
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
  disk_problems "$NODE" "$root"
  tell out-of-memory "$([ -z "$1" ] || out_of_memory 2>/dev/null | tr '\n' ';')"
  tell memory "$(sed -n 's/^Mem\(Total\|Available\): *\([0-9]*\).*/\2/p' /proc/meminfo | tr '\n' ' ')"
  tell tasks "$([ -z "$1" ] || listeners 2>/dev/null)"
  [ -z "$1" ] || volume_inventory
  tell lacking "$(what_is_lacking)"
  tell certificate "$(base64 --wrap=0 "$root/swarm/certificates/swarm-node.crt" 2>/dev/null)"
}

main() {
  local info=
  # A manager without a leader needs 20 s for /info. An engine that hangs is detected sooner.
  [ -z "$(ask /version 10)" ] || info=$(ask /info 25)
  tell info "$info"
  tell_host "$info"
}

NODE=$1
main </dev/null
