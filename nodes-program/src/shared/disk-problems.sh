# shellcheck shell=bash
# Finds the problems of a host's disks and backups, for `status` and for alerts. It writes no file, as the disk may be full.

# A file system is reported if it has used more than this percentage of its space or its inodes.
MOST_USED=90
NEARLY_FULL=97
# The advice for a problem that needs a restart. Only `status` can check the quorum, so it replaces this advice: see
# `diskProblems` in commands/verbs/status/hosts.ts.
ASK_STATUS="Run \`digitalocean-swarm status\`, which shows how to fix that without risking the quorum"

block_volume_folders() { awk '$1 ~ /^[^#]*scsi-0DO_Volume_/ { print $2 }' "${FSTAB:-/etc/fstab}"; }

# problem KEY WHAT FIX: prints a problem as a line of tab-separated fields.
problem() { printf 'problem\t%s\t%s\t%s\n' "$@"; }

# disk_problems NODE DATA_ROOT: prints a line for each problem.
disk_problems() {
  local folder space inodes folders=(/ "$2" "$2/volumes" /var/lib/containerd) reason
  for folder in $(block_volume_folders); do
    folders+=("$folder")
    mountpoint -q "$folder" || problem "mount $folder" \
      "$folder of $1 is not mounted: the services that use this block volume cannot read their data" "$ASK_STATUS"
  done
  # Each file system is reported once, under its first mount point. A file system without a limit on inodes shows "-".
  df --output=source,size,pcent,ipcent,target "${folders[@]}" 2>/dev/null |
    awk 'NR > 1 && !seen[$1, $2]++ { print $3 + 0, $4 + 0, $5 }' | while read -r space inodes folder; do
    if ((space >= NEARLY_FULL)) && stops_docker "$folder" "$2"; then
      problem "stuck $folder" "the disk $folder of $1 is $space % full, so Docker cannot run" "$ASK_STATUS"
    elif ((space > MOST_USED)); then
      problem "space $folder" "the disk $folder of $1 is $space % full" "$(how_to_free "$1" "$folder")"
    fi
    ((inodes <= MOST_USED)) || problem "inodes $folder" \
      "the disk $folder of $1 has used $inodes % of its inodes, and each new file needs one" \
      "Delete files on that node: \`du --inodes --one-file-system $folder | sort -n | tail\` shows the folders with the most"
  done
  [[ -e /etc/digitalocean-swarm/volume-backups.json ]] || return 0
  unhealthy_since_pause "$1"
  # See backups/journal.py.
  reason=$(grep -soP '"unreported": "\K(\\.|[^"])+' /var/lib/digitalocean-swarm/volume-backups.json) || return 0
  problem backup "the last backup of the volumes on $1 failed: $reason" "\`digitalocean-swarm volumes backup\` tries again"
}

# unhealthy_since_pause NODE: prints a problem for each task whose health check has not passed since a backup paused the
# task. Docker marks a paused container as unhealthy, and the swarm replaces a task only when its health changes.
unhealthy_since_pause() {
  local failures retries name
  timeout 3 docker ps --quiet --filter health=unhealthy --filter status=running --filter label=com.docker.swarm.task.id |
    xargs -r timeout 3 docker inspect --format '{{.State.Health.FailingStreak}} {{or .Config.Healthcheck.Retries 3}} {{.Name}}' |
    while read -r failures retries name; do
      ((failures <= retries)) || problem "unhealthy $name" \
        "the container ${name#/} on $1 is unhealthy, and the swarm does not replace a task that has been unhealthy since a backup" \
        "Stop it, so that the swarm starts a new task: \`digitalocean-swarm ssh $1 docker stop ${name#/}\`"
    done
}

# stops_docker FOLDER DATA_ROOT: whether Docker needs this file system, and has not started.
stops_docker() {
  [[ $1 == / || $2/ == "$1"/* ]] &&
    [[ ! $(timeout 5 docker info --format '{{.Swarm.LocalNodeState}}' 2>/dev/null) =~ active|locked ]]
}

# how_to_free NODE FOLDER: prints advice on getting more space on the file system of FOLDER.
how_to_free() {
  local folder
  for folder in $(block_volume_folders); do
    mountpoint -q "$folder" || continue
    [[ $(stat --format %d "$folder") == "$(stat --format %d "$2")" ]] || continue
    how_to_grow "$1" "$folder"
    return
  done
  local -r prune='docker container prune --force --filter label=com.docker.swarm.task.id; docker image prune --force; docker system df'
  echo "This removes untagged images and stopped tasks with their files, keeps all volumes, and shows what is left: \`digitalocean-swarm ssh $1 '$prune'\`. If your data needs the space, raise the pool's \`size\`, and run \`digitalocean-swarm replace $1\`"
}

# how_to_grow NODE FOLDER: prints advice on growing the block volume at FOLDER. A node does not know whether its volume is
# `existing`, so the advice covers both kinds.
how_to_grow() {
  local device type command volume_bytes file_system_bytes
  read -r device type < <(awk -v folder="$2" '$1 !~ /^#/ && $2 == folder { print $1, $3 }' "${FSTAB:-/etc/fstab}")
  # Unlike xfs_growfs, systemd-growfs is on every node.
  if [[ $type == ext? ]]; then command="resize2fs $device"; else command="/lib/systemd/systemd-growfs $2"; fi
  command="\`digitalocean-swarm ssh $1 sudo $command\`"
  volume_bytes=$(blockdev --getsize64 "$device" 2>/dev/null) || volume_bytes=0
  file_system_bytes=$(($(stat --file-system --format '%b * %S' "$2")))

  local -r volume=${device##*scsi-0DO_Volume_} gib=$((volume_bytes / 2 ** 30))
  local beyond=''
  ((gib == 0)) || beyond=" beyond $gib GiB"
  # A file system's own structures take less than a tenth of its volume.
  if ((file_system_bytes * 10 < volume_bytes * 9)); then
    echo "The block volume $volume already has $gib GiB, but its file system is smaller. Grow the file system: $command"
  else
    echo "The block volume $volume must grow$beyond. If it has a \`size\`, raise that setting, and run \`pulumi up\`. If it is an \`existing\` volume, resize it in DigitalOcean's control panel, or with \`doctl compute volume-action resize\`. Then grow the file system: $command"
  fi
}
