#!/bin/sh
# Repackages a Debian release's Docker engine as docker-ce, docker-ce-cli and containerd.io, with the names, versions,
# dependencies and systemd units of Docker's official packages.
#
#   repackage.sh <unpacked source release> <unpacked target release> <target codename> <pool>
set -eu

from=$1
target=$2
codename=$3
here=$(cd -- "$(dirname -- "$0")" && pwd)
arch=$(dpkg --print-architecture)
pool=$4/$arch
work=$(mktemp -d "${TMPDIR:-/tmp}/lab-repackage.XXXXXX")
trap 'rm -rf "$work"' EXIT
mkdir -p "$pool"

case $codename in
  bookworm) number=12 ;;
  trixie) number=13 ;;
  *) echo "E: droplets do not support the release $codename" >&2 && exit 1 ;;
esac

# Runs a program from the unpacked release with that release's dynamic loader, as it may need a newer libc than this machine
# has.
run() {
  program=$1
  shift
  "$(find "$from" -name 'ld-linux*.so.*' | head -n 1)" \
    --library-path "$(echo "$from"/usr/lib/*-linux-gnu*):$(echo "$from"/lib/*-linux-gnu*)" "$program" "$@"
}

where() { find "$from/usr/bin" "$from/usr/sbin" -name "$1" -type f | head -n 1; }

# Prints the newest glibc symbol version that a file mentions.
libc_of() { grep -aoE 'GLIBC_2\.[0-9]+' "$1" | sort -Vu | tail -n 1; }

# install_program PACKAGE NAME [SOURCE NAME]: installs a program in /usr/bin, where Docker's packages have it. A program
# that needs a newer libc than the target release has is bundled with its libraries, in a private directory.
install_program() {
  source=$(where "${3:-$2}")
  [ -n "$source" ] || { echo "E: there is no ${3:-$2} in $from" >&2 && exit 1; }
  program=$work/$1/usr/bin/$2
  install -D -m 0755 "$source" "$program"
  needs=$(libc_of "$program" || true)
  [ -n "$needs" ] || return 0
  has=$(libc_of "$(find "$target" -name libc.so.6 | head -n 1)")
  [ "$(printf '%s\n%s\n' "$needs" "$has" | sort -V | tail -n 1)" != "$has" ] || return 0
  private=/usr/libexec/$1/lib
  mkdir -p "$work/$1$private"
  bring "$program" "$work/$1$private"
  loader=$(basename "$(patchelf --print-interpreter "$program")")
  cp -L "$(find "$from" -name "$loader" | head -n 1)" "$work/$1$private/"
  patchelf --set-interpreter "$private/$loader" --set-rpath "$private" "$program"
}

# Copies the shared libraries that the file $1 needs into the directory $2, recursively.
bring() {
  for library in $(patchelf --print-needed "$1"); do
    [ ! -e "$2/$library" ] || continue
    cp -L "$(find "$from" -name "$library" | head -n 1)" "$2/"
    bring "$2/$library" "$2"
  done
}

# pack PACKAGE VERSION: builds the .deb file. The remaining fields of the control file are read from stdin.
pack() {
  mkdir -p "$work/$1/DEBIAN"
  {
    printf 'Package: %s\nVersion: %s\nArchitecture: %s\n' "$1" "$2" "$arch"
    printf 'Maintainer: the lab <lab@localhost>\nSection: admin\nPriority: optional\n'
    cat
  } >"$work/$1/DEBIAN/control"
  [ ! -d "$work/$1/etc" ] || (cd "$work/$1" && find etc -type f -printf '/%p\n' >DEBIAN/conffiles)
  # The file names of Docker's packages omit the version's epoch (such as "5:").
  dpkg-deb --root-owner-group -Zgzip -z1 --build "$work/$1" "$pool/$1_${2#*:}_$arch.deb" >&2
}

# units PACKAGE UNIT...: adds systemd units to a package, with maintainer scripts like those that debhelper generates.
units() {
  package=$1
  shift
  mkdir -p "$work/$package/usr/lib/systemd/system" "$work/$package/DEBIAN"
  for unit in "$@"; do cp "$here/units/$unit" "$work/$package/usr/lib/systemd/system/"; done
  for script in postinst prerm postrm; do
    sed "s/@UNITS@/$*/" "$here/units/$script" >"$work/$package/DEBIAN/$script"
    chmod 0755 "$work/$package/DEBIAN/$script"
  done
}

plain() { grep -oE '[0-9]+\.[0-9]+\.[0-9]+' | head -n 1; }
engine=$(run "$(where dockerd)" --version | plain)
containerd=$(run "$(where containerd)" --version | plain)
suffix=-1~debian.$number~$codename
# Docker's packages used a different version format before 23.0.
case $engine in
  20.*) engine=5:$engine~3-0~debian-$codename ;;
  *) engine=5:$engine$suffix ;;
esac

for program in containerd containerd-shim-runc-v2 ctr runc; do install_program containerd.io "$program"; done
mkdir -p "$work/containerd.io/etc/containerd"
echo 'disabled_plugins = ["cri"]' >"$work/containerd.io/etc/containerd/config.toml"
units containerd.io containerd.service
# Only a custom engine has these: see own-engine.sh.
drop_ins=$from/etc/systemd/system/containerd.service.d
[ ! -d "$drop_ins" ] || cp -R "$drop_ins" "$work/containerd.io/usr/lib/systemd/system/"
pack containerd.io "$containerd$suffix" <<'CONTROL'
Provides: containerd, runc
Conflicts: containerd, runc
Replaces: containerd, runc
Depends: libc6 (>= 2.34), libseccomp2 (>= 2.5.0)
Description: An open and reliable container runtime
CONTROL

install_program docker-ce-cli docker
pack docker-ce-cli "$engine" <<'CONTROL'
Conflicts: docker, docker-cli, docker-engine, docker.io
Replaces: docker, docker-cli, docker-engine, docker.io
Breaks: docker-ce (<< 5:0)
Depends: libc6 (>= 2.34)
Description: Docker CLI: the open-source application container engine
CONTROL

install_program docker-ce dockerd
install_program docker-ce docker-proxy
install_program docker-ce docker-init tini-static
units docker-ce docker.service docker.socket
pack docker-ce "$engine" <<'CONTROL'
Conflicts: docker (<< 1.5~), docker-engine, docker.io
Replaces: docker-engine, docker.io
Depends: containerd.io (>= 1.6.4), docker-ce-cli, iptables, libseccomp2 (>= 2.3.0), libc6 (>= 2.34), libdevmapper1.02.1 (>= 2:1.02.97), libsystemd0
Recommends: apparmor, ca-certificates, git, procps, xz-utils
Description: Docker: the open-source application container engine
CONTROL
