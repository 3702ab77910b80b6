# shellcheck shell=bash
# Creates the image in which a manager runs its checks on this node: see nodes/task.py. It has only links to the host's folders.

create_host_image() {
  local -r image=127.0.0.1:1/digitalocean-swarm-host:1
  local folder
  folder=$(mktemp -d)
  ln -s /host/{bin,lib,lib64,usr} "$folder"
  docker image inspect "$image" &>/dev/null || tar -cC "$folder" bin lib lib64 usr | docker import - "$image" >/dev/null ||
    say "could not create $image, so this node will pull busybox to be checked"
  rm -r "$folder"
}
