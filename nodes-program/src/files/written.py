"""Decides which of a container's files are data. One rule applies to its writable layer and to its anonymous
volumes: a file that the container has written is data, unless it is shown to be disposable.

A file is disposable if disposable.py lists it, if it is an upload in progress, if it came with a package or
with code, or if it is a by-product of the container's start, which the next container writes again. A
database is none of these.
"""

import math
import os
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable
from contextlib import suppress
from functools import cached_property
from itertools import chain

from files.disposable import (
    NEXT_PAGE,
    PACKAGE_DATABASES,
    PACKAGE_FOLDER,
    PROGRAM_FOLDERS,
    USERS_FOLDER,
    is_compiled,
    is_disposable,
)
from files.findings import MOST_FINDINGS, FileFinding, Grouping, mountable_parents
from files.kinds import (
    CODE_EXTENSIONS,
    DATABASE_MARKERS,
    JOURNALS,
    Kind,
    header_of,
    is_database_folder,
    kind_of,
)
from files.layers import ContainerFiles

# For this long after its start, a container writes its configuration.
START_SECONDS = 180
# For this long after its start, a container may install code.
INSTALL_SECONDS = 600
# A file came with code if that code was installed near it within this time, as by Django's `collectstatic`.
ASSET_SECONDS = 30
# A file came with a package if a package manager has noted an installation within this time.
PACKAGE_SECONDS = 60

# When a file was last written, and its path. The time is infinite if no code can excuse the file.
Written = tuple[float, str]


def time_of(entry: "os.DirEntry[str]") -> float:
    """Returns when a file was last written. `cp -p` can set the mtime, but not the ctime."""
    return entry.stat(follow_symlinks=False).st_ctime


