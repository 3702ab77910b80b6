#!/bin/sh
# Builds a droplet's root file system from Debian packages, as a tar archive for `docker import`.
#
#   build.sh <release> <engine> <output.tar>
#
# <engine> is "none" for a stock droplet without Docker, "distribution" for the Debian release's own Docker package, or a
# version from the lab's package repository, such as 28.5.2. "haproxy" builds a load balancer instead.
#
# Environment:
#   LAB_MIRROR      Debian mirror to use; empty means mmdebstrap's default
#   LAB_APT_OPTIONS apt options, one per line (the host's proxy settings)
#   LAB_REPOSITORY  URL of the lab's package repository, if <engine> is a version
#   LAB_REPOSITORY_KEY  file with the repository's signing key
#   LAB_ENGINE_DIR  directory with binaries that replace the Docker engine's; may be empty
#
# The build uses no container registry, so the lab works on a network that reaches only a Debian mirror.
set -eu

release=$1
engine=$2
output=$3
here=$(cd -- "$(dirname -- "$0")" && pwd)

packages=systemd,systemd-sysv,dbus,cloud-init,openssh-server,iproute2,iputils-ping,nftables,netbase,procps
packages=$packages,kmod,busybox-static,e2fsprogs,sudo
case $engine in
  # Install fewer packages than DigitalOcean's images have, so that a setup script fails unless it installs what it needs.
  none) packages=$packages,apt,python3 ;;
  haproxy) packages=$packages,haproxy ;;
  distribution)
    packages=$packages,ca-certificates,curl,iptables,docker.io
    # bookworm's docker.io still contains the client; from trixie on it is a package of its own.
    [ "$release" = bookworm ] || packages=$packages,docker-cli
    ;;
  *)
    packages=$packages,ca-certificates,curl,iptables,docker-ce=$engine,docker-ce-cli=$engine,containerd.io
    ;;
esac

keyring=/usr/share/keyrings/debian-archive-keyring.gpg
[ -r "$keyring" ] || { echo "E: $keyring is missing: install debian-archive-keyring" >&2; exit 1; }

set -- --variant=minbase --format=tar --mode=root "--include=$packages" "--keyring=$keyring"
# Skip documentation and translations, which are half of the files and are not needed in a test droplet.
for path in doc man info locale lintian bash-completion zoneinfo/right; do
  set -- "$@" "--dpkgopt=path-exclude=/usr/share/$path/*"
done
set -- "$@" "--dpkgopt=force-unsafe-io" '--aptopt=Acquire::Languages "none"' '--aptopt=Acquire::Retries "3"'
while IFS= read -r option; do
  [ -z "$option" ] || set -- "$@" "--aptopt=$option"
done <<OPTIONS
${LAB_APT_OPTIONS:-}
OPTIONS
set -- "$@" "--customize-hook=cp -R '$here/files/.' \"\$1\""
if [ "$engine" = none ]; then set -- "$@" "--customize-hook=cp -R '$here/stock/.' \"\$1\""; fi
if [ -n "${LAB_ENGINE_DIR:-}" ]; then set -- "$@" "--customize-hook='$here/own-engine.sh' \"\$1\" '$LAB_ENGINE_DIR'"; fi
set -- "$@" "--customize-hook='$here/customize.sh' \"\$1\" $release"
set -- "$@" "$release" "$output"
[ -z "${LAB_MIRROR:-}" ] || set -- "$@" "$LAB_MIRROR"
if [ -n "${LAB_REPOSITORY:-}" ]; then
  # mmdebstrap drops its default mirror as soon as any source is given, so list the default explicitly.
  [ -n "${LAB_MIRROR:-}" ] || set -- "$@" http://deb.debian.org/debian
  # The lab's repository is local, so bypass any proxy. Only root can read its key file, so apt must download as root.
  host=${LAB_REPOSITORY#http://}
  set -- "--aptopt=Acquire::http::Proxy::${host%%[:/]*} \"DIRECT\"" "$@" \
    '--aptopt=APT::Sandbox::User "root"' \
    "deb [signed-by=$LAB_REPOSITORY_KEY] $LAB_REPOSITORY/linux/debian $release stable"
fi

exec mmdebstrap "$@"
