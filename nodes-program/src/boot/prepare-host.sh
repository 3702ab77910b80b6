#!/usr/bin/env bash
# Installs and configures Docker on a stock Debian or Ubuntu host. cloud-init starts this script as a systemd unit at each
# boot until it has succeeded, so the next boot continues an interrupted run.
# In: DOCKER_VERSION: "any" (keep the installed engine, or else install Docker's newest), "distribution" (the distribution's
#       package docker.io), or a version such as 28.5.1. The last two replace any other engine, even a newer or held one,
#       and keep the engine's data.
#     DOCKER_MIRROR: URL of Docker's package repository, or of a mirror.
#     LISTEN_PORT and DATA_PATH_PORT: the swarm's ports, as defined in ports.ts.
#     SECURITY_UPDATES: "on", "off", or "image" (the image decides whether daily updates run).
#     MAINTENANCE: the current value of the `maintenance` argument, or empty. It is recorded as done, so that update-host.sh
#       skips a new host.
#     DAEMON: file with the wanted daemon.json, in the input format of daemon.py.
#     EXTRA: the user's `cloudInit` script, or empty. It runs before Docker is installed, until it has succeeded once.
#     ASKED_MODULES: the modules of cloud-init that this host's user data asks for, besides those in OUR_MODULES.
#     VOLUMES, DOCKER_VOLUMES: the host's block volumes, in the input format of volumes.sh; empty for none.
#     BOOT_SECONDS: the argument `timeouts.boot`, which limits how long temporary failures are retried. Examples are an
#       unreachable repository, and apt's locks, which DigitalOcean's agents and apt-daily hold during the first boot.
# Out: the file MARKER contains "ok" or the reason for the failure; `pulumi up` waits for it. Until then, the file PROGRESS
#     names the current step. The file MARKER.warnings has a line for each warning.
set -Eeuo pipefail
MARKER=${MARKER:-/var/lib/digitalocean-swarm/prepared}
PROGRESS=${PROGRESS:-/var/lib/digitalocean-swarm/preparing}
LOG=${LOG:-/var/log/digitalocean-swarm-prepare.log}
# This file exists while the engine needs a restart to read a changed daemon.json.
RESTART=${RESTART:-/var/lib/digitalocean-swarm/restart}
# Folder of the other scripts.
SBIN=${SBIN:-/usr/local/sbin}
APT_CONF=${APT_CONF:-/etc/apt/apt.conf.d/52digitalocean-swarm}
BOOT_SECONDS=${BOOT_SECONDS:-600}
# Retries end a minute before `timeouts.boot`, so that this script records its failure while `pulumi up` still waits.
# A short `timeouts.boot` does not shorten them, so that the host can be ready for the next `pulumi up`.
PATIENCE=${PATIENCE:-$((BOOT_SECONDS > 600 ? BOOT_SECONDS - 60 : 540))}
PAUSE=${PAUSE:-3}
MAINTAINED=${MAINTAINED:-/var/lib/digitalocean-swarm/maintenance}
# cloud-init's result at this boot.
RESULT=${RESULT:-/run/cloud-init/result.json}
CLOUD_LOG=${CLOUD_LOG:-/var/log/cloud-init.log}
# Exists if the user's program has succeeded on this droplet.
EXTRA_RAN=${EXTRA_RAN:-/var/lib/cloud/instance/sem/digitalocean-swarm-extra}
# The modules of cloud-init that the user data of every host needs.
OUR_MODULES="bootcmd write_files ssh set_passwords runcmd"
STEP=starting REASON='' STOPPING='' FIRST_BOOT=yes
export DEBIAN_FRONTEND=noninteractive
# shellcheck source=nodes-program/src/shared/apt.sh
. "$SBIN/digitalocean-swarm-apt"
# shellcheck source=nodes-program/src/shared/engine.sh
. "$SBIN/digitalocean-swarm-engine"

