"""Finds the node that a request refers to."""

from cli.dialog import Refusal
from model.swarm import Node, Swarm, titles
from model.volume import Volume

LIST_ADVICE = "`digitalocean-swarm volumes` lists the names"


def find_node(swarm: Swarm, hostname: str) -> Node:
    """Returns the ready node with this hostname, or raises a Refusal."""
    nodes = [node for node in swarm.nodes if node.hostname == hostname and node.is_ready]
    if not nodes:
        raise Refusal(f"{hostname} is down, or not in the swarm: bring that node back first")
    return nodes[-1]


def find_origin(swarm: Swarm, name: str, source: str) -> Node:
    """Returns the node from which to read the volume or path `name`. Raises a Refusal if no node has the
    data, if several nodes are equally suitable, or if the chosen node is down.

    source: the hostname that the user gave with --from, or empty to consider all nodes.
    """
    volume = Volume(swarm, name)
    nodes = swarm.nodes_with(name)
    if not nodes:
        raise Refusal(f"no node is known to have {name}; {LIST_ADVICE}")
    if not (source or volume.current_nodes or swarm.nodes_written(name)):
        raise Refusal(
            f"{name} has no current copy, only an abandoned copy on {titles(nodes)}. To use that copy,"
            " although its files may be outdated, choose its node with --from"
        )
    if source:
        nodes = [node for node in nodes if node.hostname == source]
        if not nodes:
            raise Refusal(
                f"{source} has no copy of {name}; `digitalocean-swarm volumes` shows where the data is"
            )

    candidates = next(filter(None, volume.by_preference(nodes)))
    if len(candidates) > 1:
        places = " and on ".join(node.title for node in candidates)
        raise Refusal(f"{name} exists on {places}; choose a node with --from")
    return find_node(swarm, candidates[0].hostname)


def refuse_tmpfs(swarm: Swarm, name: str) -> None:
    """Raises a Refusal if `name` exists only as a tmpfs volume."""
    is_labelled = any(node.copies[name].is_in_memory for node in swarm.nodes_with(name))
    is_mounted = any(name in service.spec.in_memory for service in swarm.users(name))
    if (is_labelled or is_mounted) and not swarm.has_data(name):
        raise Refusal(f"{name} is a tmpfs volume, which has no files on a disk; {LIST_ADVICE} of the data")
