# shellcheck shell=bash
# Initialises the swarm on the first manager. If the swarm already exists, the script only reports it. A higher GENERATION
# recovers from a lost quorum: if this host has the swarm's state, it becomes the swarm's only manager; otherwise the script
# initialises a new swarm.
# In: ADVERTISE (ip:port), LISTEN (ip:port), DATA_PATH (ip or empty), DATA_PATH_PORT, POOLS (CIDRs, as words), POOL_SIZE and
#     INGRESS_SIZE (prefix lengths), BOOT_SECONDS, GENERATION, OTHERS (the other managers, a line each: name and ip:port; the name
#     "-" means the control endpoint), RESTORE (the input of restore-backup.py, as JSON; secret; empty if the swarm does not
#     begin with a backup), REPORT (the input of report-swarm.py, as JSON).
# Out: the output of report-swarm.py.
. shared/host.sh
. shared/host-firewall.sh
. shared/pool-overlap.sh
. shared/expired.sh
. shared/damaged.sh
. shared/packages.sh

# This file exists while `docker swarm init` runs, so that the next run can detect an interrupted initialisation.
INITIALISING=${INITIALISING:-/var/lib/digitalocean-swarm/initialising}

main() {
  require_python
  wait_for_host "$BOOT_SECONDS"
  warn_of_host_firewall
  [[ ! -e $INITIALISING ]] || leave_partly_initialised_swarm
  ((GENERATION == 0)) || leave_lost_swarm
  if has_expired || { ((GENERATION > 0)) && has_forgotten; }; then become_only_manager; else find_or_init; fi
  record_membership "$GENERATION"
  python3 -ES report-swarm.py "$NODE" <<<"$REPORT"
}

# Initialises or restores the swarm unless this host is already a member, and then waits for a leader.
find_or_init() {
  case $SWARM_STATE in
    inactive)
      ((GENERATION == 0)) || refuse_if_others_serve_swarm
      refuse_overlapping_pools "$POOLS"
      if [[ $RESTORE ]]; then
        require_age
      elif ((GENERATION == 0)); then
        init
        say "initialised the swarm"
      else
        init
        say "warning: initialised a new swarm, which has no service, secret, config or network of an earlier swarm. The volumes on the nodes are kept. Run 'pulumi up' in other projects that have stacks on this cluster, and recreate what you deployed by hand; see docs/recovery.md"
      fi
      ;;
    active) say "already in a swarm" ;;
    locked) fail "the engine's swarm state is locked: unlock it with 'docker swarm unlock', then run 'pulumi up' again" ;;
    *) wait_until "$WAIT_SECONDS" "the engine to find its swarm again" is_active || ((GENERATION > 0)) || fail "the engine's swarm state is $SWARM_STATE; see 'journalctl -u docker' on the host" ;;
  esac
  # restore-backup.py also runs if the swarm exists, because an earlier restore may have been interrupted. The script does
  # nothing if the restore is already complete.
  [[ -z $RESTORE ]] || python3 -ES restore-backup.py "$NODE" <<<"$RESTORE"
  # Wait for a leader, because the swarm's ID cannot be read without one. Right after a restart, no leader is elected yet.
  wait_until "$WAIT_SECONDS" "the swarm to have a leader" has_leader || become_only_manager
}

# Makes this host leave a swarm whose initialisation was interrupted, for example by a power failure: the engine may be
# unable to update such a swarm. No other host can have joined, because the join tokens were never reported.
leave_partly_initialised_swarm() {
  say "an earlier run was interrupted while it initialised the swarm: initialising the swarm again"
  docker swarm leave --force >/dev/null 2>&1 || true
  read_swarm_state
}

# During recovery from a lost quorum, makes this host leave the old swarm if it has no copy of the swarm's state. That is the
# case if the host is a worker, if its join never finished, or if its copy is damaged.
leave_lost_swarm() {
  [[ $SWARM_STATE != inactive ]] || return 0
  [[ $SWARM_STATE == active && $SWARM_MANAGER != true ]] || join_in_progress || is_damaged || return 0
  refuse_if_others_serve_swarm
  if is_damaged; then set_damaged_state_aside; else leave_swarm; fi
}

