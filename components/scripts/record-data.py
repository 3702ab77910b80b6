"""Brings the records of data up to date once the nodes have joined, and pins the services of stacks.

In: cluster: the swarm's ID. members: the IDs of the program's nodes. asked: swarm.generation and
    swarm.reconcile. disks: for some nodes their id, what outlives their droplets (lasting), what their joins
    have found (found), and former_name. gone: the IDs of nodes whose droplets no longer exist. unguarded: the
    IDs of nodes that a script of an earlier release is about to remove. unmatched: the names in deleteData
    that are no block volumes. start_seconds: for services to start on data that is back.
"""

from collections import defaultdict

from data import labels
from data.labels import key_of, mark_of, pin_to_node, pinned_to, records_of
from data.leaving import data_in_the_way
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
    unguarded: list[str],
    unmatched: list[str],
    start_seconds: int,
) -> None:
    require_manager_of(node, cluster)
    survey = Survey(node)
    waited = [one for one in survey.services if labels.is_pinned(one["Spec"]) and not survey.is_running(one)]
    for one in survey.nodes:
        is_retiring = name_of(one) and one["ID"] not in members
        survey.label(one, labels.RETIRING_LABEL, "true" if is_retiring else None)
    reports = [(found, disk) for disk in disks if (found := survey.node(disk["id"]))]
    for member, disk in reports:
        survey.label(member, labels.LASTING_LABEL, " ".join(disk["lasting"]) or None)
        follow_new_name(survey, disk["former_name"], name_of(member))
    survey.save()
    label_swarm(node, {labels.KNOWN_LABEL: "true"})

    pass_on_records(survey, members)
    remove_lost(survey, gone)
    record_findings(survey, reports, asked)
    pin_services(survey.record_services())
    recorded = {name for one in survey.nodes for name in records_of(one)} | {
        name for name, _ in survey.missed()
    }
    for name in sorted(set(unmatched) - recorded):
        say(node, f"warning: deleteData names {name}, and no node has such data: correct it, or take it out")
    start_anew(survey)
    for one in survey.nodes:
        reason = data_in_the_way(survey, one) if one["ID"] in unguarded else ""
        if reason:
            fail(name_of(one) or hostname_of(one), f"stays in the swarm, as {reason}")
    warn_of_missed_data(survey)
    await_starts(survey, waited, start_seconds)


def follow_new_name(survey: Survey, former: str, name: str) -> None:
    """Pins the services of a node whose pool was renamed to its new name."""

    def renamed(spec: Json) -> Json:
        constraints = [
            pin_to_node(name) if one == pin_to_node(former) else one for one in constraints_of(spec)
        ]
        return placed(spec, constraints, {**labels_of(spec), labels.PINNED_LABEL: name})

    if not former or any(name_of(node) == former for node in survey.nodes):
        return
    for service in survey.services:
        if pinned_to(service["Spec"]) == former:
            change_service(survey, service, renamed)


def pass_on_records(survey: Survey, members: list[str]) -> None:
    """Gives a host that has joined again the records of the node that it was, and removes that node."""
    present = {hostname_of(one): one for one in survey.nodes if one["ID"] in members}
    for old in [one for one in survey.nodes if one["ID"] not in members and records_of(one)]:
        new = present.get(hostname_of(old))
        if new and is_silent(survey, old):
            for name, value in records_of(old).items():
                survey.label(new, key_of(name), value)
            survey.save()
            remove(survey, old, "whose host has joined again")


def remove_lost(survey: Survey, gone: list[str]) -> None:
    for old in [one for one in survey.nodes if one["ID"] in gone and records_of(one)]:
        if is_silent(survey, old):
            for name in survey.at_stake(old):
                say(survey.who, f"warning: {name} is lost with the droplet of {title_of(old)}")
            remove(survey, old, "whose droplet is gone")


def is_silent(survey: Survey, node: Json) -> bool:
    """Returns whether a node is down. The swarm takes some seconds to notice that."""
    what = f"the swarm to give up node {node['ID']}"
    return not is_ready(node) or bool(
        wait_until(survey.who, WAIT_SECONDS, what, lambda: not is_up(node["ID"]))
    )


def remove(survey: Survey, node: Json, why: str) -> None:
    take_out(name_of(node) or hostname_of(node), node["ID"], why)
    survey.nodes.remove(node)


def record_findings(survey: Survey, reports: list[tuple[Json, Json]], asked: str) -> None:
    """Records what hosts have found on their disks when they joined. A report counts once, as it gets old."""
    finders: dict[str, list[Json]] = defaultdict(list)
    for node, disk in reports:
        if disk["found"] and labels_of(node["Spec"]).get(labels.REPORTED_LABEL) != asked:
            survey.label(node, labels.REPORTED_LABEL, asked)
            for name in disk["found"]:
                if name not in records_of(node) and not survey.needs_no_record(name):
                    finders[name].append(node)
    for name, nodes in finders.items():
        missed = {mark for other, mark in survey.missed() if other == name}
        for node in nodes:
            for mark in missed & {name_of(node), hostname_of(node)}:
                survey.label(node, key_of(name), mark)
                missed.remove(mark)
        others = [node for node in nodes if not mark_of(node, name)]
        # Of several copies none is chosen: nobody can tell which one is the newest.
        if len(others) == len(missed) == 1:
            survey.label(others[0], key_of(name), missed.pop())
        for node in others:
            survey.record(node, name, is_first=len(others) == 1 and not survey.writers(name))


def warn_of_missed_data(survey: Survey) -> None:
    for (name, _), services in survey.missed().items():
        copies = " and ".join(map(title_of, survey.holders(name)))
        way = (
            f"There are copies on {copies}. Choose one: digitalocean-swarm volumes move {name} NODE"
            if copies
            else f"Restore it (digitalocean-swarm volumes import {name}), or give it up by deleteData"
        )
        names = ", ".join(one["Spec"]["Name"] for one in services)
        say(survey.who, f"warning: {names} does not run, as the node with its {name} is gone. {way}")


def await_starts(survey: Survey, services: list[Json], seconds: int) -> None:
    """Waits for the services that have a node again, until they run or have failed once."""
    homes = [(one, survey.home_of(one)) for one in services]
    due = [
        one for one, home in homes if home and takes_tasks(home) and meets(home, constraints_of(one["Spec"]))
    ]
    first = {task["ID"] for one in due for task in waiting(one["ID"])}

    def have_started() -> bool:
        return not any(task["ID"] in first for one in due for task in waiting(one["ID"]))

    wait_until(survey.who, seconds, "services to start on their data", have_started)


run_step(main)
