# shellcheck shell=bash
# Installs and removes a node's part of the image store: see images/__init__.py.
. shared/packages.sh
. shared/units.sh

STORE=digitalocean-swarm-store
# applications/stack/build/store.ts and images/store.py have these two paths too.
STORE_SCRIPTS=/usr/local/lib/$STORE
STORE_FOLDER=/var/lib/digitalocean-swarm-images
STORE_UNITS=("$STORE"-{engine,members}.{socket,service} "$STORE-sync.path")

# install_store ROLE ADDRESS PORT: installs and starts the image store's systemd units, unless they are up to date.
install_store() {
  local -r version="${PWD##*/} $*"
  [[ ! -e $STORE_SCRIPTS/version || $(<"$STORE_SCRIPTS/version") != "$version" ]] || return 0
  require_python "the image store"
  require_package nft "keeps containers from the image store" nftables
  id "$STORE" &>/dev/null || useradd --system --user-group --no-create-home --shell /usr/sbin/nologin "$STORE"
  local files file
  files=$(python3 -ES -m nodes.code images.serve images.receive)
  for file in $files; do install -D --mode 644 "$file" "$STORE_SCRIPTS/$file"; done
  write_store_guard "$3"

  local sockets=("$STORE-engine.socket")
  # The server needs the group `docker` to read the managers' addresses from the engine.
  write_store_socket engine "127.0.0.1:$3" SupplementaryGroups=docker
  if [[ $1 == manager ]]; then
    install --directory --mode 755 "$STORE_FOLDER"
    install --directory --mode 2750 --group "$STORE" "$STORE_FOLDER"/{blobs,names,partial}
    install --mode 600 --owner "$STORE" /dev/null "$STORE_FOLDER/wake"
    write_store_socket members "$2:$3"
    sockets+=("$STORE-members.socket")
    printf '%s\n' '[Path]' "PathChanged=$STORE_FOLDER/wake" >"$UNITS/$STORE-sync.path"
    enable_unit "$STORE-sync.path" paths
    # The clean-up must also run on a full disk, where systemd cannot create a private /tmp.
    start_timer store-sync sync-images.py minutely '{}' $'PrivateTmp=no\n[Unit]\nStartLimitIntervalSec=0'
  fi
  systemctl daemon-reload
  systemctl stop "${sockets[@]}" "${sockets[@]/%.socket/.service}"
  systemctl start "${sockets[@]}" ||
    fail "the image store needs the port $3/tcp of this node: stop the program that listens on that port ('ss -ltnp' shows it), or see 'journalctl --unit $STORE-*'"
  [[ $1 != manager ]] || systemctl restart "$STORE-sync.path"
  echo "$version" >"$STORE_SCRIPTS/version"
}

# write_store_guard PORT: writes the firewall rules that block containers from the image store's port. The rules of
# boot/guard.sh do not include that port.
write_store_guard() {
  local hook
  local -r private='ip daddr { 10.0.0.0/8, 127.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16 }'
  {
    printf '%s\n' "table inet $STORE" "delete table inet $STORE"
    for hook in input forward; do
      echo "table inet $STORE { chain $hook { type filter hook $hook priority mangle; meta iifkind \"bridge\" $private ct direction original tcp dport $1 drop; }; }"
    done
  } >"$STORE_SCRIPTS/guard.nft"
}

# write_store_socket CLIENT ADDRESS:PORT [LINE]: writes a socket unit and its service for CLIENT (engine or members). LINE
# is an extra line for the service unit. The socket listens only after the firewall rules are loaded.
write_store_socket() {
  printf '%s\n' '[Unit]' After=nftables.service '[Socket]' "ListenStream=$2" FreeBind=yes \
    "ExecStartPre=nft -f $STORE_SCRIPTS/guard.nft" >"$UNITS/$STORE-$1.socket"
  printf '%s\n' '[Service]' "User=$STORE" NoNewPrivileges=yes "WorkingDirectory=$STORE_SCRIPTS" \
    "ExecStart=python3 -BES -m images.serve $1" "${3-}" >"$UNITS/$STORE-$1.service"
  enable_unit "$STORE-$1.socket" sockets
}

remove_store() {
  local unit
  for unit in "${STORE_UNITS[@]}"; do
    [[ ! -e $UNITS/$unit ]] || systemctl stop "$unit"
    rm -f "$UNITS/$unit" "$UNITS"/{sockets,paths}.target.wants/"$unit"
  done
  stop_timer store-sync
  systemctl daemon-reload
  [[ ! -e $STORE_SCRIPTS ]] || nft "table inet $STORE; delete table inet $STORE"
  rm -rf "$STORE_SCRIPTS" "$STORE_FOLDER"
}
