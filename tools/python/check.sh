#!/usr/bin/env bash
# Checks the Python files for `npm run check`. With --format, it formats them.
set -euo pipefail
cd "$(dirname "$0")/../.."
source tools/python/tools.sh check
export RUFF_CACHE_DIR=$TOOLS/ruff MYPY_CACHE_DIR=$TOOLS/mypy MYPYPATH=nodes-program/src
CONFIG=nodes-program/pyproject.toml

files() { git ls-files --cached --others --exclude-standard "$@"; }
checked() { files "$@" | { grep --invert-match --line-regexp --fixed-strings --file $HERE/unchecked.txt || true; }; }

if [[ ${1-} == --format ]]; then
  checked '*.py' | xargs -r ruff check --quiet --config $CONFIG --select I --fix
  checked '*.py' | xargs -r ruff format --quiet --config $CONFIG
  exit
fi
files 'nodes-program/src/*.py' | xargs pyflakes
PYTHONPATH=nodes-program/src lint-imports --no-cache $CONFIG
# import-linter sees only packages, so this checks the scripts that are not in a package.
if files ':(glob)nodes-program/src/*.py' ':!*/deploy-stack.py' ':!*/preview-stack.py' |
  xargs grep --line-number --extended-regexp '^\s*(from|import) deploy\b'; then
  echo "Only the scripts of a stack may import the package deploy." >&2
  exit 1
fi
checked '*.py' | xargs -r ruff check --quiet --config $CONFIG
checked '*.py' | xargs -r ruff format --quiet --config $CONFIG --diff
checked 'nodes-program/src/*.py' | xargs -r mypy --config-file $CONFIG --no-error-summary
