# shellcheck shell=bash
# Initialises the swarm on the first manager, once in its life. Later runs report the swarm that is there. A higher GENERATION
# takes over from a swarm that cannot go on: this host becomes its only manager if it has the swarm's state; otherwise a new swarm
# begins.
# In: ADVERTISE (ip:port), LISTEN (ip:port), DATA_PATH (ip or empty), DATA_PATH_PORT, POOLS (CIDRs, as words), POOL_SIZE and
#     INGRESS_SIZE (prefix lengths), BOOT_SECONDS, GENERATION, OTHERS (the other managers, a line each: name and ip:port; the name
#     "-" stands for the control endpoint), RESTORE (the input of restore-backup.py, as JSON; secret; empty if the swarm does not
#     begin with a backup), REPORT (the input of report-swarm.py, as JSON).
# Out: the output of report-swarm.py.
. shared/host.sh
. shared/host-firewall.sh
. shared/pool-overlap.sh
. shared/expired.sh
. shared/age.sh

# Exists while the engine initialises a swarm.
INITIALISING=${INITIALISING:-/var/lib/digitalocean-swarm/initialising}

main() {
  require_python
  wait_for_host "$BOOT_SECONDS"
  warn_of_host_firewall
  [[ ! -e $INITIALISING ]] || leave_half_a_swarm
  ((GENERATION == 0)) || leave_lost_swarm
  if has_expired || { ((GENERATION > 0)) && has_forgotten; }; then go_on_alone; else find_or_init; fi
  note_membership "$GENERATION"
  python3 -ES report-swarm.py "$NODE" <<<"$REPORT"
}

find_or_init() {
  case $SWARM_STATE in
    inactive)
      ((GENERATION == 0)) || refuse_beside_others
      refuse_overlapping_pools "$POOLS"
      if [[ $RESTORE ]]; then
        require_age
      elif ((GENERATION == 0)); then
        init
        say "initialised the swarm"
      else
        init
        say "initialised a new swarm, which has no service, secret, config or network of an earlier one"
      fi
      ;;
    active) say "already in a swarm" ;;
    locked) fail "the engine's swarm state is locked: unlock it with 'docker swarm unlock', then run 'pulumi up' again" ;;
    *) wait_until "$WAIT_SECONDS" "the engine to find its swarm again" is_active || ((GENERATION > 0)) || fail "the engine's swarm state is $SWARM_STATE" ;;
  esac
  # restore-backup.py finds out whether there is anything to do: an earlier run of it may have been interrupted.
  [[ -z $RESTORE ]] || python3 -ES restore-backup.py "$NODE" <<<"$RESTORE"
  # Right after a restart the swarm has no leader, and its ID is unknown.
  wait_until "$WAIT_SECONDS" "the swarm to have a leader" is_led || go_on_alone
}

# Leaves a swarm whose initialisation was cut, by a power failure say: the engine may be unable to change it. No other host has
# joined it, as nobody knows its tokens yet.
leave_half_a_swarm() {
  say "an earlier run was cut while it initialised the swarm: it begins anew"
  docker swarm leave --force >/dev/null 2>&1 || true
  look_at_swarm
}

# Leaves the lost swarm if this host has no state that the swarm could go on with: it is a worker, or its join did not end.
leave_lost_swarm() {
  [[ $SWARM_STATE != inactive ]] || return 0
  [[ $SWARM_STATE == active && $SWARM_MANAGER != true ]] || join_in_progress || return 0
  refuse_beside_others
  docker swarm leave --force >/dev/null
  look_at_swarm
}

# Fails if another manager still serves a swarm: a new swarm would take its nodes away from it.
refuse_beside_others() {
  local name address
  while read -r -u 3 name address; do
    [[ -n $address ]] || continue
    answers "$address" || continue
    [[ $name != - ]] ||
      fail "a new swarm is not initialised while the control endpoint leads to one that lives, at $address. To go on with that one, take swarm.generation back; if nothing in it is wanted any more, copy the data off its managers' disks, and delete their droplets. Then run 'pulumi up' again"
    fail "a new swarm is not initialised while $name still serves one at $address. To go on with what $name has, let it be the first manager (managers.skip names the numbers before its own); if nothing on it is wanted any more, replace it. Then run 'pulumi up' again"
  done 3<<<"$OTHERS"
  await_others
}

# Waits until all other managers are up. Managers that were only off have a quorum again when they come back, and would then go on
# beside a swarm that was made meanwhile. A host whose port is closed counts as up: after "up --refresh" all of them are up, old
# ones and new ones.
await_others() {
  local name address
  while read -r -u 3 name address; do
    [[ -n $address && $name != - ]] || continue
    is_up "$address" && continue
    say "waits for $name to boot"
    wait_until "$BOOT_SECONDS" "$name to answer at $address" is_up "$address" ||
      fail "the swarm is not given up while $name is off, or cut off: it may have all that the swarm consists of. Start it, and run 'pulumi up' again; if it is gone for good, delete its droplet, and run 'pulumi up' with --refresh"
  done 3<<<"$OTHERS"
}

