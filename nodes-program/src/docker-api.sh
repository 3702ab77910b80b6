# shellcheck shell=bash
# Turns the Docker API over TLS (port 2376) on or off on a manager. The engine's usual socket stays available.
# In: WANTED (on or off), CHANGE (a new value reruns this script), UNLOCK_KEY (secret; empty if the swarm is not locked). If WANTED
#     is on, also CA, CERTIFICATE and KEY (secret).
. shared/quorum.sh
. shared/api-server.sh

main() {
  if [[ $WANTED == on ]]; then
    is_served && return
    keep_quorum
    serve
  elif [[ -e $DROP_IN || -e $API_DIR ]]; then
    keep_quorum
    stop_serving
    say "no longer serves the Docker API on $API_PORT"
  fi
}

# Waits until the other managers have a quorum without this manager. If this manager's engine is down or locked, it does not
# count towards the quorum, so there is no need to wait.
keep_quorum() {
  read_swarm_state
  [[ $SWARM_MANAGER != true ]] || wait_for_quorum_margin
}

run_step "$@"
