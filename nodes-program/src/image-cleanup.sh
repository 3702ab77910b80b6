# shellcheck shell=bash
# Sets the number of days after which a running node removes unused images. On a new node, join.sh sets that number.
# In: IMAGE_DAYS (0 keeps all images).
. shared/lib.sh
. shared/units.sh

main() { schedule_cleanup "$IMAGE_DAYS"; }

run_step "$@"
