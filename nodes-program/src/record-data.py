"""Updates the node labels that record where data is, after the nodes have joined. Then pins the services of
SwarmStacks to the nodes that have their data.

In:
cluster: the swarm's ID.
members: the IDs of the nodes in the Pulumi program.
asked: the values of swarm.generation and swarm.reconcile.
disks: reports of some nodes, each with id, lasting (the data that survives the droplet), former_name, and
what the node found on its disk when it joined: see model/disk_report.py.
gone: the IDs of nodes whose droplets no longer exist.
former: for the ID of each node that Pulumi is about to remove, the name of the droplet that is deleted with
it. The name is empty if the droplet is gone, or has joined again.
unguarded: the IDs of nodes that are about to be removed by a script that has no check for data.
unrecorded: the names of the droplets that Pulumi is about to delete without running leave.py, because an
interrupted update has not recorded whether they have joined.
unmatched: the names in deleteData that are not block volumes, droplets or a stack's data in the state.
start_seconds: how long to wait for services whose data is available again.
"""

from collections.abc import Mapping, Sequence
from functools import partial

from client.inspect import inspect_swarm
from data.consents import cover_reported_copies
from data.former import (
    guard_earlier_versions,
    record_former_members,
    refuse_removed_members,
    refuse_unchecked,
)
from data.inventory import Inventory
from data.leaving import data_in_the_way
from data.pins import pin_services, start_anew
from data.reported import label_reported_data
from data.verify import Verification
from drain.departure import remove_nodes_of
from drain.leaving_label import call_off_removals
from drain.tasks import is_up
from images.sync import share_images
from jobs.runs import job_of
from model import labels
from model.backups import fix_for_missing_data, how_to_restore
from model.disk_report import DiskReport, parse_report
from model.labels import pin_to_node
from model.records import at_stake, missing_data
from model.service import Service
from model.spec import ServiceSpec
from model.swarm import Node, titles
from shared.earlier_runs import replace_earlier_runs
from shared.engine import Json
from shared.leftovers import take_out
from shared.progress import WAIT_SECONDS, fail, retry, run_step, say, wait_until
from shared.settings import label_swarm
from shared.swarm import list_nodes, require_manager_of

BACKUPS_ADVICE = "To look for a backup to restore, run `digitalocean-swarm volumes backups`"
# The nodes that have just turned out to lack their data, by the name of the volume or path.
Losses = Mapping[str, Sequence[Node]]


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
    unrecorded: Sequence[str] = (),
) -> None:
    """Records in node labels which node has each volume or path, and constrains services to those nodes.
    Fails if a node that is about to be removed still has data.

    The module's docstring describes the parameters.
    """
    replace_earlier_runs(node, "record-data")
    require_manager_of(node, cluster)
    call_off_removals(node, [listed for listed in retry(node, list_nodes) if listed["ID"] in members])
    share_images(node)

    inventory = Inventory(node, inspect_swarm(node))
    refuse_removed_members(node, [node_id for node_id in members if not inventory.swarm.node(node_id)])
    services = inventory.swarm.services.values()
    stopped = [service.name for service in services if service.spec.is_pinned and not service.is_running]
    # Mark the nodes that the Pulumi program no longer has.
    for swarm_node in inventory.swarm.nodes:
        is_retiring = swarm_node.name and swarm_node.id not in members
        inventory.label(swarm_node, labels.RETIRING_LABEL, "true" if is_retiring else None)

    # Record which data is on block volumes, and follow renamed pools.
    reporters = [(reporter, disk) for disk in disks if (reporter := inventory.swarm.node(disk["id"]))]
    for member, disk in reporters:
        inventory.label(member, labels.PERSISTENT_LABEL, " ".join(disk["lasting"]) or None)
        repin_to_renamed_node(inventory, disk["former_name"], member.name)
    inventory.save()
    label_swarm(node, {labels.KNOWN_LABEL: "true"})
    # That label ends the assumption that everything under /mnt is on a block volume.
    inventory = Inventory(node, inspect_swarm(node))

    remove_lost_nodes(inventory, [node_id for node_id in gone if node_id not in members])
    reports = {disk["id"]: parse_report(disk) for disk in disks}
    before_reports = inventory.swarm
    losses = apply_reports(inventory, members, reports, asked)
    cover_reported_copies(inventory, before_reports, reports)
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
    remove_nodes_of(node, unrecorded, start_seconds, staying_ids=members)

    warn_of_missing_data(inventory, losses)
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


