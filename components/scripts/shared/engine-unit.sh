# shellcheck shell=bash
# For scripts that restart a host's engine: writes the drop-in of its unit that serves the engine's API over TLS on port 2376, if
# that is on (api-server.sh), and waits until the engine is back in the swarm.
. shared/host.sh

# The cloud firewall opens this port. Tests use another one.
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

api_command() {
  local command
  command=$(unit_command)
  [[ -n $command && $command != *\\ ]] || fail "docker.service has no ExecStart of one line: see 'systemctl cat docker.service'"
  echo "$command -H tcp://0.0.0.0:$API_PORT --tlsverify --tlscacert=$API_DIR/ca.pem --tlscert=$API_DIR/cert.pem --tlskey=$API_DIR/key.pem"
}

# Prints the unit's command line without our drop-in, which can only replace it as a whole.
unit_command() {
  systemctl cat docker.service | awk -v ours="$DROP_IN" '
    /^# \// { skip = ($2 == ours) }
    !skip && /^ExecStart=./ { command = substr($0, length("ExecStart=") + 1) }
    END { print command }'
}

# note_served CA CERTIFICATE KEY: notes what the engine was started with, once it serves: a run may be cut before that.
note_served() { put "$API_DIR/served" "$(served_with "$@")"; }
served_with() { printf '%s\n' "$(api_command)" "$@" | sha256sum; }

# put FILE TEXT: replaces the file at once, so that nobody reads half of it.
put() {
  printf '%s\n' "$(printf '%s' "$2")" >"$1.new"
  mv "$1.new" "$1"
}

# back_in_swarm UNLOCK_KEY: waits until a manager is back in the swarm. The key is empty if the swarm is not locked. The swarm's
# containers come back by themselves. The next manager's turn comes when this one is back and the nodes have reported to the
# leader, which may be another one now.
back_in_swarm() {
  [[ $SWARM_STATE != inactive ]] || return 0
  if [[ $SWARM_STATE == locked && $1 ]]; then
    printf '%s\n' "$1" | docker swarm unlock >/dev/null || fail "the engine could not be unlocked with the swarm's unlock key"
  fi
  wait_until $((2 * WAIT_SECONDS)) "the managers to answer" reads_swarm ||
    fail "is not back among the managers (state: $SWARM_STATE): $(docker node ls 2>&1 | head -n 1)"
  # Goes on even if a node is down for another reason.
  wait_until "$WAIT_SECONDS" "the managers to reach each other, and the nodes to report" all_well || true
  warn_of_mixed_up_manager
}
all_well() {
  local states
  states=$(docker node ls --format '{{.Status}} {{.ManagerStatus}}' 2>/dev/null) &&
    [[ $states != *Unknown* && $states != *Unreachable* && $states == *Leader* ]]
}
reads_swarm() { docker node ls --quiet >/dev/null 2>&1; }

# While the leader changes, a node's report may be forwarded twice. The new leader then takes it for a report of the manager that
# forwarded it first: https://github.com/moby/moby/issues/46167. Only that manager's next report corrects this.
warn_of_mixed_up_manager() {
  local hostname
  for hostname in $(docker node ls --format '{{.Status}} {{.Hostname}}' 2>/dev/null | sed -n 's/^Ready //p' | sort | uniq -d); do
    say "warning: the swarm shows two nodes with the hostname $hostname. Docker may have mixed up a manager with that node when the leader changed. After this update, 'digitalocean-swarm status' says whether it is still so, and what to do"
  done
}
