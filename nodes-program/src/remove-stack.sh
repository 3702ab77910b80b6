# shellcheck shell=bash
# Removes a stack, and waits until it is gone. It comes on stdin, and also works on a manager that has no other script.
# Arguments: the stack, seconds to wait, keep-volumes or remove-volumes, the URN that owns the services, and refuse or warn
# for files outside volumes that cannot be saved.
set -euo pipefail
STACK=$1 LIMIT=$2 VOLUMES=$3 OWNER=$4 UNSAVED_FILES=${5:-warn}
OF_STACK=label=com.docker.stack.namespace=$STACK

fail() {
  echo "stack $STACK: error: $*" >&2
  exit 1
}
list() { docker "$@" --quiet --filter "$OF_STACK"; }
# Each deployment locks the stack's folder, and writes this file. See deploy/apply/locks.py.
last_deployment() { stat --format %y "swarm-stacks/$STACK/claims" 2>/dev/null || true; }
is_locked() { [[ -d swarm-stacks/$STACK ]] && ! flock --nonblock "swarm-stacks/$STACK" true; }
# This script goes on when its `pulumi up` is interrupted, and a later update may deploy the stack again.
require_still_wanted() {
  if [[ $(last_deployment) != "$LAST_DEPLOYMENT" ]] || is_locked; then
    fail "the removal has stopped, because the stack is being deployed again. To remove the stack, run \`pulumi up\` again"
  fi
}
# remove_all KIND: removes the stack's objects of a kind. A network is in use until the last task on it has stopped.
remove_all() {
  local left said=
  while left=$(list "$1" ls) || exit; [[ $left ]]; do
    require_still_wanted
    [[ $SECONDS -lt $LIMIT && $said != *"in use by "@(service|the following)* ]] ||
      fail "a $1 of the stack could not be removed: $said. Remove that $1 from the services and containers that use it, then try again"
    said=$(xargs docker "$1" rm <<<"$left" 2>&1) || sleep 0.5
  done
}
# on_nodes JOB SCRIPT [IMAGE]: runs a script on each active node, because only a node itself can list or remove its volumes.
on_nodes() {
  timeout "$LIMIT" docker service create --quiet --name "$1" --mode global-job --log-driver json-file \
    --label "${OF_STACK#label=}" --label "digitalocean-swarm.owner=$OWNER" --label "digitalocean-swarm.removal=true" \
    --mount type=bind,source=/,target=/host --init=false "${3:-busybox:1.37}" chroot /host sh -c "$2"
}
swarm_label() { docker info --format "{{index .Swarm.Cluster.Spec.Labels \"$1\"}}"; }
# Prints the stack's volumes on all active nodes. Fails unless each node's list is complete.
list_volumes() {
  local tasks task log
  on_nodes "${STACK}_list-volumes" "docker volume ls --quiet --filter $OF_STACK && echo :end" >/dev/null || return
  tasks=$(docker service ps --quiet "${STACK}_list-volumes") || return
  for task in $tasks; do
    log=$(timeout "$LIMIT" docker service logs --raw "$task") && [[ $log == *:end ]] || return
    echo "${log%:end}"
  done
}
remove_jobs() { list service ls --filter label=digitalocean-swarm.removal | xargs -r docker service rm; }
# new_entry VOLUME CONSENTS: prints an entry for `deleteData` that the swarm does not know yet. See model/consent.py.
new_entry() {
  local entry=$1 number=1
  while [[ $2 == *"\"entry\": \"$entry\""* ]]; do entry=$1@$((++number)); done
  echo "$entry"
}
# The settings come from the swarm (see permit-deletion.py), because this script's arguments are those of an earlier `up`.
refuse_protected_volumes() {
  local is_protected all own permitted consents volumes volume refused="" entries=""
  is_protected=$(swarm_label digitalocean-swarm.data.protected)
  [[ $is_protected == true ]] || return 0
  all=$(list service ls | sort)
  own=$(list service ls --filter "label=digitalocean-swarm.owner=$OWNER" | sort)
  # The volumes stay with the services of another owner.
  [[ $all == "$own" ]] || return 0

  remove_jobs
  if ! volumes=$(list_volumes | sort -u); then
    remove_jobs
    fail "not all nodes listed the stack's volumes for \`deletionProtection\`, so the stack was not removed. Check that they are up and can pull busybox:1.37, then try again"
  fi
  remove_jobs

  permitted=$(swarm_label digitalocean-swarm.data.delete)
  consents=$(swarm_label digitalocean-swarm.data.consents)
  for volume in $volumes; do
    [[ $permitted != *"\"$volume\""* ]] || continue
    refused+="${refused:+, }\"$volume\""
    entries+="${entries:+, }\"$(new_entry "$volume" "$consents")\""
  done
  [[ ! $refused ]] || fail "\`removeVolumes\` would delete $refused, but the cluster has \`deletionProtection\`, so the stack was not removed.
  - To keep the data, put the stack back without \`removeVolumes\`, and run \`pulumi up\`. You can then remove it.
  - To delete the data, add $entries to the cluster's \`deleteData\`"
  # The check takes none of the removal's time.
  SECONDS=0
}
# Archives the containers' files outside volumes, unless the stack's data may be deleted. A replaced manager lacks the
# stack's folder, but has the cluster's scripts, which may still be packed. See swarm/commands/script-archive.ts.
save_files() {
  local folder
  [[ $VOLUMES == keep-volumes || $(swarm_label digitalocean-swarm.data.protected) == true ]] || return 0
  for folder in "swarm-stacks/$STACK" swarm-steps/*; do
    [[ $folder != swarm-steps/* || ! -e $folder/scripts.tar ]] ||
      (cd "$folder" && flock -w 60 . sh -c '[ ! -e scripts.tar ] || tar -xmf scripts.tar && rm -f scripts.tar') || continue
    [[ -e $folder/save-stack-files.py ]] || continue
    python3 -ES "$folder/save-stack-files.py" "$STACK" "$OWNER" "$UNSAVED_FILES" || [[ $UNSAVED_FILES == warn ]] || exit 1
    # The archives take none of the removal's time.
    SECONDS=0
    return
  done
  echo "stack $STACK: warning: files outside volumes were not checked, because the manager's scripts are from an earlier version" >&2
}
remove_volumes() {
  on_nodes "${STACK}_remove-volumes" "docker volume ls --quiet --filter $OF_STACK | xargs -r docker volume rm && docker volume ls --quiet | sed s/^/kept:/" ||
    fail "not all nodes removed the stack's volumes; see 'docker service ps --no-trunc ${STACK}_remove-volumes'"
  forget_volumes
  docker service rm "${STACK}_remove-volumes"
}
# Removes the node labels of the removed volumes. Each task's log lists them, and then the volumes that its node has kept.
forget_volumes() {
  local task node log key pattern
  for task in $(docker service ps --quiet "${STACK}_remove-volumes"); do
    node=$(docker inspect --format '{{.NodeID}}' "$task")
    log=$(timeout "$LIMIT" docker service logs --raw "$task")
    for key in $(docker node inspect --format '{{json .Spec.Labels}}' "$node" | grep -oE 'digitalocean-swarm\.data\.(volume|hex)\.[^"]+'); do
      pattern=$(pattern_of "${key#digitalocean-swarm.data.}")
      if grep -qxE -e "$pattern" <<<"$log" && ! grep -qxE "kept:$pattern" <<<"$log"; then
        docker node update --label-rm "$key" "$node"
      fi
    done
  done
}
# pattern_of volume.NAME|hex.DIGITS: prints a regular expression for the volumes that a label records. A name such as
# rows-{{.Task.Slot}} is hex-encoded, and stands for several volumes. See model/labels.py.
pattern_of() {
  local name=${1#*.}
  [[ $1 != hex.* ]] || name=$(printf %b "$(sed -E 's/(..)/\\x\1/g' <<<"$name")")
  sed -E 's/\{\{-? *\.Task\.Slot *-?\}\}/#/g; s/\{\{[^}]*\}\}/*/g; s|[^[:alnum:]_.#*-]|/|g; s/\./\\./g; s/#/[0-9]+/g; s/\*/[^:]*/g' <<<"$name"
}

# Logs may have secrets. Those of a container that still exists would be kept again, and an engine that stops can leave some
# behind. See logs/store.py and shared/host-image.sh.
remove_logs() {
  local -r tasks="--filter $OF_STACK --filter label=com.docker.swarm.task.id"
  local -r script="root=\$(docker info --format '{{.DockerRootDir}}') || exit
    cd \"\$root/digitalocean-swarm-logs\" || exit 0
    for _ in \$(seq 15); do
      docker container prune --force $tasks
      docker ps --all --quiet $tasks | grep -q . || break
      sleep 1
    done
    flock . find . -name '$STACK,*' -delete"
  LIMIT=30 on_nodes "${STACK}_remove-logs" "$script" 127.0.0.1:1/digitalocean-swarm-host:1 2>/dev/null ||
    echo "stack $STACK: warning: not all nodes have deleted its kept logs, which expire after \`logRetention.days\`" >&2
  remove_jobs
}

main() {
  local kind others
  # A deployment goes on when its `up` is interrupted.
  [[ ! -d swarm-stacks/$STACK ]] || flock --timeout "$LIMIT" "swarm-stacks/$STACK" true ||
    fail "another deployment of this stack has not ended; try again later"
  LAST_DEPLOYMENT=$(last_deployment)
  [[ $VOLUMES == keep-volumes ]] || refuse_protected_volumes
  save_files
  require_still_wanted
  list service ls --filter "label=digitalocean-swarm.owner=$OWNER" | xargs -r docker service rm
  others=$(list service ls)
  if [[ $others ]]; then
    echo "stack $STACK: keeps the stack's networks, configs and secrets, and the services that this resource did not deploy" >&2
    return
  fi
  # See alerts/stacks.py.
  docker config ls --quiet --filter "label=digitalocean-swarm.expected-stack=$STACK" | xargs -r docker config rm
  while docker stack ps "$STACK" &>/dev/null && ((SECONDS < LIMIT / 2)); do sleep 0.3; done
  for kind in secret config network; do remove_all $kind; done
  require_still_wanted
  [[ $VOLUMES == keep-volumes ]] || remove_volumes
  require_still_wanted
  [[ ! -e /etc/systemd/system/digitalocean-swarm-logs.service ]] || remove_logs
  require_still_wanted
  # A deployment through sudo has left files of root, even if the user has joined the group docker since.
  rm -rf "swarm-stacks/$STACK" 2>/dev/null || sudo -n rm -rf "swarm-stacks/$STACK"
}
main </dev/null >/dev/null
