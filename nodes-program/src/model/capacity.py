"""Decides whether tasks fit on a node beside those that it has, and chooses the node for new data."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from typing import Optional

from model.service import Service
from model.spec import RESOURCES, ServiceSpec
from model.swarm import Node


class Capacity:
    """Tracks the reservations and host ports on each node, starting with the tasks of `services`."""

    def __init__(self, services: Iterable[Service] = ()) -> None:
        # By node ID: the services that are on the node, each with its number of replicas there.
        self.specs: dict[str, list[ServiceSpec]] = defaultdict(list)
        # By node ID: the number of volumes that were assigned, and that the node's labels do not have yet.
        self.new_volumes: Counter[str] = Counter()
        for service in services:
            for task in service.tasks:
                if task.is_live:
                    self.add([service.spec.with_template(task.template).with_replicas(1)], task.node_id)

    def add(self, specs: Iterable[ServiceSpec], node_id: str) -> None:
        self.specs[node_id] += [spec for spec in specs if spec.replicas and spec.needs_room]

    def shortage_message(self, specs: Sequence[ServiceSpec], node: Node) -> str:
        """Returns why these services' replicas do not fit on a node: a replica limit, a host port that is in
        use, or too little CPU or memory. Returns an empty string if all replicas fit."""
        present = self.specs[node.id]
        specs = [spec for spec in specs if spec.replicas and spec.needs_room]
        ports = {port: spec.name for spec in present for port in spec.host_ports}
        for spec in specs:
            replicas = spec.replicas + sum(other.replicas for other in present if other.name == spec.name)
            if 0 < spec.max_per_node < replicas:
                return f"{spec.name} has more replicas than its `max_replicas_per_node`"
            for port in spec.host_ports:
                if port in ports or spec.replicas > 1:
                    other = "its other task" if ports.get(port, spec.name) == spec.name else ports[port]
                    return f"{spec.name} needs the port {port}, as {other} does"
                ports[port] = spec.name

        for resource, resource_name in RESOURCES.items():
            needed = reservations(specs, resource)
            used = reservations(present, resource)
            # The total is 0 if the node has not reported its resources.
            node_total = node.resources.get(resource, 0)
            if needed and 0 < node_total < sum((needed + used).values()):
                limit = f"is left over by {', '.join(used)}" if used else f"{node.title} has"
                return f"{', '.join(needed)} would reserve more {resource_name} than {limit}"
        return ""

    def with_room(self, specs: Sequence[ServiceSpec], nodes: Iterable[Node]) -> list[Node]:
        return [node for node in nodes if not self.shortage_message(specs, node)]

    def node_for_data(self, specs: Sequence[ServiceSpec], nodes: Iterable[Node]) -> Optional[Node]:
        """Returns the best node for a new volume of these services, or None if `nodes` is empty. Prefers a
        node that is large enough, is active and has room now, and then a node where the data is safest."""

        def drawbacks(node: Node) -> tuple[object, ...]:
            """Returns a sort key that puts the best node first. Earlier entries matter more.

            An empty `Capacity()` tests whether the node would be too small even without its current tasks."""
            return (
                bool(Capacity().shortage_message(specs, node)),
                not node.takes_tasks,
                bool(self.shortage_message(specs, node)),
                node.is_retiring,
                not node.has_persistent_volumes,
                node.is_manager,
                len(node.copies) + self.new_volumes[node.id],
                node.title,
            )

        return min(nodes, key=drawbacks, default=None)


def reservations(specs: Iterable[ServiceSpec], resource: str) -> Counter[str]:
    """Returns how much of a resource each service reserves, without the services that reserve none."""
    total: Counter[str] = Counter()
    for spec in specs:
        total[spec.name] += spec.replicas * spec.template.reserved(resource)
    # The unary plus drops the entries that are 0.
    return +total
