#!/usr/bin/env bash
# Runs install.sh on a host as soon as the host accepts SSH logins. A booting host restarts its SSH server, so the script
# retries whenever ssh exits with status 255, which means that the connection failed.
# Environment: SSH, the ssh command with its options; HOST, the user and address, USER@ADDRESS; DOCKER_MIRROR.
set -euo pipefail
script=$(dirname "$0")/install.sh

# shellcheck disable=SC2086 # $SSH holds a command and its options, so it must be split into words
until $SSH -o ConnectTimeout=2 "$HOST" "cat >install.sh" <"$script" 2>/dev/null; do sleep 1; done
# Run install.sh from a file with empty stdin. If it were piped to bash, apt-get would consume the rest of the script.
# shellcheck disable=SC2086
until $SSH "$HOST" "DOCKER_MIRROR=$DOCKER_MIRROR bash install.sh" </dev/null; do
  [[ $? == 255 ]]
  sleep 1
done
