"""Updates the node labels that record where data is, after the nodes have joined. Then pins the services of
SwarmStacks to the nodes that have their data.

In:
cluster: the swarm's ID.
members: the IDs of the nodes in the Pulumi program.
asked: the values of swarm.generation and swarm.reconcile.
disks: reports of some nodes, each with id, lasting (the data that survives the droplet), found (the data that
the node found on disk when it joined), and former_name.
gone: the IDs of nodes whose droplets no longer exist.
former: for the ID of each node that Pulumi is about to remove, the name of the droplet that is deleted with
it. The name is empty if the droplet is gone, or has joined again.
unguarded: the IDs of nodes that are about to be removed by a script that has no check for data.
unmatched: the names in deleteData that are not block volumes, droplets or a stack's data in the state.
start_seconds: how long to wait for services whose data is available again.
"""

from collections import defaultdict

from client.inspect import inspect_swarm
from data.abandoned import label_reported_abandoned_copies
from data.former import guard_earlier_versions, record_former_members, refuse_unchecked
from data.inventory import Inventory
from data.leaving import data_in_the_way
from data.pins import pin_services, start_anew
from drain.tasks import is_up
from images.sync import share_images
from model import labels
from model.backups import how_to_restore
from model.copy import Copy
from model.labels import pin_to_node
from model.mounts import name_in_report
from model.records import at_stake, missing_data, needs_no_data_label
from model.spec import ServiceSpec
from model.swarm import Node, titles
from model.volume import Volume
from shared.engine import Json
from shared.leftovers import take_out
from shared.progress import WAIT_SECONDS, fail, run_step, say, wait_until
from shared.settings import label_swarm
from shared.swarm import require_manager_of

# Precedes the name of an abandoned copy in a host's report. See shared/disk.sh.
ABANDONED_PREFIX = "abandoned:"


def main(
    node: str,
    cluster: str,
    members: list[str],
    asked: str,
    disks: list[Json],
    gone: list[str],
    former: dict[str, str],
    unguarded: list[str],
    unmatched: list[str],
    start_seconds: int,
) -> None:
    """Records in node labels which node has each volume or path, and constrains services to those nodes.
    Fails if a node that is about to be removed still has data.

    The module's docstring describes the parameters.
    """
    require_manager_of(node, cluster)
    share_images(node)

    inventory = Inventory(node, inspect_swarm(node))
    services = inventory.swarm.services.values()
    stopped = [service.name for service in services if service.spec.is_pinned and not service.is_running]
    # Mark the nodes that the Pulumi program no longer has.
    for swarm_node in inventory.swarm.nodes:
        is_retiring = swarm_node.name and swarm_node.id not in members
        inventory.label(swarm_node, labels.RETIRING_LABEL, "true" if is_retiring else None)

    # Record which data is on block volumes, and follow renamed pools.
    reports = [(reporter, disk) for disk in disks if (reporter := inventory.swarm.node(disk["id"]))]
    for member, disk in reports:
        inventory.label(member, labels.PERSISTENT_LABEL, " ".join(disk["lasting"]) or None)
        repin_to_renamed_node(inventory, disk["former_name"], member.name)
    inventory.save()
    label_swarm(node, {labels.KNOWN_LABEL: "true"})
    # That label ends the assumption that everything under /mnt is on a block volume.
    inventory = Inventory(node, inspect_swarm(node))

    copy_labels_to_rejoined_nodes(inventory, members)
    remove_lost_nodes(inventory, [node_id for node_id in gone if node_id not in members])
    label_reported_data(inventory, reports, asked)
    pin_services(inventory.label_service_data())
    # This must follow the records of the hosts that have joined again, which protect their data from now on.
    record_former_members(node, former, members, [swarm_node.id for swarm_node in inventory.swarm.nodes])
    guard_earlier_versions()

    # Warn about entries of deleteData that match nothing.
    data_names = {name for swarm_node in inventory.swarm.nodes for name in swarm_node.copies} | {
        name for name, _ in missing_data(inventory.swarm)
    }
    for name in sorted(set(unmatched) - data_names):
        say(
            node,
            f"warning: deleteData names {name}, but no node has such data: correct the name, or remove it"
            " from deleteData. Keep the name only if a stack in another project is waiting for that data",
        )

    # Replace lost volumes that the user has given up. Then refuse node removals that would lose data.
    start_anew(inventory).save()
    for swarm_node in inventory.swarm.nodes:
        reason = data_in_the_way(inventory.swarm, swarm_node) if swarm_node.id in unguarded else ""
        if reason:
            fail(swarm_node.name or swarm_node.hostname, f"stays in the swarm, as {reason}")
    for node_id in unguarded:
        refuse_unchecked(node, node_id, is_listed=inventory.swarm.node(node_id) is not None)

    warn_of_missing_data(inventory)
    await_starts(inventory, stopped, start_seconds)


