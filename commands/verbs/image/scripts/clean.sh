#!/usr/bin/env bash
# Removes the host-specific files from a provisioned host, so that other droplets can be created from its snapshot. Those
# droplets run the provisioning script at their first boot, but have nothing to install. Prints the version of the Docker
# engine.
set -euo pipefail

main() {
  dockerd --version | sed -E 's/^Docker version ([0-9.]+).*/\1/'
  systemctl --quiet disable --now digitalocean-swarm-guard.service
  systemctl stop docker.socket docker.service containerd.service 2>/dev/null || true
  # Delete Docker's data, which includes the engine ID. Otherwise all droplets created from the image would share one ID.
  find /var/lib/docker /var/lib/containerd -mindepth 1 -delete 2>/dev/null || true
  rm -rf /etc/docker/daemon.json /etc/docker/key.json /etc/systemd/system/digitalocean-swarm-*.service \
    /var/lib/digitalocean-swarm /usr/local/sbin/digitalocean-swarm-* /var/log/digitalocean-swarm-prepare.log \
    /etc/ssh/sshd_config.d/10-digitalocean-swarm.conf /etc/ssh/ssh_host_* /root/.ssh/authorized_keys
  apt-get clean
  : >/etc/machine-id
  cloud-init clean --logs
  sync
}

main </dev/null
