"""Decides which copies of a volume or host path are abandoned.

If `deleteData` lets a service start empty on another node, the old node keeps its copy and its volume label,
so that a failed deployment can go back. Only the services' pins show that the old copy is abandoned. A copy
is also abandoned once its services are pinned to another node, as a host path is after `volumes move`. The
mark stays when the stack is removed, and ends when a service writes to the copy again.
"""

from collections.abc import Mapping

from model.copy import Copy, CopyState, parse_abandoned_ids
from model.mounts import is_path
from model.one_offs import is_one_off_or_completed
from model.service import Service
from model.swarm import Node, Swarm


def known_abandoned(node: Node) -> dict[str, str]:
    """Returns the last result of `abandoned_copies` that was saved for a node."""
    return parse_abandoned_ids(node.labels)


def abandoned_copies(swarm: Swarm, node: Node, saved_copies: Mapping[str, str]) -> dict[str, str]:
    """Returns the volumes and host paths that services have left behind on a node ("abandoned" copies). Each
    name maps to the ID that tells this node's copy from other nodes' copies, or to an empty string.

    A copy is abandoned if no service writes to it, and it was abandoned before, is labelled as abandoned, or
    was replaced by another copy.

    saved_copies: the previous result for this node."""
    abandoned = {}
    for name in sorted({*node.copies, *saved_copies}):
        writers = current_writers(swarm, name)
        if any(node in swarm.nodes_used(writer, name) for writer in writers):
            continue

        # `volumes remove` removes the label of a host path, but leaves the files.
        exists = name in node.copies or is_path(name)
        is_saved_copy = name in saved_copies and node.copy_id(name) in (None, saved_copies[name])
        was_abandoned_before = exists and is_saved_copy
        is_from_earlier_swarm = node.copies.get(name) == Copy(state=CopyState.ABANDONED)
        if was_abandoned_before or is_from_earlier_swarm or is_replaced(swarm, node, name, writers):
            abandoned[name] = node.copy_id(name) or ""
    return abandoned


def is_replaced(swarm: Swarm, node: Node, name: str, writers: list[Service]) -> bool:
    """Returns whether another copy has replaced the unused copy of the volume or path `name` on `node`.

    That is so if a placement constraint ("pin") ties a writer to a copy on a known node. If the writers
    require a copy that no node has, only the original copy counts as replaced. A copy that has no data label,
    is incomplete or is a tmpfs never counts as replaced.

    writers: the services that write to a volume or path of this name."""
    copy = node.copies.get(name)
    if copy is None or copy.state is CopyState.INCOMPLETE or copy.is_in_memory:
        return False

    pinned = [writer for writer in writers if name in writer.spec.pins or writer.spec.pinned_to]
    if any(swarm.nodes_used(writer, name) for writer in pinned):
        return True
    # The services wait for a missing copy. Any copy except the original may be that copy under a new ID.
    return copy.is_original and any(name in writer.spec.pins for writer in pinned)


def current_writers(swarm: Swarm, name: str) -> list[Service]:
    """Returns the services that write to the volume or path `name`. One-offs count only if their stack has no
    other writer, because they may still be tied to an old node."""

    writers = swarm.writers(name)
    stacks_with_servers = {writer.spec.stack for writer in writers if not is_one_off_or_completed(writer)}
    return [
        writer
        for writer in writers
        if not is_one_off_or_completed(writer) or writer.spec.stack not in stacks_with_servers
    ]
