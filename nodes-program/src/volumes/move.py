"""The manager's part of `volumes move`: once the CLI has copied data to another node, moves the data labels
there, so that the services follow."""

from collections.abc import Collection, Sequence

from backups.leases import leased, reload_services, restart
from cli.dialog import COMMAND, Refusal, begin_changes, expect, reply
from data.abandoned import unmark_copies
from data.inventory import Inventory, take_inventory
from drain.prepare import await_one_offs, relocate_services
from model.copy import ORIGINAL_ID, Copy, CopyState
from model.health import follows_failure
from model.mounts import is_path
from model.records import at_stake
from model.service import Service
from model.swarm import Node, Swarm, titles
from model.volume import Volume
from model.volume_templates import template_of
from shared.engine import Json
from shared.swarm import membership_lock
from volumes import preflight
from volumes.disks import Content, inspect_disk
from volumes.find_nodes import find_node, find_origin, refuse_tmpfs
from volumes.group import Group, group_to_move
from volumes.lock import lease_for, require_lock, stop_services
from volumes.start import await_start

# The limit for each step that prepares the drain of the old node.
DRAIN_SECONDS = 300


def move(name: str, to: str, source: str) -> None:
    """Moves a volume or path to the node `to`, together with its services and their other data. The services
    are stopped while the CLI copies the files.

    source: the hostname of the node to copy from, or empty to find that node.
    """
    with membership_lock(COMMAND):
        inventory = take_inventory(COMMAND)
        origin = choose_origin(inventory, name, to, source)
        starts_waiting_services = point_services_at_copy(inventory, origin, name)
        if origin.hostname == to:
            use_copy_on_target(inventory, origin, name)
            return

        # Find everything that must move together, and check that the move can succeed.
        swarm = inventory.swarm
        origin, target = find_node(swarm, origin.hostname), find_node(swarm, to)
        group = group_to_move(swarm, origin, name)
        names_to_copy = check_move(swarm, group, target)
        uncreated = [other for other in group.data if other not in names_to_copy]
        stops = names_of(group.running_servers)
        reply({"from": origin.hostname, "names": names_to_copy, "uncreated": uncreated, "stops": stops})
        expect("go")

        begin_changes()
        if origin.is_retiring:
            relocate_before_drain(origin)
        if starts_waiting_services:
            # Otherwise the services would start on the origin for a moment, and write to the copy.
            inventory.set_copies(origin, {name: group.copies(CopyState.LOCKED)[name]})

        # Stop the services while the CLI copies the files, and then start them on the target.
        inventory.set_copies(target, dict.fromkeys(names_to_copy, Copy(state=CopyState.INCOMPLETE)))
        lease = lease_for((group, ()))
        # The target's copy is locked for a moment if the services have to move back.
        lease.copy_ids = {**lease.copy_ids, target.id: group.copy_ids}
        with leased(COMMAND, lease):
            reply(stop_services(inventory, group))
            expect("done")
            require_lock(group)
            outcome = switch_services_to_target(inventory, group, target, names_to_copy)
            # They have been started, and one that has exited since must not run again.
            lease.servers = []
        reply(outcome)


def choose_origin(inventory: Inventory, name: str, to: str, source: str) -> Node:
    """Returns the node whose copy is moved, which may be the target `to`. Labels that copy in memory, if it
    has no usable label."""
    refuse_tmpfs(inventory.swarm, name)
    volume = Volume(inventory.swarm, name)
    for node in volume.stale_nodes if not volume.current_nodes else []:
        # If no current copy is left, a move to the node of an outdated copy chooses that copy.
        if node.hostname == to and not node.has(name, CopyState.INCOMPLETE):
            inventory.label_copy(node, name)
    swarm = inventory.swarm

    if not swarm.nodes_with(name) and any(template_of(swarm, node, name) for node in swarm.nodes):
        raise Refusal(preflight.template_refusal(name))
    # A volume that no node label or service constraint mentions may have been created by hand.
    if not swarm.nodes_with(name) and not is_path(name) and not volume.required_ids:
        label_if_made_by_hand(inventory, swarm, name, source)
        swarm = inventory.swarm

    target = find_node(swarm, to)
    if not source and needs_no_transfer(swarm, target, name):
        return target
    return find_origin(swarm, name, source)


def use_copy_on_target(inventory: Inventory, target: Node, name: str) -> None:
    """Finishes a move whose data is already on the target: saves the labels, and tells the CLI which nodes
    have outdated copies."""
    begin_changes()
    swarm = inventory.save().swarm
    unmark_copies(COMMAND, target, [name])
    stale = Volume(swarm, name).leftover_nodes
    reply({"isThere": True, "old": [node.hostname for node in stale if name not in at_stake(swarm, node)]})


def relocate_before_drain(node: Node) -> None:
    """Starts the services without data on other nodes, because `node` is about to be drained. If that fails,
    the drain would fail too, so the node's data must not move."""
    if failures := relocate_services(COMMAND, [node.id], DRAIN_SECONDS):
        raise Refusal(
            f"no data was moved, because {node.title} is about to be removed, and cannot be drained."
            " Fix these services, and run the command again:"
            + "".join(f"\n  - {failure}" for failure in failures)
        )


def label_if_made_by_hand(inventory: Inventory, swarm: Swarm, name: str, source: str) -> None:
    """Searches the nodes for a volume that was created by hand, and records it in its node's labels. Such a
    volume is not recorded until a service has mounted it.

    source: the hostname of the only node to search, or empty for all nodes.
    """
    nodes = [node for node in swarm.nodes if node.is_ready and source in ("", node.hostname)]
    unlabelled = (node for node in nodes if name not in node.copies)
    nodes_with_volume = [
        node for node in unlabelled if inspect_disk(node, [name])[name].content is not Content.MISSING
    ]
    if len(nodes_with_volume) > 1:
        raise Refusal(f"{name} exists on {titles(nodes_with_volume)}; choose a node with --from")
    for node in nodes_with_volume:
        inventory.label_copy(node, name)


