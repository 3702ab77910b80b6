# shellcheck shell=bash
# Functions that all bash scripts on the hosts share.
set -euo pipefail
# How many seconds to wait for the engine to respond, and for it to reconnect to its swarm.
WAIT_SECONDS=${WAIT_SECONDS:-60}

# run_step NODE: reads the script's inputs into variables, then calls main. The inputs arrive on stdin as JSON with one key
# per line. For example, "boot_seconds": 600 sets BOOT_SECONDS.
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

# Progress and errors go to stderr, because stdout is reserved for the script's result.
say() { printf '%s: %s\n' "$NODE" "$*" >&2; }
fail() {
  printf '%s: error: %s\n' "$NODE" "$*" >&2
  exit 1
}

# A wait that takes longer than this says what it waits for.
SILENT_WAIT_SECONDS=15

# wait_until SECONDS WHAT COMMAND...: repeats COMMAND until it succeeds. After SECONDS, prints that it waited for WHAT, and
# returns 1.
wait_until() {
  local limit=$1 what=$2 start=$SECONDS is_announced=''
  shift 2
  until "$@"; do
    if ((SECONDS - start >= limit)); then
      say "waited $limit s for $what"
      return 1
    fi
    if [[ ! $is_announced ]] && ((SECONDS - start >= SILENT_WAIT_SECONDS)); then
      say "waiting up to $((start + limit - SECONDS)) s more for $what"
      is_announced=yes
    fi
    sleep 0.1
  done
}

# answers IP:PORT: succeeds if the port is open.
# shellcheck disable=SC2016 # the inner shell expands $1
answers() { timeout 1 bash -c 'exec 3<>"/dev/tcp/${1%:*}/${1##*:}"' _ "$1" 2>/dev/null; }

# is_up IP:PORT: succeeds if the host is up, whether its port is open or closed.
# shellcheck disable=SC2016 # the inner shell expands $1
is_up() {
  local output
  output=$(LC_ALL=C timeout 1 bash -c 'exec 3<>"/dev/tcp/${1%:*}/${1##*:}"' _ "$1" 2>&1) || [[ $output == *"Connection refused"* ]]
}

DOCKER_SOCKET=${DOCKER_SOCKET:-/var/run/docker.sock}
# Sets SWARM_STATE, SWARM_MANAGER, SWARM_NODE, SWARM_CLUSTER and SWARM_ADDRESS from one call of `docker info`. A missing
# value is "-". All are empty if the engine does not respond.
read_swarm_state() {
  # If the engine does not respond, `docker info` still prints default values, but no engine ID. The cluster ID is empty
  # while the swarm has no leader.
  local -r view='{{if .ID}}{{with .Swarm}}{{.LocalNodeState}} {{.ControlAvailable}} {{or .NodeID "-"}} {{with .Cluster}}{{or .ID "-"}}{{else}}-{{end}} {{or .NodeAddr "-"}} {{.Error}}{{end}}{{end}}'
  local reason=
  # shellcheck disable=SC2034 # the scripts that source this file read these variables
  read -r SWARM_STATE SWARM_MANAGER SWARM_NODE SWARM_CLUSTER SWARM_ADDRESS reason < <(timeout 60 docker info --format "$view" 2>/dev/null) || true
  # Treat the state "error" as "active" if no reason is given. A working node reports that state after its engine has
  # automatically restarted the swarm component: https://github.com/moby/moby/blob/v28.5.2/daemon/cluster/noderunner.go
  # (cancelReconnect)
  [[ $SWARM_STATE != error || $SWARM_NODE == - || $reason ]] || SWARM_STATE=active
}
# swarm_field FIELD: prints a field of `docker info` that read_swarm_state does not read.
swarm_field() { timeout 60 docker info --format "{{$1}}" 2>/dev/null; }

# Succeeds if the host has Python 3.9 or newer, which the scripts on managers need. Some hosts have the interpreter without
# the standard library, so this also looks for the json module. It does not import the module, which is slow on a small host.
has_python() {
  python3 -I -S -c 'import sys
from importlib.machinery import PathFinder
sys.exit(sys.version_info < (3, 9) or not PathFinder.find_spec("json"))' 2>/dev/null
}

# shellcheck disable=SC2120 # the argument is optional
require_python() {
  has_python ||
    fail "${1:-a manager} needs python3, 3.9 or newer, which this host ($(hostname)) does not have: install it, then run 'pulumi up' again"
}

# save_files [--drained]: runs save-files.py, unless no container of a stack can be listed. Returns 1 after a
# warning if this host's files cannot be checked, and exits if files could not be saved.
# shellcheck disable=SC2120 # the argument is optional
save_files() {
  [[ $(timeout 30 docker ps --all --quiet --filter label=com.docker.stack.namespace 2>/dev/null) ]] || return 0
  if has_python; then
    local -r uncheckable=3
    local status=0
    python3 -ES save-files.py "$NODE" "$@" </dev/null || status=$?
    ((status == 0 || status == uncheckable)) || exit "$status"
    ((status == 0))
  else
    say "warning: without Python 3.9, files outside volumes are unchecked, and may be deleted. Install Python 3.9 or newer on this host to have them checked"
    return 1
  fi
}
