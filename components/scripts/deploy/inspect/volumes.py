"""Asks the nodes whether they have a volume or a host path.

A manager cannot list the volumes of other nodes. But a node checks the bind mounts of a task before it looks
for the task's image. So a global service that binds the volume's folder, with an image that does not exist,
is rejected by every node with an error that reveals whether the folder exists. No container starts and
nothing is pulled.
"""

from collections.abc import Iterable, Mapping, Sequence
from urllib.parse import quote

from client.inspect import list_objects
from client.parse import parse_task
from deploy.model.facts import VolumeSearch
from deploy.model.request import Request
from model.mounts import name_on_node
from model.service import Task
from model.spec import NO_IMAGE
from model.swarm import Swarm
from shared.engine import EngineError, Json, ask
from shared.progress import retry, wait_until
from shared.service_labels import OWNER_LABEL, STACK_LABEL, STEP_LABEL

ANSWER_SECONDS = 60


def search_volumes(
    who: str, request: Request, swarm: Swarm, names: Iterable[str]
) -> Mapping[str, VolumeSearch]:
    return {name: search(who, request, swarm, name) for name in sorted(names)}


def search_paths(
    who: str, request: Request, swarm: Swarm, paths: Iterable[str]
) -> Mapping[str, frozenset[str]]:
    """Returns the IDs of the nodes that have each path."""
    return {path: nodes_with(ask_nodes(who, request, swarm, path, [path])) for path in sorted(paths)}


def search(who: str, request: Request, swarm: Swarm, name: str) -> VolumeSearch:
    if is_remote(name):
        return VolumeSearch(is_remote=True)
    folder = f"{ask('GET', '/info')['DockerRootDir']}/volumes"
    answers = ask_nodes(who, request, swarm, name, [folder, f"{folder}/{name}"])
    # The probe task mounts Docker's volumes folder, then the volume's own folder. A node lacks the volume
    # only if its error names the volume's folder. A node with a different data-root already fails on the
    # first mount, so whether it has the volume is unknown.
    lacking = {
        node for node, task in answers.items() if task.lacks_a_path and f"{folder}/{name}" in task.error
    }
    having = nodes_with(answers)
    return VolumeSearch(having, frozenset({node.id for node in swarm.nodes} - having - lacking))


def ask_nodes(
    who: str, request: Request, swarm: Swarm, name: str, paths: Sequence[str]
) -> Mapping[str, Task]:
    """Runs the probe service for `paths`, and returns each active node's rejected task, keyed by node ID.
    name: the volume or path, for messages."""
    service = retry(who, lambda: ask("POST", "/services/create", probe(request, paths)))["ID"]
    active = {node.id for node in swarm.nodes if node.takes_tasks}
    answers: dict[str, Task] = {}

    def have_all_answered() -> bool:
        tasks = map(parse_task, list_objects(who, "tasks", service=[service]))
        answers.update({task.node_id: task for task in tasks if task.has_failed})
        return active <= answers.keys()

    try:
        wait_until(who, ANSWER_SECONDS, f"the nodes to report whether they have {name}", have_all_answered)
    finally:
        retry(who, lambda: ask("DELETE", f"/services/{service}"))
    return answers


def nodes_with(answers: Mapping[str, Task]) -> frozenset[str]:
    """Returns the nodes that have all the paths. Their tasks passed the check of the mounts, and failed on
    the missing image."""
    return frozenset(node for node, task in answers.items() if NO_IMAGE in task.error)


def is_remote(name: str) -> bool:
    """Returns whether this volume exists on the manager and stores its files remotely, for example on NFS."""
    try:
        volume = ask("GET", f"/volumes/{quote(name, safe='')}")
    except EngineError as error:
        if error.status != 404:
            raise
        return False
    driver = {"Name": volume["Driver"], "Options": volume.get("Options")}
    return name_on_node({"Type": "volume", "Source": name, "VolumeOptions": {"DriverConfig": driver}}) is None


def probe(request: Request, paths: Sequence[str]) -> Json:
    """Returns the spec of the probe service, whose name the engine generates. If the service is left behind,
    its labels make the next deployment remove it."""
    sources = enumerate(paths)
    mounts = [{"Type": "bind", "Source": path, "Target": f"/{i}", "ReadOnly": True} for i, path in sources]
    return {
        "Labels": {STACK_LABEL: request.name, OWNER_LABEL: request.owner, STEP_LABEL: ""},
        "Mode": {"Global": {}},
        "TaskTemplate": {
            "ContainerSpec": {"Image": NO_IMAGE, "Mounts": mounts},
            "RestartPolicy": {"Condition": "none"},
        },
    }
