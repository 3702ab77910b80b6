"""Pins services, with placement constraints, to the nodes that have their data."""

from collections.abc import Callable
from typing import Optional

from backups.history import record_deletions
from data.inventory import Inventory, take_inventory
from model.mounts import DISPOSABLE_LABEL, is_path
from model.records import is_disposable, missing_data, node_for_lost_volumes, with_pins
from model.service import Service
from model.spec import ServiceSpec
from model.swarm import Node, Swarm
from shared.progress import fail, say
from shared.service_labels import OWNER_LABEL


def is_of_a_stack(spec: ServiceSpec) -> bool:
    """Returns whether a SwarmStack has deployed a service."""
    return bool(spec.label(OWNER_LABEL))


def pin_services(inventory: Inventory, chosen: Callable[[ServiceSpec], bool] = is_of_a_stack) -> None:
    """Saves the node labels, and adds placement constraints (pins) that keep each single-replica service on
    the node with its data. Adding a constraint that the node already meets restarts no task. Jobs are
    skipped, because any update would run them again.

    chosen: selects the services to pin.
    """
    swarm = inventory.save().swarm
    for service in swarm.services.values():
        spec = service.spec
        if not (spec.mounted and spec.may_be_pinned and chosen(spec)):
            continue
        data_node = swarm.data_node(service)
        if data_node and spec.replicas <= 1 and not spec.mode.is_job:
            inventory.update(service, lambda current: spec_pinned_to_data(swarm, current, data_node))


def spec_pinned_to_data(swarm: Swarm, spec: ServiceSpec, node: Node) -> ServiceSpec:
    """Returns a spec that is pinned to each volume or path that it mounts and that is recorded on `node`."""
    names = (name for name in sorted(spec.mounted) if not is_disposable(swarm, name))
    return with_pins(spec, node, {name: copy_id for name in names if (copy_id := node.copy_id(name))})


def require_pins(who: str, node_ids: Optional[set[str]] = None) -> Swarm:
    """Ensures that a drain moves no single-replica service away from its data, and returns the swarm's state.
    The services of SwarmStacks get placement constraints (pins) for their data's node. If any other service
    could move, fails with the command that pins it.

    node_ids: the nodes to be drained, or None for all nodes.
    """
    inventory = take_inventory(who)
    pin_services(inventory)
    swarm = inventory.swarm
    problems = []

    for service in services_with_data(swarm, node_ids):
        spec = service.spec
        data_node = swarm.data_node(service)
        if not data_node or spec.is_pinned or spec.replicas > 1:
            continue
        constraints = spec.template.constraints
        could_move = any(node is not data_node for node in swarm.fitting(constraints))
        if could_move:
            pins = spec_pinned_to_data(swarm, spec, data_node).template.constraints
            flags = " ".join(f"--constraint-add {pin}" for pin in pins if pin not in constraints)
            problems.append(
                "\n"
                f"  - {spec.name} has {', '.join(sorted(spec.data))} on {data_node.title}. This command pins"
                f" the service to that node, without a restart: docker service update --detach {flags}"
                f" {spec.name}"
            )

    if problems:
        fail(
            who,
            f"a drain would start services without their data, so no node is drained:{''.join(problems)}\nIf"
            f" the data is only a cache: docker service update --detach --label-add {DISPOSABLE_LABEL}=true"
            " SERVICE. Run one of these commands on a manager, then `pulumi up` again",
        )
    return swarm


def announce_drains(who: str, swarm: Swarm, node_ids: Optional[set[str]] = None) -> None:
    """Warns about each service with data on the nodes to be drained. A service that is constrained (pinned)
    to its node will be down. Unpinned replicas will move without their files.

    node_ids: the nodes to be drained, or None for all nodes.
    """
    for service in services_with_data(swarm, node_ids):
        spec = service.spec
        data_node = swarm.data_node(service)
        names = ", ".join(sorted(spec.data | spec.pins.keys()))
        if spec.replicas > 1 and not spec.is_pinned:
            say(
                who,
                f"warning: {spec.name} has several replicas, and is not pinned: a replica that a drain"
                f" moves to another node uses that node's copy of {names}, which may be empty",
            )
        elif data_node:
            say(
                who,
                f"warning: {spec.name} stays on the node that has {names}, so the service is down while"
                f" {data_node.title} is drained",
            )


def services_with_data(swarm: Swarm, node_ids: Optional[set[str]]) -> list[Service]:
    """Returns the services that run on these nodes, and that either write to a volume or path or are
    constrained to a node with such data. Global services are left out, because a drain does not move them.

    node_ids: None means all nodes.
    """
    return [
        service
        for service in swarm.services.values()
        if (service.spec.data or service.spec.is_pinned) and not service.spec.mode.is_global
        if any(task.is_running and (node_ids is None or task.node_id in node_ids) for task in service.tasks)
    ]


def start_anew(inventory: Inventory) -> Inventory:
    """Gives services a new, empty volume in place of a volume that was lost with its node, once the inventory
    is saved. Applies only to losses that `deleteData` covers, and to tmpfs volumes."""
    swarm = inventory.swarm
    # Record the deletion of data that no node has any more, so that its backups are not taken for lost data.
    given_up = swarm.consents.without_later_copies
    record_deletions(inventory.who, [name for name in given_up if not swarm.nodes_with(name)])
    for (name, copy), waiting in missing_data(inventory.swarm).items():
        swarm = inventory.swarm
        if not copy.is_in_memory and not swarm.consents.cover_loss(name, copy.id):
            continue
        # Give another node the copy ID that the waiting services' constraints require. Docker
        # creates the empty volume when they start there.
        node = node_for_lost_volumes(
            swarm, waiting, [node for node in swarm.nodes if name not in node.copies]
        )
        if node:
            inventory.set_copies(node, {name: copy})
        if node and not copy.is_in_memory:
            advice = ". Create that folder on the node, unless it exists" if is_path(name) else ""
            say(
                inventory.who,
                f"warning: {name} is lost. Because deleteData lists it, {name} starts empty on"
                f" {node.title}{advice}",
            )
    return inventory
