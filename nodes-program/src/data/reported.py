"""Adds data labels for the volumes and paths that hosts found on their disks when they joined."""

from collections import defaultdict
from collections.abc import Collection, Mapping

from data.abandoned import label_reported_abandoned_copies
from data.inventory import Inventory
from model.copy import Copy
from model.disk_report import DiskReport
from model.mounts import is_path
from model.records import is_created_on_any_node, needs_no_data_label
from model.swarm import Node, Swarm
from model.volume import Volume


def label_reported_data(
    inventory: Inventory,
    reports: Mapping[Node, DiskReport],
    tracked_ids: Collection[str],
    lost: Collection[str],
) -> None:
    """Labels the reported copies that have no label, in memory. A copy that must be the missing copy of a
    waiting service gets the ID that the service requires.

    tracked_ids: the nodes whose labels were never lost. A copy without a label is not a missing copy there.
    lost: the volumes and paths that a node has just turned out to have lost.
    """
    nodes_by_name: dict[str, list[Node]] = defaultdict(list)
    for node, report in reports.items():
        label_reported_abandoned_copies(inventory, node, report.abandoned, report.found)
        for name in sorted(report.found - inventory.current(node).copies.keys()):
            # `cloudInit` may have created the same path on every node.
            is_no_substitute = name in lost and (is_path(name) or name in report.empty)
            if not is_no_substitute and may_be_data(inventory.swarm, node, name, report):
                nodes_by_name[name].append(node)

    for name, nodes in nodes_by_name.items():
        candidates = [
            node
            for node in nodes
            if name not in lost and node.id not in tracked_ids
            if is_from_before_join(inventory.swarm, node, name, reports[node])
        ]
        assign_missing_ids(inventory, name, candidates)

        unlabelled = [node for node in nodes if not inventory.current(node).copy_id(name)]
        for node in unlabelled:
            inventory.label_copy(
                node, name, is_first=len(unlabelled) == 1 and not inventory.swarm.writers(name)
            )


def may_be_data(swarm: Swarm, node: Node, name: str, report: DiskReport) -> bool:
    """Returns whether a reported volume or path needs a label. It does not if it is disposable, or if Docker
    has created the volume for a task that is not pinned, such as the task of a global service."""
    if needs_no_data_label(swarm, name):
        return False
    if not is_created_on_any_node(swarm, name):
        return True
    if name in report.new:
        return False
    return name not in report.empty or name in report.written or node.is_persistent(name)


def is_from_before_join(swarm: Swarm, node: Node, name: str, report: DiskReport) -> bool:
    """Returns whether a volume or path was a service's data before its host joined, as far as can be told."""
    if name in report.new:
        return False
    return not is_created_on_any_node(swarm, name) or name in report.written or node.is_persistent(name)


def assign_missing_ids(inventory: Inventory, name: str, nodes: Collection[Node]) -> None:
    """Gives the copies on these nodes the IDs that waiting services require, where the choice is clear."""
    missing_ids = Volume(inventory.swarm, name).missing_ids
    for node in nodes:
        for copy_id in missing_ids & {node.name, node.hostname}:
            inventory.set_copies(node, {name: Copy(copy_id)})
            missing_ids.remove(copy_id)

    # With several copies, there is no way to know which is the newest.
    unlabelled = [node for node in nodes if not inventory.current(node).copy_id(name)]
    if len(unlabelled) == len(missing_ids) == 1:
        inventory.set_copies(unlabelled[0], {name: Copy(missing_ids.pop())})
