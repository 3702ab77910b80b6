"""Keeps services with their data."""

from collections.abc import Callable, Iterable
from typing import Optional

from data import labels
from data.labels import is_pinned, key_of, mark_of, pin_to_mark, pin_to_node, pins_of, records_of
from data.mounts import DISPOSABLE_LABEL, data_of, is_job, is_path, may_have_data, mounted_by, replicas_of
from data.survey import Survey, runs, title_of
from shared.engine import Json, ask
from shared.listing import is_ready
from shared.placement import constraints_of, meets
from shared.progress import fail, retry, say
from shared.service_labels import OWNER_LABEL
from shared.swarm import is_manager, labels_of, name_of


def is_of_a_stack(service: Json) -> bool:
    """Returns whether a SwarmStack has deployed a service."""
    return bool(labels_of(service["Spec"]).get(OWNER_LABEL))


def pin_services(survey: Survey, chosen: Callable[[Json], bool] = is_of_a_stack) -> None:
    """Saves the records, and pins the chosen services of one replica where they are. A constraint that its
    node meets restarts no task. Jobs are left out, as any update runs them again."""
    survey.save()
    for service in survey.services:
        spec = service["Spec"]
        if not (mounted_by(spec) and may_have_data(spec) and chosen(service)):
            continue
        home = survey.home_of(service)
        if home and replicas_of(spec) <= 1 and not is_job(spec):
            change_service(survey, service, lambda now: pinned(survey, now, home))


def pinned(survey: Survey, spec: Json, home: Json) -> Json:
    """Returns a service's spec with a pin for each recorded copy that it mounts on this node."""
    constraints, own_labels = constraints_of(spec), dict(labels_of(spec))
    for name in sorted(mounted_by(spec)):
        mark = mark_of(home, name)
        if not mark or survey.is_disposable(name):
            continue
        by_name = is_path(name) and survey.lasts(home, name)
        pin = pin_to_node(name_of(home)) if by_name else pin_to_mark(name, mark)
        if by_name:
            own_labels[labels.PINNED_LABEL] = name_of(home)
        if pin not in constraints:
            constraints.append(pin)
    if (constraints, own_labels) == (constraints_of(spec), labels_of(spec)):
        return spec
    return placed(spec, constraints, own_labels)


def placed(spec: Json, constraints: list[str], own_labels: dict[str, str]) -> Json:
    task = spec["TaskTemplate"]
    placement = {**(task.get("Placement") or {}), "Constraints": constraints}
    return {**spec, "Labels": own_labels, "TaskTemplate": {**task, "Placement": placement}}


def change_service(survey: Survey, service: Json, changed: Callable[[Json], Json]) -> None:
    """Changes a service's spec to what `changed` makes of it, in the swarm and in the survey."""
    if changed(service["Spec"]) == service["Spec"]:
        return
    path = f"/services/{service['ID']}"

    def attempt() -> Json:
        now = ask("GET", path)
        spec = changed(now["Spec"])
        ask("POST", f"{path}/update", spec, version=now["Version"]["Index"])
        return spec

    service["Spec"] = retry(survey.who, attempt)


def require_pins(who: str, node_ids: Optional[set[str]] = None) -> Survey:
    """Makes sure that a drain moves no service of one replica away from its data. It pins those of stacks,
    and fails for others. node_ids: the nodes to be drained; None for all."""
    survey = Survey(who).record_services()
    pin_services(survey)
    loose = []
    for service in with_data(survey, node_ids):
        spec, home = service["Spec"], survey.home_of(service)
        if not home or is_pinned(spec) or replicas_of(spec) > 1:
            continue
        if any(node is not home and meets(node, constraints_of(spec)) for node in survey.nodes):
            pins = constraints_of(pinned(survey, spec, home))[len(constraints_of(spec)) :]
            flags = " ".join(f"--constraint-add {one}" for one in pins)
            loose.append(
                f"\n  - {spec['Name']} has {', '.join(sorted(data_of(spec)))} on {title_of(home)}. This pins"
                f" it there, without a restart: docker service update --detach {flags} {spec['Name']}"
            )
    if loose:
        fail(
            who,
            f"a drain would start services without their data, so no node is drained:{''.join(loose)}\nIf"
            f" that is only a cache: docker service update --detach --label-add {DISPOSABLE_LABEL}=true"
            " SERVICE. Run one of these on a manager, then `pulumi up` again",
        )
    return survey


def announce_drains(survey: Survey, node_ids: Optional[set[str]] = None) -> None:
    """Says what the drains of these nodes mean for services with data."""
    for service in with_data(survey, node_ids):
        spec, home = service["Spec"], survey.home_of(service)
        names = ", ".join(sorted(data_of(spec) | pins_of(spec).keys()))
        if replicas_of(spec) > 1 and not is_pinned(spec):
            say(
                survey.who,
                f"warning: {spec['Name']} has several replicas, and is not pinned: one that a drain"
                f" moves finds another {names} there, which may be empty",
            )
        elif home:
            say(
                survey.who,
                f"warning: {spec['Name']} stays with {names}, so it is down while"
                f" {title_of(home)} is drained",
            )


def with_data(survey: Survey, node_ids: Optional[set[str]]) -> list[Json]:
    """Returns the services that run on these nodes, and have data or are pinned to that of others."""

    def runs_there(service: Json) -> bool:
        return any(
            runs(task) and (node_ids is None or task["NodeID"] in node_ids) for task in survey.tasks(service)
        )

    def has_data(spec: Json) -> bool:
        return bool(data_of(spec) or is_pinned(spec)) and not is_job(spec)

    return [service for service in survey.services if has_data(service["Spec"]) and runs_there(service)]


def best_of(survey: Survey, nodes: Iterable[Json]) -> Optional[Json]:
    """Chooses the node for new data: of those with the best rank, the one with the least data."""
    return min(
        filter(takes_tasks, nodes),
        key=lambda node: (rank_of(survey, node), len(records_of(node)), title_of(node)),
        default=None,
    )


def rank_of(survey: Survey, node: Json) -> tuple[bool, ...]:
    """Ranks a node for new data. The lowest value is best: one that stays, whose volumes last, a worker."""
    is_retiring = labels.RETIRING_LABEL in labels_of(node["Spec"])
    return is_retiring, labels.ALL_VOLUMES not in survey.lasting(node), is_manager(node)


def takes_tasks(node: Json) -> bool:
    return is_ready(node) and node["Spec"]["Availability"] == "active"


def nodes_for(survey: Survey, waiting: list[Json]) -> list[Json]:
    """Returns the nodes on which services could run if the data that no node has were there."""
    missed = {pin_to_mark(name, mark) for name, mark in survey.missed()}
    constraints = {one for service in waiting for one in constraints_of(service["Spec"])} - missed
    return [node for node in survey.nodes if meets(node, constraints)]


def start_anew(survey: Survey) -> None:
    """Gives a node to the services whose volume is gone, if deleteData names it or it is a tmpfs volume."""
    for (name, mark), waiting in survey.missed().items():
        if mark != labels.MEMORY and name not in survey.may_be_deleted:
            continue
        node = best_of(survey, (one for one in nodes_for(survey, waiting) if name not in records_of(one)))
        if node:
            survey.label(node, key_of(name), mark)
        if node and mark != labels.MEMORY:
            say(
                survey.who,
                f"warning: {name} was given up by deleteData, and begins empty on {title_of(node)}",
            )
    survey.save()