# Fails if another manager is still running a swarm, because a new swarm would take over the nodes of that swarm.
refuse_if_others_serve_swarm() {
  local name address
  local how="add all lower manager numbers to managers.skip; that removes those managers, so first save each of their volumes to a separate file with 'digitalocean-swarm volumes export --stop --from NODE NAME >NODE-NAME.tar.part && mv NODE-NAME.tar.part NODE-NAME.tar'"
  while read -r -u 3 name address; do
    [[ -n $address ]] || continue
    answers "$address" || continue
    if is_silent "$address"; then
      # The control endpoint may point to this host itself. It is checked again when this engine has left its swarm.
      if [[ $name == - ]] && is_damaged && answers "$ADVERTISE"; then continue; fi
      refuse_silent_manager "$address"
    fi
    [[ $name != - ]] ||
      fail "a new swarm is not initialised while the control endpoint points to a running swarm, at $address. To keep that swarm, set swarm.generation back to its previous value; if you no longer need that swarm, copy the data off its managers' disks, and delete their droplets. Then run 'pulumi up' again"
    ! is_damaged ||
      fail "a new swarm is not initialised while $name still runs a swarm at $address, although this host's copy of its state is damaged. If that swarm has a leader, set swarm.generation back, and swarm.reconcile to another value. Otherwise make $name the first manager ($how). Then run 'pulumi up' again"
    fail "a new swarm is not initialised while $name still runs a swarm at $address. To keep that swarm, make $name the first manager ($how); if you no longer need anything on $name, replace it. Then run 'pulumi up' again"
  done 3<<<"$OTHERS"
  await_others
}

refuse_silent_manager() {
  fail "the swarm is not abandoned while the manager at $1 has its port open, but does not respond. Its engine may hang, or its copy of the swarm's state may be damaged. A restart of Docker may delete that host's containers, so if 'docker cp' still works there, first save any files that they have outside volumes. Then run 'systemctl reset-failed; systemctl restart docker' on that host, and 'pulumi up' again. A damaged engine may need several restarts"
}

# Before this host recovers from a lost quorum, waits until the hosts of all other managers are up. If they were merely
# powered off, they would regain their quorum when they boot, and would run the old swarm alongside the new swarm. A host whose
# swarm port is closed counts as up. A deleted droplet does not block the wait, because `pulumi up --refresh` recreates it.
await_others() {
  local name address
  while read -r -u 3 name address; do
    [[ -n $address && $name != - ]] || continue
    is_up "$address" && continue
    say "waiting for $name to boot"
    wait_until "$BOOT_SECONDS" "$name to answer at $address" is_up "$address" ||
      fail "the swarm is not abandoned while $name is off or unreachable: that manager may still have the swarm's state. Start it, and run 'pulumi up' again; if it is gone for good, delete its droplet, and run 'pulumi up' with --refresh"
  done 3<<<"$OTHERS"
}

# Makes this host, which has the swarm's state but no quorum, the only manager. The cluster ID, services and secrets are
# preserved. Fails if autolock is on: the engine would reject the request, forget its membership, and delete the swarm's
# state at the next init.
# https://github.com/moby/moby/issues/36852
become_only_manager() {
  ((GENERATION > 0)) ||
    fail "the swarm has no leader; see 'journalctl -u docker' on the host. If the other managers are gone for good, raise swarm.generation by one"
  ! is_encrypted ||
    fail "the swarm has no leader, and Docker cannot make this host its only manager, as swarm.autolock is on. Bring back more than half of the managers; if they are gone for good, so are the services: copy the data off the managers' disks, delete the droplets of all managers, then run 'pulumi up' again with --refresh"
  if [[ $SWARM_STATE == error || $SWARM_STATE == inactive ]]; then
    refuse_if_others_serve_swarm
    forget_membership
  else
    refuse_if_others_have_quorum
    await_others
  fi
  init --force-new-cluster
  say "is now the swarm's only manager"
  wait_until "$WAIT_SECONDS" "the swarm to have a leader" has_leader || fail "the swarm has no leader; see 'journalctl -u docker' on the host"
}

