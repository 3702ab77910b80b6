"""Maintains the node labels that record which nodes have which data."""

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import replace
from typing import Optional

from client.inspect import inspect_swarm
from client.update import Change, update_service
from model.copy import ORIGINAL_ID, Copy, data_labels_for
from model.service import Service
from model.swarm import Node, Swarm
from model.volume import Volume
from shared.swarm import change_node, with_labels


class Inventory:
    """Keeps the snapshot `swarm` up to date with this script's changes. Node labels change in the snapshot
    immediately, and in the swarm with `save`. Methods accept the nodes of an earlier snapshot."""

    def __init__(self, who: str, swarm: Swarm) -> None:
        self.who = who
        self.swarm = swarm
        self.unsaved: dict[str, dict[str, Optional[str]]] = defaultdict(dict)

    def current(self, node: Node) -> Node:
        return self.swarm.node(node.id) or node

    def label_service_data(self) -> "Inventory":
        """Adds a node label for each volume and path of each service. The labels go on the service's current
        node, and on other nodes that have run the service."""
        for service in self.swarm.services.values():
            spec = service.spec
            data = {name for name in spec.data if not self.swarm.is_guest(service, name)}
            # Label a single-replica service's node, for the data that no placement constraint (pin) covers
            # yet.
            for name in [] if spec.mode.is_global else sorted(data - spec.pins.keys()):
                data_node = self.swarm.data_node(service)
                if spec.replicas <= 1 and data_node and not service.is_stopped_and_never_mounted(name):
                    self.label_copy(data_node, name)
            # An unconstrained service may have left a copy on every node where it had a container.
            for task in service.tasks if data and not spec.is_pinned else []:
                for name in sorted(data & {mount.name or "" for mount in task.template.mounts}):
                    node = self.swarm.node(task.node_id)
                    if node and task.has_container and name not in node.copies:
                        self.label_copy(node, name, is_first=False)
        return self

    def label_copy(self, node: Node, name: str, is_first: bool = True) -> None:
        """Labels a node as having a usable copy of the volume or path `name`. Keeps an existing label for a
        usable copy. The label's value (the copy ID) distinguishes this copy from those on other nodes.

        is_first: whether the copy may count as the original.
        """
        if not self.current(node).copy_id(name):
            copy_id = Volume(self.swarm, name).unused_id(node, () if is_first else (ORIGINAL_ID,))
            self.set_copies(node, {name: Copy(copy_id)})

    def label_imported_copy(self, node: Node, name: str) -> None:
        """Labels a node as having the imported volume or path `name`. If the services that wait for that data
        all require the same label value, uses that value, so that they start on this node."""
        if awaited_id := Volume(self.swarm, name).awaited_id:
            self.set_copies(node, {name: Copy(awaited_id)})
        self.label_copy(node, name)

    def set_copies(self, node: Node, copies: Mapping[str, Optional[Copy]]) -> "Inventory":
        """Sets a node's data labels in memory. None removes a label."""
        for key, value in data_labels_for(copies).items():
            self.label(node, key, value)
        return self

    def label(self, node: Node, key: str, value: Optional[str]) -> None:
        """Sets a node's label in memory, or removes the label if `value` is None. `save` sends the change to
        the swarm."""
        node = self.current(node)
        if node.labels.get(key) != value:
            labels = {name: text for name, text in {**node.labels, key: value}.items() if text is not None}
            nodes = [replace(node, labels=labels) if other is node else other for other in self.swarm.nodes]
            self.swarm = replace(self.swarm, nodes=nodes)
            self.unsaved[node.id][key] = value

    def save(self) -> "Inventory":
        """Writes the changed node labels to the swarm."""
        for node_id, changes in self.unsaved.items():
            change_node(self.who, node_id, lambda spec: with_labels(spec, changes))
        self.unsaved.clear()
        return self

    def forget(self, node: Node) -> None:
        """Drops a node that was removed from the swarm."""
        self.swarm = replace(self.swarm, nodes=[other for other in self.swarm.nodes if other.id != node.id])

    def update(self, service: Service, change: Change) -> None:
        """Updates a service at once, unless `change` changes nothing."""
        if change(service.spec) != service.spec:
            changed = replace(service, spec=update_service(self.who, service.id, change))
            self.swarm = replace(self.swarm, services={**self.swarm.services, service.name: changed})


def take_inventory(who: str, stack: str = "") -> Inventory:
    """Inspects the swarm, and adds the data labels that its services imply. stack: as for `inspect_swarm`."""
    return Inventory(who, inspect_swarm(who, stack)).label_service_data()
