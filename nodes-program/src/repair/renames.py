"""Sets files aside by renaming them, and puts them back."""

import os
import re
import shutil
import subprocess
import time
from pathlib import Path

from repair import RepairError

MOUNTS = Path(os.environ.get("MOUNTS", "/proc/self/mountinfo"))
# shared/set-aside.sh gives the swarm folder the same suffix.
KEPT = ".damaged-"
# Matches the mounts of a container, relative to Docker's data root.
CONTAINER_MOUNT = r"(containers/\w{64}/.+|[^/]+/[\w-]+/merged|rootfs/[^/]+/\w{64})"


class Renames:
    """The files of one trial. Each file stays in its folder, so that no space is needed."""

    def __init__(self) -> None:
        self.suffix = KEPT + time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        self.paths: list[Path] = []

    def kept(self, path: Path) -> Path:
        return path.with_name(path.name + self.suffix)

    def set_aside(self, path: Path) -> None:
        """Renames a file or a folder. A mount point stays, and its entries are renamed instead."""
        # A link may lead to another disk, on which the new files belong too.
        path = path.resolve()
        if not has_mount_point(path):
            path.rename(self.kept(path))
            self.paths.append(path)
        elif path.is_dir():
            # The reverse order renames containerd's snapshots before its database. If an interruption left
            # only the snapshots, containerd would delete them as unused.
            for entry in sorted(path.iterdir(), reverse=True):
                if KEPT not in entry.name and entry.name != "lost+found" and not entry.is_symlink():
                    self.set_aside(entry)

    def put_back(self) -> None:
        """Undoes all renames, and deletes what the trial has created in the files' place."""
        while self.paths:
            path = self.paths[-1]
            if has_mount_point(path):
                raise RepairError(f"{self.kept(path)} cannot be put back, as something is mounted in {path}")
            if path.is_dir():
                shutil.rmtree(path)
            self.kept(path).replace(path)
            self.paths.pop()


def unmount_containers(root: Path) -> None:
    """Unmounts what a killed engine has left mounted for its containers, such as their secrets. Call it once
    the containers have stopped. root: Docker's data root."""
    for mount_point in sorted(mount_points(), reverse=True):
        if re.fullmatch(re.escape(f"{root.resolve()}/") + CONTAINER_MOUNT, str(mount_point)):
            result = subprocess.run(
                ["umount", "--lazy", mount_point], capture_output=True, text=True, check=False
            )
            if result.returncode != 0:
                raise RepairError(f"a stopped container is still mounted: {result.stderr.strip()}")


def has_mount_point(path: Path) -> bool:
    """Returns whether a path is a mount point, or contains a mount point."""
    return any(mount_point.is_relative_to(path) for mount_point in mount_points())


def mount_points() -> list[Path]:
    fields = (line.split(b" ")[4] for line in MOUNTS.read_bytes().splitlines())
    # The kernel writes a space, for example, as an octal number.
    decoded = (re.sub(rb"\\([0-7]{3})", lambda code: bytes([int(code[1], 8)]), field) for field in fields)
    return [Path(os.fsdecode(mount_point)) for mount_point in decoded]
