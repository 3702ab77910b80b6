"""Stops the processes of containers without the engine's help.

Containers outlive an engine that crashes. The next engine stops only those that both Docker and containerd
still know, and the swarm then starts a second server on the volume of any other container. A damaged file
may be the reason, so the processes are found by their cgroups, whose names have the container's ID.
"""

import os
import re
import signal
from collections.abc import Collection, Mapping
from contextlib import suppress
from pathlib import Path

from repair import RepairError
from repair.containers import Container, read_containers
from shared.engine import EngineError, ask
from shared.progress import WAIT_SECONDS, say, wait_until

PROC = Path(os.environ.get("PROC", "/proc"))
# Has a folder for each container that Docker has started since the boot, until containerd deletes its task.
RUNC_STATE = Path(os.environ.get("RUNC_STATE", "/run/docker/runtime-runc/moby"))
NOT_FOUND = 404


def stop_all(who: str, root: Path) -> None:
    """Stops all containers of a stopped engine. root: Docker's data root."""
    stop(who, container_ids(root), by_id(root))


def stop_forgotten(who: str, root: Path, does_engine_run: bool) -> None:
    """Stops the containers that have processes, although Docker lists them as stopped, or not at all."""
    ids = container_ids(root)
    containers = by_id(root)
    listed = {container.id for container in containers.values() if container.is_listed_as_running}
    forgotten = set(processes_of(ids - listed))
    if does_engine_run:
        forgotten = {container_id for container_id in forgotten if not runs_in_engine(container_id)}

    if forgotten:
        stop(who, forgotten, containers)
        names = names_of(forgotten, containers)
        say(who, f"note: these containers still ran without Docker's knowledge, and were stopped: {names}")


def runs_in_engine(container_id: str) -> bool:
    """Asks the engine, which responds only once it has finished starting that container."""
    try:
        return bool(ask("GET", f"/containers/{container_id}/json")["State"]["Running"])
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise
        return False


def container_ids(root: Path) -> set[str]:
    """Returns the IDs of this engine's containers, including those whose files are damaged or deleted."""
    return {folder.name for parent in (RUNC_STATE, root / "containers") for folder in parent.glob("*")}


def by_id(root: Path) -> dict[str, Container]:
    return {container.id: container for container in read_containers(root)}


def names_of(ids: Collection[str], containers: Mapping[str, Container]) -> str:
    return ", ".join(sorted(containers[key].name if key in containers else key[:12] for key in ids))


def processes_of(ids: Collection[str]) -> dict[str, dict[int, int]]:
    """Returns the processes of those containers that have any: the ID of each, with the ID of its parent."""
    found: dict[str, dict[int, int]] = {}
    for folder in PROC.glob("[0-9]*"):
        with suppress(FileNotFoundError, ProcessLookupError):
            for container_id in re.findall(r"[0-9a-f]{64}", (folder / "cgroup").read_text(errors="replace")):
                if container_id in ids:
                    # These fields follow the program's name, which may contain any character.
                    state, parent, *_ = (folder / "stat").read_bytes().rpartition(b")")[2].split()
                    if state != b"Z":
                        found.setdefault(container_id, {})[int(folder.name)] = int(parent)
    return found


def stop(who: str, ids: Collection[str], containers: Mapping[str, Container]) -> None:
    """Stops containers as Docker does: it sends the stop signal to the first process, and later kills all."""
    for container_id, processes in processes_of(ids).items():
        container = containers.get(container_id)
        first = [pid for pid, parent in processes.items() if parent not in processes]
        send(signal_of(container.stop_signal) if container else signal.SIGTERM, first)

    def have_stopped() -> bool:
        return not processes_of(ids)

    def are_killed() -> bool:
        for processes in processes_of(ids).values():
            send(signal.SIGKILL, processes)
        return have_stopped()

    for condition in (have_stopped, are_killed):
        if wait_until(who, WAIT_SECONDS // 2, "the former tasks to stop", condition):
            return
    raise RepairError(f"these containers do not stop: {names_of(processes_of(ids), containers)}")


def send(signal_number: int, pids: Collection[int]) -> None:
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, signal_number)


def signal_of(name: str) -> int:
    """Returns the number of a signal that is written as `SIGINT`, `INT` or `2`."""
    if name.isdigit():
        return int(name)
    return signal.Signals.__members__.get(f"SIG{name.upper().removeprefix('SIG')}", signal.SIGTERM)
