# shellcheck shell=bash
# For all steps that are written in bash.
set -euo pipefail
# How long the engine may take to answer, and to find its swarm.
WAIT_SECONDS=${WAIT_SECONDS:-60}

# run_step NODE: runs main for a node. Reads its values from stdin, which is JSON with a line for each: "boot_seconds": 600
# becomes BOOT_SECONDS.
run_step() {
  local line text
  local -r escaped='\"'
  NODE=$1
  while read -r line; do
    [[ $line =~ ^\"([a-z_]+)\":\ (\".*\"|[0-9]+),?$ ]] || continue
    text=${BASH_REMATCH[2]#\"}
    text=${text%\"}
    printf -v "${BASH_REMATCH[1]^^}" %b "${text//"$escaped"/\"}"
  done
  main </dev/null
}

# Progress and errors go to stderr: stdout is the result.
say() { printf '%s: %s\n' "$NODE" "$*" >&2; }
fail() {
  printf '%s: error: %s\n' "$NODE" "$*" >&2
  exit 1
}

# wait_until SECONDS WHAT COMMAND...: runs COMMAND until it succeeds. If it does not in time, says what it waited for, and returns
# 1.
wait_until() {
  local limit=$1 what=$2 start=$SECONDS
  shift 2
  until "$@"; do
    if ((SECONDS - start >= limit)); then
      say "waited $limit s for $what"
      return 1
    fi
    sleep 0.1
  done
}

# answers IP:PORT: succeeds if the port is open.
# shellcheck disable=SC2016 # $1 is the inner shell's
answers() { timeout 1 bash -c 'exec 3<>"/dev/tcp/${1%:*}/${1##*:}"' _ "$1" 2>/dev/null; }

# is_up IP:PORT: succeeds if the host is up, whether its port is open or closed.
# shellcheck disable=SC2016 # $1 is the inner shell's
is_up() {
  local said
  said=$(LC_ALL=C timeout 1 bash -c 'exec 3<>"/dev/tcp/${1%:*}/${1##*:}"' _ "$1" 2>&1) || [[ $said == *"Connection refused"* ]]
}

DOCKER_SOCKET=${DOCKER_SOCKET:-/var/run/docker.sock}
# Reads the engine's view of the swarm in one call. A value that is missing is "-". All are empty if no engine answers.
look_at_swarm() {
  # If the engine does not answer, the docker command prints a view of its own, without the engine's ID. A cluster without an ID
  # has no leader.
  local -r view='{{if .ID}}{{with .Swarm}}{{.LocalNodeState}} {{.ControlAvailable}} {{or .NodeID "-"}} {{with .Cluster}}{{or .ID "-"}}{{else}}-{{end}} {{.Error}}{{end}}{{end}}'
  local reason=
  # shellcheck disable=SC2034 # for the scripts
  read -r SWARM_STATE SWARM_MANAGER SWARM_NODE SWARM_CLUSTER reason < <(docker info --format "$view" 2>/dev/null) || true
  # An engine that has started its swarm again by itself reports "error" without a reason until it is restarted, though all is
  # well: https://github.com/moby/moby/blob/v28.5.2/daemon/cluster/noderunner.go (cancelReconnect)
  [[ $SWARM_STATE != error || $SWARM_NODE == - || $reason ]] || SWARM_STATE=active
}
# swarm_field FIELD: prints a field of `docker info` that look_at_swarm does not read.
swarm_field() { docker info --format "{{$1}}" 2>/dev/null; }

# Managers run Python for the membership. Some hosts have an interpreter without its library. This looks for the library, but does
# not load it: that takes a small host longer.
require_python() {
  python3 -I -S -c 'import sys
from importlib.machinery import PathFinder
sys.exit(sys.version_info < (3, 9) or not PathFinder.find_spec("json"))' 2>/dev/null ||
    fail "a manager needs python3, 3.9 or newer, which this host ($(hostname)) does not have: install it, then run 'pulumi up' again"
}
