"""Stops the services that use a volume or path while the CLI copies it, and starts them again afterwards.

The services are stopped by a change of the node label that they require, so their specs stay unchanged. The
manager starts the services again if the CLI is silent for a minute.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass

from cli.dialog import COMMAND
from client.inspect import inspect_swarm
from client.update import update_service
from data.inventory import Inventory
from data.pins import spec_pinned_to_data
from model.copy import CopyState, constraint_against
from model.service import Lifecycle, Service
from model.spec import Mode, Scale, ServiceSpec
from shared.engine import Json
from shared.service_labels import LIFECYCLE_LABEL
from volumes.group import Group, would_run_again

# How long a container may take to stop, beyond its `stop_grace_period`.
STOP_SECONDS = 120


@dataclass
class VolumeLock:
    # The message for the CLI: the services that are being stopped, how many seconds they may take to stop,
    # and the one-offs that were scaled to 0.
    announcement: Json
    # Whether the data stays on its original node, in which case the node's labels are restored afterwards.
    data_stays_on_node: bool = True


@contextmanager
def services_stopped(inventory: Inventory, group: Group) -> Iterator[VolumeLock]:
    """Stops a group's services by changing the node's data labels so that they no longer match the services'
    constraints. When the `with` block exits, even with an error, restores the labels and restarts the
    services, unless the data has moved to another node."""
    completed = prepare_to_stop(inventory, group)
    volume_lock = VolumeLock({**stop_announcement(group), "completed": completed})

    try:
        inventory.set_copies(group.node, group.copies(CopyState.LOCKED)).save()
        yield volume_lock
    finally:
        if volume_lock.data_stays_on_node:
            inventory.set_copies(group.node, group.copies()).save()
            restart(group.running_servers)


def stop_announcement(group: Group) -> Json:
    """Returns the services that stop, and how many seconds they may take."""
    grace = max((service.spec.template.stop_seconds for service in group.running_servers), default=0)
    return {
        "stopped": [service.name for service in group.running_servers],
        "seconds": int(grace) + STOP_SECONDS,
    }


@contextmanager
def tied_services_stopped(group: Group, services: Sequence[Service]) -> Iterator[None]:
    """During the `with` block, stops the services that are tied to the data's node, such as global services.
    Adds constraints that exclude the node while its labels mark the data as locked. Afterwards, removes the
    constraints and restarts the services."""
    lock_constraints = [
        constraint_against(name, copy) for name, copy in group.copies(CopyState.LOCKED).items()
    ]

    def set_lock_constraints(more: Sequence[str]) -> None:
        """Removes the lock's constraints from each service, and adds the constraints in `more`."""
        for service in services:
            update_service(
                COMMAND,
                service.id,
                lambda spec: spec.with_constraints(
                    [*(text for text in spec.template.constraints if text not in lock_constraints), *more]
                ),
            )

    try:
        set_lock_constraints(lock_constraints)
        yield
    finally:
        set_lock_constraints([])
        restart(services)


def prepare_to_stop(inventory: Inventory, group: Group) -> list[str]:
    """Constrains a group's services to the node labels of their data, so that changing those labels will stop
    them. Scales to 0 the services that have run to completion and would otherwise run again, and returns
    their names."""
    completed = [service.name for service in group.services if would_run_again(group, service)]
    inventory.save()
    for service in group.services:
        pin_service(inventory, group, service, service.name in completed)
    return completed


def pin_service(inventory: Inventory, group: Group, service: Service, is_completed: bool) -> None:
    """Adds placement constraints that keep a service on the node with the group's data. That restarts no
    task, because the node already meets the constraints.

    is_completed: whether the service has run to completion. If so, the same update scales it to 0.
    """

    def changed(spec: ServiceSpec) -> ServiceSpec:
        """Returns the spec, scaled to 0 if the service has completed, and constrained to the node with its
        data."""
        spec = scaled_to_zero(spec) if is_completed else spec
        return (
            spec_pinned_to_data(inventory.swarm, spec, inventory.current(group.node))
            if group.lacks_pin(service)
            else spec
        )

    inventory.update(service, changed)


def scaled_to_zero(spec: ServiceSpec) -> ServiceSpec:
    """Returns the spec of a swarm job or a one-off that has completed, scaled to 0 so that it does not run
    again."""
    if spec.mode is Mode.REPLICATED_JOB:
        settings = {**spec.body["Mode"][spec.mode.value], "TotalCompletions": 0}
        return spec.changed(Mode={spec.mode.value: settings})
    return spec.with_labels({LIFECYCLE_LABEL: Lifecycle.ONE_OFF.value}).stopped(Scale.COMPLETED)


def restart(services: Sequence[Service]) -> None:
    """Forces an update of the services that the swarm does not restart automatically, such as those with
    `restart: "no"`."""
    for service in reload_services(services):
        if not service.spec.template.always_restarts and len(service.live_tasks) < service.spec.replicas:
            update_service(COMMAND, service.id, ServiceSpec.forced)


def reload_services(services: Sequence[Service]) -> list[Service]:
    """Returns these services as they are now."""
    current = inspect_swarm(COMMAND).services
    return [current[service.name] for service in services if service.name in current]
