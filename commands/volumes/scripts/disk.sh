# shellcheck shell=bash
# A host's part of the command `volumes`. $1 is one of the functions below, and the rest are its arguments. A NAME is that of a
# volume, or a path. inventory.sh has to stand before this text.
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

# bytes_in FOLDER SECONDS: prints its bytes on the disk, or "unknown" if counting takes too long. du fails if a file vanishes.
bytes_in() { { timeout "$2" du --summarize --block-size 1 "$1/" 2>/dev/null || true; } | cut -f 1 | grep . || echo unknown; }

# sizes NAME...: prints a line for each: its bytes on the disk, "missing", or "unknown".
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
  # A container may be gone before it is inspected.
  xargs -r docker inspect --format "$mounts" <<<"$ids" 2>/dev/null || true
}

# mounts_of NAME: passes on those lines for a volume, or for a path and all below it.
mounts_of() { NAME=$1 awk -F '\t' 'index($1 "/", ENVIRON["NAME"] "/") == 1'; }

# inspect SECONDS NAME...: prints a line `data` for each, and a line `container` for each running container that mounts it.
# SECONDS is the time for measuring one, or 0.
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

# await_stop SECONDS SERVICES NAME...: waits until no container writes to the data, and none of the services reads it.
await_stop() {
  local name busy
  for name in "${@:3}"; do
    while true; do
      busy=$(running_mounts | mounts_of "$name" | awk -F '\t' -v services=" $2 " '$2 == "true" || ($4 && index(services, " " $4 " ")) { print substr($3, 2) }')
      [[ $busy ]] || break
      ((SECONDS < $1)) || fail "the container ${busy%%$'\n'*} still uses $name after $SECONDS s: stop it there"
      sleep 0.3
    done
  done
}

# send NAME: prints the content as tar.
send() {
  local folder status=0
  folder=$(folder_of "$1")
  # The format posix keeps times exactly.
  "${TAR[@]}" --create --format posix --sparse --warning no-file-ignored --directory "$folder" . || status=$?
  # https://www.gnu.org/software/tar/manual/html_section/Synopsis.html
  ((status != 1)) || exit $CHANGED
  return $status
}

# receive NAME [LABEL...]: replaces the content by the tar on stdin.
receive() {
  local label flags=() folder
  for label in "${@:2}"; do flags+=(--label "$label"); done
  if is_path "$1"; then mkdir -p "$1"; else docker volume create "${flags[@]}" "$1" >/dev/null; fi
  folder=$(folder_of "$1")
  find "$folder/" -xdev -mindepth 1 -delete
  "${TAR[@]}" --extract --read-full-records --same-permissions --directory "$folder"
  sync --file-system "$folder"
}

# digest NAME: prints a hash of all names, kinds, owners, modes, links and contents.
digest() {
  cd "$(folder_of "$1")"
  {
    find . ! -type s -printf '%p %y %m %U:%G %l\0' | sort --zero-terminated
    find . -type f -print0 | sort --zero-terminated | xargs -0 -r cksum
  } | sha256sum
}

# remove NAME: removes a volume, and the stopped containers that would keep it. If containers still run with it, prints them instead.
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

"$@"
