# shellcheck shell=bash
# Moves Docker's root back to its place, with the swarm's present state.
set -euo pipefail
systemctl stop docker.socket docker
rm -rf /run/docker-root/swarm
cp --archive /var/lib/docker/swarm /run/docker-root/swarm
umount --lazy /var/lib/docker
umount /run/docker-root
systemctl start docker