def apply_reports(
    inventory: Inventory, members: list[str], reports: Mapping[str, DiskReport], report_version: str
) -> Losses:
    """Makes the data labels agree with the hosts' reports, and removes the old node entries of the hosts that
    have joined again.

    members: the IDs of the nodes in the Pulumi program.
    reports: the reports by node ID.
    report_version: the values of swarm.generation and swarm.reconcile, which identify a report.
    """
    # Each report is compared with its node's labels only once, because it is outdated afterwards.
    unused_reports = {
        node: report
        for node in inventory.swarm.nodes
        if (report := reports.get(node.id)) and (report.is_complete or report.found or report.abandoned)
        if node.labels.get(labels.REPORTED_LABEL) != report_version
    }
    # A new generation may have restored older labels from a backup.
    generation = report_version.partition(" ")[0]
    tracked_ids = {
        node.id
        for node in inventory.swarm.nodes
        if node.labels.get(labels.REPORTED_LABEL, "").startswith(f"{generation} ")
    }

    verification = Verification(inventory, partial(has_run, inventory))
    for node, report in unused_reports.items():
        inventory.label(node, labels.REPORTED_LABEL, report_version)
        verification.check_own_labels(node, report)
        warn_of_missing_persistent_paths(inventory, node, report)

    rejoined = rejoined_hosts(inventory, members)
    for old_entry, node in rejoined.items():
        verification.inherit_labels(node, old_entry, reports.get(node.id, DiskReport()))
        inventory.forget(old_entry)
        tracked_ids.add(node.id)
    label_reported_data(inventory, unused_reports, tracked_ids, verification.losses)

    # The old entries go last, so that the next run can repeat the work of an interrupted run.
    warn_of_unused_losses(inventory, verification.losses)
    inventory.save()
    for old_entry in rejoined:
        remove_from_swarm(inventory, old_entry, "whose host has joined again")
    return verification.losses


def rejoined_hosts(inventory: Inventory, members: list[str]) -> Mapping[Node, Node]:
    """Maps each old node entry that has data labels to the node as which its host has joined again.

    members: the IDs of the nodes in the Pulumi program.
    """
    nodes = inventory.swarm.nodes
    members_by_hostname = {node.hostname: node for node in nodes if node.id in members}
    return {
        old_entry: members_by_hostname[old_entry.hostname]
        for old_entry in nodes
        if old_entry.id not in members and old_entry.copies and old_entry.hostname in members_by_hostname
        if wait_until_down(inventory, old_entry)
    }


def has_run(inventory: Inventory, job: Service) -> bool:
    history = job_of(inventory.swarm.services, job.name).history
    return bool(history.started or history.last_started)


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
                    f"warning: {name} is lost with the droplet of {lost_node.title}. {BACKUPS_ADVICE}",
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


def warn_of_missing_persistent_paths(inventory: Inventory, node: Node, report: DiskReport) -> None:
    """Warns of the paths that are missing from a node's block volume. Their services are pinned by the node's
    name, so no label makes the services wait."""
    for path in sorted(filter(node.is_persistent, report.missing)):
        for service in inventory.swarm.writers(path):
            if service.spec.pinned_to == node.name and service.spec.replicas and not service.is_running:
                say(
                    inventory.who,
                    f"warning: {service.name} cannot start, as {node.title} no longer has {path}."
                    f" {how_to_restore(inventory.swarm, path)}, or create that folder to start without the"
                    " data",
                )


def warn_of_unused_losses(inventory: Inventory, losses: Losses) -> None:
    """Warns of the lost data for which no service waits."""
    awaited = {name for name, _ in missing_data(inventory.swarm)}
    for name in sorted(losses.keys() - awaited):
        say(inventory.who, f"warning: {name} is no longer on {titles(losses[name])}. {BACKUPS_ADVICE}")


def warn_of_missing_data(inventory: Inventory, losses: Losses) -> None:
    """Warns of the services that cannot run because no node has their data."""
    for (name, _), services in missing_data(inventory.swarm).items():
        names = ", ".join(service.name for service in services)
        problem = (
            f"{names} waits for {name}, which is no longer on {titles(losses[name])}"
            if name in losses
            else f"{names} does not run, as the node with its {name} is gone or has lost that data"
        )
        say(inventory.who, f"warning: {problem}. {fix_for_missing_data(inventory.swarm, name)}")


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
