"""Finds a node's data on its disk, and the containers that write to it."""

import os
import re
import subprocess
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

from backups import BackupError
from model.backups import PAUSE, Target, backup_key
from model.mounts import is_path, name_on_node, non_system_path, overlaps
from shared.engine import EngineError, ask
from shared.service_labels import RUN_LABEL

NOT_FOUND = 404
MEASURE_SECONDS = 3600


@dataclass(frozen=True, eq=False)
class Source:
    target: Target
    # The target's name, or the name of one of its volumes if that is a template.
    name: str
    path: Path

    @property
    def folder(self) -> str:
        return f"data/{backup_key(self.name, self.target.mark)}"


@dataclass(frozen=True)
class Container:
    id: str
    name: str
    status: str
    started_at: str
    written: frozenset[str]
    # The name of the job, if the container is a run of one.
    job: str = ""
    # Whether it belongs to a job or to `run SERVICE COMMAND`, and so may start or end at any time.
    is_run: bool = False

    @property
    def has_process(self) -> bool:
        return self.status in ("running", "paused", "restarting")

    def writes(self, name: str) -> bool:
        return any(overlaps(written, name) for written in self.written)


def containers() -> Iterator[Container]:
    """Yields this node's containers that have a writable mount, including stopped containers."""
    for listed in ask("GET", "/containers/json", all="1"):
        if not any(mount["RW"] for mount in listed["Mounts"]):
            continue
        try:
            details = ask("GET", f"/containers/{listed['Id']}/json")
        except EngineError as error:
            if error.status == NOT_FOUND:
                continue
            raise

        names = [
            mount.get("Name") or non_system_path(mount["Source"])
            for mount in details["Mounts"]
            if mount["RW"]
        ]
        # A volume can be a bind mount of a host path.
        names += [
            name_on_node(mount)
            for mount in details["HostConfig"].get("Mounts") or []
            if not mount.get("ReadOnly")
        ]

        state = details["State"]
        labels = details["Config"].get("Labels") or {}
        yield Container(
            details["Id"],
            details["Name"][1:],
            state["Status"],
            state["StartedAt"],
            frozenset(filter(None, names)),
            labels.get(RUN_LABEL, ""),
            RUN_LABEL in labels,
        )


def writers_of(names: Sequence[str]) -> set[Container]:
    """Returns the running and stopped containers with a writable mount of any of these volumes or host paths.
    Leaves out containers that never started."""
    return {
        container
        for container in containers()
        if container.status != "created" and any(map(container.writes, names))
    }


def path_of(name: str) -> Path:
    """Returns where the files of a volume or host path are on this node's disk."""
    if is_path(name):
        return Path(name).resolve()
    volume = ask("GET", f"/volumes/{quote(name, safe='')}")
    has_device = volume["Driver"] != "local" or (volume.get("Options") or {}).get("device")
    if has_device and not os.path.ismount(volume["Mountpoint"]):
        raise BackupError(
            f"{name} has a device that is mounted only while a container uses the volume. Start the volume's"
            " service, and try again"
        )
    return Path(volume["Mountpoint"])


def sources_of(target: Target) -> list[Source]:
    """Returns the volumes or the path on this node that match an entry of the backup plan. The list is empty
    if the data does not exist on the disk."""
    if is_path(target.name):
        names = [target.name] if os.path.exists(target.name) else []
    else:
        volumes = sorted(volume["Name"] for volume in ask("GET", "/volumes")["Volumes"] or [])
        names = [
            name
            for name in volumes
            if name == target.name or any(re.match(pattern, name) for pattern in target.patterns)
        ]
    return [Source(target, name, path_of(name)) for name in names]


def groups_of(sources: Sequence[Source], running_containers: Sequence[Container]) -> list[list[Source]]:
    """Groups the volumes and paths that must be copied at the same moment, because the same running container
    writes to them. A source that is backed up without pausing its containers stays alone."""
    groups = [[source] for source in sources]
    for container in running_containers:
        groups_to_merge = [
            group
            for group in groups
            if any(source.target.mode == PAUSE and container.writes(source.name) for source in group)
        ]
        if groups_to_merge:
            groups = [group for group in groups if group not in groups_to_merge] + [sum(groups_to_merge, [])]
    return groups


def disk_usage(*paths: Path) -> int:
    """Returns the bytes that paths use on the disk. The exit status of du is ignored, because it fails if a
    file is deleted meanwhile."""
    command = ["du", "--summarize", "--total", "--block-size=1", *map(str, paths)]
    output = subprocess.run(command, capture_output=True, timeout=MEASURE_SECONDS).stdout
    return int((output or b"0").splitlines()[-1].split()[0])


def has_files(path: Path) -> bool:
    return path.is_file() or any(files for _, _, files in os.walk(path))
