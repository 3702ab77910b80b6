"""Runs the preflight checks of `volumes export` and `volumes import`, and updates the nodes' data labels."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Optional

from backups.leases import leased, restart
from backups.space import shortage_message
from cli.dialog import COMMAND, Refusal, begin_changes, expect, reply
from data.abandoned import unmark_copies
from data.inventory import Inventory, take_inventory
from data.pins import pin_services
from model.copy import Copy, CopyState
from model.labels import IMPORTED_LABEL
from model.mounts import ANONYMOUS, is_path
from model.records import global_writers_on, missing_data, node_for_lost_volumes
from model.swarm import Node, Swarm
from model.volume import Volume
from model.volume_templates import is_template, template_of
from shared.service_labels import UNMOUNT_LABEL
from shared.swarm import membership_lock
from volumes import preflight
from volumes.disks import Content, OnDisk, inspect_disk
from volumes.find_nodes import LIST_ADVICE, find_node, find_origin, refuse_tmpfs
from volumes.group import Group, group_to_export, pinned_group
from volumes.lock import lease_for, prepare_to_stop, require_lock, stop_services


def export(name: str, source: str, stop: bool) -> None:
    """Tells the CLI which node has the volume or path `name`, so that the CLI can download it.

    source: the hostname of the node to read from, or empty to find that node.
    stop: whether to stop the services that use the data, from the CLI's "go" until its "done".
    """
    if not stop:
        node, on_disk = find_copy_to_export(take_inventory(COMMAND).swarm, name, source)
        writers = {writer.service or writer.name for writer in on_disk.writers}
        reply({"from": node.hostname, "writers": sorted(writers)})
        return

    with membership_lock(COMMAND):
        inventory = take_inventory(COMMAND)
        swarm = inventory.swarm
        node, on_disk = find_copy_to_export(swarm, name, source)
        labelled_name = name if name in node.copies else template_of(swarm, node, name) or name
        group = group_to_export(swarm, node, labelled_name)
        tied = global_writers_on(swarm, node, labelled_name)
        with_tied = replace(group, services=[*group.services, *tied])
        preflight.refuse_if_any(stop_flag_errors(node, name, on_disk))
        preflight.refuse_if_any(
            preflight.reasons_not_to_stop(swarm, group),
            preflight.stopped_copy_errors(with_tied, {name: on_disk}),
        )

        if with_tied.running_servers:
            reply({"from": node.hostname, "writers": [], "stopsServices": True})
            expect("go")

            begin_changes()
            with leased(COMMAND, lease_for((group, tied))):
                reply(stop_services(inventory, group, tied))
                expect("done")
                require_lock(group)
            return
    reply({"from": node.hostname, "writers": []})


def stop_flag_errors(node: Node, name: str, on_disk: OnDisk) -> Iterator[str]:
    """Yields the reasons why `volumes export --stop` cannot stop the services that write to this data."""
    for service in (writer.service for writer in on_disk.writers if writer.service):
        if ANONYMOUS.fullmatch(name):
            yield (
                f"{name[:12]} is an anonymous volume, so {service} would start again with an empty volume."
                " Export the volume without --stop, or make a dump"
            )
        elif is_path(name) and node.is_persistent(name):
            yield (
                f"{name} is on a block volume, so --stop cannot stop the services that use this path."
                f" {preflight.scale_down_advice(service)}, and scale the service up again after the export"
            )


def find_copy_to_export(swarm: Swarm, name: str, source: str) -> tuple[Node, OnDisk]:
    """Returns the node from which to export the volume or path `name`, and the data's state on that node's
    disk. Raises a Refusal unless there is exactly one complete, readable copy.

    source: the hostname of the node to read from, or empty to search the node labels.
    """
    refuse_tmpfs(swarm, name)
    if is_template(name):
        raise Refusal(
            f"{name} is a template for volume names, not a volume. Export one of the volumes that were"
            f" created from the template; {LIST_ADVICE}"
        )

    if source:
        nodes = [find_node(swarm, source)]
    else:
        # A volume that was named by a template has no node label of its own, so look for its template.
        nodes = [node for node in swarm.nodes if node.is_ready and template_of(swarm, node, name)]
        if swarm.nodes_with(name) or not nodes:
            nodes = [find_origin(swarm, name, source)]

    inspected = [(node, inspect_disk(node, [name])[name]) for node in nodes]
    copies = [(node, on_disk) for node, on_disk in inspected if on_disk.content is not Content.MISSING]
    if not copies:
        places = " or ".join(node.title for node in nodes)
        raise Refusal(f"{name} does not exist on {places}, so there is nothing to export; {LIST_ADVICE}")
    if len(copies) > 1:
        places = " and on ".join(node.title for node, _ in copies)
        raise Refusal(f"{name} exists on {places}; choose a node with --from")

    node, on_disk = copies[0]
    if node.has(name, CopyState.INCOMPLETE):
        raise Refusal(f"the copy of {name} on {node.title} is incomplete; choose another node with --from")
    if on_disk.content is Content.DEVICE and not on_disk.containers:
        raise Refusal(
            f"{name} on {node.title} has a driver or a device, and can be read only while a container mounts"
            " the volume. Start the volume's service, and try again"
        )
    preflight.refuse_if_any(preflight.single_file_errors(node, {name: on_disk}))
    return node, on_disk


@dataclass(frozen=True)
class ImportPlan:
    target: Node
    on_disk: OnDisk
    # For each empty copy that the import replaces, the services that are pinned to that copy.
    groups: Sequence[Group]


def plan_import(inventory: Inventory, name: str, to: str, size: int, replaces: str = "") -> ImportPlan:
    """Chooses the node for an import, or raises a Refusal. The other arguments are those of `receive`.

    replaces: the volume or path that is swapped with the imported data afterwards, if any.
    """
    swarm = inventory.swarm
    if any(name in service.spec.in_memory for service in swarm.users(name)):
        refuse_tmpfs(swarm, name)

    replaced = replaced_copies(swarm, name)
    # Change the node labels of the copies that the import replaces, but only in memory until the import
    # is complete. `missing_data` then includes the services that used those copies, so that they
    # are pinned to the imported data.
    for node, copy in replaced.items():
        inventory.set_copies(node, {name: copy})

    # Choose the node, and refuse to overwrite files that are still needed.
    target = find_node(swarm, to) if to else choose_import_node(swarm, inventory.swarm, name)
    should_measure = size > 0
    on_disk = inspect_disk(target, [name], should_measure)[name]
    is_leftover = target.has_leftover(name) and on_disk.content is Content.FILES
    if on_disk.writers:
        raise Refusal(
            f"{on_disk.writers[0].title} writes to {name} on {target.title}. Stop"
            f" {on_disk.writers[0].title} first"
        )
    if not on_disk.is_vacant and not is_leftover:
        raise Refusal(preflight.existing_files_message(target, name))
    if message := shortage_message(
        f"{replaces or name} on {target.title}", size, on_disk.available, replaces
    ):
        raise Refusal(message)

    groups = [pinned_group(swarm, node, name) for node, copy in replaced.items() if copy is None]
    preflight.refuse_if_any(*(preflight.reasons_not_to_stop(swarm, group) for group in groups))
    return ImportPlan(target, on_disk, groups)


def receive(name: str, to: str, is_upload: bool = False, size: int = 0) -> None:
    """Runs the manager's side of an import into the volume or path `name`. Chooses a node, waits for the CLI
    to copy the files, and labels the node, so that the services that need the data start there.

    to: the hostname of the target node, or empty to choose a node.
    is_upload: true for a user's archive, and false for a restored backup.
    size: the bytes of a backup, or 0 for an archive, whose size is unknown.
    """
    with membership_lock(COMMAND):
        inventory = take_inventory(COMMAND)
        swarm = inventory.swarm
        plan = plan_import(inventory, name, to, size)
        target, groups = plan.target, plan.groups
        reply({"to": target.hostname})
        expect("go")

        begin_changes()
        # Stop the services of the replaced copies, and mark the new copy as incomplete during the transfer.
        fresh_inventory = take_inventory(COMMAND)
        completed = [service for group in groups for service in prepare_to_stop(fresh_inventory, group)]
        incomplete = {name: Copy(state=CopyState.INCOMPLETE)}
        fresh_inventory.set_copies(target, incomplete).save()
        for group in (group for group in groups if group.node is not target):
            fresh_inventory.set_copies(group.node, {name: None}).save()
        inventory.set_copies(target, incomplete)
        reply({"completed": completed})
        expect("done")

        # The files have arrived: label the copy as usable, and start its services.
        inventory.label_imported_copy(target, name)
        if not is_path(name):
            inventory.label(
                target, IMPORTED_LABEL + name, "true" if is_upload and not swarm.users(name) else None
            )
        pin_services(inventory)
        restart(COMMAND, [service.name for group in groups for service in group.running_servers])
        unmark_copies(COMMAND, target, [name])
        reply({})


def replaced_copies(swarm: Swarm, name: str) -> Mapping[Node, Optional[Copy]]:
    """Returns how an import changes the label of each node that already has the volume or path `name`.

    An abandoned copy that no service uses stays as it is.
    The copy of a node that is down and about to be removed counts as moved.
    A node with an empty, unused copy gets None, which removes the label.
    Any other copy raises a Refusal.
    """
    volume = Volume(swarm, name)
    values: dict[Node, Optional[Copy]] = {}
    for node in swarm.nodes_with(name):
        if node.has_stale_copy(name) and not volume.is_in_use_on(node):
            continue
        if not node.is_ready and node.is_retiring:
            values[node] = Copy(state=CopyState.MOVED)
        elif node.is_ready and inspect_disk(node, [name])[name].is_vacant:
            values[node] = None
        else:
            raise Refusal(
                f"the volume or path {name} already exists on {node.title}, and nothing is overwritten."
                " Import under"
                " another name, and set that as the volume's `name` in the compose file. Then give the"
                f" volume's services the label `{UNMOUNT_LABEL}: {name}` in `deploy.labels`, for one"
                " deployment"
            )
    return values


def choose_import_node(swarm: Swarm, relabelled_swarm: Swarm, name: str) -> Node:
    """Chooses the node for an import, among the nodes that meet the waiting services' constraints. Prefers a
    node that has a current copy, then a node that has the path on a block volume, and then any node. A node
    with an abandoned copy comes last.

    relabelled_swarm: the swarm without the data labels that the import replaces.
    """
    waiting_services = [
        service
        for (missing_name, _), services in missing_data(relabelled_swarm).items()
        if missing_name == name
        for service in services
    ]
    current_ids = {node.id for node in Volume(swarm, name).current_nodes}
    free_nodes = [node for node in relabelled_swarm.nodes if not node.has(name, CopyState.ABANDONED)]
    choices = (
        [node for node in free_nodes if node.id in current_ids],
        [node for node in free_nodes if is_path(name) and node.is_persistent(name)],
        free_nodes,
        relabelled_swarm.nodes,
    )
    chosen = (node_for_lost_volumes(relabelled_swarm, waiting_services, nodes) for nodes in choices)
    best = next(filter(None, chosen), None)
    target = swarm.node(best.id) if best else None
    if not target:
        raise Refusal(
            f"no active node meets the constraints of the services that use {name}; name the node as the"
            " argument after the volume"
        )
    return target
