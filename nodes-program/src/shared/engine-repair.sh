# shellcheck shell=bash
# Repairs an engine that cannot start, or that has a defect, with repair-engine.py. The swarm folder is not changed.
. shared/host.sh
. shared/host-image.sh
. shared/disk-problems.sh

# A new manager needs 64 MB for its Raft log.
NEEDED_KIB=$((100 * 1024))
# Why repair_engine has left Docker's files alone, if it has.
OBSTACLE=

# Succeeds if Docker has failed, or is still trying to start. Call it after the wait for the engine.
engine_does_not_start() { [[ ! $SWARM_STATE ]] && { engine_has_failed || ! systemctl is-active --quiet docker.service; }; }

# Prints what is wrong with the host, if that explains a failure of Docker. No file may be set aside then.
host_fault() {
  local folder free_kib free_inodes
  local -r root=$(data_root)
  [[ $(systemctl is-enabled docker.service 2>/dev/null) != masked* ]] || { echo "Docker's unit is masked" && return; }
  for folder in $(block_volume_folders); do
    mountpoint -q "$folder" || { echo "its block volume is not mounted at $folder" && return; }
  done
  for folder in "$root" "$root/volumes" /var/lib/containerd; do
    [[ -d $folder ]] || continue
    read -r free_kib free_inodes < <(df --output=avail,ipcent "$folder" | tail -n 1)
    [[ $free_kib -ge $NEEDED_KIB && $free_inodes != 100% ]] || { echo "the disk of $folder is full" && return; }
  done
  ! engine_has_failed || ! has_configuration_error || echo "Docker's configuration is wrong: $(why_engine_failed)"
}

# Returns 1 if no set of files helps. The files are then back in their places, and Docker is stopped.
repair_engine() {
  local -r no_help=3 root=$(data_root)
  local output status=0
  has_python || { OBSTACLE='the repair needs Python 3.9 or newer' && return 1; }

  output=$(python3 -ES repair-engine.py "$NODE" "$root") || status=$?
  ((status == 0 || status == no_help)) || output='the repair has failed with the error above'
  ((status == 0)) || { OBSTACLE=$output && return 1; }

  read_swarm_state
  save_former_tasks "$output"
}

# clear_leftover_containers DATA_ROOT [--engine-runs]: runs repair-leftovers.py. Without Python, no
# repair sets aside the files in which Docker records its containers.
clear_leftover_containers() { ! has_python || python3 -ES repair-leftovers.py "$NODE" "$@"; }

# save_former_tasks NAMES: archives the files that containers have outside volumes, before the swarm removes those
# containers. Names the containers for which that is too late.
save_former_tasks() {
  local name present unsaved=()
  # The engine works again, so a failure here must not end the repair. A container that is still there has been saved.
  (save_files) && present=$(timeout 30 docker ps --all --format '{{.Names}}') || present=
  for name in $1; do grep -qFx -- "$name" <<<"$present" || unsaved+=("$name"); done
  ((${#unsaved[@]} == 0)) ||
    say "warning: the files outside volumes could not be saved from these containers on $NODE: ${unsaved[*]}. If you need such a file, look in the folders that were set aside"
}

# Leaves Docker's unit as it was found: failed, and with Docker's error in its journal.
restore_unit() {
  allow_start
  systemctl start --no-block docker.service 2>/dev/null || true
}

# fail_unrepaired PROBLEM: starts Docker with its former files, and fails with the next step.
fail_unrepaired() {
  restore_unit
  fail "$1. The node keeps its files, and was not repaired, because ${OBSTACLE:-Docker also fails without the files that it can rebuild}. Fix that error, or replace the node: see 'Docker cannot be repaired' in docs/recovery.md"
}

# A repaired node must return after its next reboot.
enable_engine() { [[ $(systemctl is-enabled docker.service 2>/dev/null) != disabled ]] || systemctl enable --quiet docker.service; }

has_containerd_unit() { systemctl cat containerd.service &>/dev/null; }

# The next two functions are the steps of a trial in repair-engine.py.
stop_with_containerd() {
  kill_engine && { ! has_containerd_unit || systemctl stop containerd.service; }
}

starts_and_works() {
  systemctl reset-failed containerd.service 2>/dev/null || true
  allow_start
  # Docker would wait a minute for a containerd that has crashed.
  { ! has_containerd_unit || timeout "$WAIT_SECONDS" systemctl start containerd.service; } 2>/dev/null &&
    timeout $((2 * WAIT_SECONDS)) systemctl start docker.service 2>/dev/null &&
    wait_until "$WAIT_SECONDS" "the engine to answer" engine_answers &&
    create_host_image 2>/dev/null &&
    create_and_remove_container 2>/dev/null &&
    [[ ! $(engine_defect "$(data_root)" has-tasks) ]]
}
