# shellcheck shell=bash
# Removes a stack, and waits until it is gone. It comes on stdin, and needs no other file.
# Arguments: the stack, seconds to wait, keep-volumes or remove-volumes, the URN that owns the services.
set -euo pipefail
STACK=$1 LIMIT=$2 VOLUMES=$3 OWNER=$4
OF_STACK=label=com.docker.stack.namespace=$STACK

fail() {
  echo "stack $STACK: error: $*" >&2
  exit 1
}
list() { docker "$@" --quiet --filter "$OF_STACK"; }
# remove_all KIND: removes the stack's objects of a kind. A network is in use until the last task on it has stopped.
remove_all() {
  local left said=
  while left=$(list "$1" ls) || exit; [[ $left ]]; do
    [[ $SECONDS -lt $LIMIT && $said != *"in use by "@(service|the following)* ]] ||
      fail "a $1 of the stack could not be removed: $said. Take it from what uses it, then try again"
    said=$(xargs docker "$1" rm <<<"$left" 2>&1) || sleep 0.5
  done
}
# Only a node itself can remove its volumes, so a job does it there.
remove_volumes() {
  timeout "$LIMIT" docker service create --quiet --name "${STACK}_remove-volumes" --mode global-job --log-driver json-file \
    --label "${OF_STACK#label=}" --label "digitalocean-swarm.owner=$OWNER" --mount type=bind,source=/,target=/host busybox:1.37 \
    chroot /host sh -c "docker volume ls --quiet --filter $OF_STACK | xargs -r docker volume rm && docker volume ls --quiet | sed s/^/kept:/" ||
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

main() {
  local kind others
  # A deployment goes on when its `up` is interrupted.
  [[ ! -d swarm-stacks/$STACK ]] || flock --timeout "$LIMIT" "swarm-stacks/$STACK" true ||
    fail "another deployment of this stack has not ended; try again later"
  list service ls --filter "label=digitalocean-swarm.owner=$OWNER" | xargs -r docker service rm
  others=$(list service ls)
  if [[ $others ]]; then
    echo "stack $STACK: keeps the services that others have deployed, and its networks, configs and secrets" >&2
    return
  fi
  # See alerts/stacks.py.
  docker config ls --quiet --filter "label=digitalocean-swarm.expected-stack=$STACK" | xargs -r docker config rm
  while docker stack ps "$STACK" &>/dev/null && ((SECONDS < LIMIT / 2)); do sleep 0.3; done
  for kind in secret config network; do remove_all $kind; done
  [[ $VOLUMES == keep-volumes ]] || remove_volumes
  rm -rf "swarm-stacks/$STACK"
}
main </dev/null >/dev/null
