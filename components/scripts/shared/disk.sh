# shellcheck shell=bash
# For join.sh: reports the data on this host's disks. The swarm's records of it are lost when the host joins anew.

FSTAB=${FSTAB:-/etc/fstab}

# report_data PATHS: prints "disk: found NAME" for each local volume with a name, and for each of the paths (a line each) that has content.
# Prints "disk: lasting volumes" if the engine keeps its volumes on a block volume.
report_data() {
  local path volumes
  while IFS= read -r path; do
    [[ ! $path || ! $(ls -A "$path" 2>/dev/null) ]] || echo "disk: found $path"
  done <<<"$1"
  ! volumes_last || echo "disk: lasting volumes"
  # Most hosts have none, and curl starts sooner than docker.
  volumes=$(curl --silent --show-error --fail --max-time 60 --unix-socket "$DOCKER_SOCKET" http://docker/volumes)
  [[ $volumes == *'"Mountpoint"'* ]] || return 0
  # shellcheck disable=SC2016 # variables of the template
  docker volume ls --quiet --filter driver=local | xargs -r docker volume inspect \
    --format '{{if not .Options}}{{.Name}} {{with .Labels}}{{range $key, $value := .}}{{$key}}={{$value}} {{end}}{{end}}{{end}}' |
    awk 'NF && !(length($1) == 64 && $1 ~ /^[0-9a-f]+$/) &&
      (!/ digitalocean-swarm\.disposable=/ || tolower($0) ~ /disposable=(false|no|off|0) /) { print "disk: found " $1 }'
}

volumes_last() {
  local device folder here
  grep -qs scsi-0DO_Volume_ "$FSTAB" || return 1
  here=$(stat --format %d "$(swarm_field .DockerRootDir)/volumes")
  while read -r device folder _; do
    [[ $device != *scsi-0DO_Volume_* ]] || ! mountpoint -q "$folder" || [[ $(stat --format %d "$folder") != "$here" ]] || return 0
  done <"$FSTAB"
  return 1
}
