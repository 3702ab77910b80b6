# shellcheck shell=bash
# apt functions for prepare-host.sh and update-host.sh. They retry temporary failures for PATIENCE seconds.

# patiently COMMAND...: retries the command while its output shows a temporary failure. If the command is a function, it
# needs `|| return` after each step, because bash ignores `set -e` in the condition of `until`.
patiently() {
  local trouble
  until "$@" 2>&1 | tee "$LOG.last"; do
    trouble=$(passing_trouble) || return 1
    if ((SECONDS >= PATIENCE)); then
      REASON="gave up after $SECONDS s: $trouble"
      echo "$REASON"
      return 1
    fi
    note "$STEP, waiting: $trouble"
    sleep "$PAUSE"
  done
}

# Prints the line of the last output that shows a temporary failure, if there is one: a held lock or a failed download.
# apt's own option DPkg::Lock::Timeout covers only one of its locks. An HTTP 4xx status is a permanent failure, except for
# 408, 429, and a package that was removed after the lists were fetched. An invalid signature is also permanent, except
# during the first boot (FIRST_BOOT), when DigitalOcean's agents rewrite the key of their repository.
passing_trouble() {
  [[ ${FIRST_BOOT:-} ]] && unsigned_sources "$LOG.last" | grep -m 1 . && return
  grep -m 1 -iE \
    -e 'could not (get|acquire) (apt )?lock|unable to (acquire|lock)|lock (could|can) not be acquired' \
    -e '(is|was) locked by|lock file is already taken' \
    -e '^[EW]: Failed to fetch|Temporary failure resolving|^The URI .* failed to download' \
    -e '^curl: \((5|6|7|16|18|28|35|52|55|56|92)\)|^curl: \(22\).* (408|429|5[0-9]{2})\b' \
    <(grep -v 'The following signatures' "$LOG.last") | cut -c -300
}

# Keep modified configuration files. Without these options, dpkg would wait for an answer at a prompt.
KEEP_FILES=(--force-confdef --force-confold)
apt() { apt-get -q -y -o Acquire::Retries=3 "${KEEP_FILES[@]/#/-oDpkg::Options::=}" "$@"; }

# unsigned_sources FILE: prints apt's errors about sources that it cannot verify, except Docker's repository.
unsigned_sources() { grep -E "^E: The repository '.*' is (not|no longer) signed" "$1" | grep -vF "$DOCKER_MIRROR/linux/"; }

# Runs `apt update`, and ignores third-party sources with invalid signatures. apt fails for such a source, but it has then
# fetched all other package lists, and installs nothing from that source.
update_lists() {
  apt update 2>&1 | tee "$LOG.lists" && return
  local errors
  errors=$(grep '^E: ' "$LOG.lists") && [[ $errors == "$(unsigned_sources "$LOG.lists")" ]]
}

install_packages() { update_lists && install_listed "$@"; }

# Installs packages. If an earlier installation was interrupted, for example by a power cycle, dpkg must finish it first.
install_listed() {
  local install=(apt install --no-install-recommends --allow-downgrades "$@")
  "${install[@]}" || { dpkg "${KEEP_FILES[@]}" --configure -a && "${install[@]}"; }
}

is_installed() { [[ $(dpkg-query --show --showformat '${db:Status-Status}' "$1" 2>/dev/null) == installed ]]; }
has_package() { [[ $(apt-cache policy "$1") =~ Candidate:\ [^\(] ]]; }