main() {
  mkdir -p "$(dirname "$MARKER")"
  rm -f "$MARKER" "$MARKER.warnings"
  trap 'give_up' ERR
  # On shutdown, let the current step finish, because the user's script may have requested the reboot itself.
  trap 'STOPPING=yes' TERM
  # The output of the user's program may be secret.
  (umask 077 && : >>"$LOG")
  exec >>"$LOG" 2>&1
  # shellcheck disable=SC2086 # volumes, a word each
  [[ -z ${VOLUMES:-} ]] || step "mounting its volumes" "$SBIN/digitalocean-swarm-volumes" $VOLUMES
  step "waiting for cloud-init" await_cloud_init
  repeat_modules
  [[ -z ${EXTRA:-} || -e $EXTRA_RAN ]] || step "running the commands of \`cloudInit\`" run_extra
  step "writing the Docker engine's daemon.json" configure_engine
  step "making the journal readable" repair_journal
  if engine_fits; then
    echo "a fitting engine is there"
  elif [[ $DOCKER_VERSION == distribution ]]; then
    step "installing the distribution's Docker engine" patiently install_distribution
  else
    step "adding Docker's package repository" add_docker_repository
    step "installing the Docker engine ($DOCKER_VERSION)" patiently install_docker_ce
    step "holding the Docker engine at its version" patiently hold_engine
  fi
  step "installing what else a node needs" install_tools
  step "looking at the Docker engine" check_engine
  step "raising the containers' limit of open files" allow_open_files
  [[ $SECURITY_UPDATES == image ]] || step "turning security updates $SECURITY_UPDATES" security_updates
  step "limiting the daily updates" limit_daily_updates
  step "keeping containers from the metadata address and the swarm's ports" guard_from_containers
  [[ -z ${MAINTENANCE:-} ]] || echo "$MAINTENANCE" >"$MAINTAINED"
  step "starting the Docker engine" start_engine
  finish ok
}

step() {
  [[ -z $STOPPING ]] || exit 1
  STEP=$1
  note "$STEP"
  shift
  "$@"
}

note() {
  echo "$(date --utc +%FT%TZ) $1"
  echo "$1" >"$PROGRESS"
}

warn() { echo "$1" | tee -a "$MARKER.warnings"; }

give_up() { finish "while $STEP: ${REASON:-$(tail -n 3 "$LOG" | tr '\n' ' ' | cut -c -600)}"; }

# Writes the marker file atomically, so that no reader sees a partial result.
finish() {
  echo "$1" >"$MARKER.new"
  mv "$MARKER.new" "$MARKER"
  rm -f "$PROGRESS"
}

# Waits for cloud-init's result file, which lists the modules that failed.
await_cloud_init() {
  until [[ -s $RESULT ]]; do
    ((SECONDS < PATIENCE)) || { REASON="it did not end within $SECONDS s" && return 1; }
    sleep 0.1
  done
}

# Reruns the cloud-init modules that failed, for example `packages` if another program held apt's lock. cloud-init never
# retries a module.
repeat_modules() {
  local failure failures module
  mapfile -t failures < <(sed -nE "s/^ *\"\('([a-z0-9_-]+)', /\1 /p" "$RESULT")
  for failure in "${failures[@]}"; do
    module=${failure%% *}
    failure=${failure%)\"*}
    if [[ " $OUR_MODULES ${ASKED_MODULES:-} " == *" ${module//-/_} "* ]]; then
      step "running cloud-init's $module again" repeat_module "$module"
    else
      step "running cloud-init's $module again" repeat_module_of_image "$module" "${failure#* }"
    fi
  done
}
# repeat_module_of_image MODULE ERROR: a node does not need this module, so it gets one more try, and then only a warning.
# The image's scripts get no second try, because they may not expect one.
repeat_module_of_image() {
  [[ $1 != scripts* ]] && timeout 60 cloud-init single --name "$1" --frequency always && return
  warn "cloud-init's module $1 failed at the first boot: ${2:0:300}. The cluster does not need this module, so the node was prepared without it (log: $CLOUD_LOG)"
}
repeat_module() {
  # Update apt's package lists first, in case cloud-init failed to download them.
  [[ $1 != package* ]] || patiently update_lists || return
  patiently run_module "$1" && return
  REASON=${REASON:-$(grep -m 1 '^E: ' "$LOG.last" || tail -n 1 "$LOG.last")}
  return 1
}
# Only cloud-init's own log says why a module failed.
run_module() {
  cloud-init single --name "$1" --frequency always && return
  grep -E '^[A-Za-z.]+(Error|Exception): ' "$CLOUD_LOG" | tail -n 1
  return 1
}

run_extra() {
  "$EXTRA" && : >"$EXTRA_RAN" && return
  REASON="they ended with status $?. Their output is in $LOG on the host"
  return 1
}

# Writes daemon.json before Docker is installed. If the image's own engine is already running, marks it for a restart.
configure_engine() {
  local outcome
  outcome=$(python3 "$SBIN/digitalocean-swarm-daemon" "$DAEMON" /etc/docker/daemon.json)
  [[ $outcome == changed ]] || return 0
  ! systemctl is-active --quiet docker.service || : >"$RESTART"
}

# DigitalOcean's vendor data may reset the machine ID after journald has started. journalctl then finds no journal, and with it
# none of Docker's errors, until journald restarts: https://github.com/digitalocean/marketplace-partners/issues/68
repair_journal() {
  command -v journalctl >/dev/null || return 0
  [[ -z $(journalctl --quiet --lines 1 2>/dev/null) ]] || return 0
  systemctl restart systemd-journald.service ||
    warn "the journal is empty, and systemd-journald does not restart, so Docker's errors may be missing until the node reboots"
}

