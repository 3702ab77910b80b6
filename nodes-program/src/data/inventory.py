"""Maintains the node labels that record which nodes have which data, and tells the entries of `deleteData`
of each new copy."""

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import replace
from typing import Optional

from client.inspect import inspect_swarm
from client.update import Change, update_service
from model.consent import Consent, Consents, parse_consents
from model.copy import ORIGINAL_ID, Copy, CopyState, data_labels_for
from model.service import Service
from model.swarm import Node, Swarm
from model.volume import Volume
from model.volume_templates import is_template, pattern_of
from shared.progress import retry
from shared.settings import update_swarm
from shared.swarm import change_node, labels_of, look_at_swarm, with_labels


class Inventory:
    """Keeps the snapshot `swarm` up to date with this script's changes. Node labels change in the snapshot
    immediately, and in the swarm with `save`. Methods accept the nodes of an earlier snapshot."""

    def __init__(self, who: str, swarm: Swarm) -> None:
        self.who = who
        self.swarm = swarm
        self.unsaved: dict[str, dict[str, Optional[str]]] = defaultdict(dict)
        self.unsaved_consents: list[Callable[[Consents], Consents]] = []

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
        # A host that has joined again takes its copies over from its old node entry.
        same_host = [other for other in self.swarm.nodes if other.hostname == node.hostname]
        for name, copy in copies.items():
            if copy and copy.id and all(other.copy_id(name) != copy.id for other in same_host):
                self.note_new_copy(node, name, copy.id)

        for key, value in data_labels_for(copies).items():
            self.label(node, key, value)
        return self

    def note_new_copy(self, node: Node, name: str, copy_id: str) -> None:
        """Keeps the present entries of `deleteData` from covering a node's copy of a volume or path."""
        self.change_consents(
            self.entries_for(node, name), lambda consent: consent.with_later_copy(node.hostname, copy_id)
        )

    def note_returns(self, locations: Mapping[str, Iterable[Node]]) -> "Inventory":
        """Protects each abandoned copy to which a deployment returns, because the user has chosen to keep it.

        locations: the nodes on which the deployment uses each volume or path."""
        for name, nodes in locations.items():
            for node in map(self.current, nodes):
                if node.has(name, CopyState.ABANDONED):
                    self.note_new_copy(node, name, node.copy_id(name) or "")
        return self

    def entries_for(self, node: Node, name: str) -> list[str]:
        """Returns the entries of `deleteData` that name a volume or path, or one of a template's volumes."""
        return [
            consent.entry
            for consent in self.swarm.consents.listed
            if not consent.is_spent
            if consent.name == name
            or (is_template(name) and re.match(pattern_of(name, node, None), consent.name))
        ]

    def change_consents(self, entries: Collection[str], change: Callable[[Consent], Consent]) -> None:
        """Changes what these entries of `deleteData` cover, in memory."""
        if entries:
            self.swarm = replace(self.swarm, consents=self.swarm.consents.changed(entries, change))
            self.unsaved_consents.append(lambda consents: consents.changed(entries, change))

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
        """Writes the changed consents and node labels to the swarm."""
        # The consents go first, so that an interruption leaves no new copy covered.
        if self.unsaved_consents:
            update_consents(self.who, self.unsaved_consents)
            self.unsaved_consents.clear()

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


def update_consents(who: str, changes: Collection[Callable[[Consents], Consents]]) -> None:
    """Applies changes to the consents that the swarm stores, which another script may change meanwhile."""

    def attempt() -> None:
        swarm = look_at_swarm()
        before = consents = parse_consents(labels_of(swarm["Spec"]))
        for change in changes:
            consents = change(consents)
        if consents != before:
            update_swarm(swarm, with_labels(swarm["Spec"], consents.labels))

    retry(who, attempt)


def take_inventory(who: str, stack: str = "") -> Inventory:
    """Inspects the swarm, and adds the data labels that its services imply. stack: as for `inspect_swarm`."""
    return Inventory(who, inspect_swarm(who, stack)).label_service_data()
