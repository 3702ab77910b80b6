"""Reads what running containers have written at the paths that get a new volume."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from typing import Optional

from deploy.plan.operations import Plan
from files.transfer import MEASURE_SECONDS, measure
from model.shadowed import ShadowedFiles, Source
from model.swarm import Swarm
from nodes import CallFailedError, NodeError
from nodes.call import call_on_node
from shared.service_labels import MOVE_FILES_LABEL

NOTHING_TO_MOVE = f"The container has written nothing there outside volumes. Correct `{MOVE_FILES_LABEL}`."
ALREADY_MOUNTED = f"`{MOVE_FILES_LABEL}` only fills a new volume. Mount a new volume at another path."


def read_shadowed_files(swarm: Swarm, plan: Plan) -> list[ShadowedFiles]:
    """Measures the files in containers that new volumes would hide. Leaves out the paths with nothing to
    copy, and the volumes that already contain files."""
    with ThreadPoolExecutor(len(plan.sources_to_read) or 1) as pool:
        return list(filter(None, pool.map(partial(measure_source, swarm, plan), plan.sources_to_read)))


def measure_source(swarm: Swarm, plan: Plan, source: Source) -> Optional[ShadowedFiles]:
    """Measures the files at one container path that gets a new volume. Returns None if nothing needs copying.
    If the files cannot be read or moved, the result says why."""
    spec = plan.services[source.service].spec
    is_mounted = source.volume in swarm.services[source.service].spec.mounted
    discovered = [
        label.node for label in plan.data_labels if label.name == source.volume and not label.is_new
    ]
    nodes_with_volume = {node.id for node in (*swarm.nodes_with(source.volume), *discovered)}
    # A mounted volume matters only for `move-files`. A volume that another node has is not filled.
    needs_no_copy = not source.is_moved if is_mounted else bool(nodes_with_volume - {source.node_id})
    if needs_no_copy:
        return None

    try:
        measurement = call_on_node(
            source.node_id, partial(measure, source, spec.ignored_paths, is_mounted), 2 * MEASURE_SECONDS
        )
    except NodeError as error:
        # The user may have followed the refusal, and imported the files.
        if is_mounted or (nodes_with_volume and not isinstance(error, CallFailedError)):
            return None
        node = next(node.name or node.hostname for node in swarm.nodes if node.id == source.node_id)
        if not swarm.is_up(source.node_id):
            return ShadowedFiles(
                source, fix=f"{node} is down, so its container is unchecked. Start or remove that node."
            )
        if source.is_moved:
            return ShadowedFiles(
                source, fix=f"{node} is unchecked: {error}. Fix that error, and deploy again."
            )
        return ShadowedFiles(source, error=f"{node} is unchecked: {error}")

    content = measurement.content
    if is_mounted:
        # The label may stay after its move, and then finds nothing.
        return ShadowedFiles(source, fix=ALREADY_MOUNTED) if content else None
    if measurement.room is None:
        return None
    if content:
        source = replace(
            source, path=content.path, is_file=content.is_file, is_unwritten=content.is_unwritten
        )
        return ShadowedFiles(source, content, room=measurement.room)
    return ShadowedFiles(source, fix=NOTHING_TO_MOVE) if source.is_moved else None
