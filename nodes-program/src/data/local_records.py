"""Keeps lists of a node's data on its disk, which shared/disk.sh reports to a new swarm.

The node's labels are lost with the swarm, and Docker may delete the containers of tasks when it stops.
"""

import os
from collections.abc import Mapping, Sequence
from pathlib import Path

from model.copy import parse_copies
from shared.progress import say

DATA_LIST = Path("/var/lib/digitalocean-swarm/recorded")
ABANDONED_LIST = Path(os.environ.get("ABANDONED_LIST", "/var/lib/digitalocean-swarm/abandoned"))


def save_abandoned(names: Sequence[str]) -> None:
    """Atomically and durably replaces the file that lists this node's outdated (abandoned) volumes and
    paths."""
    ABANDONED_LIST.parent.mkdir(parents=True, exist_ok=True)
    # A deployment and the timer may write at the same time.
    temporary = ABANDONED_LIST.with_suffix(f".{os.urandom(6).hex()}")
    try:
        with temporary.open("wb") as file:
            file.write("".join(f"{name}\n" for name in names).encode())
            file.flush()
            os.fsync(file.fileno())
        temporary.replace(ABANDONED_LIST)
    finally:
        temporary.unlink(missing_ok=True)

    folder = os.open(ABANDONED_LIST.parent, os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)


def save_local_lists(node: str, labels: Mapping[str, str]) -> None:
    """Writes the names of this manager's volumes and paths to a file, so that a new swarm can find the data
    after the node labels are lost. Lists only original copies, because a new swarm treats every listed
    copy as the original.

    node: the manager's name, for warnings.
    labels: the manager's node labels.
    """
    copies = parse_copies(labels)
    originals = (name for name in sorted(copies) if copies[name].is_original)
    content = "".join(f"{name}\n" for name in originals).encode()
    try:
        # Once the node has its labels again, the list from its former swarm would only become outdated.
        if copies:
            DATA_LIST.with_suffix(".old").unlink(missing_ok=True)
        # Write in place: after a failure, an empty list is safer than an outdated one.
        if not DATA_LIST.exists() or DATA_LIST.read_bytes() != content:
            DATA_LIST.write_bytes(content)
    except OSError as error:
        # Jobs and alerts must go on when the disk is full.
        say(node, f"warning: could not write {DATA_LIST}: {error.strerror}")
