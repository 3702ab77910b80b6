"""Finds services whose replicas all run on one node. That is only a warning, and sends no alert."""

from collections.abc import Iterable, Iterator

from checks.violation import Rule, Violation
from client.slots import may_use_slot
from model.service import Service
from model.spec import ServiceSpec
from model.spread import occupied_node_ids, spare_nodes
from model.swarm import Swarm, titles


def replicas_on_one_node(swarm: Swarm, services: Iterable[Service]) -> Iterator[Violation]:
    """Reports the services whose replicas share one node although another node has room."""
    for service in services:
        occupied = occupied_node_ids(service)
        if service.spec.stack and len(occupied) == 1 and (spare := spare_nodes(swarm, service)):
            shared = titles(node for node in swarm.nodes if node.id in occupied)
            yield Violation(
                Rule.SPREAD,
                service.name,
                f"all {service.spec.replicas} replicas of {service.name} run on {shared}, although"
                f" {spare[0].title} has room. A failure of their node stops them all",
                how_to_spread(service.spec),
            )


def allows_extra_replica(spec: ServiceSpec) -> bool:
    """Returns whether a replica may be replaced by scaling up and down, which changes its slot number."""
    return spec.starts_first and spec.waits_until_ready and not may_use_slot(spec)


def how_to_spread(spec: ServiceSpec) -> str:
    """Returns advice on spreading a service's replicas. With `stop-first`, the scheduler does not count the
    old task, so a restart is enough."""
    restart = f"run `digitalocean-swarm restart {spec.name}`"
    if allows_extra_replica(spec) or not spec.starts_first:
        return f"To spread them, {restart}"
    return (
        "To spread them, set `order: stop-first` in the service's `deploy.update_config`, deploy that, and"
        f" then {restart}"
    )
