# shellcheck shell=bash
# For join.sh: reports which volumes and paths have data on this host. The report is used to restore the node labels that
# record this data, which are lost when the host rejoins as a new node.

FSTAB=${FSTAB:-/etc/fstab}

# report_data PATHS: prints "disk: found NAME" for each named local volume, and for each non-empty path in PATHS (one per
# line). Prints "disk: lasting volumes" if the engine stores its volumes on a block volume.
report_data() {
  local path volumes
  while IFS= read -r path; do
    [[ ! $path || ! $(ls -A "$path" 2>/dev/null) ]] || echo "disk: found $path"
  done <<<"$1"
  ! volumes_are_persistent || echo "disk: lasting volumes"
  # Most hosts have no volumes. Check that with curl, which starts faster than the docker CLI.
  volumes=$(curl --silent --show-error --fail --max-time 60 --unix-socket "$DOCKER_SOCKET" http://docker/volumes)
  [[ $volumes == *'"Mountpoint"'* ]] || return 0
  # shellcheck disable=SC2016 # variables of the template
  docker volume ls --quiet --filter driver=local | xargs -r docker volume inspect \
    --format '{{if not .Options}}{{.Name}} {{with .Labels}}{{range $key, $value := .}}{{$key}}={{$value}} {{end}}{{end}}{{end}}' |
    awk 'NF && !(length($1) == 64 && $1 ~ /^[0-9a-f]+$/) &&
      (!/ digitalocean-swarm\.disposable=/ || tolower($0) ~ /disposable=(false|no|off|0) /) { print "disk: found " $1 }'
}

volumes_are_persistent() {
  local device folder here
  grep -qs scsi-0DO_Volume_ "$FSTAB" || return 1
  here=$(stat --format %d "$(swarm_field .DockerRootDir)/volumes")
  while read -r device folder _; do
    [[ $device != *scsi-0DO_Volume_* ]] || ! mountpoint -q "$folder" || [[ $(stat --format %d "$folder") != "$here" ]] || return 0
  done <"$FSTAB"
  return 1
}
