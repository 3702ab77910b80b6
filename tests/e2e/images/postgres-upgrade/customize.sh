#!/bin/sh
# Run on this machine, with the image's root as $1.
set -eu
root=$1
echo 'postgres:x:999:999::/var/lib/postgresql:/bin/sh' >>"$root/etc/passwd"
printf 'root:x:0:\npostgres:x:999:\n' >"$root/etc/group"
for program in psql pg_isready; do
  ln -sf "../lib/postgresql/17/bin/$program" "$root/usr/bin/"
done
# Compiling of queries, which is half of the image.
rm -rf "$root"/usr/lib/*/libLLVM* "$root"/usr/lib/*/libz3* "$root"/usr/lib/llvm* "$root"/usr/lib/postgresql/*/lib/llvmjit* \
  "$root"/usr/lib/postgresql/*/lib/bitcode "$root"/usr/share/doc "$root"/usr/share/locale "$root/customize.sh"
