# shellcheck shell=bash
# For scripts that restart a host's engine. Writes the systemd drop-in that serves the Docker API over TLS on port 2376 (see
# api-server.sh), and waits until the engine is back in the swarm.
. shared/host.sh

# The port of the Docker API over TLS, which is open in the cloud firewall. Tests override it.
API_PORT=${API_PORT:-2376}
API_DIR=${API_DIR:-/etc/docker/digitalocean-swarm-api}
DROP_IN=${DROP_IN:-/etc/systemd/system/docker.service.d/50-digitalocean-swarm-api.conf}

write_drop_in() {
  local command
  command=$(api_command)
  mkdir -p "$(dirname "$DROP_IN")"
  put "$DROP_IN" "[Service]
ExecStart=
ExecStart=$command"
}

# Prints the engine's command line with the flags that serve the Docker API over TLS.
api_command() {
  local command
  command=$(unit_command)
  [[ -n $command && $command != *\\ ]] || fail "docker.service has no single-line ExecStart: see 'systemctl cat docker.service'"
  echo "$command -H tcp://0.0.0.0:$API_PORT --tlsverify --tlscacert=$API_DIR/ca.pem --tlscert=$API_DIR/cert.pem --tlskey=$API_DIR/key.pem"
}

# Prints the ExecStart of docker.service, ignoring this project's drop-in. A drop-in cannot append flags, so it must repeat
# the whole command line.
unit_command() {
  systemctl cat docker.service | awk -v ours="$DROP_IN" '
    /^# \// { skip = ($2 == ours) }
    !skip && /^ExecStart=./ { command = substr($0, length("ExecStart=") + 1) }
    END { print command }'
}

# record_served CA CERTIFICATE KEY: stores a hash of the TLS settings of the engine's API. Call it only once the API is up,
# so that an interrupted run is repeated.
record_served() { put "$API_DIR/served" "$(served_with "$@")"; }
served_with() { printf '%s\n' "$(api_command)" "$@" | sha256sum; }

# put FILE TEXT: replaces the file atomically, so that no reader sees a partly written file.
put() {
  printf '%s\n' "$(printf '%s' "$2")" >"$1.new"
  mv "$1.new" "$1"
}

# back_in_swarm UNLOCK_KEY: waits until a restarted manager is back in the swarm. The key is empty if the swarm is not
# locked. Also waits until the nodes have reported to the leader, which may have changed, so that the next manager can be
# restarted safely. The swarm restarts the node's containers automatically.
back_in_swarm() {
  [[ $SWARM_STATE != inactive ]] || return 0
  if [[ $SWARM_STATE == locked && $1 ]]; then
    printf '%s\n' "$1" | docker swarm unlock >/dev/null || fail "the engine could not be unlocked with the swarm's unlock key"
  fi
  wait_until $((2 * WAIT_SECONDS)) "the managers to answer" reads_swarm ||
    fail "did not rejoin the managers after its restart (state: $SWARM_STATE): $(docker node ls 2>&1 | head -n 1)"
  # A timeout here is no error, because a node may be down for an unrelated reason.
  wait_until "$WAIT_SECONDS" "the managers to reach each other, and the nodes to report" is_swarm_settled || true
  warn_of_mixed_up_manager
}

# Succeeds if the swarm has a leader, all managers are reachable, and the status of every node is known.
is_swarm_settled() {
  local states
  states=$(docker node ls --format '{{.Status}} {{.ManagerStatus}}' 2>/dev/null) &&
    [[ $states != *Unknown* && $states != *Unreachable* && $states == *Leader* ]]
}
reads_swarm() { docker node ls --quiet >/dev/null 2>&1; }

# Warns if two ready nodes have the same hostname, which a Docker bug can cause. While the leader changes, a node's status
# report may pass through two managers. The new leader then mistakes the first of those managers for the sender, and lists
# that manager under the node's hostname until the manager sends its own report:
# https://github.com/moby/moby/issues/46167
warn_of_mixed_up_manager() {
  local hostname
  for hostname in $(docker node ls --format '{{.Status}} {{.Hostname}}' 2>/dev/null | sed -n 's/^Ready //p' | sort | uniq -d); do
    say "warning: the swarm shows two nodes with the hostname $hostname. Docker may have mixed up a manager with that node when the leader changed. After this update, 'digitalocean-swarm status' shows whether the problem remains, and how to fix it"
  done
}
