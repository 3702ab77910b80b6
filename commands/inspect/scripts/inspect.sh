# shellcheck shell=bash
# Prints the state of a host. Each line has a name, a tab and a value. JSON values are Docker API responses,
# joined into one line. host.ts prepends the scripts that define the other functions.
# $1: the node's name.

# engine_get PATH SECONDS: prints the response of the Engine API on one line.
engine_get() {
  curl --silent --max-time "$2" --unix-socket /var/run/docker.sock "http://docker$1" | tr -d '\n'
}

print_field() {
  printf '%s\t%s\n' "$1" "$2"
}

# Prints the folder of each block volume, with its size and its free part in KiB if it is mounted.
block_volumes() {
  local folder
  block_volume_folders | while read -r folder; do
    echo "$folder $(mountpoint -q "$folder" && df --output=size,avail "$folder" | tail -n 1)"
  done
}

# Prints a line for each task's container: its ID, its service's ID, its PID or 0, whether it has run out of memory, its
# memory limit or 0, the time of its end, its exit status, and its service's name.
task_containers() {
  timeout 25 docker ps --quiet --all --filter label=com.docker.swarm.task.id |
    xargs -r timeout 25 docker inspect --format '{{.Id}} {{index .Config.Labels "com.docker.swarm.service.id"}} {{.State.Pid}} {{.State.OOMKilled}} {{.HostConfig.Memory}} {{.State.FinishedAt}} {{.State.ExitCode}} {{index .Config.Labels "com.docker.swarm.service.name"}}'
}

# print_memory_kills CONTAINERS: prints each container that has run out of memory, and the kernel's reports about them.
print_memory_kills() {
  local killed
  killed=$(awk '$4 == "true"' <<<"$1")
  [ -n "$killed" ] || return 0
  awk '{ print "out-of-memory\t" $0 }' <<<"$killed"
  timeout 5 dmesg 2>/dev/null | grep -a -F "$(cut -d ' ' -f 1 <<<"$killed")" | sed -n 's/.*oom-kill:/oom-kill\t/p'
}

# Prints the service ID and the listening sockets of each container on stdin. In /proc/net, listening TCP sockets have the
# state 0A, and UDP sockets 07.
listeners() {
  local service pid kind
  while read -r _ service pid _; do
    [[ $pid && -e /proc/$pid/net/tcp ]] || continue
    printf %s "$service"
    for kind in tcp:0A udp:07; do
      cat "/proc/$pid/net/${kind%:*}"{,6} | awk -v kind="${kind%:*}" -v state="${kind#*:}" '$4 "" == state { printf " %s:%s", kind, $2 }'
    done
    printf ';'
  done
}

# sample CONTAINER: prints the time, the CPU time in ns, and the memory in bytes if the engine knows it.
sample() {
  local stats counters memory=
  stats=$(engine_get "/containers/$1/stats?stream=false&one-shot=true" 5)
  [[ $stats =~ \"read\":\"([^\"]+)\".*\"cpu_stats\":\{\"cpu_usage\":\{\"total_usage\":([0-9]+) ]] || return
  counters="${BASH_REMATCH[1]} ${BASH_REMATCH[2]}"
  [[ ! $stats =~ \"usage\":([0-9]+) ]] || memory=${BASH_REMATCH[1]}
  # The names of cgroup v1 and v2: https://docs.docker.com/reference/cli/docker/container/stats/
  if [[ $stats =~ \"total_inactive_file\":([0-9]+) || $stats =~ \"inactive_file\":([0-9]+) ]]; then
    ((BASH_REMATCH[1] >= memory)) || memory=$((memory - BASH_REMATCH[1]))
  fi
  print_field sample "$1 $counters $memory"
}

# Samples each running container on stdin twice. `docker stats` would take two seconds.
samples() {
  local id pid
  while read -r id _ pid _; do
    ((pid > 0)) || continue
    sample "$id" && sleep 0.25 && sample "$id" &
  done
  wait
}

# full_disk DATA_ROOT: prints `space` or `inodes` if a file system that Docker needs has none left.
full_disk() {
  df --output=pcent,ipcent / "$1" 2>/dev/null | awk -v full="$NEARLY_FULL" '
    $1 + 0 >= full { lacks = "space" }
    $2 + 0 == 100 && !lacks { lacks = "inodes" }
    END { print lacks }'
}

# print_host INFO CONTAINERS: prints the fields about disks, memory, tasks, volumes, provisioning and the certificate.
print_host() {
  local root images
  root=$(sed -n 's/.*"DockerRootDir":"\([^"]*\)".*/\1/p' <<<"$1")
  root=${root:-$(configured_data_root)}
  print_field data-root "$root"
  if [ -n "$1" ]; then print_container_rules "$1"; else print_engine_unit; fi
  [[ $(systemctl is-enabled docker.service 2>/dev/null) != disabled ]] || print_field disabled yes
  [ -z "$1" ] || print_field defect "$(engine_defect "$root" "$(awk '$3 > 0' <<<"$2")")"
  # containerd's image store, the default from Docker 29 on, ignores `data-root`. If the engine uses that store, measure
  # containerd's directory for the images.
  images=$root
  [[ $1 != *io.containerd.snapshotter* ]] || images=${CONTAINERD_ROOT:-/var/lib/containerd}
  # Sizes are in KiB. If the data root and the images are on different file systems, report the fuller file system.
  print_field disk "$(df --output=size,avail,pcent "$root" "$images" 2>/dev/null | sed 1d | sort -n -k 3 | tail -n 1)"
  print_field volumes-disk "$(df --output=size,avail "$root/volumes" | tail -n 1)"
  print_field mounts "$(block_volumes | tr '\n' ';')"
  disk_problems "$NODE" "$root"
  print_field full-disk "$(full_disk "$root")"
  print_memory_kills "$2"
  print_field memory "$(sed -n 's/^Mem\(Total\|Available\): *\([0-9]*\).*/\2/p' /proc/meminfo | tr '\n' ' ')"
  print_field tasks "$(echo "$2" | listeners 2>/dev/null)"
  if [ -n "$1" ] && volume_inventory; then print_field volumes listed; fi
  print_field lacking "$(what_is_lacking)"
  if [[ $(preparation) == ok ]] && is_ours && ! is_guarded; then print_field unguarded yes; fi
  ! /usr/local/sbin/digitalocean-swarm-tunnel check 2>/dev/null || print_field tunnel up
  print_field certificate "$(head --bytes 65536 "$root/swarm/certificates/swarm-node.crt" 2>/dev/null | base64 --wrap=0)"
}

main() {
  local info='' containers=''
  print_field time "$(date +%s)"
  # A manager without a leader needs 20 s for /info. An engine that hangs is detected sooner.
  if [ -n "$(engine_get /version 10)" ]; then
    print_field version responds
    info=$(engine_get /info 30)
  fi
  print_field running-seconds "$(seconds_since_start)"
  print_field info "$info"
  [ -z "$info" ] || containers=$(task_containers 2>/dev/null)
  # The samples are taken meanwhile, and printed afterwards.
  echo "$containers" | samples | {
    print_host "$info" "$containers" </dev/null
    cat
  }
}

NODE=$1
main </dev/null
