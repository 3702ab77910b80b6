#!/bin/sh
# Runs the version of PostgreSQL that PG_MAJOR names. It upgrades the files of an older version in place, as the images of
# pgautoupgrade and MySQL do.
set -eu
export PGDATA="${PGDATA:-/var/lib/postgresql/data}" PATH="/usr/lib/postgresql/$PG_MAJOR/bin:$PATH"

if [ "$(id -u)" = 0 ]; then
  mkdir -p "$PGDATA" /run/postgresql
  chown postgres "$PGDATA" /run/postgresql
  chmod 700 "$PGDATA"
  exec setpriv --reuid=postgres --regid=postgres --clear-groups "$0" "$@"
fi

create() {
  initdb --no-sync --username=postgres --auth=trust --encoding=UTF8 --locale=C "$1"
}

[ -s "$PGDATA/PG_VERSION" ] || create "$PGDATA"
found=$(cat "$PGDATA/PG_VERSION")
if [ "$found" -lt "$PG_MAJOR" ]; then
  cd /run/postgresql
  create upgraded
  pg_upgrade --no-sync --old-bindir="/usr/lib/postgresql/$found/bin" --old-datadir="$PGDATA" --new-datadir=upgraded
  rm -rf "${PGDATA:?}"/*
  mv upgraded/* "$PGDATA"
fi
exec "$@"
