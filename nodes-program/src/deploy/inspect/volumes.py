"""Finds the nodes that have a volume or a host path.

Placement must also work on nodes without Python, so those get a probe. A node checks the bind mounts of a
task before it looks for the task's image. So a service that binds the volume's folder, with an image that
does not exist, is rejected with an error that reveals whether the folder exists.
"""

from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from urllib.parse import quote

from client.containers import NOT_FOUND
from client.inspect import list_objects
from client.parse import parse_task
from deploy.model.facts import VolumeSearch
from deploy.model.request import Request
from model.mounts import name_on_node
from model.service import Task
from model.spec import NO_IMAGE
from model.swarm import Swarm
from nodes import NodeError
from nodes.call import call_on_nodes
from shared.engine import EngineError, Json, ask
from shared.progress import retry, wait_until
from shared.service_labels import HELPER_OF_LABEL, OWNER_LABEL, STACK_LABEL

SEARCH_TIMEOUT_SECONDS = 60


def search_volumes(
    who: str, request: Request, swarm: Swarm, names: Iterable[str]
) -> Mapping[str, VolumeSearch]:
    """Returns, for each volume, the nodes that have it, or that it is a network volume."""
    wanted = sorted(names)
    remote = {name for name, is_remote in volumes_here(wanted).items() if is_remote}
    others = [name for name in wanted if name not in remote]

    active = [node.id for node in swarm.nodes if node.takes_tasks and others]
    results = call_on_nodes({node_id: partial(volumes_here, others) for node_id in active})
    volumes_by_node = {
        node_id: result for node_id, result in results.items() if not isinstance(result, NodeError)
    }

    def result_for(name: str) -> VolumeSearch:
        """Combines the nodes' results for a volume. Falls back to a probe service if any node's call
        failed."""
        is_remote_on = {
            node_id: volumes[name] for node_id, volumes in volumes_by_node.items() if name in volumes
        }
        if name not in remote and len(volumes_by_node) < len(results):
            return probe_for_volume(who, request, swarm, name)
        if name in remote or (len(is_remote_on) > 1 and all(is_remote_on.values())):
            return VolumeSearch(is_remote=True)
        return VolumeSearch(
            frozenset(is_remote_on), frozenset({node.id for node in swarm.nodes} - volumes_by_node.keys())
        )

    return {name: result_for(name) for name in wanted}


def search_paths(
    who: str, request: Request, swarm: Swarm, paths: Iterable[str]
) -> Mapping[str, frozenset[str]]:
    """Returns the IDs of the nodes that have each path."""
    return {
        path: nodes_with_all_paths(probe_nodes(who, request, swarm, path, [path])) for path in sorted(paths)
    }


def probe_for_volume(who: str, request: Request, swarm: Swarm, name: str) -> VolumeSearch:
    """Finds the nodes that have a volume, with a temporary service that bind-mounts the volume's folder."""
    folder = f"{ask('GET', '/info')['DockerRootDir']}/volumes"
    tasks = probe_nodes(who, request, swarm, name, [folder, f"{folder}/{name}"])
    # The probe task mounts Docker's volumes folder, then the volume's own folder. A node lacks the volume
    # only if its error names the volume's folder. A node with a different data-root already fails on the
    # first mount, so whether it has the volume is unknown.
    lacking = {node for node, task in tasks.items() if task.lacks_a_path and f"{folder}/{name}" in task.error}
    having = nodes_with_all_paths(tasks)
    return VolumeSearch(having, frozenset({node.id for node in swarm.nodes} - having - lacking))


def probe_nodes(
    who: str, request: Request, swarm: Swarm, name: str, paths: Sequence[str]
) -> Mapping[str, Task]:
    """Runs the probe service for `paths`, and returns each active node's rejected task, keyed by node ID.
    name: the volume or path, for messages."""
    service = retry(who, lambda: ask("POST", "/services/create", probe_service_spec(request, paths)))["ID"]
    active = {node.id for node in swarm.nodes if node.takes_tasks}
    failed_tasks: dict[str, Task] = {}

    def have_all_reported() -> bool:
        tasks = map(parse_task, list_objects(who, "tasks", service=[service]))
        failed_tasks.update({task.node_id: task for task in tasks if task.has_failed})
        return active <= failed_tasks.keys()

    try:
        wait_until(
            who, SEARCH_TIMEOUT_SECONDS, f"the nodes to report whether they have {name}", have_all_reported
        )
    finally:
        retry(who, lambda: ask("DELETE", f"/services/{service}"))
    return failed_tasks


def nodes_with_all_paths(probe_tasks: Mapping[str, Task]) -> frozenset[str]:
    """Returns the nodes that have all the paths. Their tasks passed the check of the mounts, and failed on
    the missing image."""
    return frozenset(node for node, task in probe_tasks.items() if NO_IMAGE in task.error)


def volumes_here(names: Sequence[str]) -> Mapping[str, bool]:
    """Returns, for each volume that this node has, whether it stores its files remotely, as on NFS."""
    is_remote = {}
    for name in names:
        try:
            volume = ask("GET", f"/volumes/{quote(name, safe='')}")
        except EngineError as error:
            if error.status != NOT_FOUND:
                raise
            continue
        options = {"DriverConfig": {"Name": volume["Driver"], "Options": volume.get("Options")}}
        is_remote[name] = name_on_node({"Type": "volume", "Source": name, "VolumeOptions": options}) is None
    return is_remote


def probe_service_spec(request: Request, paths: Sequence[str]) -> Json:
    """Returns the spec of the probe service, whose name the engine generates. If the service is left behind,
    its labels make the next deployment remove it."""
    sources = enumerate(paths)
    mounts = [{"Type": "bind", "Source": path, "Target": f"/{i}", "ReadOnly": True} for i, path in sources]
    return {
        "Labels": {STACK_LABEL: request.name, OWNER_LABEL: request.owner, HELPER_OF_LABEL: ""},
        "Mode": {"Global": {}},
        "TaskTemplate": {
            "ContainerSpec": {"Image": NO_IMAGE, "Mounts": mounts},
            "RestartPolicy": {"Condition": "none"},
        },
    }
