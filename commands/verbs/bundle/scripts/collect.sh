# shellcheck shell=bash
# Prints the logs and the state of a host for a bug report. The output may contain secrets, which bundle.ts masks.
#
# $1: how many of the last lines of each log to print.

show() {
  printf '\n$ %s\n' "$*"
  timeout 30 "$@" 2>&1 | tail -n "$lines"
}

main() {
  lines=$1
  show uname -a
  show cat /etc/os-release
  show uptime
  show free -m
  show df -h
  show ip -brief address
  show timedatectl
  show systemctl --failed --no-pager
  show docker version
  show docker info
  show docker node ls
  show docker service ls
  show docker ps --all
  show cat /etc/docker/daemon.json
  show cat /var/lib/digitalocean-swarm/prepared
  show cat /var/log/digitalocean-swarm-prepare.log
  show cat /var/lib/digitalocean-swarm/membership
  show cloud-init status --long
  show cat /var/log/cloud-init-output.log
  show journalctl --no-pager --unit=docker --lines="$lines"
  show journalctl --no-pager --unit=digitalocean-swarm-guard --lines="$lines"
  show journalctl --no-pager --dmesg --priority=warning --lines="$lines"
}

main "$@" </dev/null
