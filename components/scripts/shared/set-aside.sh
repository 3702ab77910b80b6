# shellcheck shell=bash
# Takes a host out of its swarm by renaming Docker's swarm folder. Unlike `docker swarm leave`, that works whatever is
# wrong with the engine, and deletes nothing. The volumes are in another folder.
. shared/host.sh

# Set once the containers' files outside volumes are saved, so that Docker may delete the containers.
ARE_FILES_SAVED=

swarm_folder() {
  local root=''
  [[ ! $SWARM_STATE ]] || root=$(swarm_field .DockerRootDir) || true
  echo "${root:-$(configured_data_root)}/swarm"
}

task_containers() { timeout 30 docker ps --all --quiet --filter label=com.docker.swarm.task.id 2>/dev/null; }

# Saves what a restart of the engine may delete: the containers' files outside volumes, and the list of the volumes that
# they write to. Does nothing if the engine cannot list those files.
save_before_restart() {
  local containers
  [[ $SWARM_STATE ]] && containers=$(task_containers) && { [[ ! $containers ]] || has_python; } || return 0
  save_mounts
  if save_files; then ARE_FILES_SAVED=yes; fi
}

# Renames the swarm folder, and starts the engine outside any swarm. Call save_before_restart first.
set_state_aside() {
  local -r folder=$(swarm_folder)
  local -r kept=$folder.damaged-$(date --utc +%Y%m%dT%H%M%SZ)
  stop_engine
  [[ ! -e $folder ]] || mv "$folder" "$kept" || fail "could not rename $folder, and Docker is stopped. Fix that error, then run 'pulumi up' again"
  restart_engine || put_back "$folder" "$kept"
  [[ ! -e $kept ]] || say "note: the host has left its swarm, and keeps its volumes. Its former swarm folder is kept as $kept"

  if [[ $ARE_FILES_SAVED ]]; then remove_task_containers; else keep_task_containers; fi
}

stop_engine() {
  # An engine that shuts down may delete the containers of its tasks. The kill fails harmlessly if no engine runs.
  [[ $ARE_FILES_SAVED ]] || systemctl kill --signal=SIGKILL docker.service 2>/dev/null || true
  # Otherwise any request would start the engine again. Not every host has this unit.
  systemctl stop docker.socket 2>/dev/null || true
  systemctl stop docker.service
}

# put_back FOLDER KEPT: undoes the renaming, because the swarm folder is not what keeps Docker from starting.
put_back() {
  local -r error=$(why_engine_failed)
  stop_engine
  if [[ -e $2 ]]; then
    rm -rf "$1"
    mv "$2" "$1"
  fi
  allow_start
  # This leaves the unit as it was found: failed, and with Docker's error in its journal.
  systemctl start --no-block docker.service 2>/dev/null || true
  fail "Docker has failed, even without its swarm folder, so the node keeps its state: $error. See 'Docker has failed' in docs/troubleshooting.md"
}

# The new node does not know the former node's containers, and would never remove them.
remove_task_containers() {
  task_containers | xargs -r docker rm --force >/dev/null ||
    say "warning: the stopped containers of former tasks on $NODE could not be removed. 'docker ps --all' on that node lists them"
}

keep_task_containers() {
  local containers
  save_mounts
  containers=$(task_containers | paste -s -d ' ') || containers=unknown
  [[ ! $containers ]] ||
    say "warning: the files outside volumes on $NODE could not be listed, so the containers of its former tasks are kept with their anonymous volumes: $containers. On that node, copy what you need with 'docker cp', and then remove the containers with 'docker rm --volumes'"
}
