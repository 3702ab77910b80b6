# shellcheck shell=bash
# Creates the image in which a manager runs its checks on this node: see nodes/task.py. It has only links to the host's folders.
. shared/engine.sh

create_host_image() {
  local folder
  folder=$(mktemp -d)
  ln -s /host/{bin,lib,lib64,usr} "$folder"
  docker image inspect "$HOST_IMAGE" &>/dev/null || tar -cC "$folder" bin lib lib64 usr | docker import - "$HOST_IMAGE" >/dev/null ||
    say "could not create $HOST_IMAGE, so this node will pull busybox to be checked"
  rm -r "$folder"
}
