# shellcheck shell=bash
# Turns the Docker API over TLS (port 2376) on or off on a manager. The engine's usual socket stays available.
# In: WANTED (on or off), CHANGE (a new value reruns this script), UNLOCK_KEY (secret; empty if the swarm is not locked). If WANTED
#     is on, also CA, CERTIFICATE and KEY (secret).
. shared/quorum.sh
. shared/api-server.sh

main() {
  if [[ $WANTED == on ]]; then
    is_served && return
    with_restart serve
  elif [[ -e $DROP_IN || -e $API_DIR ]]; then
    with_restart stop_serving
    say "no longer serves the Docker API on $API_PORT"
  fi
}

# with_restart FUNCTION: runs a function that restarts the engine, once the other managers have a quorum without this manager,
# and then waits for the services. An engine that is down or locked runs no task, and does not count towards the quorum.
with_restart() {
  local before=''
  read_swarm_state
  [[ $SWARM_MANAGER != true ]] || wait_for_quorum_margin
  # A manager without a leader cannot list its services, and the restart may be what repairs it.
  if [[ $SWARM_STATE == active ]] && reads_swarm; then
    before=$(python3 -ES guard_restart.py "$NODE" before </dev/null) || exit
  fi
  if [[ $before ]]; then save_files --drained || true; else save_files || true; fi
  "$1"
  [[ -z $before ]] || python3 -ES guard_restart.py "$NODE" after <<<"$before"
}

run_step "$@"
