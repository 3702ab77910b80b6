"""The manager's part of a restore that replaces files: it stops all their services at once for the swap."""

import time
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

from backups.leases import inodes_on_nodes, leased
from backups.space import shortage_message
from cli.dialog import COMMAND, Refusal, begin_changes, expect, reply
from client.state import remove
from data.abandoned import unmark_copies
from data.inventory import Inventory, take_inventory
from data.pins import pin_services
from deploy.plan.databases import may_be_database, may_be_database_in_release
from model.lease import Lease
from model.mounts import is_inside, is_path, overlaps
from model.service import Lifecycle, Service
from model.swarm import Node, Swarm
from model.volume_templates import template_of
from nodes import NodeError
from release.attempt import is_rejected
from release.history import read_releases
from release.record import ReleaseRecord, pre_start_of
from shared.engine import Json
from shared.progress import retry
from shared.service_labels import PRE_START_LABEL
from shared.swarm import membership_lock
from volumes import preflight
from volumes.archive import plan_import
from volumes.disks import Content, inspect_disk
from volumes.find_nodes import find_node
from volumes.group import Group, users_of
from volumes.lock import lease_for, stop_services

# How long a node may still work on a swap that the CLI requested just before it was killed.
SWAP_SECONDS = 3
# The names of the volumes and paths to replace, by hostname.
Places = Mapping[str, Sequence[str]]


@dataclass(frozen=True)
class Users:
    """The services that mount some data of one node, or a path around it or inside it."""

    # Those that the node's data labels stop, because they are pinned or can be.
    group: Group
    # Those that cannot leave the node, but have no pin to a data label.
    tied: Sequence[Service]
    # The others, which only get new tasks afterwards.
    readers: Sequence[Service]
    # Those of `run SERVICE COMMAND`, which are removed. A forgotten console must not block a restore.
    commands: Sequence[Service]


def users_on(swarm: Swarm, node: Node, names: Sequence[str]) -> Users:
    """Returns the services that mount this data on a node, grouped by how a restore stops or restarts them.

    names: the volumes and host paths that the restore replaces.
    """
    labelled_names = [
        name if name in node.copies else template_of(swarm, node, name) or name for name in names
    ]

    def is_affected(name: str) -> bool:
        return any(overlaps(name, labelled_name) for labelled_name in labelled_names)

    copy_ids = {
        name: copy_id for name in node.copies if is_affected(name) and (copy_id := node.copy_id(name))
    }
    # These services can be stopped by changing the node's labels for the data.
    stopped_by_labels = {
        user.name: user
        for name in copy_ids
        for user in users_of(swarm, node, name)
        if name in user.spec.pins or (name in user.spec.data and user.live_tasks)
        if not user.spec.is_command
    }

    running = [
        service
        for service in swarm.services.values()
        if any(map(is_affected, service.spec.mounted)) and service.lifecycle is not Lifecycle.ONE_OFF
        if any(task.node_id == node.id for task in service.live_tasks)
    ]
    # Services that are tied to the node itself need an extra constraint to stop. The rest are only restarted.
    tied = [service for service in running if service.spec.mode.is_global or service.spec.pinned_to]
    readers = [
        service for service in running if service not in tied and service.name not in stopped_by_labels
    ]
    commands = [
        service
        for service in swarm.services.values()
        if service.spec.is_command and any(map(is_affected, service.spec.mounted))
        if any(task.node_id == node.id for task in service.tasks)
    ]
    return Users(Group(node, copy_ids, list(stopped_by_labels.values())), tied, readers, commands)


def reasons_not_to_swap(swarm: Swarm, users: Users, names: Sequence[str]) -> Iterator[str]:
    """Yields the reasons why this data cannot be swapped with its restored backup."""
    group = users.group
    disk = inspect_disk(group.node, names)
    yield from preflight.reasons_not_to_stop(swarm, group)
    for name, on_disk in disk.items():
        if on_disk.content in (Content.SINGLE_FILE, Content.DEVICE) or on_disk.file_system == name:
            yield (
                f"{name} is a single file or a mount point, so it cannot be swapped. Use --as to restore the"
                " backup under another name"
            )
            return
    stopped = [*group.services, *users.tied, *users.commands]
    yield from preflight.stopped_copy_errors(replace(group, services=stopped), disk)


def checked_users(swarm: Swarm, places: Places) -> list[Users]:
    """Returns the services that use the data on each node. Raises a Refusal if any data cannot be swapped."""
    users_per_node = [
        users_on(swarm, find_node(swarm, hostname), names) for hostname, names in places.items()
    ]
    preflight.refuse_if_any(
        *(reasons_not_to_swap(swarm, users, names) for users, names in zip(users_per_node, places.values()))
    )
    return users_per_node


def check_downloads(swarm: Swarm, downloads: Sequence[Json]) -> None:
    """Raises a Refusal unless all downloads of a restore can be imported, one after another.

    downloads: the arguments `name`, `to`, `size` and `replaces` of `plan_import` for each import.
    """
    inventory = Inventory(COMMAND, swarm)
    # The bytes that earlier downloads use, by node and file system.
    used: Counter[tuple[str, str]] = Counter()
    for download in downloads:
        name, size, replaces = download["name"], download["size"], download.get("replaces", "")
        plan = plan_import(inventory, name, download["to"], size, replaces)
        disk = (plan.target.id, plan.on_disk.file_system)
        title = f"the restore on {plan.target.title}"
        if message := shortage_message(title, used[disk] + size, plan.on_disk.available, replaces):
            raise Refusal(message)

        used[disk] += size - (plan.on_disk.size or 0)
        inventory.label_imported_copy(plan.target, name)


