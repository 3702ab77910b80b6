#!/bin/sh
# Replaces the image's Docker binaries with those in a directory. build.sh runs this as an mmdebstrap hook, with the root
# file system as $1 and the directory as $2. Binaries that the image does not have yet are installed in /usr/bin.
set -eu

root=$1
for program in "$2"/*; do
  if [ ! -f "$program" ] || [ ! -x "$program" ]; then continue; fi
  name=$(basename "$program")
  place=/usr/bin/$name
  for directory in /usr/bin /usr/sbin; do
    [ ! -e "$root$directory/$name" ] || place=$directory/$name
  done
  # The old file may be a link to another program.
  rm -f "$root$place"
  install -m 0755 "$program" "$root$place"
done
# Docker 29 stores images in containerd's directory. Overlay mounts cannot be stacked on the droplet's own overlay, so
# bind-mount that directory from the /var/lib/docker volume.
mkdir -p "$root/etc/systemd/system/containerd.service.d"
cat >"$root/etc/systemd/system/containerd.service.d/lab.conf" <<'UNIT'
[Service]
ExecStartPre=mkdir -p /var/lib/docker/lab-containerd /var/lib/containerd
ExecStartPre=sh -c 'mountpoint -q /var/lib/containerd || mount --bind /var/lib/docker/lab-containerd /var/lib/containerd'
UNIT
# Run each binary once, so that an incompatible one fails the build instead of a droplet's boot.
for program in dockerd docker containerd runc; do
  chroot "$root" "$program" --version
done
