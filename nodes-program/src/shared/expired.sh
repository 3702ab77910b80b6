# shellcheck shell=bash
# Functions for a swarm member whose engine can no longer start the swarm, because the node's certificate has expired.
. shared/host.sh

# Succeeds if the node's certificate has expired, which happens when the host is off for too long.
has_expired() { [[ $SWARM_STATE == error && $(swarm_field .Swarm.Error) == *"not valid after"* ]]; }

# Succeeds if an earlier run was interrupted after it had called forget_membership.
has_forgotten() { [[ $SWARM_STATE == inactive && -e $(state_file).forgotten ]]; }

# Makes the engine forget its swarm membership by renaming docker-state.json. Otherwise the engine refuses
# --force-new-cluster for a swarm that is not running. The swarm's state is in other files, and is preserved.
# --force-new-cluster works even with an expired certificate:
# https://github.com/moby/swarmkit/blob/v2.0.0/node/node.go (loadSecurityConfig)
forget_membership() {
  local file
  file=$(state_file)
  [[ ! -e $file ]] || mv "$file" "$file.forgotten"
  restart_engine || fail "the engine did not start again; see 'journalctl -u docker'"
}
