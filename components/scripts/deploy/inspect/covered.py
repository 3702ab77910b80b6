"""Reads what running containers have written at the paths that get a new volume."""

from dataclasses import replace
from functools import partial
from typing import Optional

from client.containers import local_node_id
from deploy.inspect.volumes import ask_nodes
from deploy.model.request import Request
from deploy.plan.operations import Plan
from files import FilesError
from files.root import as_root
from files.transfer import content_at, room_in
from model.covered import Covered, Source
from model.swarm import Swarm
from shared.service_labels import MOVE_FILES_LABEL

NOTHING_TO_MOVE = f"the container has written nothing there. Correct or remove `{MOVE_FILES_LABEL}`"


def read_covered(who: str, request: Request, swarm: Swarm, plan: Plan) -> list[Covered]:
    """Leaves out the paths without files, and the volumes that have files of their own."""
    found = []
    for source in plan.sources_to_read:
        holders = {node.id for node in swarm.holders(source.volume)}
        holders |= {
            record.node.id for record in plan.records if record.name == source.volume and not record.is_new
        }
        if holders - {local_node_id()}:
            continue
        try:
            room = as_root(partial(room_in, source.volume))
            if room is None and (holders or source.node_id == local_node_id()):
                continue
            if source.node_id == local_node_id():
                found.append(read_here(source, plan, room or 0))
            else:
                found.append(probe_elsewhere(who, request, swarm, source))
        except FilesError as error:
            found.append(Covered(source, error=f"they could not be read: {error}"))
    return [covered for covered in found if covered]


def read_here(source: Source, plan: Plan, room: int) -> Optional[Covered]:
    ignored = plan.services[source.service].spec.ignored_paths
    content = as_root(partial(content_at, source.container, source.path, ignored))
    if content:
        return Covered(replace(source, path=content.path, is_file=content.is_file), content, room=room)
    return Covered(source, error=NOTHING_TO_MOVE) if source.is_moved else None


def probe_elsewhere(who: str, request: Request, swarm: Swarm, source: Source) -> Optional[Covered]:
    """Another node can only be asked whether the container has the path at all."""
    task = next(
        task for task in swarm.services[source.service].tasks if task.container_id == source.container
    )
    root = f"/proc/{task.pid}/root"
    path = f"{root}{source.path}/."
    answer = ask_nodes(who, request, swarm, source.path, [root, path]).get(source.node_id)
    if answer and answer.lacks_a_path and root + source.path in answer.error:
        return Covered(source, error=NOTHING_TO_MOVE) if source.is_moved else None

    is_file = answer is not None and "not a directory" in answer.error
    reason = "only containers on the first manager can be read. `digitalocean-swarm status` reads all"
    return Covered(replace(source, is_file=is_file), error=reason)