def needs_no_transfer(swarm: Swarm, node: Node, name: str) -> bool:
    """Returns whether `node` already has a usable copy of the volume or path `name`, while no other node's
    copy is in use. A move to that node then needs to transfer no files. An abandoned copy does not count
    while a current copy exists."""
    volume = Volume(swarm, name)
    if node.has_stale_copy(name) and volume.current_nodes:
        return False
    others = [other for other in swarm.nodes_with(name) if other is not node]
    if not node.copy_id(name) or any(volume.is_in_use_on(other) for other in others):
        return False
    return not others or inspect_disk(node, [name])[name].content is not Content.MISSING


def point_services_at_copy(inventory: Inventory, node: Node, name: str) -> bool:
    """Changes a node's labels in memory, so that new services, and services that are waiting for the volume
    or path `name`, use the copy on that node. Also unlocks the node's copies, which an interrupted restore
    may have left locked. Returns whether the new labels would start waiting services."""
    swarm = inventory.swarm
    volume = Volume(swarm, name)
    copies = dict(group_to_move(swarm, node, name).copies())
    is_unused = not volume.is_in_use_on(node)
    if is_unused:
        if volume.awaited_id:
            copies[name] = Copy(volume.awaited_id)
        # New services prefer the original copy.
        elif not swarm.writers(name) and not swarm.node_with_copy(name, ORIGINAL_ID):
            copies[name] = Copy(ORIGINAL_ID)
    inventory.set_copies(node, copies)
    return is_unused and volume.awaited_id is not None


def check_move(swarm: Swarm, group: Group, target: Node) -> list[str]:
    """Runs the preflight checks of a move, and raises a Refusal if any fails. Returns the volumes and paths
    to copy, without those that are recorded in labels but do not exist on disk yet."""
    preflight.refuse_if_any(
        preflight.reasons_not_to_move(swarm, group),
        preflight.reasons_not_to_stop(swarm, group),
        preflight.target_node_errors(swarm, group, target),
    )

    source = inspect_disk(group.node, group.data, measure=True)
    preflight.refuse_if_any(
        preflight.single_file_errors(group.node, source),
        preflight.stopped_copy_errors(group, source),
        preflight.destination_errors(target, source, inspect_disk(target, group.data, measure=True)),
    )

    if group.node.is_retiring:
        # The node is about to be drained. If that cannot succeed, its data should not move either.
        preflight.refuse_if_any(await_one_offs(COMMAND, [group.node.id], DRAIN_SECONDS))
    return [name for name in group.data if source[name].content is not Content.MISSING]


def switch_services_to_target(
    inventory: Inventory, group: Group, target: Node, copied: Collection[str]
) -> Json:
    """Starts a group's services on `target`, by moving the node labels that their constraints require.
    Moves the labels back if the services fail there. Returns the outcome for the CLI.

    copied: the volumes and paths whose files were copied to the target.
    """
    movable = [service for service in group.running_servers if preflight.may_run_on(target, group, service)]
    earlier_task_ids = {
        task.id
        for service in reload_services(COMMAND, names_of(movable))
        for task in service.tasks
        if task.node_id
    }

    move_data_labels(inventory, group, target, group.node, copied)
    restart(COMMAND, names_of(movable))
    unmark_copies(COMMAND, target, group.copy_ids)

    expected_to_start = [service for service in movable if not was_failing(inventory.swarm, service)]
    outcome = await_start(expected_to_start, earlier_task_ids, target)
    # After a failure, move back only if no writer became healthy. A healthy writer may already have changed
    # the new copy.
    writers = [service for service in expected_to_start if service.spec.data & group.copy_ids.keys()]
    rolls_back = bool(outcome.failures) and not any(
        service.name in outcome.healthy for service in writers or expected_to_start
    )

    if rolls_back:
        move_data_labels(inventory, group, group.node, target, copied)
        restart(COMMAND, names_of(group.running_servers))
        unmark_copies(COMMAND, group.node, group.copy_ids)
    return {
        "excluded": [service.name for service in group.running_servers if service not in movable],
        "failures": outcome.failures,
        "wentBack": rolls_back,
    }


def names_of(services: Sequence[Service]) -> list[str]:
    return [service.name for service in services]


def was_failing(swarm: Swarm, service: Service) -> bool:
    """Returns whether a service was already failing and restarting before the move, in which case a failure
    after the move is ignored."""
    return all(
        not task.is_running and not task.has_no_node and follows_failure(swarm, service, task)
        for task in service.live_tasks
    )


def move_data_labels(
    inventory: Inventory, group: Group, target: Node, origin: Node, copied: Collection[str]
) -> None:
    """Moves the data labels from the node `origin` to the node `target`. The order ensures that the two nodes
    never both match a service's constraint, and that one of them always records the data.

    copied: the volumes and paths that have files. They stay labelled on `origin`, as outdated copies.
    """
    moved = {name: Copy(state=CopyState.MOVED) if name in copied else None for name in group.copy_ids}
    inventory.set_copies(origin, group.copies(CopyState.LOCKED)).save()
    inventory.set_copies(target, group.copies()).save()
    inventory.set_copies(origin, moved).save()


def forget(name: str, hostname: str) -> None:
    """Removes the node label of an old or incomplete copy, after the CLI has deleted that copy."""
    inventory = take_inventory(COMMAND)
    node = find_node(inventory.swarm, hostname)
    if node.has_leftover(name):
        begin_changes()
        inventory.set_copies(node, {name: None}).save()
    reply({})