# Fails if the other managers have a quorum. They can run the swarm without this host, whose copy of the swarm's state may be
# outdated.
refuse_if_others_have_quorum() {
  local address managers=0 found=()
  for address in $(docker info --format '{{range .Swarm.RemoteManagers}}{{.Addr}} {{end}}' 2>/dev/null); do
    managers=$((managers + 1))
    [[ $address == "$ADVERTISE" ]] || ! answers "$address" || found+=("$address")
  done
  ((2 * ${#found[@]} > managers)) || return 0
  for address in "${found[@]}"; do ! is_silent "$address" || refuse_silent_manager "$address"; done
  fail "the swarm is not abandoned, because most of its managers respond, at ${found[*]}, and can run the swarm without this host. If they were just started, wait until 'docker node ls' on them shows a leader. If they do not reach this host, open its port ${ADVERTISE##*:}/tcp to them (see 'ufw status' and 'nft list ruleset' on it), or replace it; then run 'pulumi up' again. If 'docker node ls' finds no leader on them either, stop their engines first"
}

# Succeeds if autolock is on. With autolock, the node's key file, which also holds the key of the Raft logs, is encrypted on
# disk.
is_encrypted() {
  grep -qE '^(-----BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED)' "$(swarm_field .DockerRootDir)/swarm/certificates/swarm-node.key" 2>/dev/null
}

is_active() {
  read_swarm_state
  [[ $SWARM_STATE == active ]]
}

has_leader() {
  # This succeeds only on a manager of a swarm that has a leader.
  curl --silent --fail --output /dev/null --max-time 10 --unix-socket "$DOCKER_SOCKET" http://docker/swarm && return
  read_swarm_state
  [[ $SWARM_STATE != active || $SWARM_MANAGER == true ]] ||
    fail "this host is in a swarm, but not as a manager, so it cannot initialise a new swarm. If that swarm does not need the host, run 'docker swarm leave --force' on the host, or replace the host"
  return 1
}

# Enlarges the ingress network, which needs an address for each node, each published service and each task of those services.
# By default Docker gives that network the same size as any other. When its addresses run out, tasks stay pending without an
# error:
# https://github.com/moby/moby/issues/43052
resize_ingress() {
  local -r pool=${POOLS%% *}
  # The ingress network gets at most an eighth of the address pool, to leave room for other networks.
  local size=$((${pool#*/} + 3))
  ((size > INGRESS_SIZE)) || size=$INGRESS_SIZE
  ((size < POOL_SIZE)) || return 0
  # The engine creates and removes the ingress network asynchronously, so both steps are retried.
  { wait_until "$WAIT_SECONDS" "the swarm to have its ingress network" remove_ingress &&
    wait_until "$WAIT_SECONDS" "the old ingress network to be removed" create_ingress "${pool%/*}/$size"; } ||
    fail "the ingress network could not be resized: see 'docker network ls' on the host"
}
remove_ingress() { docker network rm ingress <<<y >/dev/null 2>&1; }
create_ingress() { docker network create --driver overlay --ingress --subnet "$1" ingress >/dev/null 2>&1; }

mark_initialising() {
  mkdir -p "$(dirname "$INITIALISING")"
  : >"$INITIALISING"
  sync "$INITIALISING"
}

# init [FLAG]: runs `docker swarm init`, optionally with --force-new-cluster as FLAG.
init() {
  local pool arguments=("$@" --advertise-addr "$ADVERTISE" --listen-addr "$LISTEN" --data-path-port "$DATA_PATH_PORT"
    --default-addr-pool-mask-length "$POOL_SIZE")
  for pool in $POOLS; do arguments+=(--default-addr-pool "$pool"); done
  [[ -z $DATA_PATH ]] || arguments+=(--data-path-addr "$DATA_PATH")
  # Create the marker file only for a new swarm. With --force-new-cluster the host already has a swarm, which the next run
  # must not mistake for an interrupted initialisation.
  (($# > 0)) || mark_initialising
  # The output is discarded because it contains the join token for workers.
  docker swarm init "${arguments[@]}" >/dev/null
  (($# > 0)) || resize_ingress
  rm -f "$INITIALISING"
  sync "$(dirname "$INITIALISING")"
}

run_step "$@"
