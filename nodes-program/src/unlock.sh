# shellcheck shell=bash
# Unlocks a manager whose engine was restarted, and waits until it is back among the managers.
# In: UNLOCK_KEY (secret), AFTER (why the engine was restarted, for messages), BOOT_SECONDS.
. shared/engine-unit.sh

main() {
  wait_until "$BOOT_SECONDS" "the engine to answer after $AFTER" engine_answers ||
    fail "the Docker engine does not answer; see 'journalctl -u docker' on the host"
  back_in_swarm "$UNLOCK_KEY"
}

run_step "$@"
