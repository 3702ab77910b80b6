"""Finds out whether services fit on one node."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence

from deploy.model.service import Lifecycle
from deploy.model.spec import ServiceSpec
from deploy.model.swarm import Node
from deploy.plan.drafts import Draft

RESOURCES = {"NanoCPUs": "cpus", "MemoryBytes": "memory"}


def reservations(specs: Iterable[ServiceSpec]) -> Counter[str]:
    """Returns the total CPU and memory reservations of all replicas of these services."""
    total: Counter[str] = Counter()
    for spec in specs:
        total.update({resource: spec.replicas * spec.template.reserved(resource) for resource in RESOURCES})
    return total


def exceeded(reserved: Mapping[str, int], node: Node) -> Sequence[str]:
    """Returns the compose names of the resources (CPU, memory) whose reservations exceed the node's
    capacity."""
    return [word for key, word in RESOURCES.items() if 0 < node.resources.get(key, 0) < reserved.get(key, 0)]


def shortage(drafts: Sequence[Draft], node: Node) -> str:
    """Returns why the tasks of some services cannot all run on a node; empty if they can. One-offs are
    ignored, because they can run one after another."""
    specs = [draft.spec for draft in drafts if draft.lifecycle is not Lifecycle.ONE_OFF]
    ports: Counter[str] = Counter()
    for spec in specs:
        ports.update({port.name: spec.replicas for port in spec.ports if port.is_on_host})
    contested = [port for port, count in ports.items() if count > 1]
    if contested:
        return f"each task needs the port {contested[0]} of its host"
    lacking = exceeded(reservations(specs), node)
    return f"together they reserve more {lacking[0]} than {node.title} has" if lacking else ""
