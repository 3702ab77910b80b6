# shellcheck shell=bash
# Undoes the join on a user's own host, after the managers have removed its node. Keeps the host's volumes and its own
# containers, and the list of abandoned copies, which keeps a later join from taking an outdated volume for the original.
# It is sent as one quoted command, which the user gets if the host is unreachable. So it has no single quotes, and needs no
# other file.
# Runs as root, in the SSH user's home folder. Argument: the removed node's ID.
# Out: a line of JSON, whose result is other-node, cleaned, or serves-api.
set -euo pipefail
node=$(timeout 60 docker info --format "{{.Swarm.NodeID}}")
[[ $node == "$1" ]] || { echo "{\"result\": \"other-node\"}" && exit; }
result=cleaned units=/etc/systemd/system
systemctl stop "digitalocean-swarm-*"
[[ ! -e /usr/local/sbin/digitalocean-swarm-tunnel ]] || sh /usr/local/sbin/digitalocean-swarm-tunnel down
[[ ! -e /etc/docker/digitalocean-swarm-api ]] || result=serves-api
root=$(timeout 60 docker info --format "{{.DockerRootDir}}")
rm -rf "$units"/digitalocean-swarm-* "$units"/*/{,50-}digitalocean-swarm-* /var/lib/systemd/timers/stamp-digitalocean-swarm-*
rm -rf /etc/digitalocean-swarm /etc/docker/digitalocean-swarm-api /usr/local/sbin/digitalocean-swarm-tunnel
rm -rf "$root/digitalocean-swarm-reserve" swarm-steps swarm-stacks
for file in /var/lib/digitalocean-swarm/*; do [[ $file == */abandoned && -s $file ]] || rm -rf "$file"; done
rm -df /var/lib/digitalocean-swarm 2>/dev/null || true
systemctl daemon-reload
# The node ID goes last, so that an interrupted run can be repeated.
timeout 120 docker swarm leave --force
timeout 60 docker image rm 127.0.0.1:1/digitalocean-swarm-host:1 &>/dev/null || true
# Only a restart closes the port of the Docker API, and it would stop the containers.
running=$(timeout 60 docker ps --quiet)
[[ $result == cleaned || $running ]] || { systemctl restart docker.service && result=cleaned; }
echo "{\"result\": \"$result\"}"
