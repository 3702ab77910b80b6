#!/bin/sh
# Run on this machine, with the image's root as $1.
set -eu
root=$1
echo 'root:x:0:0:root:/root:/bin/sh' >"$root/etc/passwd"
echo 'postgres:x:999:999::/var/lib/postgresql:/bin/sh' >>"$root/etc/passwd"
printf 'root:x:0:\npostgres:x:999:\n' >"$root/etc/group"
mkdir "$root/docker-entrypoint-initdb.d"
for program in "$root"/usr/lib/postgresql/17/bin/*; do
  ln -sf "../lib/postgresql/17/bin/${program##*/}" "$root/usr/bin/"
done
# Compiling of queries, which is half of the image.
rm -rf "$root"/usr/lib/*/libLLVM* "$root"/usr/lib/llvm* "$root"/usr/lib/postgresql/17/lib/llvmjit* \
  "$root"/usr/lib/postgresql/17/lib/bitcode "$root"/usr/share/doc "$root"/usr/share/locale "$root/customize.sh"
