# shellcheck shell=bash
# Installs the programs that only some clusters need, from the distribution's packages.
. shared/lib.sh
. shared/apt.sh

require_age() { require_package age "encrypts backups"; }

# require_package PROGRAM PURPOSE [PACKAGE]: installs the package, by default PROGRAM, unless the host has that program.
require_package() {
  local reason
  command -v "$1" >/dev/null && return
  command -v apt-get >/dev/null || fail "the program $1, which $2, is missing: install it, then run 'pulumi up' again"
  say "installing $1, which $2"
  wait_until $((3 * WAIT_SECONDS)) "$1 to be installed" install_package "${3:-$1}" || fail "$1, which $2, could not be installed: $reason"
}

# Tries once to install a package, and sets `reason` to apt's errors on failure. The caller retries,
# because another process may hold apt's locks, or a mirror may be down briefly.
install_package() {
  # update_lists writes $LOG.lists. These packages are not Docker's, so its repository may be unsigned too.
  reason=$(
    exec 2>&1
    LOG=$(mktemp) DOCKER_MIRROR=none
    trap 'rm -f "$LOG" "$LOG.lists"' EXIT
    update_lists && apt install -o DPkg::Lock::Timeout=60 --no-install-recommends "$1"
  ) && return
  reason=$(grep '^E:' <<<"$reason" | tail -n 2 | tr '\n' ' ')
  sleep 5
  return 1
}
