# shellcheck shell=bash
# Initialises the swarm on the first manager. If the swarm already exists, the script only reports it. A higher GENERATION
# recovers from a lost quorum, with the functions in shared/recovery.sh.
# In: ADVERTISE (ip:port), LISTEN (ip:port), DATA_PATH (ip or empty), DATA_PATH_PORT, POOLS (CIDRs, as words), POOL_SIZE and
#     INGRESS_SIZE (prefix lengths), AVAILABILITY, BOOT_SECONDS, GENERATION, OTHERS (the other managers, a line each: name and
#     ip:port; the name "-" means the control endpoint), RESTORE (the input of restore-backup.py, as JSON; secret; empty if
#     the swarm does not begin with a backup), REPORT (the input of report-swarm.py, as JSON), IS_FORMER_MEMBER and CLUSTER
#     (see shared/other-swarm.sh; CLUSTER is empty unless this Pulumi stack has had a swarm).
#     With `backup`, but without RESTORE, also BACKUPS (the input of check_empty_swarm.py, as JSON; secret).
# Out: the output of report-swarm.py.
. shared/host.sh
. shared/host-firewall.sh
. shared/pool-overlap.sh
. shared/packages.sh
. shared/recovery.sh
. shared/units.sh

# This file exists while `docker swarm init` runs, so that the next run can detect an interrupted initialisation.
INITIALISING=${INITIALISING:-/var/lib/digitalocean-swarm/initialising}

main() {
  require_python
  wait_for_host "$BOOT_SECONDS"
  warn_of_host_firewall
  [[ ! -e $INITIALISING ]] || leave_partly_initialised_swarm
  ((GENERATION == 0)) || is_restoring || refuse_foreign_host
  ((GENERATION == 0)) || leave_lost_swarm
  if has_stopped_swarm; then become_only_manager; else find_or_init; fi
  record_membership "$GENERATION"
  python3 -ES report-swarm.py "$NODE" <<<"$REPORT"
}

# init [FLAG]: runs `docker swarm init`, optionally with --force-new-cluster as FLAG.
init() {
  local pool arguments=("$@" --advertise-addr "$ADVERTISE" --listen-addr "$LISTEN" --data-path-port "$DATA_PATH_PORT"
    --default-addr-pool-mask-length "$POOL_SIZE")
  for pool in $POOLS; do arguments+=(--default-addr-pool "$pool"); done
  [[ -z $DATA_PATH ]] || arguments+=(--data-path-addr "$DATA_PATH")
  [[ $# != 0 || $AVAILABILITY == active ]] || arguments+=(--availability "$AVAILABILITY")
  # Create the marker file only for a new swarm. With --force-new-cluster the host already has a swarm, which the next run
  # must not mistake for an interrupted initialisation.
  (($# > 0)) || mark_initialising
  # The output is discarded because it contains the join token for workers.
  docker swarm init "${arguments[@]}" >/dev/null
  (($# == 0)) || return 0
  resize_ingress
  rm -f "$INITIALISING"
  sync "$(dirname "$INITIALISING")"
}

# Initialises or restores the swarm unless this host is already a member, and then waits for a leader.
find_or_init() {
  case $SWARM_STATE in
    inactive)
      ((GENERATION == 0)) || refuse_if_others_serve_swarm
      refuse_overlapping_pools "$POOLS"
      if [[ $RESTORE ]]; then
        require_age
        # A former manager still has the timer, which would repeat the jobs that have run since the backup. join.sh installs
        # the timer again.
        stop_timer minute
      else
        init_empty_swarm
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

init_empty_swarm() {
  [[ ! ${BACKUPS-} ]] || python3 -ES check_empty_swarm.py "$NODE" <<<"$BACKUPS"
  init
  if ((GENERATION == 0)); then
    say "initialised the swarm"
  else
    say "warning: initialised a new swarm, which has no service, secret, config or network of an earlier swarm. The volumes on the nodes are kept. Run 'pulumi up' in other projects that have stacks on this cluster, and recreate what you deployed by hand; see docs/recovery.md"
  fi
}

# Succeeds if restore-backup.py was interrupted on this host. The backup's swarm may have another ID than CLUSTER.
is_restoring() { [[ $RESTORE && -e $(swarm_folder)/digitalocean-swarm-restoring ]]; }

# Makes this host leave a swarm whose initialisation was interrupted, for example by a power failure: the engine may be
# unable to update such a swarm. No other host can have joined, because the join tokens were never reported.
leave_partly_initialised_swarm() {
  say "an earlier run was interrupted while it initialised the swarm: initialising the swarm again"
  docker swarm leave --force >/dev/null 2>&1 || true
  read_swarm_state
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

run_step "$@"
