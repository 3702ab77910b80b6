"""Removes a node from the swarm before its host is deleted: drains, demotes and removes it. Runs on the
control endpoint. If the node has data, or a service would be worse off without it, the node stays with its
tasks.

In: cluster: the swarm's ID. generation: the swarm's generation when the node joined. node_id: the node's ID.
    drain_seconds: the limit for each wait for tasks. leaves_first: "true" if the node leaves before its
    replacement joins. own_host: set for a standalone Swarm, to "kept" if the host keeps its disk, and
    otherwise to "may-be-deleted".
Out: for an own host, "removed" once the swarm that the host has joined no longer has the node.
"""

import json
import os
import time
from typing import NoReturn, Optional

from client.inspect import inspect_nodes, inspect_quorum, inspect_swarm
from data.former import record_safe_removal, refuse_unchecked
from data.inventory import take_inventory
from data.leaving import data_in_the_way, data_on_own_host, tied_services, volumes_of_global_services
from data.pins import pin_services, start_anew
from drain.leaving_files import files_in_the_way
from drain.prepare import prepare_drain
from drain.tasks import are_starting, await_report, left_worse_off, running_counts, runs_nothing
from images.sync import images_in_the_way
from model.records import at_stake
from shared.engine import EngineError, Json, look_at_engine
from shared.progress import WAIT_SECONDS, fail, run_step, say, wait_until
from shared.removal import demote, remove
from shared.settings import MISSING_LABEL
from shared.swarm import LEAVING_LABEL, LOCK, change_node, find_node, is_manager, labels_of, leaving
from shared.swarm import all_reported, look_at_swarm, membership_lock, name_of, require_manager_of
from shared.swarm import noted_generation, without_label

# Written if a node could not be spared. Nodes that wait for their turn at that time are not drained.
STAYS = f"{LOCK}.stays"


def main(
    node: str,
    cluster: str,
    generation: int,
    node_id: str,
    drain_seconds: int,
    leaves_first: str = "",
    own_host: str = "",
) -> None:
    began = time.time()
    seen = find_leaving(node, cluster, generation, node_id, own_host)
    if not seen:
        return
    # An earlier run may have been cut after it drained the node.
    kept = json.loads(labels_of(seen["Spec"]).get(LEAVING_LABEL, "{}"))
    kept.setdefault("availability", seen["Spec"]["Availability"])
    # The following checks skip a node that is not ready.
    if not await_report(node, node_id):
        stay(
            node,
            node_id,
            kept,
            "its state is unknown, so its files and tasks cannot be checked. Wait until 'docker node ls'"
            " shows the node as Ready or Down, then run 'pulumi up' again",
        )
    if reason := files_in_the_way(node, node_id, leaves_first == "true", own_host):
        stay(node, node_id, kept, reason)
    # Tasks of other leaving nodes must not move here.
    if kept["availability"] == "active":
        hold(node, node_id, "pause", kept)
    if is_manager(seen):
        wait_until(node, WAIT_SECONDS, "unreachable managers to leave first", lambda: is_spare(node, node_id))
    # Nodes are drained and removed one at a time: if two replicas run on two leaving nodes, one always runs.
    with membership_lock(node):
        lost = refuse_loss(node, node_id, kept, leaves_first == "true", own_host)
        if reason := images_in_the_way(seen):
            stay(node, node_id, kept, reason)
        if not lost and os.path.exists(STAYS) and os.path.getmtime(STAYS) > began:
            stay(
                node,
                node_id,
                kept,
                "an earlier node in this update could not be removed. Fix that node's error, then run"
                " 'pulumi up' again",
            )
        lost = lost or drain(node, node_id, drain_seconds, kept, leaves_first == "true", own_host)
        if lost:
            with open(STAYS, "w", encoding="utf-8"):
                pass
            stay(
                node,
                node_id,
                kept,
                f"services would lose tasks without this node: {'; '.join(lost)}. Fix that, then run 'pulumi"
                " up' again. To remove the node anyway, first set swarm.allowMissingReplicas to true",
            )
        last = find_node(node, node_id)
        was_manager = last is not None and is_manager(last)
        if was_manager:
            demote(node, node_id)
        record_safe_removal(node, node_id)
        remove(node, node_id)
        # The successor of a node that leaves first is not there yet: record-data.py does this then.
        if not leaves_first:
            start_anew(take_inventory(node)).save()
        # If the leader left, its successor knows the state of a node only when the node has reported.
        if was_manager:
            wait_until(node, WAIT_SECONDS, "the nodes to report to the leader", all_reported)
    say(node, "left the swarm")
    if own_host:
        print("removed")


