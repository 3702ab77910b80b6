"""Says why a node must not leave the swarm: it has data, or services that no other node may run."""

import re
import shlex

from data.labels import HELD, MOVED, RETIRING_LABEL, records_of, unpinned_constraints
from data.mounts import DISPOSABLE_LABEL, disposable_of, is_global
from data.survey import Survey, title_of
from shared.engine import Json
from shared.listing import hostname_of, is_ready
from shared.placement import meets
from shared.swarm import labels_of, name_of
from shared.tasks import services_on


def unspared(survey: Survey, node: Json) -> list[str]:
    """Returns the data that would be lost with a node, and that deleteData does not name."""
    return [name for name in survey.at_stake(node) if name not in survey.may_be_deleted]


def data_in_the_way(survey: Survey, node: Json, leaves_first: bool = False) -> str:
    """Returns the reason and the ways on, as the end of a sentence; empty if the node may leave."""
    names = unspared(survey, node)
    if not names:
        return ""
    lines = [f"it has data that would be lost with its droplet, {hostname_of(node)}:"]
    lines += [f"  - {name}, {use_of(survey, node, name)}" for name in names]
    lines.append("Do one of these for each, then run `pulumi up` again:")
    if not is_ready(node):
        lines.append(
            "  - The node is down. Switch its droplet on to move the data. If the droplet is gone for good,"
            " run `pulumi up --refresh`."
        )
    first = shlex.quote(names[0])
    source = f" --from {hostname_of(node)}" if len(survey.holders(names[0])) > 1 else ""
    targets = [hostname_of(one) for one in successors(survey, node)]
    before = " Deploy that first, without the edit that removes this node." if leaves_first else ""
    lines += [
        f"  - Move it: digitalocean-swarm volumes move {first} {targets[0] if targets else 'NODE'}{source}",
        f"  - If it is a cache, give the volume or its service the label {DISPOSABLE_LABEL}=true.{before}",
        f"  - Give it up: add {first} to the cluster's deleteData",
    ]
    return "\n".join(lines)


def use_of(survey: Survey, node: Json, name: str) -> str:
    value, users = records_of(node)[name], survey.users_on(node, name)
    if value == MOVED:
        return "which was moved to a node where its service does not run yet: deploy a constraint that fits"
    if value.startswith(HELD):
        return "which is being copied"
    return f"of the service {', '.join(users)}" if users else "which no service mounts there now"


def volumes_of_global_services(survey: Survey, node: Json) -> list[str]:
    """Returns what global services have written on a node. It goes with the node."""
    specs = {one["ID"]: one["Spec"] for one in survey.services if is_global(one["Spec"])}
    mounting = {key: spec for key, spec in specs.items() if disposable_of(spec)}
    here = [mounting[key] for key in services_on(node["ID"]) & mounting.keys()] if mounting else []
    return sorted(
        f"{name} of {spec['Name']}"
        for spec in here
        for name in disposable_of(spec)
        if not survey.lasts(node, name)
    )


def tied_services(survey: Survey, node: Json, leaves_first: bool) -> list[str]:
    """Returns the services that would have no node once this one is replaced, each with its constraints."""
    if not is_ready(node) or not (leaves_first or successors(survey, node)):
        return []
    others = [one for one in survey.nodes if one is not node and RETIRING_LABEL not in labels_of(one["Spec"])]
    if leaves_first:
        others.append({**node, "ID": "new", "Description": {**node["Description"], "Hostname": "new"}})
    here = services_on(node["ID"])
    specs = [one["Spec"] for one in survey.services if one["ID"] in here and not is_global(one["Spec"])]
    return [
        f"{spec['Name']} ({' and '.join(unpinned_constraints(spec))}) fits {title_of(node)} alone"
        for spec in specs
        if unpinned_constraints(spec) and not any(meets(one, unpinned_constraints(spec)) for one in others)
    ]


def successors(survey: Survey, node: Json) -> list[Json]:
    """Returns the nodes that replace one: they have its pool and number, in any revision."""

    def places(name: str) -> set[str]:
        return {name[: number.end()] for number in re.finditer(r"-\d+(?=-|$)", name)} | {name} - {""}

    staying = [
        one for one in survey.nodes if one is not node and RETIRING_LABEL not in labels_of(one["Spec"])
    ]
    return [
        one
        for one in staying
        if one["CreatedAt"] > node["CreatedAt"] and places(name_of(one)) & places(name_of(node))
    ]
