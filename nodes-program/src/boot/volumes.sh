#!/usr/bin/env bash
# Mounts a new droplet's block volumes, and adds them to fstab so that every boot mounts them before Docker starts.
# Docker does not start without them, because tasks would then write to the droplet's own disk.
# Arguments: FOLDER=VOLUME for each volume. The DigitalOcean volume named VOLUME is mounted at /mnt/FOLDER.
# In: DOCKER_VOLUMES: the FOLDER that stores Docker's volumes; empty for none. DAEMON: the file with the wanted daemon.json.
set -euo pipefail
DEVICES=${DEVICES:-/dev/disk/by-id}
FSTAB=${FSTAB:-/etc/fstab}
MNT=${MNT:-/mnt}
DAEMON_JSON=${DAEMON_JSON:-/etc/docker/daemon.json}
GROWFS=${GROWFS:-/lib/systemd/systemd-growfs}
PATIENCE=${PATIENCE:-60}
OPTIONS=noatime,nofail,x-systemd.before=docker.service,x-systemd.required-by=docker.service

main() {
  local pair folder device type options to_grow=()
  for pair in "$@"; do
    folder=$MNT/${pair%%=*} device=$DEVICES/scsi-0DO_Volume_${pair#*=} options=$OPTIONS
    until type=$(blkid --probe --output value --match-tag TYPE "$device") && [[ $type ]]; do
      wait_or_fail "the volume ${pair#*=} is not attached, or has no file system on the whole device. Nothing was written to it"
    done
    # DigitalOcean's images briefly mount a new volume to inspect it. Wait until it is unmounted again.
    until [[ ! $(mount_points "$device") =~ /\.do-first-mount ]]; do
      wait_or_fail "$device stays mounted at $(mount_points "$device")"
    done
    # A volume restored from a snapshot has the same UUID as the original, and XFS refuses to mount a duplicate UUID.
    [[ $type != xfs ]] || options+=,nouuid
    if [[ $type == ext4 && ! $(mount_points "$device") ]]; then grow "$device"; else to_grow+=("$folder"); fi
    mkdir -p "$folder"
    grep -q " $folder " "$FSTAB" || echo "$device $folder $type $options 0 2" >>"$FSTAB"
  done
  systemctl daemon-reload
  for folder in "${@%%=*}"; do
    mountpoint -q "$MNT/$folder" || mount "$MNT/$folder"
  done
  # XFS grows only while it is mounted, and systemd-growfs needs no xfsprogs. The node also works with the former size.
  for folder in "${to_grow[@]}"; do
    "$GROWFS" "$folder" || echo "the file system at $folder keeps its size" >&2
  done
  [[ -z ${DOCKER_VOLUMES:-} ]] || hold_docker_volumes "$MNT/$DOCKER_VOLUMES"
}

# hold_docker_volumes FOLDER: bind-mounts FOLDER/docker-volumes over the directory where Docker stores its volumes.
hold_docker_volumes() {
  local root has_engine=''
  root=$({ cat "${DAEMON:-}" "$DAEMON_JSON" 2>/dev/null || true; } | sed -n 's/.*"data-root": *"\([^"]*\)".*/\1/p' | sed -n 1p)
  local -r source=$1/docker-volumes target=${root:-/var/lib/docker}/volumes
  ! mountpoint -q "$target" || return 0
  # A preinstalled engine may already be running. Stop it for the mount, and start it again for the user's `cloudInit`.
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

# grow DEVICE: grows an unmounted ext4 file system to its volume's size, after the check that resize2fs requires.
grow() {
  local size
  size=$(dumpe2fs -h "$1" 2>/dev/null | awk -F: '/^Block count:/ { n = $2 } /^Block size:/ { printf "%.0f", n * $2 }')
  # Volumes grow by whole GiB; a smaller difference is the file system's rounding.
  (($(blockdev --getsize64 "$1") - size >= 2 ** 29)) || return 0
  # Exit status 1 means that e2fsck has corrected errors.
  e2fsck -f -p "$1" || (($? == 1))
  resize2fs "$1"
}

main "$@"
