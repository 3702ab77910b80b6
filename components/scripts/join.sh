# shellcheck shell=bash
# Joins this host to the swarm, through the first manager that answers. A member stays as it is, even if its swarm does not run,
# unless check_membership has it leave and join again.
# In: CLUSTER (the swarm's ID), ROLE (manager or worker), MANAGERS (ip:port, as words in order of preference), TOKEN (secret),
#     ADVERTISE (ip:port), LISTEN (ip:port), DATA_PATH (ip or empty), DATA_PATH_PORT, BOOT_SECONDS, JOIN_SECONDS, GENERATION,
#     RECONCILE, KNOWN. On droplets also IMAGE_DAYS, as for image-cleanup.sh.
#     For a manager that is to serve the Docker API: CA, CERTIFICATE, KEY (secret).
#     KNOWN is what the managers know of this host: "ID:ROLE ..." or "nothing"; empty if they were not asked. It is "manager" for
#       the first manager, whose own engine must say that it is one.
#     PATHS are the paths that services have as data, a line each.
# Out: the lines of report_data, then the node's ID.
. shared/host.sh
. shared/host-firewall.sh
. shared/port-responder.sh
. shared/disk.sh
. shared/expired.sh
. shared/api-server.sh
. shared/units.sh

main() {
  # shellcheck disable=SC2153 # from stdin
  [[ $ROLE != manager ]] || require_python
  wait_for_host "$BOOT_SECONDS"
  local -r asked_for="$GENERATION $RECONCILE"
  local is_new=''
  # A host that has never been a member has nobody's data at a path, whatever `cloudInit` has put there.
  [[ -e $MEMBERSHIP ]] || PATHS=''
  if [[ ! -e $MEMBERSHIP || $(<"$MEMBERSHIP") != "$asked_for" ]]; then
    check_membership
    note_membership "$asked_for"
    is_new=yes
  fi
  # A host that comes from another swarm is new to this one's managers, too.
  if [[ $is_new || $SWARM_STATE == inactive ]]; then
    warn_of_host_firewall
    # The first manager checks the ports of the others. Nobody checks its own.
    [[ $KNOWN == manager ]] || answer_port_checks
  fi
  # This comes before the join: if a manager is restarted right after it has joined, it does not find the others again.
  [[ $SWARM_STATE != inactive || ! ${CERTIFICATE-} ]] || is_served || serve
  local deadline=$((SECONDS + JOIN_SECONDS)) reason='' asked=''
  while [[ $SWARM_STATE != active || $SWARM_NODE == - ]]; do
    ((SECONDS < deadline)) || give_up "$reason"
    case $SWARM_STATE in
      locked) fail "the engine's swarm state is locked: unlock it with 'docker swarm unlock', then run 'pulumi up' again" ;;
      inactive) join_through_first_answering || sleep 0.2 ;;
      error) leave_failed_join ;;
      active) reason="the engine has no node ID" && sleep 0.2 ;;
      *) sleep 0.2 ;;
    esac
    look_at_swarm
  done
  # Only managers know which swarm they are in. reconcile-pool.py checks the workers.
  [[ $SWARM_CLUSTER == - || $SWARM_CLUSTER == "$CLUSTER" ]] ||
    fail "this host is in swarm $SWARM_CLUSTER, not in $CLUSTER. If nothing of that swarm is needed any more, take it out with 'docker swarm leave --force', then run 'pulumi up' again"
  [[ ! ${IMAGE_DAYS-} ]] || schedule_cleanup "$IMAGE_DAYS"
  report_data "${PATHS-}"
  printf '%s\n' "$SWARM_NODE"
}

# give_up REASON: fails with the last reason, which may be empty.
give_up() {
  local -r way_out='raise swarm.generation by one'
  case $1 in
    '') fail "could not join within $JOIN_SECONDS s: no manager of swarm $CLUSTER answered at: $MANAGERS. Start them, or unlock them ('docker info' on a manager says what it lacks), or let this host reach them there; if half of the managers or more are gone for good, $way_out" ;;
    *'not have a leader'*) fail "could not join within $JOIN_SECONDS s, as half of the managers or more do not answer: bring them back; if they are gone for good, $way_out ($1)" ;;
    *'not yet valid'*) fail "could not join within $JOIN_SECONDS s, as the clock of this host or that of the managers is wrong: see 'timedatectl' on them, then run 'pulumi up' again ($1)" ;;
    *) fail "could not join within $JOIN_SECONDS s: $1" ;;
  esac
}

