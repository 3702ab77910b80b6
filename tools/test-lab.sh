#!/usr/bin/env bash
# `npm run test:lab`: the tests of the scripts and of the lab, then the core scenarios. The arguments are those of `npm run e2e`.
set -euo pipefail
cd "$(dirname "$0")/.."
PATH=$PATH:/usr/sbin:/sbin
log=$(mktemp)
# Repeat what Jest has left out, which has scrolled away by the end.
finish() {
  sed -n '/^Tests that were left out/,$p' "$log"
  rm "$log"
}
trap finish EXIT

npm run lab -- prepare
npm run test:scripts 2>&1 | tee "$log"
npm run e2e -- --core "$@"
