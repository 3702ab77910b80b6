# shellcheck shell=bash
# Takes a host out of its swarm by renaming Docker's swarm folder. Unlike `docker swarm leave`, that works whatever is
# wrong with the engine, and deletes nothing. The volumes are in another folder.
. shared/host.sh
. shared/engine-repair.sh

# Set once the containers' files outside volumes are saved, so that Docker may delete the containers.
ARE_FILES_SAVED=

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
  if [[ $ARE_FILES_SAVED ]]; then stop_engine; else kill_engine; fi
  clear_leftover_containers "$(dirname "$folder")" || { restore_unit && exit 1; }
  [[ ! -e $folder ]] || mv "$folder" "$kept" || fail "could not rename $folder, and Docker is stopped. Fix that error, then run 'pulumi up' again"
  restart_engine || restart_without_more_files "$folder" "$kept"
  [[ ! -e $kept ]] || say "note: the host has left its swarm, and keeps its volumes. Its former swarm folder is kept as $kept"

  if [[ $ARE_FILES_SAVED ]]; then remove_task_containers; else keep_task_containers; fi
}

# restart_without_more_files FOLDER KEPT: repairs an engine that fails even without its swarm folder, because a power cut
# can damage several files. If that does not help, it puts the swarm folder back, and fails.
restart_without_more_files() {
  local -r error=$(why_engine_failed)
  SWARM_STATE=
  OBSTACLE=$(host_fault)
  [[ ! $OBSTACLE ]] && repair_engine && return

  kill_engine
  if [[ -e $2 ]]; then
    rm -rf "$1"
    mv "$2" "$1"
  fi
  fail_unrepaired "Docker has failed, even without its swarm folder: $error"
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
