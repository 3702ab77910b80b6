"""Reads and writes the values of data labels. No other module compares or builds their text.

A copy is one node's instance of a volume or host path. model/labels.py explains data labels, copy IDs and
pins.
"""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from enum import Enum, auto
from typing import Optional

from model.labels import ABANDONED_LABEL, key_of, name_in

# The ID of the first copy of a volume or path. A further copy gets its node's name as its ID.
ORIGINAL_ID = "here"
# The ID of a tmpfs volume that several services share. Its label keeps those services on one node, but does
# not count as data.
IN_MEMORY_ID = "in-memory"


class CopyState(Enum):
    CURRENT = auto()
    # A `volumes` command is reading or replacing the files. The label's value matches no pin, so the swarm
    # stops the copy's services.
    LOCKED = auto()
    # A move, an import or a deployment has not finished writing the files.
    INCOMPLETE = auto()
    # A move has put a newer copy on another node.
    MOVED = auto()
    # The services have gone on without this copy. See model/abandoned.py.
    ABANDONED = auto()


_LOCK_PREFIX = "held:"
_VALUES_WITHOUT_ID = {
    CopyState.INCOMPLETE: "incoming",
    CopyState.MOVED: "moved",
    CopyState.ABANDONED: "abandoned",
}
_STATES_WITHOUT_ID = {value: state for state, value in _VALUES_WITHOUT_ID.items()}


@dataclass(frozen=True)
class Copy:
    # The value that a pin requires. An incomplete or moved copy has no ID. An abandoned copy keeps its ID, so
    # that a failed deployment can go back, and loses the ID when its host joins a new swarm.
    id: Optional[str] = None
    state: CopyState = CopyState.CURRENT

    @property
    def label_value(self) -> str:
        if self.id is None:
            return _VALUES_WITHOUT_ID[self.state]
        return _LOCK_PREFIX + self.id if self.state is CopyState.LOCKED else self.id

    @property
    def is_current(self) -> bool:
        """Whether the copy has the files that services expect. A lock does not change that."""
        return self.state in (CopyState.CURRENT, CopyState.LOCKED)

    @property
    def is_leftover(self) -> bool:
        """Whether a move or an import may overwrite the copy's files."""
        return self.state in (CopyState.INCOMPLETE, CopyState.MOVED)

    @property
    def is_original(self) -> bool:
        return self.id == ORIGINAL_ID

    @property
    def is_in_memory(self) -> bool:
        return self.id == IN_MEMORY_ID


def parse_copies(labels: Mapping[str, str]) -> Mapping[str, Copy]:
    """Returns the copies that a node's labels record, keyed by volume name or path."""
    abandoned_ids = parse_abandoned_ids(labels)

    def parse(name: str, value: str) -> Copy:
        if value in _STATES_WITHOUT_ID:
            return Copy(state=_STATES_WITHOUT_ID[value])
        if value.startswith(_LOCK_PREFIX):
            return Copy(value.removeprefix(_LOCK_PREFIX), CopyState.LOCKED)
        return Copy(value, CopyState.ABANDONED if abandoned_ids.get(name) == value else CopyState.CURRENT)

    return {name: parse(name, value) for key, value in labels.items() if (name := name_in(key))}


def parse_abandoned_ids(labels: Mapping[str, str]) -> dict[str, str]:
    """Returns the ID of each copy that a node's labels mark as abandoned, or an empty string for a copy
    without an ID. The mark of a host path remains after `volumes remove` has removed its data label."""
    return dict(json.loads(labels.get(ABANDONED_LABEL, "{}")))


def data_labels_for(copies: Mapping[str, Optional[Copy]]) -> dict[str, Optional[str]]:
    """Returns the changes of a node's labels that record these copies. None removes a label."""
    return {key_of(name): copy.label_value if copy else None for name, copy in copies.items()}


def command_to_label(name: str) -> str:
    """Returns the command with which a user records that a node has a volume or path."""
    return f"docker node update --label-add {key_of(name)}={ORIGINAL_ID} HOSTNAME"


def constraint_against(name: str, copy: Copy) -> str:
    """Returns a placement constraint that excludes a node while the node has this copy in this state."""
    return f"node.labels.{key_of(name)}!={copy.label_value}"
