# shellcheck shell=bash
# Functions for a manager whose engine cannot read its copy of the swarm's state.
. shared/host.sh

# Matches the errors about the Raft log and its snapshots. swarm.py has the same pattern.
DAMAGED='WAL|wal:|walpb:|snap:|snapshot'

# Succeeds if the engine reports that its copy of the swarm's state is damaged. A full disk also causes errors about the
# Raft log, but leaves the log intact.
is_damaged() {
  local error
  [[ $SWARM_STATE == error ]] && error=$(swarm_field .Swarm.Error) && [[ $error =~ $DAMAGED && $error != *"no space left"* ]]
}

# is_silent IP:PORT: succeeds if a swarm's port does not respond to a TLS handshake in time. An engine whose state is damaged
# may keep that port open, and so does an engine that hangs.
is_silent() {
  local -r timed_out=28
  local status=0
  curl --silent --noproxy '*' --max-time 10 --output /dev/null "https://$1" || status=$?
  ((status == timed_out))
}
