"""Finds the services that must be stopped while a node's volume or path is copied."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from model.copy import Copy, CopyState
from model.records import global_writers_on, is_disposable
from model.service import Lifecycle, Service, State
from model.swarm import Node, Swarm


@dataclass(frozen=True)
class Group:
    node: Node
    # The IDs of the node's copies, keyed by volume name or path. Includes shared tmpfs volumes.
    copy_ids: Mapping[str, str]
    services: Sequence[Service]

    def copies(self, state: CopyState = CopyState.CURRENT) -> Mapping[str, Copy]:
        """Returns the group's copies as they are in this state."""
        return {name: Copy(copy_id, state) for name, copy_id in self.copy_ids.items()}

    @property
    def data(self) -> list[str]:
        """The group's volumes and paths, without its tmpfs volumes."""
        return [name for name, copy in self.copies().items() if not copy.is_in_memory]

    @property
    def running_servers(self) -> list[Service]:
        """The group's running services, except the services that are meant to exit. The servers are stopped
        while their data is copied, and must be started again afterwards."""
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
    """Returns the services to stop while the volume or path `name` is exported from a node: its running
    writers, and the services with a placement constraint (a pin) on its node label. The group is empty if the
    node has no label for the data, the data is disposable, or nothing writes to it."""
    copy_id = node.copy_id(name)
    if copy_id is None or is_disposable(swarm, name):
        return Group(node, {}, [])

    users = users_of(swarm, node, name)
    writers = [service for service in users if name in service.spec.data and service.live_tasks]
    if not writers and not global_writers_on(swarm, node, name):
        return Group(node, {}, [])
    return Group(node, {name: copy_id}, [user for user in users if name in user.spec.pins or user in writers])


def pinned_group(swarm: Swarm, node: Node, name: str) -> Group:
    """Returns the services whose placement constraints require this node's copy of the volume or path `name`.
    The swarm stops them when the node's label for that data changes."""
    pinned = [service for service in users_of(swarm, node, name) if name in service.spec.pins]
    return Group(node, {name: node.copy_id(name) or ""}, pinned)


def group_to_move(swarm: Swarm, node: Node, name: str) -> Group:
    """Returns everything that must move together with `name`: the services that use it, their other volumes
    and paths on the node, the services that use those, and so on."""
    # The node's volumes and paths, each with the value of its node label.
    copy_ids = {
        other: copy_id
        for other in node.copies
        if (copy_id := node.copy_id(other)) and (other == name or not is_disposable(swarm, other))
    }

    names = [name]
    services: dict[str, Service] = {}
    # A breadth-first search: `names` grows during the loop. `pins` is the data that a service's constraints
    # require, and `data` is the data that the service writes to.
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

    def uses_data_on_node(service: Service) -> bool:
        """Returns whether a service uses the volume or path `name` on `node`. If the service has a placement
        constraint for that data (a pin), the node's label must match it. Otherwise the service must mount the
        data, and run or have run on the node."""
        spec = service.spec
        if name in spec.pins:
            return spec.pins[name] == node.copy_id(name)
        if name not in spec.mounted or not spec.may_be_pinned:
            return False
        is_assigned = any(task.node_id == node.id for task in service.live_tasks)
        return is_assigned or node in swarm.nodes_used(service, next(iter(spec.pins), name))

    return sorted(filter(uses_data_on_node, swarm.users(name)), key=lambda service: service.name)


def would_run_again(group: Group, service: Service) -> bool:
    """Returns whether stopping the group's services for a copy would make the swarm rerun a finished task of
    `service`. The services are stopped by changing a node label that their constraints require. A service
    without that constraint (`lacks_pin`) gets it first."""
    spec = service.spec
    # The swarm reruns a job after any update, and when a completed task's node stops meeting the constraints.
    if spec.mode.is_job:
        is_done = any(task.state is State.COMPLETE for task in service.replicas)
        return spec.replicas > 0 and (is_done or group.lacks_pin(service))
    if service.lifecycle is Lifecycle.SERVER or service.live_tasks:
        return False
    # The swarm reruns another finished task if the constraints have changed since that task ran.
    return any(
        group.lacks_pin(service) or task.template.constraints != spec.template.constraints
        for task in service.stopped_replicas
    )
