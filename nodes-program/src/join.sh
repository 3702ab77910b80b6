# shellcheck shell=bash
# Joins this host to the swarm, through the first of the managers that responds. A host that is already a member is left
# alone, even if its swarm is not running, unless the input asks for a repair.
# In: CLUSTER (the swarm's ID), ROLE (manager or worker), IS_FIRST (set for the first manager), MANAGERS (ip:port, as words in
#     order of preference), TOKEN (secret), ADVERTISE (ip:port), LISTEN (ip:port), DATA_PATH (ip or empty), DATA_PATH_PORT,
#     AVAILABILITY, IS_FORMER_MEMBER (see shared/other-swarm.sh), BOOT_SECONDS, JOIN_SECONDS, GENERATION, RECONCILE.
#     On droplets also IMAGE_DAYS, as for image-cleanup.sh. With `imageStore` also STORE_PORT.
#     With `encryptedOverlays` also TUNNEL_ADDRESS, as for tunnel.sh.
#     For a manager that is to serve the Docker API: CA, CERTIFICATE, KEY (secret).
#     For a repair: the input of shared/repair.sh.
#     PATHS lists the host paths in which services store data, one per line.
# Out: the lines of report_data, the address that the engine advertises, and then the node's ID.
. shared/host.sh
. shared/guard-ports.sh
. shared/host-firewall.sh
. shared/other-swarm.sh
. shared/own-address.sh
. shared/port-responder.sh
. shared/repair.sh
. shared/api-server.sh
. shared/units.sh
. shared/image-store.sh
. shared/host-image.sh
. shared/tunnel.sh

main() {
  # shellcheck disable=SC2153 # from stdin
  [[ $ROLE != manager ]] || require_python
  [[ ! ${LISTED-} ]] || repair_node
  wait_for_host "$BOOT_SECONDS"
  refuse_other_swarm
  [[ ! $IS_FIRST ]] || refuse_address_in_use
  correct_guard_ports "${LISTEN##*:}" "$DATA_PATH_PORT"
  # A global service starts as soon as the node has joined.
  [[ ! ${STORE_PORT-} ]] || install_store "$ROLE" "${ADVERTISE%:*}" "$STORE_PORT"
  if [[ ${TUNNEL_ADDRESS-} ]]; then
    install_tunnel "$TUNNEL_ADDRESS" "$DATA_PATH_PORT"
  elif [[ -e $TUNNEL && $SWARM_STATE == inactive ]]; then
    # A join that failed has left the tunnel, and Pulumi's state has no record of that join.
    remove_tunnel
  fi
  local -r desired_membership="$GENERATION $RECONCILE"
  local is_new=''
  # Do not search PATHS on a host that has never been a swarm member. Such a host has no service data, even if `cloudInit`
  # has put files at those paths.
  [[ -e $MEMBERSHIP ]] || PATHS=''
  [[ -e $MEMBERSHIP && $(<"$MEMBERSHIP") == "$desired_membership" ]] || is_new=yes
  # Prepare for the port checks of a new node. A host that has just left another swarm counts as new too.
  if [[ $is_new || $SWARM_STATE == inactive ]]; then
    warn_of_host_firewall
    # The first manager checks the ports of all other nodes. Its own ports are not checked, so it needs no responder.
    [[ $IS_FIRST ]] || answer_port_checks
  fi
  # Turning on the Docker API over TLS restarts the engine, so do it before joining. A manager that is restarted right after
  # joining cannot find the other managers again.
  [[ $SWARM_STATE != inactive || ! ${CERTIFICATE-} ]] || is_served || serve
  local deadline=$((SECONDS + JOIN_SECONDS)) reason='' has_tried='' report_at=$((SECONDS + 30))
  while [[ $SWARM_STATE != active || $SWARM_NODE == - ]]; do
    ((SECONDS < deadline)) || give_up "$reason"
    if ((SECONDS >= report_at)); then
      say "waiting up to $((deadline - SECONDS)) s more to join through a manager at: $MANAGERS"
      report_at=$((SECONDS + 60))
    fi
    case $SWARM_STATE in
      locked) fail "the engine's swarm state is locked: unlock it with 'docker swarm unlock', then run 'pulumi up' again" ;;
      inactive) join_through_first_answering || sleep 0.2 ;;
      error) leave_failed_join ;;
      active) reason="the engine has no node ID" && sleep 0.2 ;;
      *) sleep 0.2 ;;
    esac
    read_swarm_state
  done
  # No repair has taken this manager out of its other swarm.
  [[ $SWARM_CLUSTER == - || $SWARM_CLUSTER == "$CLUSTER" ]] || fail_in_other_swarm
  create_host_image
  [[ ! ${IMAGE_DAYS-} ]] || schedule_cleanup "$IMAGE_DAYS"
  [[ $ROLE != manager ]] || schedule_minute
  report_data "${PATHS-}"
  record_membership "$desired_membership"
  printf '%s\n' "advertises: $SWARM_ADDRESS" "$SWARM_NODE"
}

