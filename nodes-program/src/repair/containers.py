"""Reads an engine's containers from its data root, which works while Docker is down."""

import json
import os
import signal
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from client.containers import CHECK_LABEL
from repair import RepairError
from shared.engine import Json
from shared.progress import WAIT_SECONDS, wait_until

TASK_LABEL = "com.docker.swarm.task.id"
PROC = Path(os.environ.get("PROC", "/proc"))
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
    pid: int
    stop_signal: str

    @property
    def is_task(self) -> bool:
        return TASK_LABEL in self.labels

    @property
    def is_running(self) -> bool:
        try:
            return self.pid > 0 and self.id in (PROC / str(self.pid) / "cgroup").read_text()
        except (FileNotFoundError, ProcessLookupError):
            return False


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
                pid=config["State"]["Pid"],
                stop_signal=config["Config"].get("StopSignal") or "SIGTERM",
            )
            found.append((config["Created"], container))
    return [container for _, container in sorted(found, key=lambda entry: entry[0])]


def newest_tasks(containers: list[Container]) -> list[str]:
    """Returns the name of each replica's newest container. A task's ID is the last part of that name."""
    names = [container.name for container in containers if container.is_task]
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


def stop_containers(who: str, containers: list[Container]) -> None:
    """Stops the containers that have outlived their engine. An engine that no longer knows such a container
    would start a second server on the same volume."""

    def have_stopped() -> bool:
        return not any(container.is_running for container in containers)

    for is_forced in (False, True):
        for container in containers:
            if container.is_running:
                with suppress(ProcessLookupError):
                    os.kill(container.pid, signal.SIGKILL if is_forced else signal_of(container.stop_signal))
        if wait_until(who, WAIT_SECONDS // 2, "the former tasks to stop", have_stopped):
            return

    names = ", ".join(container.name for container in containers if container.is_running)
    raise RepairError(f"these containers do not stop: {names}")


def signal_of(name: str) -> int:
    """Returns the number of a signal that is written as `SIGINT`, `INT` or `2`."""
    if name.isdigit():
        return int(name)
    return signal.Signals.__members__.get(f"SIG{name.upper().removeprefix('SIG')}", signal.SIGTERM)
