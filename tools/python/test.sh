#!/usr/bin/env bash
# Runs the tests in nodes-program/tests. The arguments are pytest's.
set -euo pipefail
cd "$(dirname "$0")/../.."
source tools/python/tools.sh test
export PYTHONPYCACHEPREFIX=$TOOLS/pycache HYPOTHESIS_STORAGE_DIRECTORY=$TOOLS/hypothesis
pytest --quiet nodes-program/tests ${PROPERTY_SEED:+--hypothesis-seed "$PROPERTY_SEED"} "$@"
