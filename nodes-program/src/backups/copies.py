"""The two kinds of local copy, which both keep unchanged files out of the pause.

A `PartialCopy` has only some paths, and restic reads the other files in place. A `FullCopy` is made before
the pause, so that the pause only brings it up to date. Paths are relative, as in survey.py.
"""

import os
import shutil
import stat
import subprocess
import time
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from posixpath import dirname
from typing import Optional, Union

from backups import BackupError
from backups.sources import disk_usage
from backups.survey import GONE, Survey, attribute_names, names_in, status_of, walk
from backups.writes import Moment, mounts

# Linux allows a command 2 MiB of arguments by default, and each argument also takes a pointer.
ARGUMENT_BYTES, POINTER_BYTES = 2**20, 8
MOUNT_SECONDS = 60
# The names in the folder of one source's copy.
COPIED, MERGED = "copied", "merged"


@dataclass
class PartialCopy:
    source: Path
    folder: Path
    # The files and folders to copy. One that does not exist in the pause is not in the backup either.
    paths: Collection[str]

    @property
    def is_whole(self) -> bool:
        return self.source.name in self.paths

    def needed_bytes(self) -> int:
        paths = (f"{self.source.parent}/{path}" for path in self.existing_paths())
        return sum(disk_usage(*map(Path, batch)) for batch in batches_of(paths))

    def existing_paths(self) -> list[str]:
        """Leaves out a path whose folder has become a symbolic link, which could lead to the node's files."""
        parent = self.source.parent.resolve()
        return [
            path
            for path in sorted(self.paths)
            if os.path.lexists(parent / path)
            and os.path.realpath(parent / dirname(path)) == str(parent / dirname(path))
        ]

    def fill(self, deadline: float) -> None:
        """Has nothing to copy before the pause."""

    def update(self, deadline: float) -> str:
        """Copies the paths, and returns the first error, if any. Raises TimeoutExpired at the deadline."""
        copied, existing = self.folder / COPIED, self.existing_paths()
        copied.mkdir(parents=True)
        error = copy_paths(self.source.parent, existing, copied, deadline)
        if self.is_whole or error:
            return error

        # These marks make overlayfs hide a journal, or a file in a database's folder, that is created later.
        for path in self.paths:
            status, folder_status = status_of(f"{copied}/{path}"), status_of(f"{copied}/{dirname(path)}")
            if status and stat.S_ISDIR(status.st_mode):
                os.setxattr(copied / path, "trusted.overlay.opaque", b"y")
            elif not status and folder_status and stat.S_ISDIR(folder_status.st_mode):
                os.mknod(copied / path, stat.S_IFCHR, 0)
        for folder in {folder for path in existing for folder in folders_above(path)}:
            copy_folder_attributes(self.source.parent / folder, copied / folder)
        return ""

    def discard_update(self) -> None:
        delete(self.folder / COPIED)

    def covers(self, path: str) -> bool:
        """Returns whether the backup has a path as it was in the pause."""
        return self.is_whole or os.path.lexists(self.folder / COPIED / path)

    def readable_path(self) -> Path:
        """Returns a path with all of the source's files. It may be a mount, which `unmount_below` removes."""
        copied, merged = self.folder / COPIED / self.source.name, self.folder / MERGED / self.source.name
        if self.is_whole:
            return copied
        if not copied.exists():
            return self.source

        # The options have no way to quote some characters, so they name only links.
        merged.mkdir(parents=True)
        (self.folder / "top").symlink_to(copied)
        (self.folder / "bottom").symlink_to(self.source)
        options = "ro,nodev,nosuid,noexec,lowerdir=top:bottom"
        run_mount_command(["mount", "-t", "overlay", "-o", options, "overlay", str(merged)], self.folder)
        return merged


