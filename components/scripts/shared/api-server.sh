# shellcheck shell=bash
# For docker-api.sh, and for join.sh before a host is a manager: serves the engine's API over TLS on port 2376, beside the
# addresses of the engine's unit. The engine reads this setting when it starts.
. shared/engine-unit.sh

# In: CA, CERTIFICATE, KEY (secret); UNLOCK_KEY (secret) of a manager that may be locked.
DAEMON_JSON=${DAEMON_JSON:-/etc/docker/daemon.json}

serve() {
  ! has_hosts ||
    fail "$DAEMON_JSON has \"hosts\", which cannot stand beside the addresses of docker.service: take it out, then run 'pulumi up' again"
  umask 077
  mkdir -p "$API_DIR"
  put "$API_DIR/served" "not yet"
  put "$API_DIR/ca.pem" "$CA"
  put "$API_DIR/cert.pem" "$CERTIFICATE"
  put "$API_DIR/key.pem" "$KEY"
  umask 022
  write_drop_in
  if ! restart_engine; then
    local reason
    reason=$(journalctl -u docker --no-pager -n 5 -o cat | tr '\n' ' ')
    take_back
    fail "the engine did not start with its API on $API_PORT, and runs again without: $reason"
  fi
  back_in_swarm "${UNLOCK_KEY-}"
  answers "127.0.0.1:$API_PORT" || fail "nothing answers on port $API_PORT; see 'journalctl -u docker'"
  note_served "$CA" "$CERTIFICATE" "$KEY"
  say "serves the Docker API on $API_PORT"
}

has_hosts() {
  [[ -e $DAEMON_JSON ]] && python3 -I -S -c 'import json, sys; sys.exit("hosts" not in json.load(open(sys.argv[1])))' "$DAEMON_JSON"
}

is_served() {
  [[ -e $API_DIR/served ]] || ! was_served_before || note_served "$CA" "$CERTIFICATE" "$KEY"
  [[ -e $API_DIR/served && $(<"$API_DIR/served") == "$(served_with "$CA" "$CERTIFICATE" "$KEY")" ]] && answers "127.0.0.1:$API_PORT"
}

# Scripts of commit 6a7ebbe did not write `served`. Their engine serves the API if it was started after these files were written.
was_served_before() {
  local file since
  has_text "$API_DIR/ca.pem" "$CA" && has_text "$API_DIR/cert.pem" "$CERTIFICATE" && has_text "$API_DIR/key.pem" "$KEY" || return
  since=$(date --date "$(systemctl show --property ActiveEnterTimestamp --value docker.service)" +%s) || return
  for file in "$DROP_IN" "$API_DIR"/*.pem; do
    [[ -e $file ]] && ((since >= $(stat --format %Y "$file"))) || return
  done
}
# has_text FILE TEXT: succeeds if the file has this text. Line ends at the end make no difference.
has_text() { [[ -e $1 && $(<"$1") == "$(printf '%s' "$2")" ]]; }

# Deletes the keys last: until the engine has restarted, it may be using them.
take_back() {
  rm -f "$DROP_IN"
  rmdir "$(dirname "$DROP_IN")" 2>/dev/null || true
  restart_engine || fail "the engine did not start again; see 'journalctl -u docker'"
  rm -rf "$API_DIR"
  back_in_swarm "${UNLOCK_KEY-}"
}
