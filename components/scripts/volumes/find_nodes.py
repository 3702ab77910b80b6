"""Finds the node that a request refers to."""

from cli.dialog import Refusal
from model.abandoned import not_abandoned
from model.labels import HERE, MEMORY
from model.swarm import Node, Swarm

LISTED = "`digitalocean-swarm volumes` lists the names"


def find_node(swarm: Swarm, hostname: str) -> Node:
    nodes = [node for node in swarm.nodes if node.hostname == hostname and node.is_ready]
    if not nodes:
        raise Refusal(f"{hostname} is down, or not in the swarm: bring that node back first")
    return nodes[-1]


def find_origin(swarm: Swarm, name: str, source: str) -> Node:
    """Returns the node to read `name` from. In order of preference: the node named by `source`, the node
    on which services write to it, the node that had it first (label value `here`), or the only node that has
    it. A copy that is abandoned comes last."""
    nodes = swarm.nodes_with(name)
    if not nodes:
        raise Refusal(f"no node is known to have {name}; {LISTED}")
    if source:
        nodes = [node for node in nodes if node.hostname == source]
        if not nodes:
            raise Refusal(f"{source} has no {name}; `digitalocean-swarm volumes` shows which node has it")

    in_use = [node for node in nodes if node in swarm.nodes_written(name)]
    current = not_abandoned(nodes, name)
    candidates = in_use or [node for node in current if node.copy_id(name) == HERE] or current or nodes
    if len(candidates) > 1:
        places = " and on ".join(node.title for node in candidates)
        raise Refusal(f"there is a {name} on {places}; choose a node with --from")
    return find_node(swarm, candidates[0].hostname)


def refuse_tmpfs(swarm: Swarm, name: str) -> None:
    """Raises a Refusal if `name` exists only as a tmpfs volume."""
    is_labelled = any(node.copy_id(name) == MEMORY for node in swarm.nodes_with(name))
    is_mounted = any(name in service.spec.in_memory for service in swarm.users(name))
    if (is_labelled or is_mounted) and not swarm.has_data(name):
        raise Refusal(f"{name} is a tmpfs volume, which has no files on a disk; {LISTED} of the data")
