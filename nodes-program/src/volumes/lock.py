"""Stops the services that use a volume or path while the CLI copies it, and starts them again afterwards.

The services are stopped by a change of the node label that they require, so their specs stay unchanged.
backups/leases.py starts the services again.
"""

from collections.abc import Mapping, Sequence

from backups.leases import without_constraints
from cli.dialog import COMMAND, Refusal
from client.inspect import inspect_nodes, local_node_id
from client.update import update_service
from data.inventory import Inventory
from data.pins import spec_pinned_to_data
from model.copy import CopyState, constraint_against
from model.lease import Lease
from model.service import Lifecycle, Service
from model.spec import Mode, Scale, ServiceSpec
from shared.engine import Json
from shared.service_labels import LIFECYCLE_LABEL
from volumes.group import Group, would_run_again

# How long a container may take to stop, beyond its `stop_grace_period`.
STOP_SECONDS = 120

# A group, and the services that are tied to its node but have no pin to its data, such as global services.
Stop = tuple[Group, Sequence[Service]]


def lease_for(*stops: Stop) -> Lease:
    """Returns the lease under which `stop_services` may stop these services. Leaves out the copies that are
    already locked, because they may be half replaced."""
    constraints: dict[str, list[str]] = {}
    for group, tied in stops:
        for service in tied:
            constraints.setdefault(service.name, []).extend(lock_constraints(group))

    servers = {service.name for group, tied in stops for service in (*group.running_servers, *tied)}
    copy_ids = {group.node.id: unlocked_copy_ids(group) for group, _ in stops}
    return Lease(local_node_id(), copy_ids, sorted(servers), constraints)


def unlocked_copy_ids(group: Group) -> Mapping[str, str]:
    copy_ids = group.copy_ids.items()
    return {name: copy_id for name, copy_id in copy_ids if not group.node.has(name, CopyState.LOCKED)}


def lock_constraints(group: Group) -> list[str]:
    """Returns the constraints that exclude a group's node while the group's data is locked."""
    return [constraint_against(name, copy) for name, copy in group.copies(CopyState.LOCKED).items()]


def stop_services(inventory: Inventory, group: Group, tied: Sequence[Service] = ()) -> Json:
    """Stops a group's services by changing the node's data labels so that they no longer match the services'
    constraints. Stops the `tied` services with further constraints. Call it only under a lease.

    Returns the message for the CLI: the services that are being stopped, how many seconds they may take to
    stop, and the one-offs that were scaled to 0."""
    completed = prepare_to_stop(inventory, group)
    inventory.set_copies(group.node, group.copies(CopyState.LOCKED)).save()

    added = lock_constraints(group)
    for service in tied:
        update_service(
            COMMAND,
            service.id,
            lambda spec: spec.with_constraints(
                [*without_constraints(added, spec).template.constraints, *added]
            ),
        )

    stopped = {service.name: service for service in (*group.running_servers, *tied)}
    grace = max((service.spec.template.stop_seconds for service in stopped.values()), default=0)
    return {"stopped": list(stopped), "seconds": int(grace) + STOP_SECONDS, "completed": completed}


def require_lock(group: Group) -> None:
    """Raises a Refusal if a group's data was unlocked during the copy. The leader unlocks the data if it
    loses contact with this manager."""
    for node in (node for node in inspect_nodes(COMMAND) if node.id == group.node.id):
        for name in (name for name in group.copy_ids if not node.has(name, CopyState.LOCKED)):
            raise Refusal(
                f"the services that use {name} were started during the copy, so the copy may be inconsistent."
                f" The data on {node.title} stays in use. Run the command again"
            )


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
