# shellcheck shell=bash
# Changes the version or the settings of the Docker engine on a running node, or installs security updates. rollout.py has
# already drained the node. The script changes nothing on a node that is up to date.
# In: DOCKER_VERSION (28.5.1, or "any" to keep the engine), DOCKER_MIRROR, DAEMON (the wanted daemon.json, as boot/daemon.py takes
#     it; empty to keep the present one), MAINTENANCE (a new value installs security updates, including those of containerd
#     and runc, and reboots the host if an update requires that; empty for none).
. shared/engine-unit.sh
. shared/apt.sh

LOG=${LOG:-/var/log/digitalocean-swarm-update.log}
# This file holds the last value of `maintenance` that was applied to this host.
MAINTAINED=${MAINTAINED:-/var/lib/digitalocean-swarm/maintenance}
# apt creates this file if an installed update needs a reboot.
REBOOT_REQUIRED=${REBOOT_REQUIRED:-/run/reboot-required}
# This file marks a pending reboot after maintenance. The reboot removes it, because /run is emptied at boot.
REBOOTING=${REBOOTING:-/run/digitalocean-swarm-reboot}
PATIENCE=540
PAUSE=${PAUSE:-3}
STEP=starting REASON=''
# Whether this node was a manager before its engine was stopped.
WAS_MANAGER=
export DEBIAN_FRONTEND=noninteractive

main() {
  # If the host's first boot was interrupted, wait until the host is fully provisioned before changing anything.
  [[ ! $(what_is_lacking) ]] || wait_for_host "$PATIENCE"
  # The functions that this script shares with prepare-host.sh rely on the ERR trap to stop at their first failure.
  set -E
  trap give_up ERR
  exec >>"$LOG"
  [[ $DOCKER_VERSION == any || $(running_version) == "$DOCKER_VERSION" ]] || change_engine
  [[ -z $DAEMON ]] || configure_engine
  [[ -z $MAINTENANCE ]] || maintain
}

step() {
  STEP=$1
  note "$1"
}

# note MESSAGE: prints progress. A "waiting:" message is printed only once per step.
WAITING=
note() {
  [[ $1 != *waiting:* || $WAITING != "$STEP" ]] || return 0
  [[ $1 != *waiting:* ]] || WAITING=$STEP
  say "$1"
}

# Reports the step that failed. A subshell only exits: its failure makes the main shell fail too, which prints the error
# once.
give_up() {
  ((BASH_SUBSHELL == 0)) || exit 1
  fail "failed while $STEP: ${REASON:-$(tail -n 3 "$LOG" | tr '\n' ' ' | cut -c -600)} (log: $LOG on the host). Fix the cause, then run 'pulumi up' again; the node stays drained until then"
}

# An engine that does not respond counts as empty, because the update may be what repairs it.
runs_no_task() {
  local tasks
  tasks=$(docker ps --quiet --filter label=com.docker.swarm.task.id 2>/dev/null) || return 0
  [[ -z $tasks ]]
}

# Fails if tasks keep running on this node. The node was drained, but somebody may have made it active again since. The
# drain does not wait for internal tasks, such as the one that has just saved this node's files.
require_drained() {
  wait_until "$WAIT_SECONDS" "the node's containers to stop" runs_no_task ||
    fail "runs tasks, so its host is not updated: drain it ('docker node update --availability drain'), and run 'pulumi up' again. Then restore the node's previous availability"
}

# Saves the files of the stopped containers, before the first restart of the engine deletes them.
ARE_FILES_SAVED=
save_files_once() {
  # A host whose files can never be checked must still get updates.
  [[ $ARE_FILES_SAVED ]] || save_files --drained || true
  ARE_FILES_SAVED=true
}

# begin_change STEP: begins a step that restarts the engine.
begin_change() {
  require_drained
  save_files_once
  read_swarm_state
  WAS_MANAGER=$SWARM_MANAGER
  step "$1"
}

# Installs and starts the Docker version DOCKER_VERSION.
change_engine() {
  begin_change "installing Docker $DOCKER_VERSION in place of $(engine_version)"
  add_docker_repository
  patiently install_docker_ce
  patiently hold_engine
  allow_open_files
  # The new package's docker.service may have a different command line, so the drop-in for the Docker API is rewritten.
  if [[ -e $DROP_IN ]]; then
    systemctl daemon-reload
    write_drop_in
    record_served "$(<"$API_DIR/ca.pem")"$'\n' "$(<"$API_DIR/cert.pem")"$'\n' "$(<"$API_DIR/key.pem")"$'\n'
  fi
  start_updated
}

# Applies the new daemon.json. Restores the previous file if the engine does not start, so that a bad setting cannot take
# down a manager.
configure_engine() {
  local -r new=$DAEMON_JSON.new-wanted before=$DAEMON_JSON.before
  local outcome
  # If a backup of daemon.json exists, an earlier run was interrupted: restore the backup first.
  [[ ! -e $before ]] || mv "$before" "$DAEMON_JSON"
  [[ -e $DAEMON_JSON ]] || echo '{}' >"$DAEMON_JSON"
  cp -p "$DAEMON_JSON" "$new"
  outcome=$(python3 boot/daemon.py <(printf %s "$DAEMON") "$new" 2>&1) || fail "its \`daemon\` was not changed: $outcome"
  if [[ $outcome != changed ]]; then
    rm "$new"
    return
  fi
  begin_change "changing the engine's settings"
  cp -p "$DAEMON_JSON" "$before"
  mv "$new" "$DAEMON_JSON"
  if ! restart_engine; then
    outcome=$(why_engine_failed)
    mv "$before" "$DAEMON_JSON"
    restart_engine || true
    fail "its \`daemon\` was not changed, as the engine does not start with the new settings: $outcome"
  fi
  rm "$before"
  await_swarm
}

