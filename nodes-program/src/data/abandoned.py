"""Marks abandoned copies in a list on their node's disk, because node labels are lost with the swarm.

One node label says what the list should contain, and another says what the node has written. The leader
compares both labels each minute, so a node that was down gets its list when it returns. A worker gets no list
while it is drained or paused, or if it lacks Python.

The marks follow the services' pins, so a rollback or a label that was set by hand corrects them.
"""

import json
from collections.abc import Collection, Mapping
from functools import partial
from typing import Optional

from client.inspect import inspect_swarm
from data.inventory import Inventory
from data.local_records import save_abandoned
from model.abandoned import abandoned_copies, known_abandoned
from model.copy import Copy, CopyState
from model.labels import ABANDONED_LABEL, ABANDONED_ON_DISK_LABEL
from model.swarm import Node
from model.volume_templates import is_template
from nodes import NodeError, NodeUnavailableError
from nodes.call import call_on_nodes
from shared.progress import say

# These time limits are short, because jobs and alerts run afterwards in the same minute.
START_SECONDS = 20
WRITE_SECONDS = 10
UNKNOWN = "unknown"


def mark_abandoned_copies(who: str, node_id: Optional[str] = None, chosen: Collection[str] = ()) -> list[str]:
    """Updates each node's list of abandoned copies, in a node label and on the node's disk. A copy of a
    volume or path is abandoned when its services have gone on without it. Returns warnings about the lists
    that could not be written.

    node_id: the only node to update, or None for all nodes.
    chosen: the volumes and paths to take off the list, because the user has just chosen that node's copy.
    """
    inventory = Inventory(who, inspect_swarm(who))
    swarm = inventory.swarm

    lists_to_write = {}
    for node in (node for node in swarm.nodes if node_id in (None, node.id)):
        saved_copies = {
            name: copy_id for name, copy_id in known_abandoned(node).items() if name not in chosen
        }
        copies = abandoned_copies(swarm, node, saved_copies)
        inventory.label(node, ABANDONED_LABEL, json_or_none(copies))
        if node.labels.get(ABANDONED_ON_DISK_LABEL) != json_or_none(sorted(copies)):
            # After an interruption, the node may have either the old list or the new list.
            inventory.label(node, ABANDONED_ON_DISK_LABEL, UNKNOWN)
            lists_to_write[node] = sorted(copies)
    inventory.save()

    return write_abandoned_lists(inventory, lists_to_write) if lists_to_write else []


def write_abandoned_lists(inventory: Inventory, lists: Mapping[Node, list[str]]) -> list[str]:
    """Writes to each node's disk which of its volumes and paths are abandoned, that is, outdated and not to
    be used again. Records each success in a node label, and returns warnings about failures."""
    calls = {node.id: partial(save_abandoned, names) for node, names in lists.items()}
    results = call_on_nodes(calls, WRITE_SECONDS, START_SECONDS)

    warnings = []
    for node, names in lists.items():
        result = results[node.id]
        # A node may be unavailable for a long time, so that causes a warning only while data is given up.
        is_unavailable = isinstance(result, NodeUnavailableError) or not node.takes_tasks
        is_given_up = any(inventory.swarm.consents.cover_copy(name, node.hostname) for name in names)
        if not isinstance(result, NodeError):
            inventory.label(node, ABANDONED_ON_DISK_LABEL, json_or_none(names))
        elif not is_unavailable or is_given_up:
            warnings.append(
                f"could not update the list of abandoned copies ({', '.join(names) or 'none'}) on"
                f" {node.title}: {result}. The leader tries again each minute. If you must form a new swarm"
                ' before that succeeds, first read "Abandoned copies" in docs/recovery.md'
            )
    inventory.save()
    return warnings


def unmark_copies(who: str, node: Node, names: Collection[str]) -> None:
    """Removes the marks of copies that a move, an import or a restore has made the current copies."""
    for warning in mark_abandoned_copies(who, node.id, names):
        say(who, f"warning: {warning}")


def label_reported_abandoned_copies(
    inventory: Inventory, node: Node, marked: Collection[str], on_disk: Collection[str]
) -> None:
    """Restores the node labels that mark a joining host's outdated (abandoned) copies of data, so that no
    service starts on them.

    marked: the volumes and paths that a file on the host lists as abandoned.
    on_disk: the volumes and paths that exist on the host.
    """
    for name in marked:
        # A template stands for volumes with other names, so the disk never lists the template itself.
        may_exist = name in on_disk or is_template(name)
        if may_exist and name not in inventory.current(node).copies:
            inventory.set_copies(node, {name: Copy(state=CopyState.ABANDONED)})

    # One label says what the host's file should list, and the other says what the file lists now.
    if marked:
        copies = {name: inventory.current(node).copy_id(name) or "" for name in sorted(marked)}
        inventory.label(node, ABANDONED_LABEL, json_or_none(copies))
        inventory.label(node, ABANDONED_ON_DISK_LABEL, json_or_none(sorted(marked)))


def json_or_none(copies: Collection[str]) -> Optional[str]:
    return json.dumps(copies) if copies else None