@dataclass
class FullCopy:
    survey: Survey
    folder: Path
    # When the last finished update began, and the inode that each folder had then.
    updated: Optional[Moment] = None
    inodes: dict[str, int] = field(default_factory=dict)
    # Whether a failure may have left files half copied.
    is_suspect: bool = False

    def needed_bytes(self) -> int:
        return disk_usage(self.survey.path)

    def fill(self, deadline: float) -> None:
        """Makes the first copy. Its errors do not count, because the files are in use, and each update
        repeats what has failed."""
        (self.folder / COPIED).mkdir(parents=True)
        self.update(deadline)
        self.discard_update()

    def update(self, deadline: float) -> str:
        """Makes the copy equal to the source, and returns the first error, if any. Raises TimeoutExpired at
        the deadline."""
        began, parent, copied = Moment.now(), self.survey.path.parent, self.folder / COPIED
        changes = self.find_changes(began, deadline)

        self.is_suspect = True
        for path in [*changes.deleted, *changes.outdated]:
            require_time(deadline)
            delete(copied / path)
        error = copy_paths(parent, changes.outdated, copied, deadline)
        for folder in changes.folders.union(*map(folders_above, changes.outdated)):
            require_time(deadline)
            copy_folder_attributes(parent / folder, copied / folder)

        self.updated, self.inodes, self.is_suspect = began, changes.inodes, bool(error)
        return error

    def find_changes(self, now: Moment, deadline: float) -> "Changes":
        source, copied, changes = self.survey.path, f"{self.folder / COPIED}/", Changes()
        earliest_ctime = self.updated.earliest_ctime() if self.updated else 0
        open_inodes = now.open_inodes | (self.updated or now).open_inodes
        always_copied = self.survey.always_copied
        missing: set[str] = set()
        links: defaultdict[int, list[tuple[str, bool]]] = defaultdict(list)
        # The folder that is copied as a whole, with a slash, while the walk is in it.
        whole_folder = ""

        for path, status, names in walk(source.parent, source.name):
            require_time(deadline)
            is_folder, is_changed = stat.S_ISDIR(status.st_mode), status.st_ctime_ns >= earliest_ctime
            is_covered = bool(whole_folder) and path.startswith(whole_folder)
            if is_covered or path in missing or path in always_copied:
                is_outdated = True
            elif is_folder:
                # The files in a folder that was moved here have old ctimes.
                is_outdated = self.inodes.get(path) != status.st_ino or not is_real_folder(copied + path)
            else:
                is_outdated = is_changed or status.st_ino in open_inodes
                is_outdated = is_outdated or (self.is_suspect and differs(copied + path, status))

            if is_outdated and not is_covered:
                changes.outdated.append(path)
                whole_folder = f"{path}/" if is_folder else ""
            if is_folder:
                changes.inodes[path] = status.st_ino
            elif status.st_nlink > 1:
                links[status.st_ino].append((path, is_outdated))

            if is_folder and not is_outdated:
                copied_names = set(names_in(copied + path))
                missing.update(f"{path}/{name}" for name in names if name not in copied_names)
                deleted = [f"{path}/{name}" for name in copied_names.difference(names)]
                changes.deleted += deleted
                if is_changed or deleted or self.is_suspect:
                    changes.folders.add(path)

        # cp keeps hard links only between the files that it copies together.
        for linked in links.values():
            if any(is_outdated for _, is_outdated in linked):
                changes.outdated += [path for path, is_outdated in linked if not is_outdated]
        return changes

    def discard_update(self) -> None:
        """Deletes the files that each update copies, so that the pause need not delete them."""
        copied = self.folder / COPIED
        for path in self.survey.always_copied:
            if all(is_real_folder(f"{copied}/{folder}") for folder in folders_above(path)):
                delete(copied / path)

    def readable_path(self) -> Path:
        return self.folder / COPIED / self.survey.path.name


LocalCopy = Union[PartialCopy, FullCopy]


@dataclass
class Changes:
    # The files and the whole folders to copy.
    outdated: list[str] = field(default_factory=list)
    deleted: list[str] = field(default_factory=list)
    # The folders whose own attributes are to be copied.
    folders: set[str] = field(default_factory=set)
    inodes: dict[str, int] = field(default_factory=dict)


def require_time(deadline: float) -> None:
    if time.monotonic() > deadline:
        raise subprocess.TimeoutExpired("the local copy", 0)


def folders_above(path: str) -> Iterator[str]:
    while path := dirname(path):
        yield path


def is_real_folder(path: str) -> bool:
    status = status_of(path)
    return bool(status and stat.S_ISDIR(status.st_mode))


def differs(copy: str, original: os.stat_result) -> bool:
    """Returns whether cp has failed to finish a file. cp sets the time last."""
    status = status_of(copy)
    return not status or (status.st_size, status.st_mtime_ns) != (original.st_size, original.st_mtime_ns)


def delete(path: Path) -> None:
    if is_real_folder(str(path)):
        shutil.rmtree(path)
    else:
        path.unlink(missing_ok=True)


def copy_paths(parent: Path, paths: Iterable[str], destination: Path, deadline: float) -> str:
    """Copies paths below `parent` to the same places below `destination`. Returns the first error, if any.
    Raises TimeoutExpired at the deadline."""
    errors = []
    for batch in batches_of(paths):
        command = ["cp", "--archive", "--reflink=auto", "--parents", "--", *batch, str(destination)]
        seconds = deadline - time.monotonic()
        result = subprocess.run(
            command, cwd=parent, stderr=subprocess.PIPE, text=True, errors="replace", timeout=seconds
        )
        if result.returncode:
            errors.append(result.stderr.partition("\n")[0] or f"cp exited with {result.returncode}")
    return next(iter(errors), "")


def batches_of(paths: Iterable[str]) -> Iterator[list[str]]:
    """Splits paths into lists that fit into a command."""
    batch: list[str] = []
    size = 0
    for path in paths:
        batch.append(path)
        size += len(os.fsencode(path)) + 1 + POINTER_BYTES
        if size > ARGUMENT_BYTES:
            yield batch
            batch, size = [], 0
    if batch:
        yield batch


def copy_folder_attributes(original: Path, copy: Path) -> None:
    """Copies a folder's owner, mode, times and extended attributes, which include its ACLs. Outside a pause,
    the folder may be gone."""
    status = status_of(str(original))
    if not (status and stat.S_ISDIR(status.st_mode) and is_real_folder(str(copy))):
        return
    os.chown(copy, status.st_uid, status.st_gid)
    for name in set(attribute_names(str(copy))).difference(attribute_names(str(original))):
        os.removexattr(copy, name)
    with suppress(*GONE):
        shutil.copystat(original, copy, follow_symlinks=False)


def run_mount_command(command: list[str], folder: Path) -> None:
    result = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=MOUNT_SECONDS)
    if result.returncode:
        failure = f"`{command[0]}` failed for the backup's local copy"
        raise BackupError(f"{failure}: {' '.join(result.stderr.split())}", failure)


def unmount_below(staging: Path) -> None:
    """Removes the mounts of all partial copies in a folder."""
    for mount_point in mounts():
        if staging.resolve() in mount_point.parents:
            run_mount_command(["umount", "--lazy", str(mount_point)], staging)
