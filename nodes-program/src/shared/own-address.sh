# shellcheck shell=bash
# Checks the first manager's address. That manager joins as a voter, so shared/addresses.py would come too late.
. shared/lib.sh

# Fails if this host is in no swarm, and yet a manager responds at its address, ADVERTISE. Docker would take that
# manager's response for this host's, and count a voter that never gets a message. If nobody responds, Docker refuses the join.
refuse_address_in_use() {
  [[ $SWARM_STATE != inactive ]] || ! answers "$ADVERTISE" ||
    fail "has not joined, because another host responds at its address, $ADVERTISE. Correct the node's address, then run 'pulumi up' again"
}
