#!/usr/bin/env bash
# Checks the Python files for `npm run check`. With --format, it formats them.
set -euo pipefail
cd "$(dirname "$0")/../.."
source tools/python/tools.sh check
export RUFF_CACHE_DIR=$TOOLS/ruff MYPY_CACHE_DIR=$TOOLS/mypy MYPYPATH=components/scripts

files() { git ls-files --cached --others --exclude-standard "$@"; }
checked() { files "$@" | { grep --invert-match --line-regexp --fixed-strings --file $HERE/unchecked.txt || true; }; }

if [[ ${1-} == --format ]]; then
  checked '*.py' | xargs -r ruff check --quiet --config $HERE/ruff.toml --select I --fix
  checked '*.py' | xargs -r ruff format --quiet --config $HERE/ruff.toml
  exit
fi
files 'components/*.py' | xargs pyflakes
PYTHONPATH=components/scripts lint-imports --config $HERE/layers.ini --no-cache
checked '*.py' | xargs -r ruff check --quiet --config $HERE/ruff.toml
checked '*.py' | xargs -r ruff format --quiet --config $HERE/ruff.toml --diff
checked 'components/*.py' |
  xargs -r mypy --strict --python-version 3.9 --explicit-package-bases --follow-imports silent --no-error-summary
