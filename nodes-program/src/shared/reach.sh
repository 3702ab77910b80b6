# shellcheck shell=bash
# Checks the network between this host and a manager. This file is sourced by scripts on the host, and is sent over SSH
# by the `status` command.

# reaches IP:PORT: succeeds if 20 connections in a row reach an open port without a lost packet. A single connection
# would often succeed on a network that loses too many packets for a manager to work.
# shellcheck disable=SC2016 # the inner shell expands $1
reaches() {
  local _
  for _ in {1..20}; do
    # The kernel repeats a lost packet after one second.
    timeout 0.9 bash -c 'exec 3<>"/dev/tcp/${1%:*}/${1##*:}"' _ "$1" 2>/dev/null || return 1
  done
}
