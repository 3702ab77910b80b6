"""Tells the data that a stack had before the swarm was recovered from the data that it has added since."""

import json
import re
from collections.abc import Collection

from data.inventory import Inventory
from deploy.model.request import Request
from model.labels import NEW_LABEL, RECOVERED_LABEL
from model.mounts import is_path, non_system_path
from model.volume_templates import is_template, pattern_of
from shared.progress import retry
from shared.settings import label_swarm
from shared.swarm import labels_of, look_at_swarm, noted_generation


def track_mounts(who: str, request: Request) -> frozenset[str]:
    """Returns the volumes and paths that the stack mounted before `swarm.generation` was last raised.

    Pulumi's state lists a mount before its first deployment, which may fail without creating the volume. So
    new mounts are recorded in the swarm, and the next attempt does not take them for lost data."""
    generation = noted_generation()
    if generation <= 0:
        return frozenset()

    # The user raises the generation to recover a lost swarm. This swarm label maps the generation to the
    # mounts that were added since then.
    key = NEW_LABEL + request.name
    recorded = json.loads(labels_of(retry(who, look_at_swarm)["Spec"]).get(key, "{}"))
    new = {*recorded.get(str(generation), ()), *request.new_mounts}
    if request.new_mounts:
        label_swarm(who, {key: json.dumps({generation: sorted(new)})})
    names = (non_system_path(name) if is_path(name) else name for name in set(request.earlier_mounts) - new)
    return frozenset(filter(None, names))


def is_being_recovered(who: str, request: Request, is_running: bool) -> bool:
    """Returns whether a stack has run before `swarm.generation` was last raised, and no deployment of it has
    succeeded since.

    is_running: whether the swarm has services of the stack."""
    generation = noted_generation()
    if generation <= 0 or not (is_running or request.was_deployed):
        return False

    recorded = labels_of(retry(who, look_at_swarm)["Spec"]).get(RECOVERED_LABEL + request.name)
    if recorded is not None:
        return int(recorded) < generation
    if not (is_running and request.was_deployed):
        # Either the swarm or Pulumi's state is new.
        return True
    # LEGACY: versions up to 0.12.0 record no generation. A recovery deploys the same file again.
    return len(request.shown) == 2 and request.shown[0] == request.shown[1]


def track_recovery(who: str, request: Request, is_running: bool) -> bool:
    """Like `is_being_recovered`, and records the answer, so that it holds after a failed attempt."""
    is_recovery = is_being_recovered(who, request, is_running)
    if (generation := noted_generation()) > 0:
        label_swarm(who, {RECOVERED_LABEL + request.name: str(generation - 1 if is_recovery else generation)})
    return is_recovery


def record_generation(who: str, stack: str) -> None:
    """Records a successful deployment, which ends the stack's recovery."""
    label_swarm(who, {RECOVERED_LABEL + stack: str(max(0, noted_generation()))})


def find_templated(inventory: Inventory, names: Collection[str]) -> None:
    """Records in node labels which nodes have the volumes among `names` whose name is a template. For
    example, a node with `rows-1` gets a label for `rows-{{.Task.Slot}}`. Skips a template that already has a
    label, and a node whose copy is marked as no longer in use."""
    for template in [name for name in names if is_template(name) and not inventory.swarm.nodes_with(name)]:
        nodes = [
            node
            for node in inventory.swarm.nodes
            if not node.has_stale_copy(template)
            if any(
                re.match(pattern_of(template, node, None), name) for name in filter(node.copy_id, node.copies)
            )
        ]
        for node in nodes:
            inventory.label_copy(node, template, is_first=len(nodes) == 1)