engine_fits() {
  command -v dockerd >/dev/null || return 1
  case $DOCKER_VERSION in
    any) ;;
    distribution) is_installed docker.io ;;
    *) [[ $(engine_version) == "$DOCKER_VERSION" ]] ;;
  esac
}

# From Debian 13 on, docker.io only recommends the client, which is a package of its own.
install_distribution() {
  install_requirements || return
  update_lists || return
  local packages=(docker.io)
  ! has_package docker-cli || packages+=(docker-cli)
  release_engine && install_listed "${packages[@]}"
}

# Installs the tools that a node needs, which a preinstalled engine may not have brought along.
install_tools() {
  local packages=()
  command -v curl >/dev/null || packages+=(curl)
  command -v iptables >/dev/null || packages+=(iptables)
  command -v nft >/dev/null || packages+=(nftables)
  if ! command -v docker >/dev/null; then
    local client=docker-cli
    ! is_installed docker-ce || client=docker-ce-cli=$(dpkg-query --show --showformat '${Version}' docker-ce)
    packages+=("$client")
  fi
  ((${#packages[@]} == 0)) || patiently install_packages "${packages[@]}"
}

check_engine() {
  local version
  version=$(engine_version)
  echo "dockerd is $version"
  case $DOCKER_VERSION in any | distribution | "$version") return ;; esac
  echo "$(command -v dockerd) is $version, though $DOCKER_VERSION was installed: remove that other dockerd from the image"
  return 1
}

# https://wiki.debian.org/UnattendedUpgrades; the file's name puts it after the package's own 20auto-upgrades.
security_updates() {
  local -r drop_in=/etc/systemd/system/apt-daily-upgrade.service.d/digitalocean-swarm.conf
  local often=0
  [[ $SECURITY_UPDATES != on ]] || often=1
  printf 'APT::Periodic::%s "%s";\n' Update-Package-Lists $often Unattended-Upgrade $often >"$APT_CONF"
  rm -f "$drop_in"
  [[ $SECURITY_UPDATES == on ]] || return 0

  echo 'APT::Periodic::Enable "1";' >>"$APT_CONF"
  # If unattended-upgrades is missing, apt's daily job installs it, so that the first boot takes no longer.
  mkdir -p "${drop_in%/*}"
  cat >"$drop_in" <<UNIT
[Service]
Environment=DEBIAN_FRONTEND=noninteractive
ExecStartPre=/bin/sh -c 'command -v unattended-upgrade || { apt-get -q update; apt-get -q -y -o DPkg::Lock::Timeout=600 install --no-install-recommends unattended-upgrades; }'
UNIT
}

# Leaves to `maintenance`, which drains the node first, what may restart containers: Docker's packages, and Debian's point
# releases. Debian's images run daily updates with both, so `image` needs the limits too.
limit_daily_updates() {
  local -r origins=Unattended-Upgrade::Origins-Pattern
  local lines=('Unattended-Upgrade::Package-Blacklist { "docker"; "containerd"; };')
  if grep -qx ID=debian /etc/os-release; then
    # The image's origins of other vendors stay.
    lines+=("#clear $origins;" "$(apt-config dump --format '%v%n' --no-empty $origins | sed -E "/=Debian/d; s/.*/$origins:: \"&\";/")")
    lines+=("$origins:: \"origin=Debian,codename=\${distro_codename}-security,label=Debian-Security\";")
  elif [[ $SECURITY_UPDATES != on ]]; then
    return 0
  fi
  printf '%s\n' "${lines[@]}" >"$APT_CONF-limits"
}

guard_from_containers() {
  cat >/etc/systemd/system/digitalocean-swarm-guard.service <<UNIT
[Unit]
Description=Keep containers from the metadata service and the swarm's ports
Before=docker.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/sbin/digitalocean-swarm-guard $LISTEN_PORT $DATA_PATH_PORT
[Install]
WantedBy=multi-user.target
UNIT
  # Reload systemd only once, because a reload takes almost a second on a small droplet.
  systemctl --no-reload enable digitalocean-swarm-guard.service
  systemctl daemon-reload
  systemctl start digitalocean-swarm-guard.service
}

# Starts Docker. Restarts it if the running version is not the installed one, or if daemon.json has changed.
start_engine() {
  # The unit is usually enabled already, and enabling it again would reload systemd three times.
  systemctl is-enabled --quiet docker.service || engine enable
  engine start
  [[ $(running_version) == "$(engine_version)" && ! -e $RESTART ]] || engine restart
  rm -f "$RESTART"
}

engine() {
  allow_start
  systemctl "$@" docker.service && return
  REASON="it does not start: $(why_engine_failed)"
  return 1
}

main "$@"
