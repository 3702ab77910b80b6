# shellcheck shell=bash
# A host's part of the command `volumes`. $1 is one of the functions below, and the rest are its arguments. A NAME is that of a
# volume, or a path.
set -euo pipefail
export LC_ALL=C
TAR=(tar --numeric-owner --xattrs --xattrs-include='*' --acls --blocking-factor 2048)

fail() {
  echo "$*" >&2
  exit 1
}
is_path() { [[ $1 == /* ]]; }
folder_of() { if is_path "$1"; then echo "$1"; else docker volume inspect --format '{{.Mountpoint}}' "$1"; fi; }

# sizes NAME...: prints a line for each: its bytes on the disk, "missing", or "unknown" if counting takes too long.
sizes() {
  local name folder
  for name; do
    if folder=$(folder_of "$name" 2>/dev/null) && [[ -e $folder ]]; then
      { timeout 20 du --summarize --block-size 1 "$folder" 2>/dev/null || true; } | cut -f 1 | grep . || echo unknown
    else
      echo missing
    fi
  done
}

# labels NAME: prints the labels of a volume, as JSON.
labels() { if is_path "$1"; then echo null; else docker volume inspect --format '{{json .Labels}}' "$1"; fi; }

require_empty() {
  local folder
  folder=$(folder_of "$1" 2>/dev/null) || return 0
  [[ ! $(ls -A "$folder" 2>/dev/null) ]] ||
    fail "it has a $1 with files already, and nothing is overwritten. If nobody needs those, remove them there"
}

# await_stop NAME|SERVICE...: waits until no container of the services runs, and none writes to the data.
await_stop() {
  local busy
  local -r uses='{{println (index .Config.Labels "com.docker.swarm.service.name")}}{{range .Mounts}}{{if .RW}}{{println (or .Name .Source)}}{{end}}{{end}}'
  while true; do
    busy=$(docker ps --quiet)
    # A container may be gone before it is inspected.
    busy=$({ xargs -r docker inspect --format "$uses" <<<"$busy" 2>/dev/null || true; } | grep -Fx -f <(printf '%s\n' "$@") || true)
    [[ $busy ]] || return 0
    ((SECONDS < 600)) || fail "a container of ${busy%%$'\n'*} still runs after $SECONDS s: stop it there"
    sleep 0.3
  done
}

# send NAME: prints the content as tar.
send() {
  local folder
  folder=$(folder_of "$1")
  [[ ! -f $folder ]] || fail "$1 is a single file, and only folders are copied: copy it by hand"
  # The format posix keeps times exactly.
  "${TAR[@]}" --create --format posix --sparse --warning no-file-ignored --directory "$folder" .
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

# remove NAME: removes a volume, and the stopped containers that would keep it.
remove() {
  docker volume inspect "$1" &>/dev/null || return 0
  docker ps --all --quiet --filter "volume=$1" --filter status=exited --filter status=created | xargs -r docker rm >/dev/null || true
  docker volume rm "$1" >/dev/null
}

"$@"
