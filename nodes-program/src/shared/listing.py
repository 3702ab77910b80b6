"""A node as the managers list it."""

from shared.engine import Json


def hostname_of(node: Json) -> str:
    """Returns a node's hostname; empty until the node has reported."""
    return node["Description"].get("Hostname", "")


def reachability(node: Json) -> str:
    """Returns a manager's reachability; empty for a node that takes no part in the managers' raft."""
    return (node.get("ManagerStatus") or {}).get("Reachability", "")


def is_ready(node: Json) -> bool:
    return node["Status"]["State"] == "ready"
