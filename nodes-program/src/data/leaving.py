"""Finds the reasons why a node must not leave the swarm: the node has data, or runs services that no other
node can run.

The preview cannot do this check. Only the swarm knows where the volumes are, and a deployment in the same
`pulumi up` may make a volume disposable.
"""

import re
import shlex
from dataclasses import replace

from model.consent import SWARM_SETTING
from model.copy import CopyState
from model.mounts import DISPOSABLE_LABEL
from model.records import global_writers_on, protected_data, writers_on
from model.swarm import Node, Swarm
from shared.words import file_name, to_file


def data_in_the_way(swarm: Swarm, node: Node, leaves_first: bool = False) -> str:
    """Returns the end of the error message "NODE stays in the swarm, as ...". The text lists the data that
    would be lost with the node, and the possible fixes. Returns an empty string if the node may leave.

    leaves_first: whether the node leaves before its replacement joins.
    """
    names = protected_data(swarm, node)
    if not names:
        return ""

    lines = [f"it has data that would be lost with its droplet, {node.hostname}:"]
    lines += [f"  - {name}, {describe_use_of_copy(swarm, node, name)}" for name in names]
    lines.append("Do one of these for each volume or path, then run `pulumi up` again:")
    if not node.is_ready:
        lines.append(
            "  - The node is down. Switch its droplet on to move the data. If the droplet is permanently"
            " lost, run `pulumi up --refresh`."
        )

    caveat = " Deploy that label first, without the edit that removes this node." if leaves_first else ""
    keep = f"  - {first_advice(swarm, node, names[0])}"
    cache = f"  - If it is a cache, give the volume or its service the label {DISPOSABLE_LABEL}=true.{caveat}"
    lines += [
        # A global service's volume is most often a cache, and `deleteData` gives up all nodes' copies.
        *((cache, keep) if global_writers_on(swarm, node, names[0]) else (keep, cache)),
        f"  - Allow its deletion: {swarm.consents.advice(names[0])}",
    ]
    return "\n".join(lines)


def data_on_own_host(swarm: Swarm, node: Node, keeps_disk: bool) -> str:
    """Like `data_in_the_way`, for a host of a standalone `Swarm`, for which the CLI cannot move data.

    keeps_disk: whether the host outlives its removal. Then only the data that a service needs is in the way.
    """
    names = [name for name in protected_data(swarm, node) if not keeps_disk or is_needed(swarm, node, name)]
    if not names:
        return ""

    problem = (
        "services would start without their data, which is on"
        if keeps_disk
        else "it has data that would be lost if this update deleted"
    )
    lines = [f"{problem} its host, {node.hostname}:"]
    lines += [f"  - {name}, {describe_use_of_copy(swarm, node, name)}" for name in names]
    lines.append("Do one of these for each volume or path, then run `pulumi up` again:")
    if keeps_disk:
        lines.append("  - Remove its service, in an update that still lists this host.")
    lines += [
        f"  - If it is a cache, give the volume or its service the label {DISPOSABLE_LABEL}=true.",
        f"  - Let the swarm go on without it: {swarm.consents.advice(names[0], SWARM_SETTING)}",
    ]
    return "\n".join(lines)


def is_needed(swarm: Swarm, node: Node, name: str) -> bool:
    """Returns whether a service may depend on this node's copy of a volume or path."""
    if node.has(name, CopyState.ABANDONED):
        return False

    copy_id = node.copy_id(name)
    # The copy at the destination of a move has not been used yet.
    is_fallback = node.has(name, CopyState.MOVED)
    return any(is_fallback or user.spec.pins.get(name, copy_id) == copy_id for user in swarm.users(name))


def first_advice(swarm: Swarm, node: Node, name: str) -> str:
    """Returns the way to get a volume or path off a node without losing files that are needed."""
    quoted = shlex.quote(name)
    if node.has(name, CopyState.ABANDONED):
        return f"Remove the abandoned copy: digitalocean-swarm volumes remove {quoted} --from {node.hostname}"
    if global_writers_on(swarm, node, name):
        return f"A global service's data cannot be moved. {how_to_save(swarm, node, name)}"

    source = f" --from {node.hostname}" if len(swarm.nodes_with(name)) > 1 else ""
    target = next((successor.hostname for successor in successors(swarm, node)), "NODE")
    return f"Move it: digitalocean-swarm volumes move {quoted} {target}{source}"


def how_to_save(swarm: Swarm, node: Node, name: str) -> str:
    """Returns the advice for data that cannot leave its node."""
    archive = to_file(file_name(f"{node.hostname}/{name}") + ".tar")
    return (
        f"Save it, and then {swarm.consents.advice(name)}: digitalocean-swarm volumes export --stop"
        f" {shlex.quote(name)} --from {node.hostname} {archive}"
    )


def describe_use_of_copy(swarm: Swarm, node: Node, name: str) -> str:
    """Returns a phrase for an error message that says how a node's copy of a volume or path is used."""
    state = node.copies[name].state
    users = writers_on(swarm, node, name)
    if state is CopyState.MOVED:
        return (
            "which was moved to a node where its service does not run yet: deploy a constraint that matches"
            " that node"
        )
    if state is CopyState.ABANDONED:
        return "which is an abandoned copy"
    if state is CopyState.LOCKED:
        return "which is being copied"
    return f"of the service {', '.join(users)}" if users else "which no service mounts there now"


def volumes_of_global_services(swarm: Swarm, node: Node) -> list[str]:
    """Returns the volumes and paths that global services write to on a node, and that are not data."""
    return sorted(
        f"{name} of {service.name}"
        for service in swarm.services.values()
        if service.spec.mode.is_global and service.runs_on(node.id)
        for name in service.spec.disposable
        if not node.is_persistent(name)
    )


def tied_services(swarm: Swarm, node: Node, leaves_first: bool) -> list[str]:
    """Describes each service whose constraints would match no node once `node` has been replaced.
    leaves_first: whether the node leaves before its replacement joins."""
    is_being_replaced = leaves_first or bool(successors(swarm, node))
    if not node.is_ready or not is_being_replaced:
        return []

    remaining_nodes = [other for other in swarm.nodes if other is not node and not other.is_retiring]
    # Simulate the replacement, which has the same labels, but another ID and hostname.
    if leaves_first:
        remaining_nodes.append(replace(node, id="new", hostname="new"))

    return [
        f"{service.name} ({' and '.join(constraints)}) can run only on {node.title}"
        for service in swarm.services.values()
        if service.runs_on(node.id) and not service.spec.mode.is_global and not service.spec.is_run
        if (constraints := service.spec.unpinned_constraints)
        and not any(other.meets(constraints) for other in remaining_nodes)
    ]


def successors(swarm: Swarm, node: Node) -> list[Node]:
    """Returns the nodes that replace `node`: newer nodes with the same pool and number, in any revision."""

    def pool_positions(name: str) -> set[str]:
        # The name itself, and each prefix that ends in a number: "web-1-b" gives "web-1-b" and "web-1".
        return {name[: number.end()] for number in re.finditer(r"-\d+(?=-|$)", name)} | {name} - {""}

    newer = (other for other in swarm.nodes if other.created_at > node.created_at and not other.is_retiring)
    return [other for other in newer if pool_positions(other.name) & pool_positions(node.name)]
