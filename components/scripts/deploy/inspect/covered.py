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
from model.service import Lifecycle
from model.swarm import Swarm
from shared.service_labels import MOVE_FILES_LABEL

NOTHING_TO_MOVE = f"The container has written nothing there outside volumes. Correct `{MOVE_FILES_LABEL}`."
ALREADY_MOUNTED = f"`{MOVE_FILES_LABEL}` only fills a new volume. Add one at another path."


def read_covered(who: str, request: Request, swarm: Swarm, plan: Plan) -> list[Covered]:
    """Leaves out the paths without files, and the volumes that have files of their own."""
    found = []
    for source in plan.sources_to_read:
        try:
            found.append(read(who, request, swarm, plan, source))
        except FilesError as error:
            found.append(Covered(source, error=f"they could not be read: {error}"))
    return [covered for covered in found if covered]


def read(who: str, request: Request, swarm: Swarm, plan: Plan, source: Source) -> Optional[Covered]:
    is_here = source.node_id == local_node_id()
    ignored = plan.services[source.service].spec.ignored_paths
    read_content = partial(content_at, source.container, source.path, ignored)
    if source.volume in swarm.services[source.service].spec.mounted:
        # The label may stay after its move, and then finds nothing.
        is_left = source.is_moved and is_here and as_root(read_content)
        return Covered(source, fix=ALREADY_MOUNTED) if is_left else None

    found = [record.node for record in plan.records if record.name == source.volume and not record.is_new]
    holders = {node.id for node in (*swarm.holders(source.volume), *found)}
    if not is_here:
        # A service that only reads the volume is unlikely to have written there.
        writes = source.volume in plan.services[source.service].spec.template.written
        return probe_elsewhere(who, request, swarm, source) if writes and not holders else None

    room = None if holders - {local_node_id()} else as_root(partial(room_in, source.volume))
    if room is None:
        return None
    if content := as_root(read_content):
        return Covered(replace(source, path=content.path, is_file=content.is_file), content, room=room)
    return Covered(source, fix=NOTHING_TO_MOVE) if source.is_moved else None


def probe_elsewhere(who: str, request: Request, swarm: Swarm, source: Source) -> Optional[Covered]:
    """Another node can only be asked whether the container has the path at all."""
    service = swarm.services[source.service]
    task = next(task for task in service.tasks if task.container_id == source.container)
    root = f"/proc/{task.pid}/root"
    path = f"{root}{source.path}/."
    answer = ask_nodes(who, request, swarm, source.path, [root, path]).get(source.node_id)
    if answer and answer.lacks_a_path and root + source.path in answer.error:
        return Covered(source, fix=NOTHING_TO_MOVE) if source.is_moved else None
    if answer and answer.lacks_a_path and (task.has_process or service.lifecycle is not Lifecycle.SERVER):
        # It has exited, as in a crash loop. `status` reports the files of stopped containers.
        return None

    is_file = answer is not None and "not a directory" in answer.error
    reason = (
        "a deployment reads only containers on the first manager, and cannot tell whether this one has any"
    )
    return Covered(replace(source, is_file=is_file), error=reason)
