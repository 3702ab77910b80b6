"""Keeps a list of a manager's data on its own disk, from which shared/disk.sh reports it to a new swarm.

The node's labels are lost with the swarm, and Docker may delete the containers of tasks when it stops.
"""

from collections.abc import Mapping
from pathlib import Path

from model.labels import HERE, mark_in, name_in
from shared.progress import say

RECORDED = Path("/var/lib/digitalocean-swarm/recorded")


def save_local_records(node: str, labels: Mapping[str, str]) -> None:
    """Lists only originals, because a new swarm would take any other copy for one."""
    marks = {name: mark_in(value) for key, value in labels.items() if (name := name_in(key))}
    content = "".join(f"{name}\n" for name in sorted(marks) if marks[name] == HERE).encode()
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
