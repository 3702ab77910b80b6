"""Keeps a list of a manager's data on its own disk, from which shared/disk.sh reports it to a new swarm.

The node's labels are lost with the swarm, and Docker may delete the containers of tasks when it stops.
"""

from collections.abc import Collection, Mapping
from pathlib import Path

from model.labels import HERE, mark_in, name_in, pin_to_mark
from shared.progress import say

RECORDED = Path("/var/lib/digitalocean-swarm/recorded")


def is_abandoned(name: str, constraints: Collection[str]) -> bool:
    """Returns whether all pins to this data require another copy than the original. That happens if
    `deleteData` let its services start empty on another node. The original's node keeps its label."""
    pins = {text for text in constraints if text.startswith(pin_to_mark(name, ""))}
    return bool(pins) and pin_to_mark(name, HERE) not in pins


def save_local_records(node: str, labels: Mapping[str, str], constraints: Collection[str] = ()) -> None:
    """Lists only current originals, because a new swarm would take any other copy for one. `constraints` are
    those of all stacks' services."""
    marks = {name: mark_in(value) for key, value in labels.items() if (name := name_in(key))}
    current = (name for name in sorted(marks) if marks[name] == HERE and not is_abandoned(name, constraints))
    content = "".join(f"{name}\n" for name in current).encode()
    try:
        # Once the node has its labels again, the list from its former swarm would only become outdated.
        if marks:
            RECORDED.with_suffix(".old").unlink(missing_ok=True)
        # Write in place: after a failure, an empty list is safer than an outdated one.
        if not RECORDED.exists() or RECORDED.read_bytes() != content:
            RECORDED.write_bytes(content)
    except OSError as error:
        # Jobs and alerts must go on when the disk is full.
        say(node, f"warning: could not write {RECORDED}: {error.strerror}")
