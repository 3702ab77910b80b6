"""Finds the reasons why a node must not leave the swarm: the node has data, or runs services that no other
node can run."""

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


def protected_data(survey: Survey, node: Json) -> list[str]:
    """Returns the volumes and paths that would be lost if the node were removed, except those listed in
    `deleteData`."""
    return [name for name in survey.at_stake(node) if name not in survey.may_be_deleted]


def data_in_the_way(survey: Survey, node: Json, leaves_first: bool = False) -> str:
    """Returns the end of the error message "NODE stays in the swarm, as ...". The text lists the data that
    would be lost with the node, and the possible fixes. Returns an empty string if the node may leave."""
    names = protected_data(survey, node)
    if not names:
        return ""
    lines = [f"it has data that would be lost with its droplet, {hostname_of(node)}:"]
    lines += [f"  - {name}, {use_of(survey, node, name)}" for name in names]
    lines.append("Do one of these for each volume or path, then run `pulumi up` again:")
    if not is_ready(node):
        lines.append(
            "  - The node is down. Switch its droplet on to move the data. If the droplet is gone for good,"
            " run `pulumi up --refresh`."
        )
    first = shlex.quote(names[0])
    source = f" --from {hostname_of(node)}" if len(survey.holders(names[0])) > 1 else ""
    targets = [hostname_of(successor) for successor in successors(survey, node)]
    before = " Deploy that label first, without the edit that removes this node." if leaves_first else ""
    lines += [
        f"  - Move it: digitalocean-swarm volumes move {first} {targets[0] if targets else 'NODE'}{source}",
        f"  - If it is a cache, give the volume or its service the label {DISPOSABLE_LABEL}=true.{before}",
        f"  - Allow its deletion: add {first} to the cluster's deleteData",
    ]
    return "\n".join(lines)


def use_of(survey: Survey, node: Json, name: str) -> str:
    value, users = records_of(node)[name], survey.users_on(node, name)
    if value == MOVED:
        return (
            "which was moved to a node where its service does not run yet: deploy a constraint that matches"
            " that node"
        )
    if value.startswith(HELD):
        return "which is being copied"
    return f"of the service {', '.join(users)}" if users else "which no service mounts there now"


def volumes_of_global_services(survey: Survey, node: Json) -> list[str]:
    """Returns the volumes and paths that global services write to on a node, and that are deleted with the
    node."""
    specs = {service["ID"]: service["Spec"] for service in survey.services if is_global(service["Spec"])}
    mounting = {key: spec for key, spec in specs.items() if disposable_of(spec)}
    here = [mounting[key] for key in services_on(node["ID"]) & mounting.keys()] if mounting else []
    return sorted(
        f"{name} of {spec['Name']}"
        for spec in here
        for name in disposable_of(spec)
        if not survey.is_persistent(node, name)
    )


def tied_services(survey: Survey, node: Json, leaves_first: bool) -> list[str]:
    """Describes each service whose constraints would match no node once `node` has been replaced."""
    if not is_ready(node) or not (leaves_first or successors(survey, node)):
        return []
    others = [
        other
        for other in survey.nodes
        if other is not node and RETIRING_LABEL not in labels_of(other["Spec"])
    ]
    if leaves_first:
        others.append({**node, "ID": "new", "Description": {**node["Description"], "Hostname": "new"}})
    here = services_on(node["ID"])
    specs = [
        service["Spec"]
        for service in survey.services
        if service["ID"] in here and not is_global(service["Spec"])
    ]
    return [
        f"{spec['Name']} ({' and '.join(unpinned_constraints(spec))}) can run only on {title_of(node)}"
        for spec in specs
        if unpinned_constraints(spec)
        and not any(meets(other, unpinned_constraints(spec)) for other in others)
    ]


def successors(survey: Survey, node: Json) -> list[Json]:
    """Returns the nodes that replace `node`: newer nodes with the same pool and number, in any revision."""

    def places(name: str) -> set[str]:
        return {name[: number.end()] for number in re.finditer(r"-\d+(?=-|$)", name)} | {name} - {""}

    staying = [
        other
        for other in survey.nodes
        if other is not node and RETIRING_LABEL not in labels_of(other["Spec"])
    ]
    return [
        other
        for other in staying
        if other["CreatedAt"] > node["CreatedAt"] and places(name_of(other)) & places(name_of(node))
    ]
