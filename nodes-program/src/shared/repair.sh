# shellcheck shell=bash
# For join.sh: repairs a former member that does not work, without knowing the cause. It first gets the engine to run, and
# then restarts the engine. If that does not help, it sets the swarm folder aside, so that join.sh joins the host as a new node.
# `status` predicts these decisions, so add a new one to tests/repair-cases.ts.
# Besides the input of join.sh, it needs what the managers have just reported. Without that, it repairs only the engine.
#   LISTED: this host's entries in the node list, as words "ID:ROLE:works" or "ID:ROLE:down", or the word "nothing".
#   IS_SPARE: set if the other managers keep a leader without this host.
#   HAS_MAJORITY: set if most of the program's managers work in the swarm that has reported.
#   PORT_FROM_MANAGER: what a manager has found at ADVERTISE: open, closed, silent or unchecked.
#   WORKING_MANAGERS: the other managers that work (ip:port, as words).
#   EARLIEST_TIME, LATEST_TIME: the times between which a right clock is, in seconds since 1970.
#   UNLOCK_KEY (secret): empty unless autolock is on.
. shared/host.sh
. shared/engine-repair.sh
. shared/other-swarm.sh
. shared/reach.sh
. shared/set-aside.sh

repair_node() {
  # A host that has not finished its first boot has nothing to repair.
  [[ $(preparation) == ok ]] && is_former_member || return 0
  local -r began=$(date +%s)
  local may_be_starting='' has_failed=''

  await_engine
  if engine_does_not_start; then
    repair_failed_engine
  elif [[ $SWARM_STATE ]]; then
    repair_defect
  fi
  enable_engine
  [[ ! $SWARM_STATE ]] || remove_leftovers
  [[ ${LISTED-} ]] || return 0

  ! settles_as_member || return 0
  [[ ($SWARM_STATE && $SWARM_STATE != inactive) || $(ls -A "$(swarm_folder)" 2>/dev/null) ]] || return 0

  require_way_back
  save_before_restart
  if [[ $ARE_FILES_SAVED ]] && may_restart_help; then
    say "is not a working member of the swarm (state: $SWARM_STATE): restarting Docker"
    may_be_starting=yes
    restart_engine || SWARM_STATE=
    ! settles_as_member || return 0
  fi
  say "is not a working member of the swarm (state: ${SWARM_STATE:-Docker does not respond}): setting its swarm folder aside"
  set_state_aside
}

# Starts Docker unless it runs, and waits while it starts. Sets the SWARM_* variables, which are empty if Docker hangs or
# has failed.
await_engine() {
  if ! engine_responds; then
    allow_start
    timeout "$BOOT_SECONDS" systemctl start docker.service 2>/dev/null || true
    wait_until "$WAIT_SECONDS" "Docker to respond" responds_or_has_failed || true
  fi

  local -r age=$(seconds_since_start)
  [[ ! $age ]] || ((age >= WAIT_SECONDS)) || may_be_starting=yes
}

repair_failed_engine() {
  local -r error=$(why_engine_failed)
  has_failed=yes
  require_sound_host
  # No other file can help if the swarm component has panicked.
  if [[ ! $(functions_of_panic) =~ swarmkit|etcd\.io[^[:space:]]*/raft ]]; then
    say "Docker does not start: $error"
    may_be_starting=yes
    starts_after_restart || repair_engine && return
    SWARM_STATE=
    # Setting the swarm folder aside may still help.
    [[ ${LISTED-} && $(ls -A "$(swarm_folder)" 2>/dev/null) ]] || fail_unrepaired "Docker has failed: $error"
    may_be_starting=
    restore_unit
  elif [[ ! ${LISTED-} ]]; then
    refuse_repair "Docker fails on a file in its swarm folder ($error), and no manager has a leader. Follow the advice of 'digitalocean-swarm status'"
  fi
}

repair_defect() {
  local -r defect=$(engine_defect "$(data_root)")
  [[ $defect ]] || return 0
  local obstacle='the repair needs Python 3.9 or newer'
  if ! has_python || ! obstacle=$(python3 -ES repair-engine.py "$NODE" "$(data_root)" --check); then
    say "warning: Docker $defect on $NODE, and was not repaired, because $obstacle"
    return
  fi
  require_sound_host
  # The other managers may be repaired at the same time. The only manager has no quorum to lose.
  [[ " ${LISTED-} " != *:manager:works\ * || ! $WORKING_MANAGERS ]] ||
    refuse_repair "the swarm still counts on this manager, although Docker $defect. Follow the advice of 'digitalocean-swarm status'"

  say "Docker $defect"
  # An engine with a defect may be unable to copy files. repair_engine names the containers that are lost.
  (save_files) || true
  may_be_starting=yes
  starts_after_restart || repair_engine || fail_unrepaired "Docker $defect"
}

# A restart of containerd may be all that Docker needs. Any set of files would seem to help then.
starts_after_restart() {
  local -r root=$(data_root)
  stop_with_containerd && clear_leftover_containers "$root" && starts_and_works
}

# A crash can leave processes and interfaces behind, even if the engine has started again by itself.
remove_leftovers() {
  clear_leftover_containers "$(data_root)" --engine-runs
  remove_stray_interfaces
}

require_sound_host() {
  local -r fault=$(host_fault)
  [[ ! $fault ]] || refuse_repair "$fault. Follow the advice of 'digitalocean-swarm status'"
}