def check(names: Sequence[str], places: Places, downloads: Sequence[Json]) -> None:
    """Refuses a restore that is bound to fail. Otherwise sends the CLI the related data that is not restored,
    the data of possible databases, and the one-offs and `pre_start` hooks of the affected stacks.

    names: all data to restore.
    places: the data whose existing files are replaced, by hostname.
    downloads: as for `check_downloads`.
    """
    swarm = take_inventory(COMMAND).swarm
    checked_users(swarm, places)
    check_downloads(swarm, downloads)

    writers = {service.name: service for name in names for service in swarm.writers(name)}.values()
    stacks = {service.spec.stack for service in writers if not service.spec.defines_job} - {""}
    services = [service for _, service in sorted(swarm.services.items()) if service.spec.stack in stacks]
    live_releases = [record for stack in stacks for record in read_releases(COMMAND, stack)[-1:]]
    # After a rollback, deployments skip some one-offs.
    held_one_offs = {one_off for record in live_releases for one_off in record.hold.steps}

    # The data that the same services write to, or that is inside a replaced path.
    related_data = {
        other
        for service in writers
        for node in swarm.nodes
        for other in filter(node.copy_id, node.copies)
        if other in service.spec.data or any(is_inside(other, name) for name in places.get(node.hostname, []))
    }

    reply(
        {
            "staying": sorted(related_data - set(names)),
            "databaseData": [
                name
                for name in names
                if any(may_be_live_database(service, live_releases) for service in swarm.writers(name))
            ],
            "withoutWriters": [name for name in names if not swarm.writers(name)],
            "oneOffs": [
                service.name
                for service in services
                if service.is_compose_one_off and not is_rejected(COMMAND, service.spec)
            ],
            "withPreStart": [
                service.name
                for service in services
                if service.spec.label(PRE_START_LABEL) and pre_start_of(service.name) not in held_one_offs
            ],
        }
    )


def may_be_live_database(service: Service, live_releases: Sequence[ReleaseRecord]) -> bool:
    """Returns whether a service may be a database. Without a release, only the service's spec is known."""
    for release in live_releases:
        if record := release.services.get(service.name):
            return may_be_database_in_release(service.spec, record)
    return may_be_database(service.spec, is_built=False, is_application=False)


def stop_for_swap(places: Places) -> None:
    """Stops the services that use this data until the CLI has swapped the restored files in, and then starts
    the services again. They stay stopped if the CLI has swapped only some of the files.

    places: the volumes and paths to replace, by hostname.
    """
    with membership_lock(COMMAND):
        inventory = take_inventory(COMMAND)
        users_per_node = checked_users(inventory.swarm, places)
        groups = [users.group for users in users_per_node]

        begin_changes()
        lease = lease_for(*((users.group, users.tied) for users in users_per_node))
        # A container keeps the folder that it has mounted, even after a swap.
        lease.readers = sorted({reader.name for users in users_per_node for reader in users.readers})
        note_folders(lease, {group.node: names for group, names in zip(groups, places.values())})

        with leased(COMMAND, lease):
            reply({users.group.node.hostname: stop_users(inventory, users) for users in users_per_node})
            await_swap(lease)
            # All data is replaced, so the locks of an earlier, interrupted restore end too.
            lease.replaced = {}
            lease.copy_ids = {group.node.id: group.copy_ids for group in groups}

        inventory = take_inventory(COMMAND)
        for group, names in zip(groups, places.values()):
            label_restored_copies(inventory, group.node, names)
            unmark_copies(COMMAND, group.node, names)


def stop_users(inventory: Inventory, users: Users) -> Json:
    """Stops the services and ends the commands. Returns the message of `stop_services`, with the commands."""
    message = stop_services(inventory, users.group, users.tied)
    for command in users.commands:
        retry(COMMAND, partial(remove, "services", command.id))
    return {**message, "stopped": [*message["stopped"], *(command.name for command in users.commands)]}


def note_folders(lease: Lease, replaced: Mapping[Node, Sequence[str]]) -> None:
    """Adds to a lease what shows, after an interruption, whether the data is half replaced. A single folder
    without other data inside it needs nothing, because it is swapped in one step."""
    watched = {
        node.id: {*names, *(other for other in node.copies for name in names if is_inside(other, name))}
        for node, names in replaced.items()
    }
    if sum(map(len, watched.values())) < 2:
        return

    lease.replaced = {node.id: names for node, names in replaced.items()}
    try:
        lease.inodes = inodes_on_nodes(watched)
    except NodeError as error:
        warning = f"warning: if this restore is interrupted, its services will stay stopped: {error}"
        reply({"progress": warning})


def await_swap(lease: Lease) -> None:
    """Waits until the CLI has swapped all files. Raises a Refusal if the CLI exits before that."""
    try:
        expect("done")
    except Refusal:
        if lease.replaced:
            time.sleep(SWAP_SECONDS)
        raise


def label_restored_copies(inventory: Inventory, node: Node, names: Sequence[str]) -> None:
    """Adds data labels for the restored paths that the node did not have before, and for restored data
    whose copy had no ID, so that the services that wait for the data start. The restored files are not the
    copy that an entry of `deleteData` has given up."""
    for name in names:
        if copy_id := node.copy_id(name):
            inventory.note_new_copy(node, name, copy_id)
        elif is_path(name) or name in node.copies:
            inventory.label_imported_copy(node, name)
    pin_services(inventory)
