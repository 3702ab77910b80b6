#!/usr/bin/env bash
# Runs on a host, and installs Docker Engine as described in https://docs.docker.com/engine/install/debian/. apt-get fails
# while one of DigitalOcean's agents holds the apt or dpkg lock, so the script retries, as a person would.
# Environment: DOCKER_MIRROR, the address of Docker's package repository.
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive

retry() { until "$@"; do sleep 1; done; }

retry apt-get update --quiet=2
retry apt-get install --quiet=2 ca-certificates curl iptables
install -m 0755 -d /etc/apt/keyrings
curl -fsSL "$DOCKER_MIRROR/linux/debian/gpg" -o /etc/apt/keyrings/docker.asc
chmod a+r /etc/apt/keyrings/docker.asc
# shellcheck source=/dev/null
. /etc/os-release
echo "deb [arch=$(dpkg --print-architecture) signed-by=/etc/apt/keyrings/docker.asc] $DOCKER_MIRROR/linux/debian $VERSION_CODENAME stable" \
  >/etc/apt/sources.list.d/docker.list
retry apt-get update --quiet=2
retry apt-get install --quiet=2 docker-ce docker-ce-cli containerd.io
