"""Pins services, with placement constraints, to the nodes that have their data."""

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
    """Saves the nodes' data labels, and pins each chosen single-replica service to its current node. Adding a
    constraint that the node already meets restarts no task. Jobs are skipped, because any update would run
    them again."""
    survey.save()
    for service in survey.services:
        spec = service["Spec"]
        if not (mounted_by(spec) and may_have_data(spec) and chosen(service)):
            continue
        data_node = survey.data_node_of(service)
        if data_node and replicas_of(spec) <= 1 and not is_job(spec):
            change_service(survey, service, lambda current: pinned(survey, current, data_node))


def pinned(survey: Survey, spec: Json, data_node: Json) -> Json:
    """Returns a service's spec with an added constraint for each volume or path that the service mounts and
    that is recorded on `data_node`."""
    constraints, own_labels = constraints_of(spec), dict(labels_of(spec))
    for name in sorted(mounted_by(spec)):
        mark = mark_of(data_node, name)
        if not mark or survey.is_disposable(name):
            continue
        by_name = is_path(name) and survey.is_persistent(data_node, name)
        pin = pin_to_node(name_of(data_node)) if by_name else pin_to_mark(name, mark)
        if by_name:
            own_labels[labels.PINNED_LABEL] = name_of(data_node)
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
    """Applies the function `changed` to a service's spec, and stores the result in the swarm and in
    `survey`."""
    if changed(service["Spec"]) == service["Spec"]:
        return
    path = f"/services/{service['ID']}"

    def attempt() -> Json:
        current = ask("GET", path)
        spec = changed(current["Spec"])
        ask("POST", f"{path}/update", spec, version=current["Version"]["Index"])
        return spec

    service["Spec"] = retry(survey.who, attempt)


def require_pins(who: str, node_ids: Optional[set[str]] = None) -> Survey:
    """Ensures that a drain moves no single-replica service away from its data. Pins the services of
    SwarmStacks, and fails if another service is not pinned. node_ids: the nodes to be drained, or None for
    all nodes."""
    survey = Survey(who).record_services()
    pin_services(survey)
    unpinned = []
    for service in with_data(survey, node_ids):
        spec, data_node = service["Spec"], survey.data_node_of(service)
        if not data_node or is_pinned(spec) or replicas_of(spec) > 1:
            continue
        if any(node is not data_node and meets(node, constraints_of(spec)) for node in survey.nodes):
            pins = constraints_of(pinned(survey, spec, data_node))[len(constraints_of(spec)) :]
            flags = " ".join(f"--constraint-add {pin}" for pin in pins)
            unpinned.append(
                f"\n  - {spec['Name']} has {', '.join(sorted(data_of(spec)))} on {title_of(data_node)}. This"
                f" pins it there, without a restart: docker service update --detach {flags} {spec['Name']}"
            )
    if unpinned:
        fail(
            who,
            f"a drain would start services without their data, so no node is drained:{''.join(unpinned)}\nIf"
            f" the data is only a cache: docker service update --detach --label-add {DISPOSABLE_LABEL}=true"
            " SERVICE. Run one of these on a manager, then `pulumi up` again",
        )
    return survey


def announce_drains(survey: Survey, node_ids: Optional[set[str]] = None) -> None:
    """Warns about how draining these nodes will affect the services that have data."""
    for service in with_data(survey, node_ids):
        spec, data_node = service["Spec"], survey.data_node_of(service)
        names = ", ".join(sorted(data_of(spec) | pins_of(spec).keys()))
        if replicas_of(spec) > 1 and not is_pinned(spec):
            say(
                survey.who,
                f"warning: {spec['Name']} has several replicas, and is not pinned: a replica that a drain"
                f" moves to another node uses that node's {names}, which may be empty",
            )
        elif data_node:
            say(
                survey.who,
                f"warning: {spec['Name']} stays on the node that has {names}, so it is down while"
                f" {title_of(data_node)} is drained",
            )


def with_data(survey: Survey, node_ids: Optional[set[str]]) -> list[Json]:
    """Returns the services that run on these nodes and that have data, or are pinned to another service's
    data."""

    def runs_there(service: Json) -> bool:
        return any(
            runs(task) and (node_ids is None or task["NodeID"] in node_ids) for task in survey.tasks(service)
        )

    def has_data(spec: Json) -> bool:
        return bool(data_of(spec) or is_pinned(spec)) and not is_job(spec)

    return [service for service in survey.services if has_data(service["Spec"]) and runs_there(service)]


def best_of(survey: Survey, nodes: Iterable[Json]) -> Optional[Json]:
    """Chooses the node for new data: the node that `rank_of` ranks best. A tie goes to the node with the
    fewest recorded volumes and paths."""
    return min(
        filter(takes_tasks, nodes),
        key=lambda node: (rank_of(survey, node), len(records_of(node)), title_of(node)),
        default=None,
    )


def rank_of(survey: Survey, node: Json) -> tuple[bool, ...]:
    """Ranks a node as a place for new data; lower is better. In order of importance, the node should not be
    about to leave, should keep Docker's volumes on a block volume, and should be a worker."""
    is_retiring = labels.RETIRING_LABEL in labels_of(node["Spec"])
    return is_retiring, labels.ALL_VOLUMES not in survey.lasting(node), is_manager(node)


def takes_tasks(node: Json) -> bool:
    return is_ready(node) and node["Spec"]["Availability"] == "active"


def nodes_for(survey: Survey, waiting: list[Json]) -> list[Json]:
    """Returns the nodes that meet the placement constraints of the `waiting` services. Ignores the
    constraints that pin a service to a volume or path that no node has any more."""
    missed = {pin_to_mark(name, mark) for name, mark in survey.missing_data()}
    constraints = {
        constraint for service in waiting for constraint in constraints_of(service["Spec"])
    } - missed
    return [node for node in survey.nodes if meets(node, constraints)]


def start_anew(survey: Survey) -> None:
    """Gives services a new, empty volume in place of a volume that was lost with its node. Applies only to
    volumes listed in `deleteData`, and to tmpfs volumes."""
    for (name, mark), waiting in survey.missing_data().items():
        if mark != labels.MEMORY and name not in survey.may_be_deleted:
            continue
        node = best_of(
            survey,
            (candidate for candidate in nodes_for(survey, waiting) if name not in records_of(candidate)),
        )
        if node:
            survey.label(node, key_of(name), mark)
        if node and mark != labels.MEMORY:
            say(
                survey.who,
                f"warning: {name} is gone, and as deleteData names it, it starts empty on {title_of(node)}",
            )
    survey.save()
