# shellcheck shell=bash
# Reports which volumes and paths have data on this host. The report is used to restore the node labels that
# record this data, which are lost when the host rejoins as a new node.

FSTAB=${FSTAB:-/etc/fstab}
# The volumes and paths that replicated tasks wrote to when this host left a swarm, one per line.
WRITTEN=${WRITTEN:-/var/lib/digitalocean-swarm/written}
# A manager's data according to its node labels, one name per line. See data/local_records.py.
RECORDED=${RECORDED:-/var/lib/digitalocean-swarm/recorded}
# The volumes and paths whose copies on this host are abandoned, one per line. See data/abandoned.py.
ABANDONED_LIST=${ABANDONED_LIST:-/var/lib/digitalocean-swarm/abandoned}

# Adds the writable mounts of this host's replicated tasks to WRITTEN. Call it before the host leaves a swarm, which removes
# the containers. A replicated task has a slot number in its name, where a global task has the node's ID.
save_mounts() {
  local ids
  # The timer would overwrite this list as soon as the host is a new node, which has no labels yet.
  [[ ! -s $RECORDED ]] || mv "$RECORDED" "$RECORDED.old"
  # Without any container, nothing shows which volumes were written.
  [[ $(docker ps --all --quiet --filter label=com.docker.swarm.task.id) ]] || return 0
  ids=$(docker ps --all --quiet --filter 'name=\.[0-9]+\.[a-z0-9]{25}$')
  mkdir -p "$(dirname "$WRITTEN")"
  # Ignore errors, because a container may be removed between listing and inspecting it.
  xargs -r docker inspect --format '{{range .Mounts}}{{if .RW}}{{println (or .Name .Source)}}{{end}}{{end}}' \
    <<<"$ids" >>"$WRITTEN" 2>/dev/null || true
  sync "$WRITTEN"
}

# report_data PATHS: prints "disk: found NAME" for each named local volume, and for each non-empty path in PATHS (one per
# line) or in the lists that save_mounts has kept. model/mounts.py decides which of them are data. Prints "disk: lasting
# volumes" if the engine stores its volumes on a block volume. Each name in ABANDONED_LIST gets a further "disk: found" line,
# in which "abandoned:" precedes the name.
report_data() {
  local path volumes name folder device options
  while IFS= read -r path; do
    [[ ! $path || ! $(ls -A "$path" 2>/dev/null) ]] || echo "disk: found $path"
  done <<<"$1"$'\n'"$(grep -sh ^/ "$WRITTEN" "$RECORDED.old" "$ABANDONED_LIST" | sort -u)"
  [[ ! -e $ABANDONED_LIST ]] || while IFS= read -r name; do echo "disk: found abandoned:$name"; done <"$ABANDONED_LIST"
  ! volumes_are_persistent || echo "disk: lasting volumes"
  # Most hosts have no volumes. Check that with curl, which starts faster than the docker CLI.
  volumes=$(curl --silent --show-error --fail --max-time 60 --unix-socket "$DOCKER_SOCKET" http://docker/volumes)
  [[ $volumes == *'"Mountpoint"'* ]] || return 0
  docker volume ls --quiet --filter driver=local |
    xargs -r docker volume inspect --format '{{printf "%s\t%s\t%s\t%s" .Name .Mountpoint (index .Options "device") (index .Options "o")}}' |
    # Unlike tabs, adjacent unit separators are not merged by `read`.
    tr '\t' '\037' | while IFS=$'\037' read -r name folder device options; do
    [[ ! $name || $name =~ ^[0-9a-f]{64}$ ]] || report_volume "$name" "$folder" "$device" "$options"
  done
}

# report_volume NAME FOLDER DEVICE OPTIONS: prints a volume's "disk: found" line. The device and the option `bind` follow
# the name, separated by tabs. Other options are left out, because they may contain a password.
report_volume() {
  local bind=''
  if [[ $3 ]]; then
    [[ ! ,$4, =~ ,r?bind, ]] || bind=$'\tbind'
    printf 'disk: found %s\t%s%s\n' "$1" "$3" "$bind"
  # A task that only reads a volume creates an empty volume on its node, which must not be mistaken for the lost original.
  elif [[ ! -e $WRITTEN || $(ls -A "$2") ]] || grep -qsFx -- "$1" "$WRITTEN" "$RECORDED.old"; then
    echo "disk: found $1"
  fi
}

# Succeeds if Docker stores its volumes on a mounted block volume.
volumes_are_persistent() {
  local device folder here
  grep -qs scsi-0DO_Volume_ "$FSTAB" || return 1
  here=$(stat --format %d "$(swarm_field .DockerRootDir)/volumes")
  while read -r device folder _; do
    [[ $device != *scsi-0DO_Volume_* ]] || ! mountpoint -q "$folder" || [[ $(stat --format %d "$folder") != "$here" ]] || return 0
  done <"$FSTAB"
  return 1
}
