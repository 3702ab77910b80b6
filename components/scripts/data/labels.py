"""The labels and constraints by which the swarm knows where data is.

A record is a label of a node: its key names the data, and its value is a mark that tells this copy from those
on other nodes. A pin is a constraint of a service that asks for a record with that mark. So a service runs
only where its data is, and goes where the record goes. A path on a block volume has no record on the node's
next droplet at first, so its service is pinned by the node's name.
"""

import re
from collections.abc import Collection, Iterable, Sequence
from typing import Optional

from data.mounts import is_path
from shared.engine import Json
from shared.placement import constraints_of
from shared.swarm import NAME_LABEL, labels_of

PREFIX = "digitalocean-swarm.data."
# On a node: what outlives its droplet, as words. These are paths, and ALL_VOLUMES.
LASTING_LABEL = f"{PREFIX}lasting"
ALL_VOLUMES = "volumes"
# On a node: swarm.generation and swarm.reconcile of the last join whose findings were recorded.
REPORTED_LABEL = f"{PREFIX}reported"
# On a node that the program no longer has.
RETIRING_LABEL = f"{PREFIX}retiring"
# On the swarm: its nodes have their LASTING_LABEL.
KNOWN_LABEL = f"{PREFIX}known"
# On the swarm: deleteData, as JSON.
DELETE_LABEL = f"{PREFIX}delete"
# On a service: the name of the node that it is pinned to.
PINNED_LABEL = f"{PREFIX}pinned-to"

# The mark of the first copy. Others have the name of their node.
HERE = "here"
# The mark of a tmpfs volume that services share. It keeps them on one node, and is no data.
MEMORY = "in-memory"
# Stands before the mark while the data is being copied. No pin fits, so its services stop.
HELD = "held:"
# In place of a mark: the copy is not complete yet, or a newer one is on another node.
INCOMING, MOVED = "incoming", "moved"


def key_of(name: str) -> str:
    """Returns the key of a record. A constraint takes only the characters of a volume's name."""
    if re.fullmatch(r"[\w.-]+", name, re.ASCII):
        return f"{PREFIX}volume.{name}"
    return f"{PREFIX}hex.{name.encode().hex()}"


def name_in(key: str) -> Optional[str]:
    found = re.fullmatch(rf"{re.escape(PREFIX)}(?:volume\.(.+)|hex\.((?:[0-9a-f]{{2}})+))", key)
    if not found:
        return None
    return found[1] or bytes.fromhex(found[2]).decode(errors="replace")


def records_of(node: Json) -> dict[str, str]:
    """Returns a node's records: the value of each by the data's name."""
    return {name: value for key, value in labels_of(node["Spec"]).items() if (name := name_in(key))}


def mark_of(node: Json, name: str) -> Optional[str]:
    """Returns the mark of a node's copy; None if it has no copy that a service may use."""
    return mark_in(labels_of(node["Spec"]).get(key_of(name)))


def mark_in(record: Optional[str]) -> Optional[str]:
    return None if record is None or record in (INCOMING, MOVED) else record.removeprefix(HELD)


def free_mark(choices: Sequence[str], taken: Collection[Optional[str]]) -> str:
    """Returns the first mark that is neither empty nor taken, or else the last one."""
    return next((mark for mark in choices if mark and mark not in taken), choices[-1])


def lasts(lasting: Iterable[str], name: str) -> bool:
    """Returns whether a volume or path outlives the droplet of a node with this LASTING_LABEL."""
    if not is_path(name):
        return ALL_VOLUMES in lasting
    return any(f"{name}/".startswith(f"{folder}/") for folder in lasting)


def pin_to_mark(name: str, mark: str) -> str:
    return f"node.labels.{key_of(name)}=={mark}"


def pin_to_node(name: str) -> str:
    return f"node.labels.{NAME_LABEL}=={name}"


def pins_of(spec: Json) -> dict[str, str]:
    """Returns the marks that a service asks for, by the data's name."""
    parts = [
        one.replace(" ", "").removeprefix("node.labels.").partition("==") for one in constraints_of(spec)
    ]
    return {name: mark for key, _, mark in parts if (name := name_in(key))}


def pinned_to(spec: Json) -> str:
    """Returns the name of the node that a service is pinned to by name; empty if there is none."""
    name = labels_of(spec).get(PINNED_LABEL, "")
    return name if pin_to_node(name) in constraints_of(spec) else ""


def is_pinned(spec: Json) -> bool:
    return bool(pins_of(spec) or pinned_to(spec))


def unpinned_constraints(spec: Json) -> list[str]:
    """Returns the constraints of a service that ask for no record."""
    return [one for one in constraints_of(spec) if PREFIX not in one]
