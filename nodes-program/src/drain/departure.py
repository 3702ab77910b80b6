"""Checks a node, and then drains, demotes and removes it. If the node has data, or a service would be worse
off without it, the node stays with its tasks."""

import time
from collections.abc import Collection
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

from client.inspect import inspect_nodes, inspect_quorum, inspect_swarm
from data.former import record_safe_removal, refuse_unchecked
from data.inventory import take_inventory
from data.leaving import data_in_the_way, data_on_own_host, tied_services, volumes_of_global_services
from data.pins import pin_services, start_anew
from drain.leaving_files import files_in_the_way
from drain.leaving_label import LeavingLabel
from drain.prepare import prepare_drain
from drain.tasks import are_starting, await_report, left_worse_off, may_be_lost, running_counts, runs_nothing
from images.sync import images_in_the_way
from model.records import at_stake
from shared.engine import Json
from shared.listing import hostname_of
from shared.progress import WAIT_SECONDS, fail, retry, say, wait_until
from shared.removal import demote, remove
from shared.swarm import (
    LOCK,
    all_reported,
    find_node,
    is_manager,
    list_nodes,
    look_at_node,
    membership_lock,
)

# Written if a node could not be spared. Nodes that wait for their turn at that time are not drained.
STAYS = Path(f"{LOCK}.stays")


@dataclass(frozen=True)
class Departure:
    """The removal of one node. leave.py describes the fields."""

    who: str
    node: Json
    drain_seconds: int
    leaves_first: bool = False
    own_host: str = ""

    @property
    def node_id(self) -> str:
        return str(self.node["ID"])

    def run(self) -> None:
        """Removes the node, and records in the swarm that it was checked. Records nothing if somebody else
        removes the node before the check."""
        began = time.time()
        label = LeavingLabel(self.who, self.node)
        self.check_files(label)
        # Tasks of other leaving nodes must not move here. An interrupted removal may have drained the node.
        if self.node["Spec"]["Availability"] == "active":
            label.set_availability("pause")
        if is_manager(self.node):
            wait_until(self.who, WAIT_SECONDS, "unreachable managers to leave first", self.is_spare)

        # Nodes are drained one at a time: if two replicas run on two leaving nodes, one always runs.
        with membership_lock(self.who):
            lost = self.check_data(label)
            if lost is None:
                return
            if reason := images_in_the_way(self.node):
                label.stay(reason)
            if not lost and STAYS.exists() and STAYS.stat().st_mtime > began:
                label.stay(
                    "an earlier node in this update could not be removed. Fix that node's error, then run"
                    " 'pulumi up' again"
                )

            if lost := lost or self.drain(label):
                STAYS.write_text("", encoding="utf-8")
                label.stay(
                    f"services would lose tasks without this node: {'; '.join(lost)}. Fix that, then run"
                    " 'pulumi up' again. To remove the node anyway, first set swarm.allowMissingReplicas to"
                    " true"
                )
            self.remove(label)

    def check_files(self, label: LeavingLabel) -> None:
        """Fails if the node has files outside volumes that must not be lost."""
        # The checks skip a node that is not ready.
        if not await_report(self.who, self.node_id):
            label.stay(
                "its state is unknown, so its files and tasks cannot be checked. Wait until 'docker node ls'"
                " shows the node as Ready or Down, then run 'pulumi up' again"
            )
        if reason := files_in_the_way(self.who, self.node_id, self.leaves_first, self.own_host):
            label.stay(reason)

    def is_spare(self) -> bool:
        """Returns whether the other managers have a quorum without this manager."""
        return inspect_quorum(inspect_nodes(self.who)).allows_removal(self.node_id)

    def check_data(self, label: LeavingLabel) -> Optional[list[str]]:
        """Fails if the node has data that must not be lost. Returns the services that are tied to the node,
        or None if the swarm no longer has the node."""
        who = self.who
        inventory = wait_until(
            who, WAIT_SECONDS, "the swarm to list its services", lambda: take_inventory(who)
        )
        if not inventory:
            fail(who, "could not be drained: the swarm does not answer")
        pin_services(inventory)
        swarm = inventory.swarm
        node = swarm.node(self.node_id)
        if not node:
            return None

        if self.own_host:
            reason = data_on_own_host(swarm, node, keeps_disk=self.own_host == "kept")
        else:
            reason = data_in_the_way(swarm, node, self.leaves_first)
        if reason:
            label.stay(reason)
        tied = tied_services(swarm, node, self.leaves_first)
        if tied and not may_be_lost():
            return tied

        going = at_stake(swarm, node) + volumes_of_global_services(swarm, node)
        if going and self.own_host:
            say(who, f"the swarm goes on without this data of the host: {', '.join(going)}")
        elif going:
            say(who, f"this data is deleted with the droplet: {', '.join(going)}")
        return []

    def drain(self, label: LeavingLabel) -> list[str]:
        """Drains the node, and returns the services that are worse off without it. There are none if its host
        is gone already, or if the program allows missing replicas."""
        who, node_id, seconds = self.who, self.node_id, self.drain_seconds
        # A global service may still have to fetch its image on the node's replacement.
        wait_until(who, seconds, "services to start elsewhere", lambda: not are_starting(inspect_swarm(who)))
        if "running" not in label.noted:
            label.noted["running"] = running_counts(inspect_swarm(who), node_id)
        lost = prepare_drain(who, [node_id], seconds)
        if lost and not may_be_lost():
            return lost

        if label.noted["availability"] != "drain":
            label.set_availability("drain")

        def has_stopped() -> bool:
            if node := look_at_node(node_id):
                label.require_drained(node["Spec"])
            return runs_nothing(who, node_id)

        if not wait_until(who, seconds, "its tasks to stop", has_stopped):
            end = "leaves swarm mode" if self.own_host else "is deleted"
            say(who, f"some tasks have not stopped, and will end when the host {end}")
        lost = left_worse_off(who, node_id, label.noted["running"], seconds, self.leaves_first)
        return [] if may_be_lost() else lost

    def remove(self, label: LeavingLabel) -> None:
        who, node_id = self.who, self.node_id
        node = find_node(who, node_id)
        was_manager = node is not None and is_manager(node)
        if was_manager:
            demote(who, node_id, label.require_drained)
        remove(who, node_id, lambda: self.confirm_removal(label))

        # The successor of a node that leaves first is not there yet: record-data.py does this then.
        if not self.leaves_first:
            start_anew(take_inventory(who)).save()
        # If the leader left, its successor knows the state of a node only when the node has reported.
        if was_manager:
            wait_until(who, WAIT_SECONDS, "the nodes to report to the leader", all_reported)

    def confirm_removal(self, label: LeavingLabel) -> None:
        if node := find_node(self.who, self.node_id):
            label.require_drained(node["Spec"])
        record_safe_removal(self.who, self.node_id)


def remove_nodes_of(
    who: str,
    droplets: Collection[str],
    drain_seconds: int,
    staying_ids: Collection[str] = (),
    leaves_first: bool = False,
) -> None:
    """Checks and removes the nodes of droplets for which Pulumi does not run leave.py."""
    for node in retry(who, list_nodes) if droplets else []:
        hostname = hostname_of(node)
        if hostname in droplets and node["ID"] not in staying_ids:
            Departure(hostname, node, drain_seconds, leaves_first).run()
            refuse_unchecked(hostname, node["ID"])
            say(hostname, "left the swarm")
