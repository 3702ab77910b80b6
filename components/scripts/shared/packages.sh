# shellcheck shell=bash
# Installs the programs that only some clusters need, from the distribution's packages.
. shared/lib.sh

require_age() { require_package age "encrypts backups"; }

# require_package PROGRAM PURPOSE: installs the package PROGRAM, unless the host has that program.
require_package() {
  local reason
  command -v "$1" >/dev/null && return
  command -v apt-get >/dev/null || fail "the program $1, which $2, is missing: install it, then run 'pulumi up' again"
  say "installing $1, which $2"
  wait_until $((3 * WAIT_SECONDS)) "$1 to be installed" install_package "$1" || fail "$1, which $2, could not be installed: $reason"
}

# Makes one attempt. The caller retries, because another process may hold apt's locks, or a mirror may be down briefly.
install_package() {
  local -r apt=(apt-get -q -y -o DPkg::Lock::Timeout=60)
  reason=$({ "${apt[@]}" update && "${apt[@]}" install --no-install-recommends "$1"; } 2>&1) && return
  reason=$(grep '^E:' <<<"$reason" | tail -n 2 | tr '\n' ' ')
  sleep 5
  return 1
}
