"""Reads an engine's containers from its data root, which works while Docker is down."""

import json
import os
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from client.containers import CHECK_LABEL
from shared.engine import Json

TASK_LABEL = "com.docker.swarm.task.id"
# Has a folder for each running container, in a folder for each of containerd's namespaces.
CONTAINERD_TASKS = Path(os.environ.get("CONTAINERD_TASKS", "/run/containerd/io.containerd.runtime.v2.task"))
DOCKER_NAMESPACES = ("moby", "plugins.moby")


@dataclass(frozen=True)
class Container:
    id: str
    name: str
    labels: dict[str, str]
    # The mounts as the container's service has specified them.
    mounts: list[Json]
    # What Docker has last recorded. The processes may have ended since, or may have outlived that record.
    is_listed_as_running: bool
    was_started: bool
    stop_signal: str

    @property
    def is_task(self) -> bool:
        return TASK_LABEL in self.labels


def read_containers(root: Path) -> list[Container]:
    """Returns the containers, oldest first. Like Docker, it leaves out those whose files are unreadable."""
    found: list[tuple[str, Container]] = []
    for folder in (root / "containers").glob("*"):
        with suppress(OSError, ValueError, KeyError, TypeError):
            config = json.loads((folder / "config.v2.json").read_bytes())
            host_config = json.loads((folder / "hostconfig.json").read_bytes())
            container = Container(
                id=config["ID"],
                name=config["Name"].lstrip("/"),
                labels=config["Config"].get("Labels") or {},
                mounts=host_config.get("Mounts") or [],
                is_listed_as_running=config["State"]["Pid"] > 0,
                was_started=config.get("HasBeenStartedBefore", True),
                stop_signal=config["Config"].get("StopSignal") or "SIGTERM",
            )
            found.append((config["Created"], container))
    return [container for _, container in sorted(found, key=lambda entry: entry[0])]


def newest_tasks(containers: list[Container]) -> list[str]:
    """Returns the name of each replica's newest container. A task's ID is the last part of that name."""
    names = [container.name for container in containers if container.is_task and container.was_started]
    return sorted({name.rpartition(".")[0]: name for name in names}.values())


def foreign_containers(containers: list[Container]) -> list[str]:
    """Returns the names of the containers that no swarm would create again, including containerd's own."""
    of_docker = [
        container.name
        for container in containers
        if not container.is_task and CHECK_LABEL not in container.labels
    ]
    of_containerd = [
        f"{task.name} in containerd's namespace {task.parent.name}"
        for task in sorted(CONTAINERD_TASKS.glob("*/*"))
        if task.parent.name not in DOCKER_NAMESPACES
    ]
    return of_docker + of_containerd


def discard_unstarted_tasks(root: Path) -> None:
    """Makes a stopped engine remove, at its next start, the tasks' containers that have never run.

    Until it starts such a container, Docker keeps its service's name, secrets and configs only in memory. The
    next engine would start the container without those, and no other task could find it. See `create` in
    https://github.com/moby/moby/blob/v28.5.2/daemon/cluster/executor/container/adapter.go"""
    for container in read_containers(root):
        if container.is_task and not container.was_started:
            file = root / "containers" / container.id / "hostconfig.json"
            edited = file.with_suffix(".new")
            edited.write_text(json.dumps({**json.loads(file.read_bytes()), "AutoRemove": True}))
            edited.replace(file)