def repin_to_renamed_node(inventory: Inventory, old_name: str, new_name: str) -> None:
    """After a node's pool was renamed, updates the constraints that pin services to the node's former
    name."""

    def renamed(spec: ServiceSpec) -> ServiceSpec:
        """Returns the spec with the node's new name in its placement constraint and in its label."""
        constraints = [
            pin_to_node(new_name) if constraint == pin_to_node(old_name) else constraint
            for constraint in spec.template.constraints
        ]
        return spec.with_constraints(constraints).with_labels({labels.PINNED_LABEL: new_name})

    if not old_name or inventory.swarm.node_named(old_name):
        return
    for service in inventory.swarm.services.values():
        if service.spec.pinned_to == old_name:
            inventory.update(service, renamed)


def copy_labels_to_rejoined_nodes(inventory: Inventory, members: list[str]) -> None:
    """If a host has rejoined the swarm with a new node ID, copies the data labels from its old node entry to
    the new entry, and removes the old entry.

    members: the IDs of the nodes in the Pulumi program.
    """
    members_by_hostname = {
        swarm_node.hostname: swarm_node for swarm_node in inventory.swarm.nodes if swarm_node.id in members
    }
    for old_entry in [
        swarm_node
        for swarm_node in inventory.swarm.nodes
        if swarm_node.id not in members and swarm_node.copies
    ]:
        new_entry = members_by_hostname.get(old_entry.hostname)
        if new_entry and wait_until_down(inventory, old_entry):
            inventory.set_copies(new_entry, old_entry.copies)
            if marks := old_entry.labels.get(labels.ABANDONED_LABEL):
                inventory.label(new_entry, labels.ABANDONED_LABEL, marks)
            inventory.save()
            remove_from_swarm(inventory, old_entry, "whose host has joined again")


def remove_lost_nodes(inventory: Inventory, gone: list[str]) -> None:
    """Removes the nodes that had data and whose droplets are gone, and warns of the data that is lost.

    gone: the IDs of the nodes whose droplets no longer exist.
    """
    for lost_node in [
        swarm_node for swarm_node in inventory.swarm.nodes if swarm_node.id in gone and swarm_node.copies
    ]:
        if wait_until_down(inventory, lost_node):
            for name in at_stake(inventory.swarm, lost_node):
                say(
                    inventory.who,
                    f"warning: {name} is lost with the droplet of {lost_node.title}. To look for a backup to"
                    " restore, run `digitalocean-swarm volumes backups`",
                )
            remove_from_swarm(inventory, lost_node, "whose droplet is gone")


def wait_until_down(inventory: Inventory, node: Node) -> bool:
    """Returns whether a node is down. Polls for a while first, because the swarm needs several seconds to
    mark a node as down."""
    what = f"the swarm to mark node {node.id} as down"
    return not node.is_ready or bool(
        wait_until(inventory.who, WAIT_SECONDS, what, lambda: not is_up(node.id))
    )


