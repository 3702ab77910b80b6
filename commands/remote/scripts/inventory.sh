# shellcheck shell=bash

# Prints a line for each non-empty anonymous volume of a task's container: its name, the container's ID and state, the
# service, and the path in the container. Empty folders do not count as content, because Docker creates them for nested
# mounts. Neither do files that a deployment has copied into a named volume: see scripts/files/layers.py.
anonymous_volumes() {
  local name folder hostname_file details
  local -r mounts='{{range .Mounts}}{{if and (eq .Type "volume") .RW}}{{printf "%s\t%s\t/%s\t%.12s\t%s\t%s\t%s\n" .Name .Source $.HostnamePath $.ID $.State.Status (index $.Config.Labels "com.docker.swarm.service.name") .Destination}}{{end}}{{end}}'
  # Errors are ignored, because a container may be removed between listing and inspecting it.
  timeout 25 docker ps --all --quiet --filter label=com.docker.swarm.service.name |
    { xargs -r timeout 25 docker inspect --format "$mounts" 2>/dev/null || true; } |
    while IFS=$'\t' read -r name folder hostname_file details; do
      if grep -qsFx -- "${details##*$'\t'}" "${hostname_file%/*}/digitalocean-swarm-copied"; then continue; fi
      if [[ $name =~ ^[0-9a-f]{64}$ && $(timeout 5 find "$folder" \( -type f -o -type l \) -print -quit 2>/dev/null) ]]; then
        printf '%s\t%s\n' "$name" "$details"
      fi
    done
}

# Prints tab-separated lines: `volume NAME` for each volume of the host, and `anonymous ...` for each line of
# anonymous_volumes.
volume_inventory() {
  local names
  names=$(timeout 25 docker volume ls --format $'volume\t{{.Name}}') || return
  echo "$names"
  [[ ! $names =~ [0-9a-f]{64} ]] || anonymous_volumes | sed 's/^/anonymous\t/'
}
