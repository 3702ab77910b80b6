# shellcheck shell=bash
# Sets up or removes the tunnel for encrypted overlay networks on a running node. On a new node, join.sh sets it up first.
# In: TUNNEL_ADDRESS (the node's data path address; empty removes the tunnel), DATA_PATH_PORT.
. shared/lib.sh
. shared/tunnel.sh

main() {
  if [[ $TUNNEL_ADDRESS ]]; then
    install_tunnel "$TUNNEL_ADDRESS" "$DATA_PATH_PORT"
  else
    remove_tunnel
    say "has no tunnel for encrypted overlay networks"
  fi
}

run_step "$@"