def remove_from_swarm(inventory: Inventory, node: Node, why: str) -> None:
    take_out(node.name or node.hostname, node.id, why)
    inventory.forget(node)


def label_reported_data(inventory: Inventory, reports: list[tuple[Node, Json]], report_version: str) -> None:
    """Adds node labels for the volumes and paths that hosts found on their disks when they joined. Each
    report is used only once, because it is outdated afterwards.

    report_version: the values of swarm.generation and swarm.reconcile, which identify a report.
    """
    # First, collect the nodes that report each unlabelled volume or path. A report lists superseded copies
    # with ABANDONED_PREFIX.
    nodes_by_name: dict[str, list[Node]] = defaultdict(list)
    for node, disk in reports:
        if disk["found"] and node.labels.get(labels.REPORTED_LABEL) != report_version:
            inventory.label(node, labels.REPORTED_LABEL, report_version)
            abandoned = {
                line.removeprefix(ABANDONED_PREFIX)
                for line in disk["found"]
                if line.startswith(ABANDONED_PREFIX)
            }
            lines = (line for line in disk["found"] if not line.startswith(ABANDONED_PREFIX))
            names_on_disk = set(filter(None, map(name_in_report, lines)))
            label_reported_abandoned_copies(inventory, node, abandoned, names_on_disk)
            for name in sorted(names_on_disk):
                if name not in inventory.current(node).copies and not needs_no_data_label(
                    inventory.swarm, name
                ):
                    nodes_by_name[name].append(node)

    # Then choose each label's value (the copy ID). Prefer a value that a waiting service's constraint
    # requires, so that the service can start.
    for name, nodes in nodes_by_name.items():
        missing_copy_ids = Volume(inventory.swarm, name).missing_ids
        for node in nodes:
            for copy_id in missing_copy_ids & {node.name, node.hostname}:
                inventory.set_copies(node, {name: Copy(copy_id)})
                missing_copy_ids.remove(copy_id)

        unlabelled = [node for node in nodes if not inventory.current(node).copy_id(name)]
        # Let the services that are missing this volume use the copy that a node found on its disk, but only
        # if just one node found a copy. With several copies, there is no way to know which is the newest.
        if len(unlabelled) == len(missing_copy_ids) == 1:
            inventory.set_copies(unlabelled[0], {name: Copy(missing_copy_ids.pop())})
        for node in unlabelled:
            inventory.label_copy(
                node, name, is_first=len(unlabelled) == 1 and not inventory.swarm.writers(name)
            )


def warn_of_missing_data(inventory: Inventory) -> None:
    """Warns of the services that cannot run because the node with their data is gone."""
    for (name, _), services in missing_data(inventory.swarm).items():
        copies = titles(Volume(inventory.swarm, name).current_nodes)
        fix = (
            f"There are copies on {copies}. Choose a copy: digitalocean-swarm volumes move {name} NODE"
            if copies
            else f"{how_to_restore(inventory.swarm, name)}, or add {name} to deleteData to start without the"
            " data"
        )
        names = ", ".join(service.name for service in services)
        say(inventory.who, f"warning: {names} does not run, as the node with its {name} is gone. {fix}")


def await_starts(inventory: Inventory, names: list[str], seconds: int) -> None:
    """Waits until each service whose data is available again has either started a task or failed once.

    names: the services that were not running before the node labels were updated.
    """
    swarm = inventory.swarm
    startable = {
        name
        for name, service in swarm.services.items()
        if name in names
        and any(node.takes_tasks for node in swarm.fitting(service.spec.template.constraints))
    }

    def waiting_task_ids() -> set[str]:
        services = inspect_swarm(inventory.who).services if startable else {}
        return {task.id for name in startable & services.keys() for task in services[name].waiting_tasks}

    initial_tasks = waiting_task_ids()
    wait_until(
        inventory.who,
        seconds,
        "services to start on their data",
        lambda: not initial_tasks & waiting_task_ids(),
    )


run_step(main)
