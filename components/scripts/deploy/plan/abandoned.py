"""Refuses to start a service on a copy that was abandoned in an earlier swarm."""

import shlex
from collections.abc import Collection, Iterator, Sequence

from deploy.model.facts import Facts
from deploy.plan.drafts import Draft
from deploy.plan.placement import Placement
from deploy.plan.placement_checks import MOVE
from model.mounts import is_path
from model.swarm import Node, Swarm
from shared.words import file_name, to_file


def abandoned_refusals(
    swarm: Swarm, drafts: Sequence[Draft], facts: Facts, placement: Placement, awaited: Collection[str]
) -> Iterator[str]:
    """Yields an error for each abandoned (outdated) copy of a volume that a service might start on.

    awaited: the missing data that the stack waits for. An abandoned copy may be all that is left of that
    data, so such a copy is reported even if no service would start on it."""
    for draft in drafts:
        for name in sorted(draft.spec.data):
            nodes = swarm.nodes if name in awaited else possible_nodes(swarm, draft, facts, placement, name)
            yield from (abandoned_copy_error(swarm, node, name) for node in nodes if node.has_abandoned(name))


def possible_nodes(
    swarm: Swarm, draft: Draft, facts: Facts, placement: Placement, name: str
) -> Sequence[Node]:
    """Returns the nodes on which this deployment may make a service write to the volume or host path `name`.
    That is the service's assigned node if it has one. Otherwise, for a changed service, it is every node that
    meets the constraints."""
    if draft.key in placement.nodes:
        return [placement.nodes[draft.key]]

    # The deployment is planned again once the nodes have been searched for the path.
    if name in placement.paths_to_search and name not in facts.paths:
        return []
    return swarm.fitting(draft.spec.user_constraints) if draft.needs_scheduling else []


def abandoned_copy_error(swarm: Swarm, node: Node, name: str) -> str:
    """Returns the error for an abandoned (outdated) copy of the volume or path `name` on a node. The error
    has commands to save or delete the copy, and to use it if no node has a current copy."""
    quoted = shlex.quote(name)
    archive = file_name(f"{node.hostname}/{name}") + ".tar"
    removal = "empty that folder on the node, and run" if is_path(name) else "run"
    lines = [
        f"{node.title} has an abandoned copy of {name}. No service may start on that copy.",
        f"To save that copy: digitalocean-swarm volumes export {quoted} --from {node.hostname}"
        f" {to_file(archive)}",
        f"To delete that copy, {removal}: digitalocean-swarm volumes remove {quoted} --from {node.hostname}",
    ]
    if not swarm.nodes_with(name):
        lines.append(f"To use that copy, although its files may be outdated: {MOVE} {quoted} {node.hostname}")
    return "\n    ".join(lines)
