# shellcheck shell=bash
# For scripts that encrypt or decrypt backups: installs age, which Debian and Ubuntu package. https://age-encryption.org
. shared/lib.sh

require_age() {
  local reason
  command -v age >/dev/null && return
  command -v apt-get >/dev/null ||
    fail "the program age, which encrypts backups (https://age-encryption.org), is missing: install it, then run 'pulumi up' again"
  say "installing age, the encryption tool for backups"
  wait_until $((3 * WAIT_SECONDS)) "age to be installed" install_age ||
    fail "age, which encrypts backups, could not be installed: $reason"
}

# Makes one attempt to install age. The caller retries, because another process may hold apt's locks, or a mirror may be down
# briefly.
install_age() {
  local -r apt=(apt-get -q -y -o DPkg::Lock::Timeout=60)
  reason=$({ "${apt[@]}" update && "${apt[@]}" install --no-install-recommends age; } 2>&1) && return
  reason=$(grep '^E:' <<<"$reason" | tail -n 2 | tr '\n' ' ')
  sleep 5
  return 1
}
