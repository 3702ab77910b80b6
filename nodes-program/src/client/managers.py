"""Tells the leader whether it must finish another manager's work."""

from shared.swarm import is_manager, look_at_node


def is_lost(manager_id: str) -> bool:
    """Returns whether a node cannot clean up after its own scripts. After an election, a node's state is
    `unknown` for a moment, which does not count."""
    node = look_at_node(manager_id)
    return not node or not is_manager(node) or node["Status"]["State"] == "down"
