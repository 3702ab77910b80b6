#!/bin/sh
# Builds a signed package repository with the layout of Docker's, https://download.docker.com. It contains the Docker
# engines of several Debian releases, repackaged so that each engine can be installed on every release that droplets run.
#
#   build.sh <output directory>
#
# Environment:
#   LAB_MIRROR      Debian mirror to use; empty means mmdebstrap's default
#   LAB_APT_OPTIONS apt options, one per line (the host's proxy settings)
#   LAB_ENGINE_DIR  directory with binaries that replace those of the newest engine; may be empty
set -eu

output=$1
here=$(cd -- "$(dirname -- "$0")" && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/lab-packages.XXXXXX")
trap 'rm -rf "$work"' EXIT

# Unpacks a Debian release's Docker packages and their dependencies into a directory, without installing them.
extract() {
  include=docker.io
  # bookworm's docker.io still contains the client.
  [ "$1" = bookworm ] || include=$include,docker-cli
  set -- --variant=extract --format=dir --mode=root "--include=$include" \
    --keyring=/usr/share/keyrings/debian-archive-keyring.gpg \
    '--aptopt=Acquire::Languages "none"' '--aptopt=Acquire::Retries "3"' "$@"
  # The mirror's copy of an unreleased Debian version may be past its Valid-Until date, so skip that check.
  set -- '--aptopt=Acquire::Check-Valid-Until "false"' "$@"
  while IFS= read -r option; do
    [ -z "$option" ] || set -- "--aptopt=$option" "$@"
  done <<OPTIONS
${LAB_APT_OPTIONS:-}
OPTIONS
  [ -z "${LAB_MIRROR:-}" ] || set -- "$@" "$LAB_MIRROR"
  mmdebstrap --quiet "$@"
}

for from in bookworm trixie forky; do
  echo "I: fetching the engine of $from..." >&2
  extract "$from" "$work/$from"
done
if [ -n "${LAB_ENGINE_DIR:-}" ]; then
  # The dynamic loader is found through these links, which only an installed system has.
  for link in lib lib64; do [ -e "$work/forky/$link" ] || ln -s "usr/$link" "$work/forky/$link"; done
  "$here/../image/own-engine.sh" "$work/forky" "$LAB_ENGINE_DIR"
fi
for from in bookworm trixie forky; do
  for to in bookworm trixie; do
    echo "I: packing the engine of $from for $to..." >&2
    "$here/repackage.sh" "$work/$from" "$work/$to" "$to" "$output/linux/debian/dists/$to/pool/stable"
  done
done
echo "I: signing the repository..." >&2
"$here/sign.sh" "$output/linux/debian" "$work/gpg"
# apt recognizes an ASCII-armored key only by the extension .asc, and Docker's layout names the key file "gpg".
cp "$output/linux/debian/gpg" "$output/key.asc"