# give_up REASON: fails with advice that fits the error of the last join attempt. REASON is empty if no manager responded.
give_up() {
  local -r advice="Run 'digitalocean-swarm status', which shows the managers' problems"
  local -r recovery='If half of the managers or more are permanently lost, raise swarm.generation by one'
  case $1 in
    '') fail "could not join within $JOIN_SECONDS s: no manager of swarm $CLUSTER answered at: $MANAGERS. Check that this host can reach those addresses. $advice. $recovery" ;;
    *'not have a leader'*) fail "could not join within $JOIN_SECONDS s, because the manager sees no leader. $advice. $recovery" ;;
    *'not yet valid'*) fail "could not join within $JOIN_SECONDS s, as the clock of this host or of a manager is wrong. Check 'timedatectl' on those hosts, then run 'pulumi up' again ($1)" ;;
    *) fail "could not join within $JOIN_SECONDS s: $1" ;;
  esac
}

# Tries to join through each manager in turn, and returns 1 if none accepts this host. Each port is probed first, because
# `docker swarm join` takes 10 s to fail on a closed port.
join_through_first_answering() {
  local manager
  for manager in $MANAGERS; do
    # Skip an address whose port is closed. The control endpoint may point to this host itself, whose swarm port is closed
    # until it has joined.
    answers "$manager" || continue
    say "joining through $manager"
    join_through "$manager" && return
  done
  return 1
}

# join_through MANAGER: sends the join request to the engine's socket with curl, which reads the token from stdin. As an
# argument of `docker swarm join`, the token would be visible in `ps`.
join_through() {
  local answer
  local -r request='{"ListenAddr":"%s","AdvertiseAddr":"%s","DataPathAddr":"%s","RemoteAddrs":["%s"],"JoinToken":"%s","Availability":"%s"}'
  has_tried=yes
  # shellcheck disable=SC2059 # $request is a format string
  answer=$(printf "$request" "$LISTEN" "$ADVERTISE" "$DATA_PATH" "$1" "$TOKEN" "$AVAILABILITY" | curl --silent --show-error --max-time 60 --unix-socket "$DOCKER_SOCKET" \
    --header 'Content-Type: application/json' --data-binary @- --write-out '%{http_code}' http://docker/swarm/join 2>&1) || true
  case $answer in
    *200) return 0 ;;
    # The first pattern matches both "invalid join token" and "A valid join token is necessary to join this cluster".
    *"valid join token"* | *"does not match fingerprint"*) fail "the manager at $1 refused the join token, because the token or the root CA has been rotated. Run 'pulumi up' again, which asks the managers for the current token" ;;
    # The join request times out after 20 s, but the engine continues the join in the background.
    *"Timeout was reached"*) say "the join through $1 continues in the background" ;;
    # The node's new certificate is not valid yet, and any other manager would issue an equally invalid one. Each attempt
    # leaves an unused node entry in the swarm, so pause between attempts.
    *"not yet valid"*) reason=${answer%???} && say "$reason" && sleep 10 ;;
    *) reason=${answer%???} && say "$reason" && return 1 ;;
  esac
}

has_recovered() {
  read_swarm_state
  [[ $SWARM_STATE && $SWARM_STATE != error ]]
}

# Leaves the swarm after a failed join, but only if this engine never was a member. A member would lose its state, and if it is
# the only manager, the swarm would be lost.
leave_failed_join() {
  reason=$(swarm_field .Swarm.Error) || true
  if [[ ! $has_tried ]] && ! join_in_progress; then
    # An engine that could not start its swarm component may retry automatically, so wait before failing.
    wait_until "$WAIT_SECONDS" "the engine to start its swarm" has_recovered && return
    fail "is a swarm member, but its engine cannot start the swarm: $reason. Nothing was changed. To repair the node, set swarm.reconcile to another value, then run 'pulumi up' again"
  fi
  say "the join failed: $reason"
  docker swarm leave --force >/dev/null 2>&1 || true
}

run_step "$@"
