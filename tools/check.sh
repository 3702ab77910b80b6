#!/usr/bin/env bash
# `npm run check`. The linter takes about as long as all other checks together, so it runs beside them.
set -uo pipefail
cd "$(dirname "$0")/.." || exit

eslint --max-warnings 0 . &
linter=$!

status=0
tsc --noEmit || status=1
prettier --check . || status=1
tools/python/check.sh || status=1
git ls-files -z '*.sh' bin | xargs -0 shellcheck --severity=style || status=1
wait $linter || status=1
exit $status