def find_leaving(node: str, cluster: str, generation: int, node_id: str, own_host: str) -> Optional[Json]:
    """Returns the node that is to leave. If there is nothing to do, says why and returns None. Fails if
    the swarm does not have the node, and its droplet may have data."""
    if swarm_was_given_up(node, cluster, generation):
        refuse_unchecked(node, node_id)
        say(node, f"swarm {cluster} was replaced by a new swarm, so there is nothing to leave")
        return None
    here = look_at_engine().get("Swarm", {})
    is_itself = here.get("NodeID") == node_id
    if is_itself and noted_generation() > generation:
        refuse_unchecked(node, node_id)
        say(
            node, "this node's replacement has restored the swarm from a backup, so there is nothing to leave"
        )
        return None
    require_manager_of(node, cluster)
    seen = find_node(node, node_id)
    if not seen:
        refuse_unchecked(node, node_id)
        say(node, f"node {node_id} has already left the swarm")
        # After a restore from a backup, the host may have newer state of the swarm than the managers.
        if own_host and noted_generation() <= generation:
            print("removed")
        return None
    if noted_generation() > generation:
        # After a restore, the node with this ID may be another host.
        refuse_unchecked(node, node_id, is_listed=True)
    if name_of(seen) not in ("", node):
        say(
            node,
            f"does not remove node {node_id}, because that ID belongs to {name_of(seen)}. If 'docker node"
            " ls' still lists this host, remove its entry with 'docker node rm --force ID'",
        )
        return None
    if is_itself:
        # The control endpoint was moved by hand, or leads to one manager alone.
        fail(
            node,
            "the control endpoint points to this node, and a node cannot remove itself. Point the control"
            " endpoint to another manager, then run 'pulumi up' again",
        )
    return seen


def refuse_loss(node: str, node_id: str, kept: Json, leaves_first: bool, own_host: str) -> list[str]:
    """Fails if the node has data that must not be lost. Returns the services that are tied to it."""
    inventory = wait_until(node, WAIT_SECONDS, "the swarm to list its services", lambda: take_inventory(node))
    if not inventory:
        fail(node, "could not be drained: the swarm does not answer")
    pin_services(inventory)
    swarm = inventory.swarm
    seen = swarm.node(node_id)
    if not seen:
        return []
    if own_host:
        reason = data_on_own_host(swarm, seen, keeps_disk=own_host == "kept")
    else:
        reason = data_in_the_way(swarm, seen, leaves_first)
    if reason:
        stay(node, node_id, kept, reason)
    tied = tied_services(swarm, seen, leaves_first)
    if tied and not may_be_lost():
        return tied
    going = at_stake(swarm, seen) + volumes_of_global_services(swarm, seen)
    if going and own_host:
        say(node, f"the swarm goes on without this data of the host: {', '.join(going)}")
    elif going:
        say(node, f"this data is deleted with the droplet: {', '.join(going)}")
    return []


def is_spare(node: str, node_id: str) -> bool:
    """Returns whether the other managers have a quorum without this one."""
    return inspect_quorum(inspect_nodes(node)).allows_removal(node_id)


def swarm_was_given_up(node: str, cluster: str, generation: int) -> bool:
    """Returns whether this host is in another swarm of a later generation by now; False if that swarm has no
    leader who could tell."""
    if noted_generation() <= generation:
        return False
    swarm = wait_until(node, WAIT_SECONDS, "the swarm to have a leader", look_at_swarm)
    return swarm is not None and swarm["ID"] != cluster


def drain(node: str, node_id: str, seconds: int, kept: Json, comes_back: bool, own_host: str) -> list[str]:
    """Drains the node, and returns the services that are worse off without it. There are none if its host is
    gone already, or if the program allows missing replicas."""
    # A global service may still have to fetch its image on the node's replacement.
    wait_until(node, seconds, "services to start elsewhere", lambda: not are_starting(inspect_swarm(node)))
    if "running" not in kept:
        kept["running"] = running_counts(inspect_swarm(node), node_id)
    lost = prepare_drain(node, [node_id], seconds)
    if lost and not may_be_lost():
        return lost
    if kept["availability"] != "drain":
        hold(node, node_id, "drain", kept)
    if not wait_until(node, seconds, "its tasks to stop", lambda: runs_nothing(node, node_id)):
        end = "leaves swarm mode" if own_host else "is deleted"
        say(node, f"some tasks have not stopped, and will end when the host {end}")
    lost = left_worse_off(node, node_id, kept["running"], seconds, comes_back)
    return [] if may_be_lost() else lost


def may_be_lost() -> bool:
    return MISSING_LABEL in labels_of(look_at_swarm()["Spec"])


def hold(node: str, node_id: str, availability: str, kept: Json) -> None:
    """Keeps tasks from a node, and notes its former state, `kept`, in a label of the node."""
    label = {LEAVING_LABEL: json.dumps(kept)}

    def held(spec: Json) -> Json:
        spec = leaving(spec, availability)
        return {**spec, "Labels": {**labels_of(spec), **label}}

    try:
        change_node(node, node_id, held)
    except EngineError as error:
        fail(node, f"could not be set to {availability}: {error}")


def stay(node: str, node_id: str, kept: Json, reason: str) -> NoReturn:
    """Gives a node that cannot be spared its tasks back, and fails."""
    change_node(node, node_id, lambda spec: without_label(leaving(spec, kept["availability"]), LEAVING_LABEL))
    fail(node, f"stays in the swarm, as {reason}")


run_step(main)
