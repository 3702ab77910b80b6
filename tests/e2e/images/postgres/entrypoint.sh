#!/bin/bash
# Starts as the official image does: https://github.com/docker-library/docs/blob/master/postgres/README.md
set -euo pipefail
shopt -s nullglob
[[ $1 != -* ]] || set -- postgres "$@"
[[ $1 == postgres ]] || exec "$@"

export PGDATA=${PGDATA:-/var/lib/postgresql/data} POSTGRES_USER=${POSTGRES_USER:-postgres}
export POSTGRES_DB=${POSTGRES_DB:-$POSTGRES_USER}

sql() {
  PGHOST='' psql --set ON_ERROR_STOP=1 --username "$POSTGRES_USER" --dbname "$POSTGRES_DB" "$@"
}

if ((UID == 0)); then
  mkdir -p "$PGDATA" /run/postgresql
  chown postgres "$PGDATA" /run/postgresql
  chmod 700 "$PGDATA"
  exec setpriv --reuid=postgres --regid=postgres --clear-groups "$0" "$@"
fi
if [[ -s $PGDATA/PG_VERSION ]]; then
  echo 'The data directory has a database. Skipping initialization'
  exec "$@"
fi

password=${POSTGRES_PASSWORD:-$(cat "${POSTGRES_PASSWORD_FILE:?set it, or POSTGRES_PASSWORD}")}
initdb --username="$POSTGRES_USER" --pwfile=<(printf '%s\n' "$password") --auth=trust --encoding=UTF8 --locale=C.UTF-8 \
  --set 'listen_addresses=*'
echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"

# The temporary server listens only on the socket, where a plain `pg_isready` finds it.
pg_ctl --options "-c listen_addresses=''" --timeout 600 start
[[ $POSTGRES_DB == postgres ]] || sql --dbname postgres --command "CREATE DATABASE \"$POSTGRES_DB\""
for file in /docker-entrypoint-initdb.d/*; do
  echo "running $file"
  # shellcheck source=/dev/null
  case $file in
    *.sql) sql --file "$file" ;;
    *.sh) if [[ -x $file ]]; then "$file"; else source "$file"; fi ;;
  esac
done
pg_ctl --timeout 600 stop
exec "$@"
