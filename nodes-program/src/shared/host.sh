# shellcheck shell=bash
# Functions that wait until a host is provisioned and its Docker engine responds.
. shared/lib.sh
. shared/engine.sh
. shared/whole.sh
. shared/disk.sh

PREPARATION_LOG=${PREPARATION_LOG:-/var/log/digitalocean-swarm-prepare.log}
CLOUD_OUTPUT=${CLOUD_OUTPUT:-/var/log/cloud-init-output.log}
# How often a wait for the first boot says what the host is doing.
RELAY_SECONDS=${RELAY_SECONDS:-30}
# This file holds the values of swarm.generation and swarm.reconcile for which this host's swarm membership was last checked.
MEMBERSHIP=${MEMBERSHIP:-/var/lib/digitalocean-swarm/membership}

# Succeeds if the engine responds, and sets the SWARM_* variables. Tries /_ping first: from Docker 23 on, its response shows
# that the engine is in no swarm, at a quarter of the cost of `docker info`.
engine_answers() {
  local -r timed_out=28
  local headers
  # While Docker keeps crashing, systemd holds its socket open, and `docker info` would wait forever.
  headers=$(curl --silent --head --max-time 10 --unix-socket "$DOCKER_SOCKET" http://docker/_ping) || (($? != timed_out)) || return
  if [[ $headers == *$'\nSwarm: inactive'* ]]; then
    # shellcheck disable=SC2034 # the scripts that source this file read these variables
    SWARM_STATE=inactive SWARM_MANAGER=false SWARM_NODE=- SWARM_CLUSTER=- SWARM_ADDRESS=-
    return
  fi
  read_swarm_state
  [[ -n $SWARM_STATE ]]
}

restart_engine() {
  systemctl daemon-reload
  allow_start
  systemctl restart docker.service && wait_until "$WAIT_SECONDS" "the engine to answer" engine_answers &&
    remove_stray_interfaces
}

stop_engine() {
  # Otherwise any request would start the engine again. Not every host has this unit.
  systemctl stop docker.socket 2>/dev/null || true
  systemctl stop docker.service && remove_stray_interfaces
}

# Docker creates the VXLAN interface of an overlay network on the host, and moves it into the network's namespace. It moves the
# interface back to delete it. If the engine ends between two of those steps, the interface stays on the host. That is likely
# if containerd's database is damaged, because Docker then exits again and again while it prepares its tasks. No later engine
# removes the interface, and each task of that network is rejected with "error creating vxlan interface: file exists":
# https://github.com/moby/libnetwork/issues/1765
remove_stray_interfaces() {
  local name error
  local -r found=$(overlay_interfaces)
  [[ $found ]] || return 0

  # A running engine has such an interface on the host only for a moment.
  sleep 2
  for name in $(overlay_interfaces | grep -Fx "$found"); do
    if error=$(ip link delete "$name" 2>&1); then
      say "removed the interface $name, which an earlier run of Docker has left"
    elif [[ $(overlay_interfaces) == *"$name"* ]]; then
      say "warning: the interface $name on $NODE keeps the tasks of an overlay network from starting, and could not be removed: $error. For a manager, first read 'Restart a manager safely' in docs/operate.md. Reboot that node"
    fi
  done
}

# Prints the host's interfaces that are named as Docker names them: after the VXLAN ID and the network's ID.
overlay_interfaces() { sed -nE 's/^ *(vx-[0-9a-f]{6}-[0-9a-z]{5}):.*/\1/p' "${PROC:-/proc}/net/dev" 2>/dev/null || true; }

# Stops an engine whose containers must stay. An engine that shuts down in order may delete the containers of its tasks.
kill_engine() {
  # The kill fails harmlessly if no engine runs.
  systemctl kill --signal=SIGKILL docker.service 2>/dev/null || true
  stop_engine
}

data_root() {
  local root=''
  [[ ! ${SWARM_STATE-} ]] || root=$(swarm_field .DockerRootDir) || true
  echo "${root:-$(configured_data_root)}"
}
swarm_folder() { echo "$(data_root)/swarm"; }

# wait_for_host SECONDS: waits until the host's first boot is over and its engine answers.
wait_for_host() {
  ! is_ours || resume_preparation
  RELAYED_AT=$SECONDS
  wait_until "$1" "the host's first boot and the Docker engine" is_prepared && guard_host && return
  [[ $(preparation) ]] || fail "the host's preparation did not finish in time; its last step was $(cat "$PROGRESS" 2>/dev/null) (log: $PREPARATION_LOG)"
  command -v docker >/dev/null || fail "there is no docker command; see /var/log/cloud-init-output.log on the host"
  fail "the Docker engine does not answer; see 'journalctl -u docker', $PREPARATION_LOG and /var/log/cloud-init-output.log on the host"
}

# Succeeds if the host's preparation has finished and the engine responds. Ends the script if the preparation has failed.
is_prepared() {
  local result
  result=$(preparation)
  [[ $result ]] || { relay_progress; return 1; }
  relay_warnings
  if [[ $result != ok ]]; then
    : >"$MARKER.told"
    fail "the host's preparation failed: $result (log: $PREPARATION_LOG)"
  fi
  engine_answers && return
  retry_failed_engine
  return 1
}

# Says what the first boot is doing, every RELAY_SECONDS, unless that is unchanged.
RELAYED='' RELAYED_AT=0
relay_progress() {
  ((SECONDS - RELAYED_AT >= RELAY_SECONDS)) || return 0
  RELAYED_AT=$SECONDS
  local progress error=''
  # A private repository has its token in the login or the path of its URL.
  progress=$(sed -E 's#://([^/ ]*@)?([^/ ]+)[^ ]*#://\2#g' "$PROGRESS" 2>/dev/null) || true
  progress=${progress:-waiting for cloud-init}
  # A step that has failed and is being retried already has its error.
  [[ $progress == *", waiting: "* ]] || error=$(output_of_step "$progress" | last_network_error)
  progress+=${error:+: $error}

  [[ $progress == "$RELAYED" ]] || say "the first boot is still $progress"
  RELAYED=$progress
}

# output_of_step STEP: prints the end of what the preparation's current step has logged.
output_of_step() {
  if [[ $1 == "waiting for cloud-init" ]]; then
    tail -n 20 "$CLOUD_OUTPUT"
  else
    # Each step begins with a line that has the time.
    tail -n 20 "$PREPARATION_LOG" | awk '/^[0-9-]+T[0-9:]+Z / { text = ""; next } { text = text $0 "\n" } END { printf "%s", text }'
  fi 2>/dev/null || true
}

# Prints only the error and its next word, because the rest of the output of the user's `cloudInit` may be secret. So may the
# name after "Could not resolve host:", because curl takes any stray argument for a host.
last_network_error() {
  local -r errors='Could not resolve|Temporary failure resolving|(Could not|Failed to|Unable to) connect to'
  grep -aoE "($errors) '?[[:alnum:].-]+'?" | tail -n 1 || true
}

# Repeats the preparation's warnings, once.
relay_warnings() {
  [[ -s $MARKER.warnings ]] || return 0
  local warning
  while read -r warning; do say "warning: $warning"; done <"$MARKER.warnings"
  rm -f "$MARKER.warnings"
}

# Starts Docker once more if its unit has failed, because the cause may be fixed. Ends the script if the unit fails again.
WAS_ENGINE_RETRIED=
retry_failed_engine() {
  engine_has_failed || return 0
  [[ ! $WAS_ENGINE_RETRIED ]] ||
    fail "Docker has failed: $(why_engine_failed). See 'Docker has failed' in docs/troubleshooting.md"
  WAS_ENGINE_RETRIED=yes
  allow_start
  # The caller's next check sees the result.
  timeout "$WAIT_SECONDS" systemctl restart docker.service 2>/dev/null || true
}

# Loads the firewall rules of boot/guard.sh if they are missing on a host that this project created.
guard_host() {
  ! is_ours || is_guarded || systemctl restart digitalocean-swarm-guard.service ||
    fail "the firewall rules that keep containers from the metadata service and the swarm's ports could not be loaded: see 'journalctl -u digitalocean-swarm-guard' on the host"
}

# Restarts the host's preparation (prepare-host.sh) if it was interrupted, or if it failed and that failure has been reported
# to the user. Does nothing while the preparation is running, or after it has succeeded.
resume_preparation() {
  [[ $(preparation) != ok ]] && { [[ ! -s $MARKER || -e $MARKER.told ]]; } || return 0
  rm -f "$MARKER" "$MARKER.told"
  systemctl start --no-block digitalocean-swarm-prepare.service 2>/dev/null && return
  # On a host without the unit digitalocean-swarm-prepare, the preparation is part of cloud-init's runcmd, so rerun that.
  [[ ! -e $CLOUD/boot-finished ]] || systemd-run --quiet sh "$CLOUD/scripts/runcmd"
}

# record_membership TEXT: replaces the membership file atomically, so that no reader sees a partly written file.
record_membership() {
  mkdir -p "$(dirname "$MEMBERSHIP")"
  echo "$1" >"$MEMBERSHIP.new"
  mv "$MEMBERSHIP.new" "$MEMBERSHIP"
}

# Prints the path of docker-state.json, in which the engine records its swarm membership and its addresses.
state_file() { echo "$(swarm_field .DockerRootDir)/swarm/docker-state.json"; }

# Succeeds if docker-state.json shows an unfinished join. On a worker without python3 the file cannot be parsed, so this
# returns false, and the caller leaves the worker's swarm state alone.
join_in_progress() {
  python3 -I -S -c 'import json, sys; sys.exit(not json.load(open(sys.argv[1])).get("JoinInProgress"))' \
    "$(state_file)" 2>/dev/null
}
