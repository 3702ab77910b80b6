"""Saves the data files that a stack's containers have outside volumes, before remove-stack.sh
removes the stack. That script may be of another version, so the arguments must stay compatible.

Arguments: the stack, the URN that owns its services, and `refuse` or `warn` for an archive that fails.
"""

import sys

from client.inspect import poll_stack
from files.deletion import save_before_deletion
from files.scan_targets import scan_targets_of
from shared.progress import fail, say
from shared.service_labels import OWNER_LABEL


def main(stack: str, owner: str, on_failure: str) -> None:
    who = f"stack {stack}"
    swarm = poll_stack(who, stack)[0]
    services = [service for service in swarm.services.values() if service.spec.label(OWNER_LABEL) == owner]
    targets = scan_targets_of(swarm, services)

    errors = save_before_deletion(targets, lambda text: say(who, f"warning: {text}"), on_failure == "refuse")
    if errors:
        fail(who, "\n".join(["the stack was not removed.", *errors]))


main(*sys.argv[1:4])
