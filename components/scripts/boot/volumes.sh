#!/usr/bin/env bash
# Mounts the block storage volumes that a new droplet came with, now and at each boot, before the Docker engine starts.
# The engine does not start without them: tasks would write to the droplet's own disk.
# In: FOLDER=VOLUME for each: the volume with that name at DigitalOcean is mounted at /mnt/FOLDER.
set -euo pipefail
DEVICES=${DEVICES:-/dev/disk/by-id}
FSTAB=${FSTAB:-/etc/fstab}
MNT=${MNT:-/mnt}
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
  size=$(dumpe2fs -h "$1" 2>/dev/null | awk -F: '/^Block count:/ { n = $2 } /^Block size:/ { printf "%d", n * $2 }')
  # Volumes grow by whole GiB; a smaller difference is the file system's rounding.
  (($(blockdev --getsize64 "$1") - size >= 2 ** 29)) || return 0
  # 1: errors were corrected.
  e2fsck -f -p "$1" || (($? == 1))
  resize2fs "$1"
}

main "$@"
