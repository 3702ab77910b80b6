#!/usr/bin/env bash
# `npm run test:version`: the previews of the stored states, then the scenarios of a version. The arguments are those of `npm run e2e`.
set -uo pipefail
cd "$(dirname "$0")/.." || exit

# With these variables, a preview that is skipped fails the run.
CI=true EXPECTED_SKIPS='' npm run test:slow -- tests/upgrade
previews=$?
npm run e2e -- --version-run "$@"
scenarios=$?

((previews == 0)) || echo "The previews of the stored states have failed. To repeat them: npm run test:slow -- tests/upgrade" >&2
exit $((previews || scenarios))
