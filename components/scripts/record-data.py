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

from data import labels
from data.former import guard_earlier_versions, record_former_members, refuse_unchecked
from data.labels import key_of, mark_of, pin_to_node, pinned_to, records_of
from data.leaving import data_in_the_way
from data.mounts import name_in_report
from data.pins import change_service, pin_services, placed, start_anew, takes_tasks
from data.survey import Survey, title_of
from shared.engine import Json
from shared.leftovers import take_out
from shared.listing import hostname_of, is_ready
from shared.placement import constraints_of, meets
from shared.progress import WAIT_SECONDS, fail, run_step, say, wait_until
from shared.settings import label_swarm
from shared.swarm import labels_of, name_of, require_manager_of
from shared.tasks import is_up, waiting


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
    require_manager_of(node, cluster)
    survey = Survey(node)
    stopped = [
        service
        for service in survey.services
        if labels.is_pinned(service["Spec"]) and not survey.is_running(service)
    ]
    for swarm_node in survey.nodes:
        is_retiring = name_of(swarm_node) and swarm_node["ID"] not in members
        survey.label(swarm_node, labels.RETIRING_LABEL, "true" if is_retiring else None)
    reports = [(found, disk) for disk in disks if (found := survey.node(disk["id"]))]
    for member, disk in reports:
        survey.label(member, labels.LASTING_LABEL, " ".join(disk["lasting"]) or None)
        follow_new_name(survey, disk["former_name"], name_of(member))
    survey.save()
    label_swarm(node, {labels.KNOWN_LABEL: "true"})

    pass_on_records(survey, members)
    remove_lost(survey, [node_id for node_id in gone if node_id not in members])
    record_findings(survey, reports, asked)
    pin_services(survey.record_services())
    # This must follow the records of the hosts that have joined again, which protect their data from now on.
    record_former_members(node, former, members, [swarm_node["ID"] for swarm_node in survey.nodes])
    guard_earlier_versions()
    recorded = {name for swarm_node in survey.nodes for name in records_of(swarm_node)} | {
        name for name, _ in survey.missing_data()
    }
    for name in sorted(set(unmatched) - recorded):
        say(
            node,
            f"warning: deleteData names {name}, but no node has such data: correct the name, or remove it"
            " from deleteData, unless a stack of another project waits for that data",
        )
    start_anew(survey)
    for swarm_node in survey.nodes:
        reason = data_in_the_way(survey, swarm_node) if swarm_node["ID"] in unguarded else ""
        if reason:
            fail(name_of(swarm_node) or hostname_of(swarm_node), f"stays in the swarm, as {reason}")
    for node_id in unguarded:
        refuse_unchecked(node, node_id, is_listed=survey.node(node_id) is not None)
    warn_of_missed_data(survey)
    await_starts(survey, stopped, start_seconds)


def follow_new_name(survey: Survey, former: str, name: str) -> None:
    """After a node's pool was renamed, updates the constraints that pin services to the node's former
    name."""

    def renamed(spec: Json) -> Json:
        constraints = [
            pin_to_node(name) if constraint == pin_to_node(former) else constraint
            for constraint in constraints_of(spec)
        ]
        return placed(spec, constraints, {**labels_of(spec), labels.PINNED_LABEL: name})

    if not former or any(name_of(node) == former for node in survey.nodes):
        return
    for service in survey.services:
        if pinned_to(service["Spec"]) == former:
            change_service(survey, service, renamed)


def pass_on_records(survey: Survey, members: list[str]) -> None:
    """If a host has rejoined the swarm with a new node ID, copies the data labels from its old node entry to
    the new entry, and removes the old entry."""
    present = {
        hostname_of(swarm_node): swarm_node for swarm_node in survey.nodes if swarm_node["ID"] in members
    }
    for old in [
        swarm_node
        for swarm_node in survey.nodes
        if swarm_node["ID"] not in members and records_of(swarm_node)
    ]:
        new = present.get(hostname_of(old))
        if new and is_down(survey, old):
            for name, value in records_of(old).items():
                survey.label(new, key_of(name), value)
            survey.save()
            remove(survey, old, "whose host has joined again")


def remove_lost(survey: Survey, gone: list[str]) -> None:
    for old in [
        swarm_node for swarm_node in survey.nodes if swarm_node["ID"] in gone and records_of(swarm_node)
    ]:
        if is_down(survey, old):
            for name in survey.at_stake(old):
                say(survey.who, f"warning: {name} is lost with the droplet of {title_of(old)}")
            remove(survey, old, "whose droplet is gone")


def is_down(survey: Survey, node: Json) -> bool:
    """Returns whether a node is down. Polls for a while first, because the swarm needs several seconds to
    mark a node as down."""
    what = f"the swarm to mark node {node['ID']} as down"
    return not is_ready(node) or bool(
        wait_until(survey.who, WAIT_SECONDS, what, lambda: not is_up(node["ID"]))
    )


def remove(survey: Survey, node: Json, why: str) -> None:
    take_out(name_of(node) or hostname_of(node), node["ID"], why)
    survey.nodes.remove(node)


def record_findings(survey: Survey, reports: list[tuple[Json, Json]], asked: str) -> None:
    """Records the volumes and paths that hosts found on their disks when they joined. Each report is used
    only once, because it is outdated afterwards."""
    finders: dict[str, list[Json]] = defaultdict(list)
    for node, disk in reports:
        if disk["found"] and labels_of(node["Spec"]).get(labels.REPORTED_LABEL) != asked:
            survey.label(node, labels.REPORTED_LABEL, asked)
            for name in sorted(set(filter(None, map(name_in_report, disk["found"])))):
                if name not in records_of(node) and not survey.needs_no_record(name):
                    finders[name].append(node)
    for name, nodes in finders.items():
        missed = {mark for other, mark in survey.missing_data() if other == name}
        for node in nodes:
            for mark in missed & {name_of(node), hostname_of(node)}:
                survey.label(node, key_of(name), mark)
                missed.remove(mark)
        others = [node for node in nodes if not mark_of(node, name)]
        # Let the services that are missing this volume use the copy that a node found on its disk, but only
        # if just one node found a copy. With several copies, there is no way to know which is the newest.
        if len(others) == len(missed) == 1:
            survey.label(others[0], key_of(name), missed.pop())
        for node in others:
            survey.record(node, name, is_first=len(others) == 1 and not survey.writers(name))


def warn_of_missed_data(survey: Survey) -> None:
    for (name, _), services in survey.missing_data().items():
        copies = " and ".join(map(title_of, survey.holders(name)))
        fix = (
            f"There are copies on {copies}. Choose one: digitalocean-swarm volumes move {name} NODE"
            if copies
            else (
                f"Restore it (digitalocean-swarm volumes import {name}), or add it to deleteData to start"
                " with an empty one"
            )
        )
        names = ", ".join(service["Spec"]["Name"] for service in services)
        say(survey.who, f"warning: {names} does not run, as the node with its {name} is gone. {fix}")


def await_starts(survey: Survey, services: list[Json], seconds: int) -> None:
    """Waits until each service whose data is available again has either started a task or failed once."""
    placements = [(service, survey.data_node_of(service)) for service in services]
    due = [
        service
        for service, node in placements
        if node and takes_tasks(node) and meets(node, constraints_of(service["Spec"]))
    ]
    first = {task["ID"] for service in due for task in waiting(service["ID"])}

    def have_started() -> bool:
        return not any(task["ID"] in first for service in due for task in waiting(service["ID"]))

    wait_until(survey.who, seconds, "services to start on their data", have_started)


run_step(main)
