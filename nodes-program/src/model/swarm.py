"""An immutable snapshot of the swarm's nodes, services and networks. model/labels.py explains data labels,
copy IDs and pins."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from functools import cached_property
from typing import Literal, Optional

from model.consent import Consents
from model.constraints import matches
from model.copy import Copy, CopyState, parse_copies
from model.labels import ALL_VOLUMES, PERSISTENT_LABEL, RETIRING_LABEL
from model.mounts import is_path
from model.service import Lifecycle, Service, Task
from shared.service_labels import INGRESS_LABEL

ContentKind = Literal["configs", "secrets"]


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
    is_manager: bool = False
    # Empty unless the node is a member of the managers' Raft group.
    reachability: str = ""
    manager_address: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)
    # What the node's engine has reported for placement constraints, such as `node.platform.os`.
    reported: Mapping[str, str] = field(default_factory=dict)
    # The paths that are assumed to survive the deletion of the droplet, if no label of the node lists them.
    assumed_persistent: Sequence[str] = ()
    # The node's `NanoCPUs` and `MemoryBytes`, if the node has reported them.
    resources: Mapping[str, int] = field(default_factory=dict)
    engine_version: str = ""
    created_at: float = 0
    # The last change of the node's entry, which includes each time that its engine connects to the leader.
    updated_at: float = 0

    @cached_property
    def copies(self) -> Mapping[str, Copy]:
        """The node's copies, keyed by volume name or path."""
        return parse_copies(self.labels)

    @cached_property
    def attributes(self) -> Mapping[str, str]:
        """The values that placement constraints can test."""
        return {
            **self.reported,
            "node.id": self.id,
            "node.hostname": self.hostname,
            "node.role": "manager" if self.is_manager else "worker",
            **{f"node.labels.{key}": value for key, value in self.labels.items()},
        }

    @property
    def address(self) -> str:
        """The node's IP address. Prefers the manager address, because the leader's `node.ip` may be
        0.0.0.0."""
        return self.manager_address.rpartition(":")[0] or self.reported.get("node.ip", "")

    @property
    def is_retiring(self) -> bool:
        return RETIRING_LABEL in self.labels

    @property
    def title(self) -> str:
        return f"{self.name} ({self.hostname})" if self.name else self.hostname

    @property
    def works(self) -> bool:
        """Whether the node is ready and, if it is a manager, reachable from the other managers."""
        return self.is_ready and self.reachability in ("", "reachable")

    @property
    def takes_tasks(self) -> bool:
        return self.is_ready and self.availability is Availability.ACTIVE

    def meets(self, constraints: Iterable[str]) -> bool:
        return all(matches(self.attributes, constraint) for constraint in constraints)

    def copy_id(self, name: str) -> Optional[str]:
        return self.copies[name].id if name in self.copies else None

    def has(self, name: str, state: CopyState) -> bool:
        """Returns whether the node has a copy of a volume or path in this state."""
        return name in self.copies and self.copies[name].state is state

    def has_stale_copy(self, name: str) -> bool:
        return name in self.copies and not self.copies[name].is_current

    def has_leftover(self, name: str) -> bool:
        return name in self.copies and self.copies[name].is_leftover

    @property
    def has_persistent_volumes(self) -> bool:
        return ALL_VOLUMES in self.labels.get(PERSISTENT_LABEL, "").split()

    def is_persistent(self, name: str) -> bool:
        """Returns whether a volume or path survives the deletion of the node's droplet."""
        if not is_path(name):
            return self.has_persistent_volumes
        folders = self.labels.get(PERSISTENT_LABEL, "").split() or self.assumed_persistent
        return any(f"{name}/".startswith(f"{folder}/") for folder in folders)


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
    is_ingress: bool = False

    @property
    def is_encrypted(self) -> bool:
        """Whether Docker encrypts the network's traffic between nodes. Docker ignores the option's value."""
        return self.driver == "overlay" and "encrypted" in self.options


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
    consents: Consents = field(default_factory=Consents)
    # The volumes and paths whose services stay stopped, because a restore has replaced only some of them.
    half_replaced: frozenset[str] = frozenset()
    # The ports that the nodes themselves use, each with its purpose: `{"22/tcp": "SSH"}`.
    reserved_ports: Mapping[str, str] = field(default_factory=dict)
    data_path_port: int = 4789
    has_autolock: bool = False
    # Whether the nodes have the tunnel for encrypted networks.
    has_tunnel: bool = False
    # Whether the nodes are the droplets of a SwarmCluster. This is inspected only for the planner.
    has_cloud_firewall: bool = False
    # How many tasks of a replica the swarm keeps, with their containers. Negative for all.
    task_history: int = 5
    # When the swarm was created, in the engine's timestamp format.
    created_at: str = ""
    # The Unix time of the inspection.
    now: float = 0

    @property
    def ingress(self) -> Optional[Service]:
        """The ingress's Traefik service, or None if the swarm has no ingress."""
        return next(
            (service for service in self.services.values() if service.spec.label(INGRESS_LABEL)), None
        )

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

    def available_nodes(self, constraints: Sequence[str]) -> list[Node]:
        """Returns the nodes that meet these constraints, and can get a new task."""
        return [node for node in self.fitting(constraints) if node.takes_tasks]

    def nodes_with(self, name: str) -> Sequence[Node]:
        """Returns the nodes whose copy of a volume or path has an ID, so that a service can be pinned to the
        copy. Such a copy may be abandoned: see `Volume.current_nodes`."""
        return self._nodes_by_data.get(name, [])

    def node_with_copy(self, name: str, copy_id: str) -> Optional[Node]:
        return next((node for node in self.nodes_with(name) if node.copy_id(name) == copy_id), None)

    def has_data(self, name: str) -> bool:
        return any(not node.copies[name].is_in_memory for node in self.nodes_with(name))

    def users(self, name: str) -> Sequence[Service]:
        """Returns the services that mount a local volume, a path or a named tmpfs volume."""
        return self._users.get(name, [])

    def writers(self, name: str) -> Sequence[Service]:
        """Returns the services that keep their data in a volume or path."""
        return [
            service
            for service in self.users(name)
            if name in service.spec.data and not self.is_guest(service, name)
        ]

    def is_guest(self, service: Service, name: str) -> bool:
        """Returns whether a global service only mounts the volume or path of a replicated server, as a log
        collector may. The global service's copies on the other nodes are then not data."""
        if not service.spec.mode.is_global:
            return False

        allowed = set(self.fitting(service.spec.user_constraints))
        servers = (
            user
            for user in self.users(name)
            if not user.spec.mode.is_global and user.lifecycle is not Lifecycle.ONE_OFF
            if name in user.spec.data | user.spec.disposable
        )
        # A server has no node while it waits for lost data.
        nodes_of_servers = (self.nodes_used(server, name) for server in servers)
        return any(not nodes or allowed.intersection(nodes) for nodes in nodes_of_servers)

    def nodes_used(self, service: Service, name: str) -> Sequence[Node]:
        """Returns the nodes on which `service` uses the volume or path `name`.

        The service's constraints ("pins") decide, if they require a specific copy or node. Otherwise these
        are the nodes of its containers. A stopped service that never mounted the data uses no node."""
        spec = service.spec
        if name in spec.pins:
            nodes = [self.node_with_copy(name, spec.pins[name])]
        elif service.is_stopped_and_never_mounted(name):
            nodes = []
        elif spec.pinned_to:
            nodes = [self.node_named(spec.pinned_to)]
        else:
            nodes = [self.node(node_id) for node_id in service.node_ids]
        return list(dict.fromkeys(node for node in nodes if node))

    def data_node(self, service: Service) -> Optional[Node]:
        """Returns the node that a service is pinned to, or else the node of its most recent container."""
        nodes = [node for name in service.spec.pins or [""] for node in self.nodes_used(service, name)]
        return nodes[-1] if nodes else None

    def nodes_written(self, name: str) -> Sequence[Node]:
        """Returns the nodes on which services write to a volume or path."""
        if name not in self._written:
            nodes = (node for service in self.writers(name) for node in self.nodes_used(service, name))
            self._written[name] = list(dict.fromkeys(nodes))
        return self._written[name]

    def active_tasks(self, service: Service) -> Sequence[Task]:
        """Returns the tasks of a service whose containers run on a node that is up."""
        return [task for task in service.tasks if task.has_process and self.is_up(task.node_id)]

    def latest_containers(self, service: Service) -> Sequence[Task]:
        """Returns the active tasks, and the last task of each replica that the swarm does not restart."""
        stopped = (task for task in service.stopped_replicas if task.has_container and not task.has_process)
        return [*self.active_tasks(service), *(task for task in stopped if self.is_up(task.node_id))]

    def stranded_tasks(self, service: Service) -> Sequence[Task]:
        """Returns the tasks that ran on a node when it went down."""
        running = (task for task in service.tasks if task.has_process and task.has_container)
        return [task for task in running if self.node(task.node_id) and not self.is_up(task.node_id)]

    def running_since(self, node_id: str) -> float:
        """Returns when the oldest running task of a node started, or the current time if it has none."""
        return self._running_since.get(node_id, self.now)

    def is_up(self, node_id: str) -> bool:
        return node_id in self._nodes and self._nodes[node_id].is_ready

    @cached_property
    def _nodes(self) -> Mapping[str, Node]:
        return {node.id: node for node in self.nodes}

    @cached_property
    def _running_since(self) -> Mapping[str, float]:
        tasks = (task for service in self.services.values() for task in service.tasks if task.is_running)
        return dict(sorted(((task.node_id, task.state_since) for task in tasks), reverse=True))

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
    def _nodes_by_data(self) -> Mapping[str, Sequence[Node]]:
        """The nodes whose copy has an ID, by volume name or path."""
        nodes_by_data = defaultdict(list)
        for node in self.nodes:
            for name in filter(node.copy_id, node.copies):
                nodes_by_data[name].append(node)
        return nodes_by_data

    @cached_property
    def _users(self) -> Mapping[str, Sequence[Service]]:
        """The services that mount each volume or path, by its name."""
        users = defaultdict(list)
        for service in self.services.values():
            for name in service.spec.mounted | service.spec.in_memory:
                users[name].append(service)
        return users


def titles(nodes: Iterable[Node]) -> str:
    return " and ".join(node.title for node in nodes)
