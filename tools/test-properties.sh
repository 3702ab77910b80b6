#!/usr/bin/env bash
# Runs the property tests of both languages, by default with a random seed and 1,000 examples each.
set -euo pipefail
cd "$(dirname "$0")/.."
export PROPERTY_SEED=${PROPERTY_SEED:-$((RANDOM * 32768 + RANDOM))} PROPERTY_EXAMPLES=${PROPERTY_EXAMPLES:-1000}
echo "To repeat this run: PROPERTY_SEED=$PROPERTY_SEED PROPERTY_EXAMPLES=$PROPERTY_EXAMPLES npm run test:properties"

status=0
tools/python/test.sh -m hypothesis || status=1
# shellcheck disable=SC2046 # Each file is one argument.
SUITE=all npm run --silent test:unit -- "$@" --runTestsByPath $(git grep -lE 'import \{ sampling \}' 'tests/*.test.ts') || status=1
exit $status
