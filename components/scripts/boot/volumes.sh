#!/usr/bin/env bash
# Mounts the block storage volumes that a new droplet came with, now and at each boot, before the Docker engine starts.
# The engine does not start without them: tasks would write to the droplet's own disk.
# In: FOLDER=VOLUME for each: the volume with that name at DigitalOcean is mounted at /mnt/FOLDER.
#     DOCKER_VOLUMES: the FOLDER that gets the engine's volumes; empty for none. DAEMON: the file with the engine's settings.
set -euo pipefail
DEVICES=${DEVICES:-/dev/disk/by-id}
FSTAB=${FSTAB:-/etc/fstab}
MNT=${MNT:-/mnt}
DAEMON_JSON=${DAEMON_JSON:-/etc/docker/daemon.json}
PATIENCE=${PATIENCE:-60}
OPTIONS=noatime,nofail,x-systemd.before=docker.service,x-systemd.required-by=docker.service

main() {
  local pair folder device type options
  for pair in "$@"; do
    folder=$MNT/${pair%%=*} device=$DEVICES/scsi-0DO_Volume_${pair#*=} options=$OPTIONS
    until type=$(blkid --probe --output value --match-tag TYPE "$device") && [[ $type ]]; do
      wait_or_fail "the volume ${pair#*=} is not attached, or has no file system on the whole device. Nothing was written to it"
    done
    # DigitalOcean's images mount a new volume for a moment, to look into it.
    until [[ ! $(mount_points "$device") =~ /\.do-first-mount ]]; do
      wait_or_fail "$device stays mounted at $(mount_points "$device")"
    done
    # A copy from a snapshot has the UUID of its original, which XFS refuses.
    [[ $type != xfs ]] || options+=,nouuid
    [[ $type != ext4 || $(mount_points "$device") ]] || grow "$device"
    mkdir -p "$folder"
    grep -q " $folder " "$FSTAB" || echo "$device $folder $type $options 0 2" >>"$FSTAB"
  done
  systemctl daemon-reload
  for folder in "${@%%=*}"; do
    mountpoint -q "$MNT/$folder" || mount "$MNT/$folder"
  done
  [[ -z ${DOCKER_VOLUMES:-} ]] || hold_docker_volumes "$MNT/$DOCKER_VOLUMES"
}

# hold_docker_volumes FOLDER: mounts a folder below it in the place of the engine's volumes.
hold_docker_volumes() {
  local root has_engine=''
  root=$({ cat "${DAEMON:-}" "$DAEMON_JSON" 2>/dev/null || true; } | sed -n 's/.*"data-root": *"\([^"]*\)".*/\1/p' | sed -n 1p)
  local -r source=$1/docker-volumes target=${root:-/var/lib/docker}/volumes
  ! mountpoint -q "$target" || return 0
  # The engine of an image that has one may run already. It starts again, as the user's `cloudInit` may need it.
  ! systemctl is-enabled --quiet docker.service 2>/dev/null || has_engine=yes
  [[ ! $has_engine ]] || systemctl stop 'docker.s*'
  mkdir -p "$source" "$target"
  grep -q " $target " "$FSTAB" || echo "$source $target none bind,x-systemd.requires-mounts-for=$1,${OPTIONS#*,} 0 0" >>"$FSTAB"
  systemctl daemon-reload
  mount "$target"
  [[ ! $has_engine ]] || systemctl start docker.service
}

wait_or_fail() {
  ((SECONDS < PATIENCE)) && sleep 1 && return
  echo "$*" >&2
  exit 1
}

mount_points() { findmnt --noheadings --output TARGET --source "$(readlink -f "$1")" || true; }

# grow DEVICE: grows the file system to its volume's size, after the check that resize2fs requires.
grow() {
  local size
  size=$(dumpe2fs -h "$1" 2>/dev/null | awk -F: '/^Block count:/ { n = $2 } /^Block size:/ { printf "%.0f", n * $2 }')
  # Volumes grow by whole GiB; a smaller difference is the file system's rounding.
  (($(blockdev --getsize64 "$1") - size >= 2 ** 29)) || return 0
  # 1: errors were corrected.
  e2fsck -f -p "$1" || (($? == 1))
  resize2fs "$1"
}

main "$@"