engine_responds() {
  SWARM_STATE='' SWARM_MANAGER='' SWARM_NODE=''
  engine_answers
}

responds_or_has_failed() { engine_has_failed || engine_responds; }

# Succeeds if the host is a working member, or becomes a member while its engine is still starting.
settles_as_member() {
  unlock_if_locked
  is_member && return
  if [[ $may_be_starting ]]; then
    wait_until "$WAIT_SECONDS" "the engine to find its swarm" has_settled || true
  fi
  # A manager that returns can force an election, and that election may need several rounds.
  if [[ $SWARM_MANAGER == true && " $LISTED" == *" $SWARM_NODE:manager:"* ]]; then
    wait_until $((2 * WAIT_SECONDS)) "this manager to follow a leader" has_settled || true
  fi
  is_member
}

has_settled() {
  engine_responds || return 0
  [[ $SWARM_STATE != pending ]] && { ! is_listed || is_member; }
}

# Succeeds if the engine is active, and the managers list it with the same ID and role.
is_listed() {
  local role=worker
  [[ $SWARM_MANAGER != true ]] || role=manager
  # The first manager cannot be promoted, because the promotions run on the first manager.
  [[ $SWARM_STATE == active && " $LISTED" == *" $SWARM_NODE:$role:"* && ($role == manager || ! $IS_FIRST) ]]
}

is_member() {
  is_listed || return 1
  [[ " $LISTED " != *" $SWARM_NODE:"@(manager|worker)":works "* ]] || return 0
  # The managers' report may be older than the engine's start. A worker's engine becomes active only once a manager has
  # accepted it.
  if [[ $SWARM_MANAGER == true ]]; then is_among_managers; else [[ $may_be_starting ]]; fi
}

# Succeeds if this manager sees itself as ready and reachable, in the same Raft group as the managers that work.
is_among_managers() {
  local own group
  own=$(timeout 30 docker node inspect --format '{{.Status.State}} {{.ManagerStatus.Reachability}}' self 2>/dev/null) &&
    group=$(timeout 30 docker info --format '{{range .Swarm.RemoteManagers}}{{.Addr}} {{end}}' 2>/dev/null) &&
    [[ $own == 'ready reachable' && " $group" == *" ${WORKING_MANAGERS%% *}"* ]]
}

# A restart cannot help an engine that has forgotten its swarm, or that the managers do not list in its present role.
may_restart_help() {
  if [[ $SWARM_STATE == active ]]; then is_listed; else [[ $SWARM_STATE != inactive && $LISTED != nothing ]]; fi
}

unlock_if_locked() {
  [[ $SWARM_STATE == locked ]] || return 0
  # The command also fails if the key fits, and the unlocked state is damaged. So only the engine's state counts.
  [[ ! $UNLOCK_KEY ]] || printf '%s\n' "$UNLOCK_KEY" | timeout "$WAIT_SECONDS" docker swarm unlock >/dev/null 2>&1 || true
  read_swarm_state
  [[ $SWARM_STATE != locked ]] ||
    refuse_repair "it is locked, and the swarm's current key does not unlock it. Run 'docker swarm unlock' on that host with its former key. If that key is lost, run 'docker swarm leave --force' there, which keeps the volumes"
  may_be_starting=yes
}

# Fails unless the host has shown that it could join again.
require_way_back() {
  local manager
  [[ $IS_SPARE && $WORKING_MANAGERS ]] ||
    refuse_repair "the other managers might lose their leader without this manager. Follow the advice of 'digitalocean-swarm status'"
  # IS_SPARE counts on the managers that work, so several of them must not be repaired at the same time.
  [[ $SWARM_STATE || $has_failed || " $LISTED " != *:manager:works\ * ]] ||
    refuse_repair "the swarm still counts on this manager, although its engine does not respond. Follow the advice of 'digitalocean-swarm status'"
  [[ $HAS_MAJORITY || $SWARM_MANAGER != true || $LISTED != nothing ]] ||
    refuse_repair "the managers at $WORKING_MANAGERS do not know this manager, and are a minority, whose state may be older. To keep their swarm, run 'docker swarm leave --force' on this host. To keep this host's swarm, run that command on those managers, and raise swarm.generation by one"

  for manager in $WORKING_MANAGERS; do
    reaches "$manager" ||
      refuse_repair "its connections to the manager at $manager fail, or lose packets. Check the network and the firewall of both hosts ('ufw status', 'nft list ruleset')"
  done
  ! is_cut_off ||
    refuse_repair "the other managers cannot connect to $ADVERTISE. Check this host's network and firewall ('ufw status', 'nft list ruleset')"

  ((began >= EARLIEST_TIME && began <= LATEST_TIME)) ||
    refuse_repair "its clock differs from the managers' clocks, so a new certificate may not be valid. Check 'timedatectl' on this host and on the managers"

  require_sound_host
}

# Succeeds if a firewall or the network keeps the other managers from this manager's port. A host whose Docker is down
# refuses a connection, and does not drop it. An engine that runs as a manager has that port open, unless it is starting.
is_cut_off() {
  [[ $PORT_FROM_MANAGER == silent || ($PORT_FROM_MANAGER == closed && $SWARM_MANAGER == true && ! $may_be_starting) ]]
}

refuse_repair() { fail "is not a working member of the swarm, and keeps its state, because $1. Then run 'pulumi up' again"; }
