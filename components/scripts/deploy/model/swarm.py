"""An immutable snapshot of the swarm's nodes, services and networks. data/labels.py explains records, marks
and pins."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from functools import cached_property
from typing import Optional

from data.labels import HELD, MEMORY, is_persistent, mark_in
from deploy.model.request import ContentKind
from deploy.model.service import Service, Task
from shared.placement import fits


class Availability(Enum):
    ACTIVE = "active"
    PAUSE = "pause"
    DRAIN = "drain"


@dataclass(frozen=True, eq=False)
class Node:
    id: str
    # The node's name in the Pulumi program. Empty for a node that the program does not manage.
    name: str
    hostname: str
    is_ready: bool = True
    availability: Availability = Availability.ACTIVE
    # The node attributes that placement constraints can test, such as `node.role`, `node.labels.tier`.
    facts: Mapping[str, str] = field(default_factory=dict)
    # The values of the node's data labels (records), keyed by volume name or path.
    records: Mapping[str, str] = field(default_factory=dict)
    # The paths and volumes that survive the deletion of the node's droplet.
    lasting: Sequence[str] = ()
    # The node's `NanoCPUs` and `MemoryBytes`, if the node has reported them.
    resources: Mapping[str, int] = field(default_factory=dict)
    engine_version: str = ""
    # The node's rank as a place for new volumes. The node with the lowest rank is preferred.
    rank: tuple[bool, ...] = ()

    @property
    def title(self) -> str:
        return f"{self.name} ({self.hostname})" if self.name else self.hostname

    @property
    def takes_tasks(self) -> bool:
        return self.is_ready and self.availability is Availability.ACTIVE

    def meets(self, constraints: Iterable[str]) -> bool:
        return all(fits(self.facts, constraint) for constraint in constraints)

    def mark(self, name: str) -> Optional[str]:
        return mark_in(self.records.get(name))

    def is_copying(self, name: str) -> bool:
        return self.records.get(name, "").startswith(HELD)

    def is_persistent(self, name: str) -> bool:
        return is_persistent(self.lasting, name)


@dataclass(frozen=True)
class Network:
    """A network in the swarm, or a network that a compose file declares. A declared network has no ID."""

    name: str
    id: str = ""
    is_swarm_scoped: bool = True
    driver: str = "overlay"
    options: Mapping[str, str] = field(default_factory=dict)
    labels: Mapping[str, str] = field(default_factory=dict)
    is_internal: bool = False
    is_attachable: bool = False
    ipam_driver: str = "default"
    subnets: Sequence[str] = ()


@dataclass(frozen=True)
class Swarm:
    # The swarm's nodes, oldest first.
    nodes: Sequence[Node]
    services: Mapping[str, Service] = field(default_factory=dict)
    networks: Mapping[str, Network] = field(default_factory=dict)
    # The IDs of the external configs and secrets in the compose file, keyed by name. Those that do not exist
    # in the swarm are absent.
    external_contents: Mapping[ContentKind, Mapping[str, str]] = field(default_factory=dict)
    # The cluster's `deleteData`.
    may_be_deleted: frozenset[str] = frozenset()
    # The ports that the nodes themselves use, each with its purpose: `{"22/tcp": "SSH"}`.
    reserved_ports: Mapping[str, str] = field(default_factory=dict)
    # When the swarm was created, in the engine's timestamp format.
    created_at: str = ""
    # The Unix time of the inspection.
    now: float = 0

    def services_of(self, stack: str) -> Mapping[str, Service]:
        return {name: service for name, service in self.services.items() if service.spec.stack == stack}

    def network_name(self, target: str) -> str:
        """Returns the name for the ID of a network. Any other text is returned as it is."""
        return self._network_names.get(target, target)

    def node(self, node_id: str) -> Optional[Node]:
        return self._nodes.get(node_id)

    def node_named(self, name: str) -> Optional[Node]:
        """Returns the newest node with this name. Two nodes share a name while one replaces the other."""
        return next((node for node in reversed(self.nodes) if node.name == name), None)

    def fitting(self, constraints: Sequence[str]) -> Sequence[Node]:
        """Returns the nodes that meet these constraints, including nodes that are down or drained."""
        key = tuple(constraints)
        if key not in self._fitting:
            self._fitting[key] = [node for node in self.nodes if node.meets(key)]
        return self._fitting[key]

    def holders(self, name: str) -> Sequence[Node]:
        """Returns the nodes that have a usable copy of a volume or path."""
        return self._holders.get(name, [])

    def holder(self, name: str, mark: str) -> Optional[Node]:
        return next((node for node in self.holders(name) if node.mark(name) == mark), None)

    def has_data(self, name: str) -> bool:
        return any(node.mark(name) != MEMORY for node in self.holders(name))

    def users(self, name: str) -> Sequence[Service]:
        """Returns the services that mount a local volume, a path or a named tmpfs volume."""
        return self._users.get(name, [])

    def writers(self, name: str) -> Sequence[Service]:
        return [service for service in self.users(name) if name in service.spec.data]

    def nodes_used(self, service: Service, name: str) -> Sequence[Node]:
        """Returns the nodes on which `service` uses the volume or path `name`."""
        spec = service.spec
        if name in spec.pins:
            nodes = [self.holder(name, spec.pins[name])]
        elif spec.pinned_to:
            nodes = [self.node_named(spec.pinned_to)]
        else:
            nodes = [self.node(node_id) for node_id in service.node_ids]
        return list(dict.fromkeys(node for node in nodes if node))

    def nodes_written(self, name: str) -> Sequence[Node]:
        """Returns the nodes on which services write to a volume or path."""
        if name not in self._written:
            nodes = (node for service in self.writers(name) for node in self.nodes_used(service, name))
            self._written[name] = list(dict.fromkeys(nodes))
        return self._written[name]

    def active_tasks(self, service: Service) -> Sequence[Task]:
        """Returns the tasks of a service whose containers run on a node that is up."""
        return [task for task in service.tasks if task.has_process and self.is_up(task.node_id)]

    def is_up(self, node_id: str) -> bool:
        return node_id in self._nodes and self._nodes[node_id].is_ready

    @cached_property
    def _nodes(self) -> Mapping[str, Node]:
        return {node.id: node for node in self.nodes}

    @cached_property
    def _network_names(self) -> Mapping[str, str]:
        return {network.id: name for name, network in self.networks.items()}

    @cached_property
    def _fitting(self) -> dict[tuple[str, ...], Sequence[Node]]:
        return {}

    @cached_property
    def _written(self) -> dict[str, Sequence[Node]]:
        return {}

    @cached_property
    def _holders(self) -> Mapping[str, Sequence[Node]]:
        holders = defaultdict(list)
        for node in self.nodes:
            for name in filter(node.mark, node.records):
                holders[name].append(node)
        return holders

    @cached_property
    def _users(self) -> Mapping[str, Sequence[Service]]:
        users = defaultdict(list)
        for service in self.services.values():
            for name in service.spec.mounted | service.spec.in_memory:
                users[name].append(service)
        return users


def titles(nodes: Iterable[Node]) -> str:
    return " and ".join(node.title for node in nodes)