class WrittenData:
    """Collects the data in a container's layer, or in one of its anonymous volumes."""

    def __init__(self, files: ContainerFiles, volume: str = "") -> None:
        """volume: the path of the anonymous volume, or an empty string for the layer."""
        self.files = files
        self.volume = volume
        self.program_folder = files.working_dir.rstrip("/")
        self.databases: set[str] = set()
        # By folder: its newest upload.
        self.uploads: dict[str, Written] = {}
        # By folder: the files of other formats that are data, unless they came with code.
        self.others: dict[str, list[Written]] = defaultdict(list)
        # By folder: the scripts and style sheets that are data.
        self.scripts: dict[str, list[Written]] = defaultdict(list)
        # By folder: when code was first and last installed in or below it.
        self.code: dict[str, tuple[float, float]] = {}
        self.has_certain_data = False

    @cached_property
    def started_at(self) -> float:
        """With `stop-first`, a container is created long before it starts."""
        return max(self.files.created_at, self.files.started_at)

    @cached_property
    def certain_after(self) -> float:
        """No file that is written later can have come with code."""
        return self.started_at + INSTALL_SECONDS + ASSET_SECONDS

    @property
    def is_complete(self) -> bool:
        """Whether further files would not change the findings. One file decides for a whole volume."""
        return self.has_certain_data and bool(self.volume)

    def read(self, path: str, entry: "os.DirEntry[str]") -> None:
        """Notes a regular file, if it may be data or is installed code."""
        # Most files of a volume are the image's, whereas most files of the layer need no `stat`.
        if self.volume and not self.files.is_changed(path, entry):
            return

        header = header_of(entry.path)
        kind = kind_of(path, header)
        if kind is not Kind.OTHER:
            if self.files.is_changed(path, entry):
                self.read_known(kind, path, time_of(entry))
        elif path.endswith(CODE_EXTENSIONS):
            self.read_code(path, entry, header)
        else:
            self.read_other(path, entry, header)

    def read_known(self, kind: Kind, path: str, written_at: float) -> None:
        if kind is Kind.DATABASE:
            self.databases.add(path.removesuffix("-wal"))
            self.has_certain_data = True
        elif path not in self.files.files_being_written:
            folder = os.path.dirname(path)
            self.uploads[folder] = max(self.uploads.get(folder, (0, "")), (written_at, path))
            self.has_certain_data |= written_at > self.certain_after

    def read_code(self, path: str, entry: "os.DirEntry[str]", header: bytes) -> None:
        """Notes a script or style sheet. After the time for installations, such a file may be an upload, or
        the store of a PHP application. A release is meant to replace the image's own code."""
        if not self.files.is_changed(path, entry):
            return

        written_at = time_of(entry)
        is_users = self.is_in_users_folder(path)
        if written_at < self.started_at + (START_SECONDS if is_users else INSTALL_SECONDS):
            self.add_code(path, written_at)
        elif not (
            is_compiled(path)
            or self.is_disposable(path, entry, header)
            or (not is_users and self.files.is_in_image(path))
        ):
            self.scripts[os.path.dirname(path)].append((written_at, path))

    def read_other(self, path: str, entry: "os.DirEntry[str]", header: bytes) -> None:
        """Notes a file of unknown format."""
        found = self.others[path.rpartition("/")[0]]
        # A folder with more files than a message lists gets a single finding, so only a newer file matters.
        newest = found[-1][0] if len(found) > MOST_FINDINGS else 0
        if newest > self.certain_after:
            return

        written_at = time_of(entry)
        if entry.name in DATABASE_MARKERS and is_database_folder(os.listdir(os.path.dirname(entry.path))):
            written_at = math.inf
        elif (
            written_at <= newest
            or self.is_by_product(path, header, written_at)
            or self.is_disposable(path, entry, header)
        ):
            return

        if self.files.is_changed(path, entry):
            found.append((written_at, path))
            self.has_certain_data |= written_at > self.certain_after

    def is_by_product(self, path: str, header: bytes, written_at: float) -> bool:
        """Returns whether a file of unknown format is empty, or was last written while the container started.
        That shows nothing in a volume: its image or compose file declares it as the place for data, and a
        database that is filled at its start may never write again."""
        is_upload = path.endswith(".csv") and self.is_in_users_folder(path)
        is_early = written_at < self.started_at + START_SECONDS and not is_upload
        return not self.volume and (is_early or not header)

    def in_program(self, path: str) -> str:
        """Returns a path without the program's own folder, whose name says nothing about the files in it."""
        is_inside = self.program_folder and path.startswith(f"{self.program_folder}/")
        return path.removeprefix(self.program_folder) if is_inside else path

    def is_in_users_folder(self, path: str) -> bool:
        return bool(USERS_FOLDER.search(self.in_program(path)))

    def is_disposable(self, path: str, entry: "os.DirEntry[str]", header: bytes) -> bool:
        """Returns whether a file of unknown format is on the list of disposable files, or is the system's."""
        relative = self.in_program(path)
        if is_disposable(relative, header, bool(self.volume) or self.is_in_users_folder(path)):
            return True
        if "/server/" in path and (page := NEXT_PAGE.fullmatch(path)):
            return self.files.is_in_image(f"{page[1]}/BUILD_ID")
        if self.volume or relative != path:
            return False

        # A release is meant to replace the image's configuration, which somebody has edited in an `exec`.
        is_edit = path.startswith("/etc/") and path.endswith(".conf") and self.files.is_in_image(path)
        return is_edit or path.startswith(PROGRAM_FOLDERS) or self.came_with_package(path, entry)

    def came_with_package(self, path: str, entry: "os.DirEntry[str]") -> bool:
        """Returns whether a package manager has written a file, as after `apt-get install` in an `exec`."""
        times = self.installation_times if PACKAGE_FOLDER.match(path) else []
        if not times:
            return False

        status = entry.stat(follow_symlinks=False)
        # An unpacked file keeps the time that it has in its package.
        if status.st_mtime < self.files.created_at:
            return True
        index = bisect_left(times, status.st_ctime - PACKAGE_SECONDS)
        return index < len(times) and times[index] <= status.st_ctime + PACKAGE_SECONDS

    @cached_property
    def installation_times(self) -> list[float]:
        """When the container has installed packages, in ascending order."""
        times = []
        for folder in PACKAGE_DATABASES:
            for _, entry in self.files.written(folder, lambda _: False):
                with suppress(FileNotFoundError):
                    times.append(time_of(entry))
        return sorted(times)

    def folders_near(self, path: str) -> Iterable[str]:
        return [self.volume] if self.volume else mountable_parents(path, self.files.working_dir)

    def add_code(self, path: str, written_at: float) -> None:
        for folder in self.folders_near(path):
            first, last = self.code.get(folder, (written_at, written_at))
            self.code[folder] = (min(first, written_at), max(last, written_at))

    def came_with_code(self, written_at: float, path: str) -> bool:
        """Returns whether code was installed near a file at about its time. The file is then a static asset,
        or a part of the program."""
        if not self.code:
            return False
        periods = [self.code[folder] for folder in self.folders_near(path) if folder in self.code]
        return any(first - ASSET_SECONDS <= written_at <= last + ASSET_SECONDS for first, last in periods)

    def data_among(self, files: Iterable[Written]) -> list[str]:
        """Returns the paths of the files that are data, the newest first."""
        return [
            path
            for written_at, path in sorted(files, reverse=True)
            if not self.came_with_code(written_at, path)
        ]

    def findings(self) -> list[FileFinding]:
        """Returns the findings for the files that were read so far."""
        uploads = self.data_among(self.uploads.values())
        # A database's finding includes its journals.
        journals = {path + suffix for path in self.databases for suffix in JOURNALS}
        others = [
            path
            for files in (*self.others.values(), *self.scripts.values())
            for path in self.data_among(files)[: MOST_FINDINGS + 1]
            if path not in journals
        ]

        if self.volume:
            return self.volume_findings([*self.databases, *uploads, *others])
        return Grouping(self.files, self.databases, self.code, set(others)).findings(uploads)

    def volume_findings(self, paths: list[str]) -> list[FileFinding]:
        """Returns one finding for the whole volume, if it has any of these data files. Scripts come last."""
        if not paths:
            return []

        path = paths[0]
        name = self.files.mounts[self.volume]["Name"]
        # LEGACY: version 0.13.0 has counted no script, and has judged a volume only by its newest other file.
        newest = max(chain(self.uploads.values(), *self.others.values()), default=None)
        is_new = not self.databases and (newest is None or self.came_with_code(*newest))
        return [FileFinding(Kind.ANONYMOUS, path, self.volume, is_newly_counted=is_new, volume=name)]
