# shellcheck shell=bash
# Runs a command in the waiting container of `run`, as `docker compose run` would: as the arguments of the entrypoint.
# Arguments: the container, -i or -it, the entrypoint, and the command. The entrypoint is `image` for the image's
# own, or else `given`, the number of its words, and those words.
set -euo pipefail
container=$1 flag=$2 entrypoint_source=$3
shift 3

# See holding_back_commands in nodes-program/src/backups/journal.py.
PAUSE_LOCK=/run/digitalocean-swarm-backups/pause
PAUSE_SECONDS=900

entrypoint=()
if [[ $entrypoint_source == image ]]; then
  image=$(docker container inspect --format '{{.Image}}' "$container")
  # No argument can contain NUL, and no variable either, so the words go through a pipe.
  mapfile -d '' entrypoint < <(docker image inspect --format '{{range .Config.Entrypoint}}{{printf "%s\x00" .}}{{end}}' "$image")
  wait $!
  # Docker appends a line break to its output.
  unset 'entrypoint[-1]'
else
  entrypoint=("${@:2:$1}")
  shift $(($1 + 1))
fi

# `sh -c SCRIPT`, which an ENTRYPOINT in shell form also becomes, would start a second server in place of the command.
# `sh -c` alone would drop the command's arguments. In both cases the shell gets a script that runs the command.
SHELL_WITH_SCRIPT='(^|[ /])(ba|da|a)?sh( -[a-z-]+| pipefail)* -[a-z]*c$'
USES_ARGUMENTS='[$][{]?[@*0-9]'
for ((count = 2; count <= ${#entrypoint[@]}; count++)); do
  [[ ${entrypoint[*]:0:count} =~ $SHELL_WITH_SCRIPT ]] || continue
  if ((count == ${#entrypoint[@]} && $# == 1)) || [[ ${entrypoint[count]-} =~ $USES_ARGUMENTS ]]; then break; fi
  entrypoint=("${entrypoint[@]:0:count}" 'exec "$@"' sh)
  break
done

if [[ -e $PAUSE_LOCK ]] && ! flock --shared --nonblock "$PAUSE_LOCK" true; then
  echo "waits up to $PAUSE_SECONDS s for a backup's copy of the data" >&2
  flock --shared --timeout "$PAUSE_SECONDS" "$PAUSE_LOCK" true || {
    echo "error: nothing was run, because a backup is still copying data. Try again later" >&2
    exit 2
  }
fi

# Without this variable, an entrypoint with tini warns that it is not the container's first process.
exec docker exec "$flag" --env TINI_SUBREAPER=1 "$container" "${entrypoint[@]}" "$@"
