# shellcheck shell=bash
# Changes after how many days a running node removes old images. A new node gets that from join.sh.
# In: IMAGE_DAYS (0 keeps all images).
. shared/lib.sh
. shared/units.sh

main() { schedule_cleanup "$IMAGE_DAYS"; }

run_step "$@"
