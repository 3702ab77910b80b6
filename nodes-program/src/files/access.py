"""Finds out which of its mounts a running container's program cannot use."""

import os
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import islice
from pathlib import Path

from files import UnsupportedStorageError
from files.layers import BATCH, ContainerFiles
from shared.engine import ask


@dataclass(frozen=True)
class Access:
    # The program's `UID:GID`, which an entrypoint may have changed.
    user: str
    unreadable: Sequence[str]
    # The folders on the node, by their paths in the container.
    unwritable: dict[str, str]


def access_of(container: str, files_to_read: Sequence[str], volumes: Sequence[str]) -> Access:
    """Returns which of these files a container's program cannot read, and which volumes it cannot write to.

    files_to_read, volumes: paths in the container. Access is judged by the owner, group and other permission
    bits. A volume that only shares another image's files need not be writable."""
    files = ContainerFiles(container)
    status = status_of_program(files)
    uid = int(status["Uid"][-1])
    groups = [int(group) for group in (status["Gid"][-1], *status["Groups"])]

    def has_permission(permission: int, host_path: str) -> bool:
        file_status = os.lstat(host_path)
        shift = 6 if file_status.st_uid == uid else 3 if file_status.st_gid in groups else 0
        return uid == 0 or bool(file_status.st_mode >> shift & permission)

    def is_writable(folder: str) -> bool:
        """Returns whether the program can write to a folder or to one of its entries, because an entrypoint
        may have prepared only a subfolder."""
        with os.scandir(folder) as entries:
            inner = [entry.path for entry in islice(entries, BATCH) if not entry.is_symlink()]
        return any(has_permission(os.W_OK, path) for path in (folder, *inner))

    folders = {path: files.mounts[path]["Source"] for path in volumes if path in files.mounts}
    unwritable = {path: folder for path, folder in folders.items() if not is_writable(folder)}
    starts_as_root = not files.details["Config"].get("User")
    has_writable_volume = len(unwritable) < len(folders)
    if starts_as_root and has_writable_volume:
        # Its entrypoint has prepared what the program needs. The rest may be for `exec`, which runs as root.
        unwritable = {}
    return Access(
        f"{uid}:{groups[0]}",
        [path for path in files_to_read if not has_permission(os.R_OK, files.root + files.resolve(path))],
        {path: folder for path, folder in unwritable.items() if not is_filled_by_other_image(files, path)},
    )


def is_filled_by_other_image(files: ContainerFiles, path: str) -> bool:
    """Returns whether only another running container's image has files for the volume at `path`. Such a
    volume shares those files, for example built assets, so this container need not write to the volume."""
    volume = files.mounts[path]["Name"]
    try:
        return not any(files.image_files(path)) and any(
            any(ContainerFiles(container["Id"]).image_files(mount["Destination"]))
            for container in ask("GET", "/containers/json")
            for mount in container.get("Mounts") or []
            if mount.get("Name") == volume
        )
    except UnsupportedStorageError:
        # The images cannot be read, so the volume is reported.
        return False


def status_of_program(files: ContainerFiles) -> dict[str, list[str]]:
    """Returns the fields of proc_pid_status(5) for the first process that is not Docker's init."""
    if files.details["HostConfig"].get("Init"):
        for pid in sorted(int(name) for name in os.listdir(f"{files.root}/proc") if name.isdigit()):
            with suppress(FileNotFoundError, ProcessLookupError):
                if (status := read_status(f"{files.root}/proc/{pid}"))["PPid"] == ["1"]:
                    return status
    return read_status(f"/proc/{files.pid}")


def read_status(process: str) -> dict[str, list[str]]:
    lines = Path(process, "status").read_text(errors="replace").splitlines()
    return {key: value.split() for key, _, value in (line.partition(":") for line in lines)}
