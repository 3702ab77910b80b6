# shellcheck shell=bash
# For bootstrap.sh: recovers from a lost quorum, after the user has raised GENERATION. If this host has the swarm's state, it
# becomes the swarm's only manager. Otherwise it leaves the old swarm, so that bootstrap.sh initialises a new swarm. The
# program chooses a host with the state if there is any: see swarm/membership/recovery-host.ts.
# The functions use the input of bootstrap.sh, and its functions `init` and `has_leader`.
. shared/host.sh
. shared/expired.sh
. shared/damaged.sh
. shared/other-swarm.sh
. shared/set-aside.sh

# Succeeds if this host has the swarm's state, but its engine cannot start the swarm: the node's certificate has expired, or
# an earlier recovery was interrupted.
has_stopped_swarm() { has_expired || { ((GENERATION > 0)) && has_forgotten; }; }

# Fails if the host is new to this Pulumi stack, and works in another swarm, which the recovery would dissolve or take over.
refuse_foreign_host() {
  # An earlier attempt has formed the new swarm on this host.
  [[ ! -e $MEMBERSHIP || $(<"$MEMBERSHIP") != "$GENERATION" ]] || return 0
  # A Pulumi stack's first update adopts the swarm of its first manager, and recovers that swarm if necessary.
  [[ $CLUSTER || ($SWARM_STATE == active && $SWARM_MANAGER != true) ]] || return 0
  refuse_other_swarm
}

# During recovery from a lost quorum, makes this host leave the old swarm if it has no copy of the swarm's state. That is the
# case if the host is a worker, if its join never finished, or if its copy is damaged.
leave_lost_swarm() {
  [[ $SWARM_STATE != inactive ]] || return 0
  [[ $SWARM_STATE == active && $SWARM_MANAGER != true ]] || join_in_progress || is_damaged || return 0
  refuse_if_others_serve_swarm
  save_before_restart
  set_state_aside
}

# Fails if another manager is still running a swarm, because a new swarm would take over the nodes of that swarm.
refuse_if_others_serve_swarm() {
  local name address
  while read -r -u 3 name address; do
    [[ -n $address ]] || continue
    answers "$address" || continue
    if is_silent "$address"; then
      # The control endpoint may point to this host itself. It is checked again when this engine has left its swarm.
      if [[ $name == - ]] && is_damaged && answers "$ADVERTISE"; then continue; fi
      refuse_silent_manager "$address"
    fi
    [[ $name != - ]] ||
      fail "no new swarm was created, because the control endpoint points to a running swarm, at $address. Do one of these, then run 'pulumi up' again:
  - To keep that swarm, set swarm.generation back to its previous value.
  - If you no longer need that swarm, copy the data off its managers' disks, and delete their droplets."
    fail "no new swarm was created, because $name still runs a swarm at $address, and this update could not recover the swarm there. Do one of these, then run 'pulumi up' again:
  - To keep that swarm, check that 'digitalocean-swarm ssh $name docker info' works, and that $name is not locked.
  - If you no longer need that swarm, run 'docker swarm leave --force' on $name, which keeps its volumes."
  done 3<<<"$OTHERS"
  await_others
}

refuse_silent_manager() {
  fail "the swarm was left unchanged, because the manager at $1 has its port open, but does not respond. Its engine may hang, or its copy of the swarm's state may be damaged. A restart of Docker may delete that host's containers, so if 'docker cp' still works there, first save any files that they have outside volumes. Then run 'systemctl reset-failed; systemctl restart docker' on that host, and 'pulumi up' again. A damaged engine may need several restarts"
}

# Before this host recovers from a lost quorum, waits until the hosts of all other managers are up. If they were merely
# powered off, they would regain their quorum when they boot, and would run the old swarm alongside the new swarm. A host whose
# swarm port is closed counts as up. A deleted droplet does not block the wait, because `pulumi up --refresh` recreates it.
await_others() {
  local name address
  while read -r -u 3 name address; do
    [[ -n $address && $name != - ]] || continue
    wait_until "$BOOT_SECONDS" "$name to answer at $address" is_up "$address" ||
      fail "the swarm was left unchanged, because $name is off or unreachable, and may still have the swarm's state. Start that manager, and run 'pulumi up' again. If the manager is permanently lost, delete its droplet, and run 'pulumi up' with --refresh"
  done 3<<<"$OTHERS"
}

# Makes this host, which has the swarm's state but no quorum, the only manager. The cluster ID, services and secrets are
# preserved. Fails if autolock is on: the engine would reject the request, forget its membership, and delete the swarm's
# state at the next init.
# https://github.com/moby/moby/issues/36852
become_only_manager() {
  local was_running=''
  ((GENERATION > 0)) ||
    fail "the swarm has no leader; see 'journalctl -u docker' on the host. If the other managers are permanently lost, raise swarm.generation by one"
  ! is_encrypted ||
    fail "the swarm has no leader, and Docker cannot make this host its only manager, as swarm.autolock is on. Bring back more than half of the managers. If they are permanently lost, the services are lost too. In that case, copy the data off the managers' disks, delete the droplets of all managers, then run 'pulumi up' again with --refresh"
  if [[ $SWARM_STATE == error || $SWARM_STATE == inactive ]]; then
    refuse_if_others_serve_swarm
    forget_membership
  else
    refuse_if_others_have_quorum
    await_others
    save_before_restart
    was_running=yes
  fi
  init --force-new-cluster
  # An engine that was running keeps its old overlay networks, which may carry no packets to the nodes that rejoin.
  [[ ! $was_running ]] || restart_engine || fail "the engine did not start again; see 'journalctl -u docker'"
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
  fail "the swarm was left unchanged, because most of its managers respond, at ${found[*]}, and can run the swarm without this host. Do one of these, then run 'pulumi up' again:
  - If those managers were just started, wait until 'docker node ls' on one of them shows a leader.
  - If those managers cannot reach this host, open its port ${ADVERTISE##*:}/tcp (see 'ufw status' and 'nft list ruleset'), or replace this host.
  - If those managers never elect a leader, stop Docker on each of them."
}

# Succeeds if autolock is on. With autolock, the node's key file, which also holds the key of the Raft logs, is encrypted on
# disk.
is_encrypted() {
  grep -qE '^(-----BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED)' "$(swarm_field .DockerRootDir)/swarm/certificates/swarm-node.key" 2>/dev/null
}
