"""Keeps a list of a manager's data on its own disk, from which shared/disk.sh reports it to a new swarm.

The node's labels are lost with the swarm, and Docker may delete the containers of tasks when it stops.
"""

from collections.abc import Mapping
from pathlib import Path

from model.labels import MEMORY, mark_in, name_in
from shared.progress import say

RECORDED = Path("/var/lib/digitalocean-swarm/recorded")


def save_local_records(node: str, labels: Mapping[str, str]) -> None:
    names = (name_in(key) for key, value in labels.items() if mark_in(value) not in (None, MEMORY))
    content = "".join(f"{name}\n" for name in sorted(filter(None, names))).encode()
    try:
        if not RECORDED.exists() or RECORDED.read_bytes() != content:
            RECORDED.write_bytes(content)
    except OSError as error:
        # Jobs and alerts must go on when the disk is full.
        say(node, f"warning: could not write {RECORDED}: {error.strerror}")
