# shellcheck shell=bash
# The part of the `volumes` command that runs on a host. $1 is one of the functions below, and the rest are its arguments.
# NAME is a volume's name or a path. disk.ts prepends inventory.sh to this script.
set -euo pipefail
export LC_ALL=C
TAR=(tar --numeric-owner --xattrs --xattrs-include='*' --acls --blocking-factor 2048)
# The exit status of `send` if a file has changed while it was read. The archive is complete.
CHANGED=75

fail() {
  echo "$*" >&2
  exit 1
}
is_path() { [[ $1 == /* ]]; }
folder_of() { if is_path "$1"; then echo "$1"; else docker volume inspect --format '{{.Mountpoint}}' "$1"; fi; }

# bytes_in FOLDER SECONDS: prints the folder's disk usage in bytes, or "unknown" after SECONDS. The exit status of du is
# ignored, because du fails if a file is deleted while it runs.
bytes_in() { { timeout "$2" du --summarize --block-size 1 "$1/" 2>/dev/null || true; } | cut -f 1 | grep . || echo unknown; }

# sizes NAME...: prints one line per volume or path: its disk usage in bytes, "missing", or "unknown".
sizes() {
  local name folder
  for name; do
    if ! folder=$(folder_of "$name" 2>/dev/null) || [[ ! -e $folder ]]; then
      echo missing
    elif [[ -d $folder ]]; then
      bytes_in "$folder" 20
    else
      stat --dereference --format %s "$folder"
    fi
  done
}

# labels NAME: prints the labels of a volume, as JSON.
labels() { if is_path "$1"; then echo null; else docker volume inspect --format '{{json .Labels}}' "$1"; fi; }

# Prints a line for each mount of a running container: its volume or path, whether it is writable, the container, and its service.
running_mounts() {
  local ids
  local -r mounts='{{range .Mounts}}{{printf "%s\t%t\t%s\t%s\n" (or .Name .Source) .RW $.Name (index $.Config.Labels "com.docker.swarm.service.name")}}{{end}}'
  ids=$(docker ps --quiet) || return
  # Ignore errors, because a container may be removed between listing and inspecting it.
  xargs -r docker inspect --format "$mounts" <<<"$ids" 2>/dev/null || true
}

# mounts_of NAME: filters the output of running_mounts for a volume, or for a path and everything below it.
mounts_of() { NAME=$1 awk -F '\t' 'index($1 "/", ENVIRON["NAME"] "/") == 1'; }

# inspect SECONDS NAME...: prints a `data` line per volume or path, and a `container` line per running container that mounts
# it. SECONDS is the timeout for measuring each size, or 0 to skip measuring.
inspect() {
  local name folder content size mounts root volumes
  mounts=$(running_mounts)
  root=$(docker info --format '{{.DockerRootDir}}')
  volumes=$(docker volume ls --quiet)
  for name in "${@:2}"; do
    folder=$name size=unknown
    is_path "$name" || folder=$root/volumes/$name/_data
    if ! is_path "$name" && grep -qFx -- "$name" <<<"$volumes" &&
      [[ $(docker volume inspect --format '{{.Driver}}{{index .Options "device"}}' "$name") != local ]]; then
      content=device
    elif [[ ! -e $folder ]]; then
      content=missing
    elif [[ ! -d $folder ]]; then
      content='file'
    elif [[ $(find "$folder/" -mindepth 1 -print -quit) ]]; then
      content=files
      (($1 == 0)) || size=$(bytes_in "$folder" "$1")
    else
      content=empty
    fi
    until [[ -e $folder ]]; do folder=$(dirname "$folder"); done
    printf 'data\t%s\t%s\t%s\t%s\n' "$name" "$content" "$size" "$(df --block-size 1 --output=avail,target "$folder" | tail -n 1)"
    mounts_of "$name" <<<"$mounts" | sed 's/^/container\t/'
  done
}

# await_stop SECONDS SERVICES NAME...: waits until no container writes to the data, and no container of SERVICES has it
# mounted for reading.
await_stop() {
  local name busy
  for name in "${@:3}"; do
    while true; do
      busy=$(running_mounts | mounts_of "$name" | awk -F '\t' -v services=" $2 " '$2 == "true" || ($4 && index(services, " " $4 " ")) { print substr($3, 2) }')
      [[ $busy ]] || break
      ((SECONDS < $1)) || fail "the container ${busy%%$'\n'*} still uses $name after $SECONDS s: stop the container on that node"
      sleep 0.3
    done
  done
}

# first_file NAME: prints the path of one file in the volume or path, or nothing if there are only folders.
first_file() { find "$(folder_of "$1")/" ! -type d -print -quit; }

# send NAME [CONTAINER...]: writes the content of the volume or path to stdout, as a tar archive. Pauses the containers meanwhile.
send() {
  local folder status=0
  folder=$(folder_of "$1")
  if (($# > 1)); then
    PAUSED=("${@:2}")
    trap 'docker unpause "${PAUSED[@]}" >/dev/null' EXIT
    docker pause "${PAUSED[@]}" >/dev/null
  fi
  # The posix format preserves sub-second timestamps.
  "${TAR[@]}" --create --format posix --sparse --warning no-file-ignored --directory "$folder" . || status=$?
  # https://www.gnu.org/software/tar/manual/html_section/Synopsis.html
  ((status != 1)) || exit $CHANGED
  return $status
}

# receive NAME [LABEL...]: replaces the content of the volume or path with the tar archive on stdin.
receive() {
  local label flags=() folder
  for label in "${@:2}"; do flags+=(--label "$label"); done
  if is_path "$1"; then mkdir -p "$1"; else docker volume create "${flags[@]}" "$1" >/dev/null; fi
  folder=$(folder_of "$1")
  find "$folder/" -xdev -mindepth 1 -delete
  "${TAR[@]}" --extract --read-full-records --same-permissions --directory "$folder"
  sync --file-system "$folder"
}

# digest NAME: prints a hash of all file names, types, owners, modes, link targets and contents.
digest() {
  cd "$(folder_of "$1")"
  {
    find . ! -type s -printf '%p %y %m %U:%G %l\0' | sort --zero-terminated
    find . -type f -print0 | sort --zero-terminated | xargs -0 -r cksum
  } | sha256sum
}

# remove NAME: removes a volume, and the stopped containers that reference it. If running containers use the volume, prints
# their names and removes nothing.
remove() {
  local users
  docker volume inspect "$1" &>/dev/null || return 0
  users=$(docker ps --filter "volume=$1" --format '{{.Names}}')
  if [[ $users ]]; then
    echo "$users"
    return
  fi
  docker ps --all --quiet --filter "volume=$1" --filter status=exited --filter status=created | xargs -r docker rm >/dev/null || true
  docker volume rm "$1" >/dev/null
}

# remove_if_empty PATH: removes a folder that has only folders in it. Otherwise prints one of its files.
remove_if_empty() { find "$1" ! -type d -print -quit | grep . || find "$1" -type d -delete; }

"$@"
