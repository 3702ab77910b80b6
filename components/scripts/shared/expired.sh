# shellcheck shell=bash
# For a host that is a member of a swarm, but whose engine does not start the swarm any more.
. shared/host.sh

# Succeeds if the host was off for longer than its certificate lasts.
has_expired() { [[ $SWARM_STATE == error && $(swarm_field .Swarm.Error) == *"not valid after"* ]]; }

# Succeeds if an earlier run was cut after it had made the engine forget its membership.
has_forgotten() { [[ $SWARM_STATE == inactive && -e $(state_file).forgotten ]]; }

# Makes the engine forget that it is a member: otherwise it refuses to make a new cluster of a swarm that does not run. The
# swarm's state lies beside this file, and stays. A new cluster can begin even with an expired certificate:
# https://github.com/moby/swarmkit/blob/v2.0.0/node/node.go (loadSecurityConfig)
forget_membership() {
  local file
  file=$(state_file)
  [[ ! -e $file ]] || mv "$file" "$file.forgotten"
  restart_engine || fail "the engine did not start again; see 'journalctl -u docker'"
}
