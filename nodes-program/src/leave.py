"""Removes a node from the swarm before its host is deleted: see drain/departure.py. Runs on the control
endpoint. Succeeds only if the swarm has checked that very node for data, or the user has given its data up.

In: cluster: the swarm's ID. generation: the swarm's generation when the node joined. node_id: the node's ID.
    drain_seconds: the limit for each wait for tasks. leaves_first: "true" if the node leaves before its
    replacement joins. own_host: set for a standalone Swarm, to "kept" if the host keeps its disk, and
    otherwise to "may-be-deleted". former_name: the node's name before a rename, which may be unfinished.
Out: for an own host, "removed" once the swarm that the host has joined no longer has the node.
"""

from collections.abc import Callable
from typing import NamedTuple

from data.former import refuse_unchecked
from drain.departure import Departure
from drain.leaving_label import removal_of
from shared.earlier_runs import register_run
from shared.engine import Json, look_at_engine
from shared.progress import WAIT_SECONDS, fail, run_step, say, wait_until
from shared.swarm import find_node, look_at_swarm, name_of, noted_generation, require_manager_of


class Outcome(NamedTuple):
    message: str
    # Whether the swarm that the host has joined no longer has the node.
    is_removed: bool = False
    # Whether the ID belongs to another node, which stays in the swarm.
    is_other_node: bool = False


def main(
    node: str,
    cluster: str,
    generation: int,
    node_id: str,
    drain_seconds: int,
    leaves_first: str = "",
    own_host: str = "",
    former_name: str = "",
) -> None:
    def depart(seen: Json) -> None:
        Departure(node, seen, drain_seconds, leaves_first == "true", own_host).run()

    register_run(node, removal_of(node_id))
    outcome = leave(node, former_name, cluster, generation, node_id, depart)
    # The only way to success, whatever has happened above. An own host may go on under another name.
    refuse_unchecked(node, node_id, is_listed=bool(own_host) and outcome.is_other_node)
    say(node, outcome.message)
    if own_host and outcome.is_removed:
        print("removed")


def leave(
    node: str, former_name: str, cluster: str, generation: int, node_id: str, depart: Callable[[Json], None]
) -> Outcome:
    """Calls `depart` with the node, if the swarm has that very node."""
    if swarm_was_given_up(node, cluster, generation):
        return Outcome(f"swarm {cluster} was replaced by a new swarm, so there is nothing to leave")
    here = look_at_engine().get("Swarm", {})
    is_itself = here.get("NodeID") == node_id
    is_recovered = noted_generation() > generation
    if is_itself and is_recovered:
        return Outcome(
            "this node's replacement has restored the swarm from a backup, so there is nothing to leave"
        )
    require_manager_of(node, cluster)
    seen = find_node(node, node_id)
    if not seen:
        # After a restore from a backup, the host may have newer state of the swarm than the managers.
        return Outcome(f"node {node_id} has already left the swarm", is_removed=not is_recovered)
    if is_recovered:
        # After a restore, the node with this ID may be another host.
        refuse_unchecked(node, node_id, is_listed=True)
    if name_of(seen) not in ("", node, former_name):
        return Outcome(
            f"does not remove node {node_id}, because that ID belongs to {name_of(seen)}. If 'docker node"
            " ls' still lists this host, remove its entry with 'docker node rm --force ID'",
            is_other_node=True,
        )
    if is_itself:
        # An interrupted update or somebody has moved the control endpoint, or it leads to one manager alone.
        fail(
            node,
            "the control endpoint points to this node, and a node cannot remove itself. If the endpoint is a"
            " reserved IP, run 'pulumi up --refresh'. Otherwise point the endpoint to another manager, then"
            " run 'pulumi up' again",
        )
    depart(seen)
    return Outcome("left the swarm", is_removed=True)


def swarm_was_given_up(node: str, cluster: str, generation: int) -> bool:
    """Returns whether this host is in another swarm of a later generation by now; False if that swarm has no
    leader who could tell."""
    if noted_generation() <= generation:
        return False
    swarm = wait_until(node, WAIT_SECONDS, "the swarm to have a leader", look_at_swarm)
    return swarm is not None and swarm["ID"] != cluster


run_step(main)
