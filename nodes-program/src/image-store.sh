# shellcheck shell=bash
# Turns the image store on or off on a running node. On a new node, join.sh turns it on first.
# In: ROLE (manager or worker), ADDRESS (the node's private address), STORE_PORT (0 turns the store off).
. shared/lib.sh
. shared/host-image.sh
. shared/image-store.sh

main() {
  if ((STORE_PORT == 0)); then
    [[ $ROLE != manager || ! -e $STORE_FOLDER ]] || refuse_if_used
    remove_store
    say "the image store is now off"
    return
  fi
  install_store "$ROLE" "$ADDRESS" "$STORE_PORT"
  # LEGACY: a node that joined under an earlier version of this package lacks the host image.
  create_host_image
  # LEGACY: the timer may run an earlier version's script, which would keep the store's images forever.
  if [[ -e $TIMER_INPUTS/images.json ]] && ! grep -qF "$PWD/" "$UNITS/digitalocean-swarm-images.service"; then
    schedule_cleanup "$(tr -cd 0-9 <"$TIMER_INPUTS/images.json")"
  fi
}

# Fails if a service uses an image from the image store.
refuse_if_used() {
  local used
  used=$(python3 -ES -c 'from images.usage import images_in_use; print(*sorted(image.name for image in images_in_use()))')
  [[ ! $used ]] || fail "services still use the image store, for $used. The firewall has already closed the store's port, so set imageStore to true, and run 'pulumi up' now. Turn the store off once those services use a registry"
}

run_step "$@"