# Leaves the swarm if the managers do not know this host as the node that it takes itself for. This is checked once for each new
# value of swarm.generation or swarm.reconcile: a host that has joined since then is believed.
check_membership() {
  # The first manager may have the only copy of the swarm's state: bootstrap.sh takes care of that.
  if [[ $KNOWN && $KNOWN != manager ]] && has_expired; then
    say "its certificate ran out while it was off: it leaves, and joins again"
  else
    is_what_the_managers_know && return
    say "takes itself for node $SWARM_NODE, which the managers do not know as that: it leaves, and joins again"
  fi
  docker swarm leave --force >/dev/null
  look_at_swarm
}
is_what_the_managers_know() {
  [[ $KNOWN ]] || return 0
  [[ $SWARM_STATE != pending ]] || wait_until "$WAIT_SECONDS" "the engine to find its swarm again" knows_its_state || true
  case $SWARM_STATE in
    active)
      local role=worker
      [[ $SWARM_MANAGER != true ]] || role=manager
      # A first manager without a quorum stays: it has the swarm's state.
      [[ $KNOWN == "$role" || " $KNOWN " == *" $SWARM_NODE:$role "* ]] ;;
    # A manager stays pending if its swarm went on without it.
    pending) [[ $KNOWN == manager || " $KNOWN " == *" $SWARM_NODE:manager "* ]] ;;
    *) return 0 ;;
  esac
}
knows_its_state() {
  look_at_swarm
  [[ -n $SWARM_STATE && $SWARM_STATE != pending ]]
}

# Tries the managers in turn. `docker swarm join` takes 10 s to fail at a closed port, so the port is tried first. Returns 1 if no
# manager lets this host in.
join_through_first_answering() {
  local manager
  for manager in $MANAGERS; do
    # The control endpoint may lead to this host itself, where nothing answers before it is a member.
    answers "$manager" || continue
    say "joining through $manager"
    join_through "$manager" && return
  done
  return 1
}

# join_through MANAGER. The token goes to the engine's socket on stdin: `ps` would show it as an argument of docker.
join_through() {
  local answer
  local -r request='{"ListenAddr":"%s","AdvertiseAddr":"%s","DataPathAddr":"%s","RemoteAddrs":["%s"],"JoinToken":"%s"}'
  asked=yes
  # shellcheck disable=SC2059 # a format
  answer=$(printf "$request" "$LISTEN" "$ADVERTISE" "$DATA_PATH" "$1" "$TOKEN" | curl --silent --show-error --max-time 60 --unix-socket "$DOCKER_SOCKET" \
    --header 'Content-Type: application/json' --data-binary @- --write-out '%{http_code}' http://docker/swarm/join 2>&1) || true
  case $answer in
    *200) return 0 ;;
    # "invalid join token", "A valid join token is necessary to join this cluster"
    *"valid join token"*) fail "the swarm refused the join token: it was rotated by hand, or its rotation was set back to an earlier value. Raise the token's rotation by one and run 'pulumi up' again" ;;
    # The engine stops waiting after 20 s, but the join goes on.
    *"Timeout was reached"*) say "the join through $1 goes on in the background" ;;
    # Any other manager would give the same certificate, and the swarm keeps a node for each one: so this pauses, to get few.
    *"not yet valid"*) reason=${answer%???} && say "$reason" && sleep 10 ;;
    *) reason=${answer%???} && say "$reason" && return 1 ;;
  esac
}

has_recovered() {
  look_at_swarm
  [[ $SWARM_STATE && $SWARM_STATE != error ]]
}

# Leaves the swarm after a failed join, but only if this engine never was a member. A member would lose its state, and if it is
# the only manager, the swarm would be lost.
leave_failed_join() {
  reason=$(swarm_field .Swarm.Error) || true
  ! has_expired || fail "its certificate ran out while it was off. Where the managers have a leader, set swarm.reconcile to another value, or replace the node if it is the first manager; else raise swarm.generation by one"
  if [[ ! $asked ]] && ! join_in_progress; then
    # An engine that could not start its swarm may try again by itself.
    wait_until "$WAIT_SECONDS" "the engine to start its swarm" has_recovered && return
    fail "is a member whose swarm does not run: $reason. Repair the engine (see 'journalctl -u docker' on the host) or replace the node; nothing was changed"
  fi
  say "the join failed: $reason"
  docker swarm leave --force >/dev/null 2>&1 || true
}

run_step "$@"
