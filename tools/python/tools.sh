# shellcheck shell=bash
# Installs the Python tools below node_modules, and puts them on PATH. Source it in the repository's root.
HERE=tools/python
TOOLS=$PWD/node_modules/.cache/python-tools

if ! cmp -s $HERE/requirements.txt "$TOOLS/requirements.txt"; then
  python3 -m venv --clear "$TOOLS"
  "$TOOLS/bin/pip" install --quiet --disable-pip-version-check --requirement $HERE/requirements.txt
  cp $HERE/requirements.txt "$TOOLS"
fi
PATH=$TOOLS/bin:$PATH
