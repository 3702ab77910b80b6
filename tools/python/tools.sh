# shellcheck shell=bash
# Installs a set of Python tools below node_modules, and puts them on PATH. Source it in the repository's root, with `test` or `check`.
HERE=tools/python
TOOLS=$PWD/node_modules/.cache/python-$1
REQUIREMENTS=$HERE/requirements-$1.txt
WANTED=$(python3 -V && cat "$REQUIREMENTS")

if [[ ! -e $TOOLS/installed || $(<"$TOOLS/installed") != "$WANTED" ]]; then
  python3 -m venv --clear "$TOOLS"
  "$TOOLS/bin/pip" install --quiet --disable-pip-version-check --no-compile --requirement "$REQUIREMENTS"
  echo "$WANTED" >"$TOOLS/installed"
fi
PATH=$TOOLS/bin:$PATH
