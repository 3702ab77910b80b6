"""Decides whether a service's replicas share a node needlessly."""

from collections.abc import Sequence

from model.capacity import Capacity
from model.service import Lifecycle, Service
from model.spec import Mode
from model.swarm import Node, Swarm


def occupied_node_ids(service: Service) -> set[str]:
    return {task.node_id for task in service.tasks if task.is_running}


def spare_nodes(swarm: Swarm, service: Service) -> Sequence[Node]:
    """If some replicas of a service share a node, returns the nodes that have no replica and could run one.
    Only a replicated, long-running service without data has spare nodes, and only while its tasks are
    stable."""
    spec = service.spec
    if spec.mode is not Mode.REPLICATED or spec.data or service.lifecycle is Lifecycle.ONE_OFF:
        return []
    are_tasks_stable = service.update.is_over and service.is_started(Lifecycle.SERVER)
    if not are_tasks_stable:
        return []

    occupied = occupied_node_ids(service)
    # Preferences can ask for several replicas on a node, for example on the only node of a zone.
    may_be_intended = len(occupied) > 1 and spec.template.placement.get("Preferences")
    if len(occupied) >= spec.replicas or may_be_intended:
        return []

    candidates = [
        node
        for node in swarm.fitting(spec.template.constraints)
        if node.takes_tasks and not node.is_retiring and node.id not in occupied
    ]
    return Capacity(swarm.services.values()).with_room([spec.with_replicas(1)], candidates)