# Makes this host, which has the swarm's state but no quorum, the only manager. The cluster's ID, its services and secrets stay.
# Fails if the swarm is locked: the engine would refuse, but forget the swarm, and delete its state at the next init.
# https://github.com/moby/moby/issues/36852
go_on_alone() {
  ((GENERATION > 0)) ||
    fail "the swarm has no leader; see 'journalctl -u docker' on the host. If the other managers are gone for good, raise swarm.generation by one"
  ! is_encrypted ||
    fail "the swarm has no leader, and Docker cannot make this host its only manager, as swarm.autolock is on. Bring back more than half of the managers; if they are gone for good, so are the services: copy the data off the managers' disks, delete the droplets of all managers, then run 'pulumi up' again with --refresh"
  if [[ $SWARM_STATE == error || $SWARM_STATE == inactive ]]; then
    refuse_beside_others
    forget_membership
  else
    refuse_beside_quorum
    await_others
  fi
  init --force-new-cluster
  say "goes on as the swarm's only manager"
  wait_until "$WAIT_SECONDS" "the swarm to have a leader" is_led || fail "the swarm has no leader; see 'journalctl -u docker' on the host"
}

# Fails if the other managers have a quorum: they can go on without this host, which does not know what has changed since it was
# cut off.
refuse_beside_quorum() {
  local address managers=0 found=()
  for address in $(docker info --format '{{range .Swarm.RemoteManagers}}{{.Addr}} {{end}}' 2>/dev/null); do
    managers=$((managers + 1))
    [[ $address == "$ADVERTISE" ]] || ! answers "$address" || found+=("$address")
  done
  ((2 * ${#found[@]} <= managers)) ||
    fail "the swarm is not given up, as most of its managers answer, at ${found[*]}, and can go on without this host. If they were just started, wait until 'docker node ls' on them shows a leader. If they do not reach this host, open its port ${ADVERTISE##*:}/tcp to them (see 'ufw status' and 'nft list ruleset' on it), or replace it; then run 'pulumi up' again. If 'docker node ls' finds no leader on them either, stop their engines first"
}

# With autolock, the unlock key encrypts the key of the Raft logs on the disk.
is_encrypted() {
  grep -qE '^(-----BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED)' "$(swarm_field .DockerRootDir)/swarm/certificates/swarm-node.key" 2>/dev/null
}

is_active() {
  look_at_swarm
  [[ $SWARM_STATE == active ]]
}

is_led() {
  # This succeeds only on a manager of a swarm that has a leader.
  curl --silent --fail --output /dev/null --max-time 10 --unix-socket "$DOCKER_SOCKET" http://docker/swarm && return
  look_at_swarm
  [[ $SWARM_STATE != active || $SWARM_MANAGER == true ]] ||
    fail "this host is in a swarm, but not as a manager: a swarm is not initialised over it. If that swarm does not need it, take it out with 'docker swarm leave --force', or replace it"
  return 1
}

# The ingress network needs an address for each node, each published service and each of their tasks. Docker makes it as large as
# any other network. When it is full, tasks wait without an error: https://github.com/moby/moby/issues/43052
resize_ingress() {
  local -r pool=${POOLS%% *}
  # It takes at most an eighth of the pool: other networks need room there, too.
  local size=$((${pool#*/} + 3))
  ((size > INGRESS_SIZE)) || size=$INGRESS_SIZE
  ((size < POOL_SIZE)) || return 0
  # The engine creates and removes this network in the background.
  { wait_until "$WAIT_SECONDS" "the swarm to have its ingress network" remove_ingress &&
    wait_until "$WAIT_SECONDS" "that network to be gone" create_ingress "${pool%/*}/$size"; } ||
    fail "the ingress network could not be resized: see 'docker network ls' on the host"
}
remove_ingress() { docker network rm ingress <<<y >/dev/null 2>&1; }
create_ingress() { docker network create --driver overlay --ingress --subnet "$1" ingress >/dev/null 2>&1; }

note_begin() {
  mkdir -p "$(dirname "$INITIALISING")"
  : >"$INITIALISING"
  sync "$INITIALISING"
}

# init [FLAG]
init() {
  local pool arguments=("$@" --advertise-addr "$ADVERTISE" --listen-addr "$LISTEN" --data-path-port "$DATA_PATH_PORT"
    --default-addr-pool-mask-length "$POOL_SIZE")
  for pool in $POOLS; do arguments+=(--default-addr-pool "$pool"); done
  [[ -z $DATA_PATH ]] || arguments+=(--data-path-addr "$DATA_PATH")
  # With --force-new-cluster the host has a swarm already.
  (($# > 0)) || note_begin
  # Its output holds the worker token.
  docker swarm init "${arguments[@]}" >/dev/null
  (($# > 0)) || resize_ingress
  rm -f "$INITIALISING"
  sync "$(dirname "$INITIALISING")"
}

run_step "$@"
