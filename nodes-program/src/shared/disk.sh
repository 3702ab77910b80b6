# shellcheck shell=bash
# Reports which volumes and paths have data on this host. record-data.py makes the node labels that record this data agree
# with the report.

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

# report_data PATHS: reports each named local volume, and each path in PATHS (one per line) or in this host's lists. Fails if
# the volumes cannot be listed. model/mounts.py decides which volumes and paths are data. The lines are:
#   disk: found NAME            a volume or path that has files, or an empty volume that may be data
#   disk: found abandoned:NAME  a name in ABANDONED_LIST
#   disk: empty NAME            a volume or folder without files
#   disk: new NAME              a volume that was created after this host got its node ID
#   disk: missing PATH          a path that does not exist. A path that cannot be read has no line
#   disk: written NAME          a name in the lists that save_mounts has kept
#   disk: lasting volumes       the engine stores its volumes on a block volume
#   disk: report complete       the last line
report_data() {
  local path name folder device options volumes error
  while IFS= read -r path; do
    [[ ! $path ]] || report_path "$path"
  done < <({ echo "$1" && grep -sh ^/ "$WRITTEN" "$RECORDED.old" "$ABANDONED_LIST"; } | sort -u)
  [[ ! -e $ABANDONED_LIST ]] || while IFS= read -r name; do echo "disk: found abandoned:$name"; done <"$ABANDONED_LIST"
  while IFS= read -r name; do
    [[ ! $name ]] || is_anonymous "$name" || echo "disk: written $name"
  done < <(cat "$WRITTEN" "$RECORDED.old" 2>/dev/null | sort -u)
  ! volumes_are_persistent || echo "disk: lasting volumes"

  # A task's anonymous volume may be removed between listing and inspecting it.
  wait_until "$WAIT_SECONDS" "the engine to list its volumes" list_volumes ||
    fail "the engine does not list its volumes, so it is unknown which data this host has: $error. Fix that, then run 'pulumi up' again"
  # Unlike tabs, adjacent unit separators are not merged by `read`.
  while IFS=$'\037' read -r name folder device options; do
    [[ ! $name ]] || is_anonymous "$name" || report_volume "$name" "$folder" "$device" "$options"
  done <<<"${volumes//$'\t'/$'\037'}"
  echo "disk: report complete"
}

is_anonymous() { [[ $1 =~ ^[0-9a-f]{64}$ ]]; }

# Sets the caller's `volumes` to a line for each local volume, or sets the caller's `error` and fails.
list_volumes() {
  local -r format='{{printf "%s\t%s\t%s\t%s" .Name .Mountpoint (index .Options "device") (index .Options "o")}}'
  local response
  volumes=''
  # Most hosts have no volumes. Check that with curl, which starts faster than the docker CLI.
  if ! response=$(curl --silent --show-error --fail --max-time 60 --unix-socket "$DOCKER_SOCKET" http://docker/volumes 2>&1); then
    error=$response
    return 1
  fi
  [[ $response == *'"Mountpoint"'* ]] || return 0

  # The output is not quoted in the error, because a volume's options may contain a password.
  error="'docker volume inspect' has failed"
  volumes=$(timeout 60 docker volume ls --quiet --filter driver=local | xargs -r timeout 60 docker volume inspect --format "$format" 2>/dev/null)
}

# content_of PATH: prints "files", "empty", "missing" or "unreadable".
content_of() {
  local listing
  if listing=$(LC_ALL=C timeout 60 ls -AU -- "$1" 2>&1); then
    if [[ $listing ]]; then echo files; else echo empty; fi
  elif [[ $listing == *": No such file or directory" || $listing == *": Not a directory" ]]; then
    echo missing
  else
    echo unreadable
  fi
}

report_path() {
  case $(content_of "$1") in
    files) echo "disk: found $1" ;;
    empty) echo "disk: empty $1" ;;
    missing) echo "disk: missing $1" ;;
  esac
}

# report_volume NAME FOLDER DEVICE OPTIONS: prints a volume's lines. The device and the option `bind` follow the name,
# separated by tabs. Other options are left out, because they may contain a password.
report_volume() {
  if [[ $3 && ,$4, =~ ,r?bind, ]]; then
    report_bound_volume "$1"$'\t'"$3"$'\tbind' "$3" "$2"
    return
  elif [[ $3 ]]; then
    printf 'disk: found %s\t%s\n' "$1" "$3"
    return
  fi

  local content is_new=''
  content=$(content_of "$2")
  # Docker still lists a volume whose folder was deleted.
  [[ $content != missing ]] || return 0
  ! is_newer_than_node "$2" || is_new=yes
  [[ ! $is_new ]] || echo "disk: new $1"
  [[ $content != empty ]] || echo "disk: empty $1"
  # A task that only reads a volume creates an empty volume on its node, which must not be mistaken for the lost original.
  if [[ $content != empty ]] || { [[ ! $is_new ]] && { [[ ! -e $WRITTEN ]] || grep -qsFx -- "$1" "$WRITTEN" "$RECORDED.old"; }; }; then
    echo "disk: found $1"
  fi
}

# report_bound_volume TEXT PATH FOLDER: prints the lines of a volume that stores its files at a host path.
report_bound_volume() {
  case $(content_of "$2") in
    missing) echo "disk: missing $1" ;;
    empty)
      echo "disk: empty $1"
      is_newer_than_node "$3" || echo "disk: found $1"
      ;;
    *) echo "disk: found $1" ;;
  esac
}

# is_newer_than_node FOLDER: succeeds if a volume's folder was created after this host got its node ID. The engine creates
# the folder swarm/worker when it joins, before it gets any task. Fails if the file system records no times of creation.
is_newer_than_node() {
  local created joined
  created=$(stat --format %.9W "${1%/*}" 2>/dev/null) && joined=$(stat --format %.9W "${1%/volumes/*}/swarm/worker" 2>/dev/null) || return 1
  # The locale decides the decimal separator.
  created=${created//[!0-9]/} joined=${joined//[!0-9]/}
  ((10#${joined:-0} > 0 && 10#${created:-0} > 10#${joined:-0}))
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
