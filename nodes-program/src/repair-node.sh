# shellcheck shell=bash
# Repairs a manager before its join, where the program must act between the two: see swarm/membership/before-join.ts.
# In: CLUSTER, IS_FORMER_MEMBER, IS_FIRST, ADVERTISE and BOOT_SECONDS, as for join.sh. IS_REPAIR: without it, the script
#     changes nothing. Also the input of shared/repair.sh, unless no manager has a leader.
# Out: {"isOutside": BOOLEAN}, which says whether join.sh will join the host as a new node.
. shared/own-address.sh
. shared/repair.sh

main() {
  [[ ! $IS_REPAIR ]] || repair_node
  if [[ ${LISTED-} ]]; then
    wait_for_host "$BOOT_SECONDS"
    refuse_address_in_use
  fi
  if [[ ${SWARM_STATE-} == inactive ]] || join_in_progress; then
    echo '{"isOutside": true}'
  else
    echo '{"isOutside": false}'
  fi
}

run_step "$@"
