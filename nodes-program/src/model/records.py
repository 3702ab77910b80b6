"""Interprets the nodes' data labels: which data would be lost with a node, and where lost data may go."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from typing import Optional

from model.capacity import Capacity
from model.copy import Copy, CopyState
from model.labels import PINNED_LABEL, pin_to_copy, pin_to_node
from model.mounts import is_path
from model.service import Lifecycle, Service
from model.spec import ServiceSpec
from model.swarm import Node, Swarm
from model.volume import Volume


def is_disposable(swarm: Swarm, name: str) -> bool:
    """Returns whether a label marks a volume or path as disposable, and no service stores data in it."""
    return not swarm.writers(name) and any(name in user.spec.marked_disposable for user in swarm.users(name))


def needs_no_data_label(swarm: Swarm, name: str) -> bool:
    """Returns whether a volume or path is written only by agents, or through disposable mounts."""
    return not swarm.writers(name) and any(name in user.spec.disposable for user in swarm.users(name))


def is_created_on_any_node(swarm: Swarm, name: str) -> bool:
    """Returns whether Docker may create a volume on a node that lacks the data, because a service mounts the
    volume without being pinned to it. Such a volume gets the image's files, so it need not be empty."""
    return not is_path(name) and any(name not in user.spec.pins for user in swarm.users(name))


def at_stake(swarm: Swarm, node: Node) -> list[str]:
    """Returns the volumes and paths that would be lost if a node's droplet were deleted.

    Omits in-memory and disposable data, and data on a block volume, which outlives the droplet."""

    def is_worth_keeping(name: str) -> bool:
        """Returns whether the node's copy of the volume or path `name` has files that may still be needed."""
        copy = node.copies[name]
        if copy.state is CopyState.MOVED:
            # The old copy is protected until a service is running with the new one.
            running = [service.is_running for service in swarm.writers(name)]
            is_only_copy = not Volume(swarm, name).current_nodes
            are_all_writers_down = bool(running) and not any(running)
            return is_only_copy or are_all_writers_down
        has_files = copy.state is not CopyState.INCOMPLETE and not copy.is_in_memory
        return has_files and not is_disposable(swarm, name)

    return [name for name in sorted(node.copies) if is_worth_keeping(name) and not node.is_persistent(name)]


def protected_data(swarm: Swarm, node: Node) -> list[str]:
    """Returns the data that would be lost with a node, and that `deleteData` does not cover."""
    return [name for name in at_stake(swarm, node) if not swarm.consents.cover_copy(name, node.hostname)]


def writers_on(swarm: Swarm, node: Node, name: str) -> list[str]:
    """Returns the names of the services that write, or have written, to this node's copy of the volume or
    path `name`. The temporary services that run jobs are omitted."""

    def uses_node(service: Service) -> bool:
        if service.spec.is_pinned:
            return swarm.data_node(service) is node
        return any(task.has_container and task.node_id == node.id for task in service.tasks)

    return sorted(
        service.name for service in swarm.writers(name) if uses_node(service) and not service.spec.is_run
    )


def global_writers_on(swarm: Swarm, node: Node, name: str) -> list[Service]:
    """Returns the global services that keep their data in a node's copy of a volume or path."""
    return [
        service
        for service in swarm.writers(name)
        if service.spec.mode.is_global and node.meets(service.spec.user_constraints)
    ]


def missing_data(swarm: Swarm) -> Mapping[tuple[str, Copy], Sequence[Service]]:
    """Returns the services whose placement constraints ("pins") require a copy of a volume or path that no
    node has. Each key is the name of the volume or path, and the required copy."""
    waiting_services = defaultdict(list)
    for service in swarm.services.values():
        for name, copy_id in service.spec.pins.items():
            if not swarm.node_with_copy(name, copy_id):
                waiting_services[name, Copy(copy_id)].append(service)
    return dict(waiting_services)


def with_pins(spec: ServiceSpec, node: Node, copy_ids: Mapping[str, str]) -> ServiceSpec:
    """Returns a spec with constraints that pin it to these volumes and paths of a node. For a path on a block
    volume, the constraint matches the node's name, because a replacement droplet starts without labels.

    copy_ids: for each volume or path, the value of the node label that identifies this node's copy."""
    pins = []
    for name, copy_id in copy_ids.items():
        if is_path(name) and node.is_persistent(name):
            pins.append(pin_to_node(node.name))
            spec = spec.with_labels({PINNED_LABEL: node.name})
        else:
            pins.append(pin_to_copy(name, copy_id))
    return spec.with_constraints(list(dict.fromkeys([*spec.template.constraints, *pins]))) if pins else spec


def node_for_lost_volumes(swarm: Swarm, waiting: Sequence[Service], nodes: Sequence[Node]) -> Optional[Node]:
    """Chooses the node on which to restore the lost volumes of the `waiting` services. Returns None if no
    active node among `nodes` meets the services' other constraints.

    Services that share a lost volume must run on the same node, so the group first grows to include them all.
    A pin is a constraint that requires a specific copy of a volume."""
    missing = missing_data(swarm)
    group = list(waiting)
    for service in group:
        for name, copy_id in service.spec.pins.items():
            group += [other for other in missing.get((name, Copy(copy_id)), []) if other not in group]

    constraints = {text for service in group for text in service.spec.template.constraints}
    # No node meets the pins to lost copies yet, and one-offs need no lasting room.
    constraints -= {pin_to_copy(name, copy.id) for name, copy in missing if copy.id}
    specs = [service.spec for service in group if service.lifecycle is not Lifecycle.ONE_OFF]
    capacity = occupied_capacity(swarm, {service.name for service in group})

    return capacity.node_for_data(
        specs, (node for node in nodes if node.takes_tasks and node.meets(constraints))
    )


def occupied_capacity(swarm: Swarm, without: Collection[str]) -> Capacity:
    """Returns the CPU, memory and host ports that are taken on each node. Includes the replicas that a
    long-running service has yet to start on the node to which its data ties ("pins") it.

    without: the names of the services to ignore."""
    services = [service for service in swarm.services.values() if service.name not in without]
    capacity = Capacity(services)
    for service in services:
        spec = service.spec
        is_long_running = service.lifecycle is not Lifecycle.ONE_OFF
        if spec.is_pinned and is_long_running and (node := swarm.data_node(service)):
            started_replicas = sum(task.node_id == node.id for task in service.live_tasks)
            unstarted_replicas = max(0, spec.replicas - started_replicas)
            capacity.add([spec.with_replicas(unstarted_replicas)], node.id)
    return capacity
