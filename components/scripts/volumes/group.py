"""Finds the services that must be stopped while a node's volume or path is copied."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from model.labels import MEMORY
from model.records import is_disposable
from model.service import Lifecycle, Service, State
from model.swarm import Node, Swarm


@dataclass(frozen=True)
class Group:
    node: Node
    # The values of the node's data labels, keyed by volume name or path. Includes shared tmpfs
    # volumes.
    copy_ids: Mapping[str, str]
    services: Sequence[Service]

    @property
    def data(self) -> list[str]:
        """The group's volumes and paths, without its tmpfs volumes."""
        return [name for name, copy_id in self.copy_ids.items() if copy_id != MEMORY]

    @property
    def due(self) -> list[Service]:
        """The services that are stopped for the copy, and must be started again afterwards."""
        return [
            service
            for service in self.services
            if service.lifecycle is not Lifecycle.ONE_OFF and service.live_tasks
        ]

    def lacks_pin(self, service: Service) -> bool:
        """Returns whether a service mounts any of the group's data without a constraint to that data's
        node."""
        return any(name in service.spec.mounted and name not in service.spec.pins for name in self.copy_ids)


def group_to_export(swarm: Swarm, node: Node, name: str) -> Group:
    """Returns the services to stop for an export: those that write to the data, and those that are pinned to
    it. Other services that only read the data keep running."""
    copy_id = node.copy_id(name)
    if copy_id is None or is_disposable(swarm, name):
        return Group(node, {}, [])

    users = users_of(swarm, node, name)
    writers = [service for service in users if name in service.spec.data and service.live_tasks]
    if not writers:
        return Group(node, {}, [])
    return Group(node, {name: copy_id}, [user for user in users if name in user.spec.pins or user in writers])


def pinned_group(swarm: Swarm, node: Node, name: str) -> Group:
    """Returns the services that are pinned to a node's copy of `name`. The swarm stops them when that node's
    data label changes."""
    pinned = [service for service in users_of(swarm, node, name) if name in service.spec.pins]
    return Group(node, {name: node.copy_id(name) or ""}, pinned)


def group_to_move(swarm: Swarm, node: Node, name: str) -> Group:
    """Returns everything that must move together with `name`: the services that use it, their other volumes
    and paths on the node, the services that use those, and so on."""
    copy_ids = {
        other: copy_id
        for other in node.data_labels
        if (copy_id := node.copy_id(other)) and (other == name or not is_disposable(swarm, other))
    }

    names = [name]
    services: dict[str, Service] = {}
    for linked in names:
        for service in [] if is_disposable(swarm, linked) else users_of(swarm, node, linked):
            spec = service.spec
            if linked in spec.pins or linked in spec.data or service.live_tasks:
                services[spec.name] = service
                names += sorted(((spec.mounted | spec.pins.keys()) & copy_ids.keys()) - set(names))
    return Group(
        node, {linked: copy_ids[linked] for linked in names}, [services[key] for key in sorted(services)]
    )


def users_of(swarm: Swarm, node: Node, name: str) -> list[Service]:
    """Returns the services that read or write the volume or path `name` on a node. Leaves out global
    services, and services whose data is labelled as disposable."""

    def uses(service: Service) -> bool:
        """Returns whether a service is pinned to this node's copy, or mounts the data on this node."""
        spec = service.spec
        if name in spec.pins:
            return spec.pins[name] == node.copy_id(name)
        if name not in spec.mounted or not spec.may_have_data:
            return False
        is_assigned = any(task.node_id == node.id for task in service.live_tasks)
        return is_assigned or node in swarm.nodes_used(service, next(iter(spec.pins), name))

    return sorted(filter(uses, swarm.users(name)), key=lambda service: service.name)


def would_run_again(group: Group, service: Service) -> bool:
    """Returns whether changing the node labels that a service is pinned to would make the swarm rerun a
    finished task. The swarm reruns a job's completed task when the task's node no longer meets the
    constraints. It reruns another service's finished task if the constraints have changed since that task
    ran."""
    spec = service.spec
    if spec.mode.is_job:
        is_done = any(task.state is State.COMPLETE for task in service.replicas)
        return spec.replicas > 0 and (is_done or group.lacks_pin(service))
    if service.lifecycle is Lifecycle.SERVER or service.live_tasks:
        return False
    return any(
        group.lacks_pin(service) or task.template.constraints != spec.template.constraints
        for task in service.stopped_replicas
    )