# Starts the installed engine, and waits until the node is back in the swarm.
start_updated() {
  local version
  version=$(engine_version)
  step "starting Docker $version"
  restart_engine || fail "Docker $version does not start: $(why_engine_failed)"
  await_swarm
}

# Waits until a node whose engine was restarted is back in the swarm.
await_swarm() {
  wait_until "$WAIT_SECONDS" "the engine to find its swarm again" knows_its_state ||
    fail "Docker $(engine_version) does not find its swarm (state: $SWARM_STATE); see 'journalctl -u docker' on the host"
  # A locked manager is not awaited here: the next Pulumi Command (unlock.sh) unlocks it.
  [[ $WAS_MANAGER != true || $SWARM_STATE == locked ]] || back_in_swarm ''
}
knows_its_state() {
  read_swarm_state
  [[ $SWARM_STATE == active || $SWARM_STATE == locked ]]
}

# Installs security updates once for each value of MAINTENANCE, and reboots the host if an update requires a reboot.
maintain() {
  if [[ $(cat "$MAINTAINED" 2>/dev/null || true) != "$MAINTENANCE" ]]; then
    begin_change "installing security updates"
    renew_docker_repository
    patiently fetch_lists
    command -v unattended-upgrade >/dev/null || patiently install_unattended_upgrades
    patiently upgrade_system
    patiently update_runtime
    allow_open_files
    if [[ -e $REBOOT_REQUIRED ]]; then : >"$REBOOTING"; else start_updated; fi
    put "$MAINTAINED" "$MAINTENANCE"
  fi
  [[ ! -e $REBOOTING ]] || reboot_host
}

# By default, the package would turn daily updates on. Only `securityUpdates` and the image decide that.
install_unattended_upgrades() {
  debconf-set-selections <<<'unattended-upgrades unattended-upgrades/enable_auto_updates boolean false' || return
  install_listed unattended-upgrades
}

# Runs unattended-upgrade, which here also takes Debian's point releases. They contain the minor security fixes, and
# prepare-host.sh keeps them from the daily updates: https://www.debian.org/security/faq
upgrade_system() {
  local -r first=$LOG.apt-first last=$LOG.apt-last
  # apt reads APT_CONFIG before the file that clears the origins, and the main file after it.
  echo "Dir::Etc::main \"$last\";" >"$first"
  # shellcheck disable=SC2016 # unattended-upgrade substitutes the variable
  echo 'Unattended-Upgrade::Origins-Pattern:: "origin=Debian,codename=${distro_codename},label=Debian";' >"$last"
  [[ ! -e /etc/apt/apt.conf ]] || echo '#include "/etc/apt/apt.conf";' >>"$last"
  # Without --verbose, unattended-upgrade writes some of its errors only to its own log file.
  APT_CONFIG=$first unattended-upgrade --verbose
}

# Rewrites this project's apt source for Docker, so that it follows `dockerMirror`. If the host gets Docker from another apt
# source that works, that source is left alone.
renew_docker_repository() {
  if [[ ! -e $DOCKER_LIST ]]; then
    is_installed containerd.io || return 0
    ! patiently fetch_lists || [[ -z $(apt-cache madison containerd.io) ]] || return 0
  fi
  add_docker_repository
}

# Runs `apt update`, and fails if any package list cannot be downloaded: that list may contain a security update.
fetch_lists() { apt update -o APT::Update::Error-Mode=any; }

# Updates the packages that the engine depends on, such as containerd, whose versions are not set by `dockerVersion`.
# unattended-upgrade skips them: it ignores held packages, and Docker's repository, which provides containerd.io.
update_runtime() {
  local package installed=() held
  for package in containerd.io containerd runc docker.io docker-cli; do
    ! is_installed "$package" || installed+=("$package")
  done
  ((${#installed[@]} > 0)) || return 0
  held=$(apt-mark showhold)
  # If docker-ce is on hold, containerd.io must be on hold too. Hosts of an upgraded cluster may lack that hold.
  [[ $held != *docker-ce* ]] || held+=$'\n'containerd.io
  install_listed --only-upgrade --allow-change-held-packages "${installed[@]}" || return
  # Put the packages on hold again, because apt removes the hold from each package that it changes.
  # shellcheck disable=SC2086 # names of packages, a word each
  [[ -z $held ]] || apt-mark hold $held
}

# Reboots the host. Stops the engine first, so that its closed port shows the managers that the host is not back yet. Also
# stops SSH, so that the next Pulumi Command cannot log in before the reboot.
reboot_host() {
  require_drained
  save_files_once
  step "rebooting, as an update requires it"
  systemctl stop docker.socket docker.service
  allow_start
  systemctl stop ssh.socket ssh.service 2>/dev/null || systemctl stop ssh.service
  systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms \
    sh -c 'systemctl reboot || systemctl start ssh.service docker.service'
}

run_step "$@"
