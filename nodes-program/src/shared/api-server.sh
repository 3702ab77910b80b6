# shellcheck shell=bash
# Makes the engine serve the Docker API over TLS on port 2376, in addition to the addresses in docker.service. This needs a
# restart of the engine. Used by docker-api.sh, and by join.sh before a host becomes a manager.
# The address is in a systemd drop-in, because `hosts` in daemon.json conflicts with the unit's `-H fd://`.
. shared/engine-unit.sh

# In: CA, CERTIFICATE, KEY (secret); UNLOCK_KEY (secret) of a manager that may be locked.

# Turns on the Docker API over TLS, and restarts the engine. Turns the API off again if the engine does not start.
serve() {
  ! has_hosts ||
    fail "$DAEMON_JSON has \"hosts\", which conflicts with the addresses of docker.service: remove that key, then run 'pulumi up' again"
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
    stop_serving
    fail "the engine did not start with its API on $API_PORT, and was restarted without the API: ${reason% }. Check that port $API_PORT is free on this host, then run 'pulumi up' again"
  fi
  back_in_swarm "${UNLOCK_KEY-}"
  answers "127.0.0.1:$API_PORT" || fail "nothing answers on port $API_PORT; see 'journalctl -u docker'"
  record_served "$CA" "$CERTIFICATE" "$KEY"
  say "serves the Docker API on $API_PORT"
}

has_hosts() {
  [[ -e $DAEMON_JSON ]] && python3 -I -S -c 'import json, sys; sys.exit("hosts" not in json.load(open(sys.argv[1])))' "$DAEMON_JSON"
}

# Succeeds if the engine serves the Docker API with the desired certificates.
is_served() {
  [[ -e $API_DIR/served ]] || ! was_served_before || record_served "$CA" "$CERTIFICATE" "$KEY"
  [[ -e $API_DIR/served && $(<"$API_DIR/served") == "$(served_with "$CA" "$CERTIFICATE" "$KEY")" ]] && answers "127.0.0.1:$API_PORT"
}

# Succeeds if the engine already serves the API although the marker file `served` is missing, which can happen after this
# package was upgraded. The engine serves the API if it was started after the certificates and the drop-in were written.
was_served_before() {
  local file since
  has_text "$API_DIR/ca.pem" "$CA" && has_text "$API_DIR/cert.pem" "$CERTIFICATE" && has_text "$API_DIR/key.pem" "$KEY" || return
  since=$(date --date "$(systemctl show --property ActiveEnterTimestamp --value docker.service)" +%s) || return
  for file in "$DROP_IN" "$API_DIR"/*.pem; do
    [[ -e $file ]] && ((since >= $(stat --format %Y "$file"))) || return
  done
}
# has_text FILE TEXT: succeeds if the file's content equals TEXT, ignoring trailing newlines.
has_text() { [[ -e $1 && $(<"$1") == "$(printf '%s' "$2")" ]]; }

# Turns off the Docker API over TLS. Deletes the TLS keys last, because the engine may use them until it has restarted.
stop_serving() {
  rm -f "$DROP_IN"
  rmdir "$(dirname "$DROP_IN")" 2>/dev/null || true
  restart_engine || fail "the engine did not start again; see 'journalctl -u docker'"
  rm -rf "$API_DIR"
  back_in_swarm "${UNLOCK_KEY-}"
}
