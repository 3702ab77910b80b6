"""Looks through a source's files before a backup, to learn which of them must be copied in the pause.

Paths are relative to the parent of the source, as in a snapshot: `_data/uploads/a.png`.
"""

import errno
import os
import stat
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from posixpath import dirname
from typing import Optional

from backups.writes import Moment, has_inner_mounts
from files.kinds import DATABASE_HEADER, JOURNALS, header_of, is_database_folder

# SQLite's index of its write-ahead log belongs to the database too.
COMPANIONS = (*JOURNALS, "-shm")
# The size of a database that is written in place is a multiple of this.
SMALLEST_PAGE_BYTES = 512
# The unit of `st_blocks`.
BLOCK_BYTES = 512
# What the file system says about a path that was deleted or replaced meanwhile.
GONE = (FileNotFoundError, NotADirectoryError)


@dataclass
class Survey:
    path: Path
    began: Moment
    # The main file or the folder of each database.
    databases: set[str] = field(default_factory=set)
    database_folders: set[str] = field(default_factory=set)
    # The databases of which a process has a file open for writing or mapped.
    open_databases: set[str] = field(default_factory=set)
    # The databases that were changed since the moment that `survey` was given.
    changed_databases: set[str] = field(default_factory=set)
    # The other files that a process has open for writing or mapped.
    open_files: set[str] = field(default_factory=set)
    # These describe the remaining files and folders.
    other_count: int = 0
    other_bytes: int = 0
    newest_other_ctime: int = 0
    # False if overlayfs would not show the files as they are.
    suits_overlay: bool = True

    def paths_of(self, databases: Collection[str]) -> set[str]:
        """Returns these databases with their journals, which need not exist."""
        if self.path.name in databases:
            return {self.path.name}
        files = set(databases) - self.database_folders
        return {*databases, *(file + suffix for file in files for suffix in COMPANIONS)}

    @property
    def always_copied(self) -> set[str]:
        """The paths whose timestamps are never trusted."""
        return self.paths_of(self.databases) | self.open_files


def status_of(path: str) -> Optional[os.stat_result]:
    try:
        return os.lstat(path)
    except GONE:
        return None


def names_in(folder: str) -> list[str]:
    try:
        return os.listdir(folder)
    except GONE:
        return []


def walk(
    parent: Path, top: str, skipped: Collection[str] = ()
) -> Iterator[tuple[str, os.stat_result, list[str]]]:
    """Yields the path and the status of `top` and of everything below it, with the names in each folder. A
    folder comes directly before its contents. Leaves out what is deleted meanwhile."""
    prefix, pending = f"{parent}/", [top]
    while pending:
        path = pending.pop()
        if path not in skipped and (status := status_of(prefix + path)):
            names = names_in(prefix + path) if stat.S_ISDIR(status.st_mode) else []
            yield path, status, names
            if names:
                pending += [f"{path}/{name}" for name in names]


def survey(source: Path, since: Optional[Moment] = None) -> Survey:
    """since: the moment from which a database counts as changed. The default is the start of the survey."""
    found = Survey(source, Moment.now(), suits_overlay=not has_inner_mounts(source))
    earliest_ctime, open_inodes = (since or found.began).earliest_ctime(), found.began.open_inodes
    # The folder of a database, while the walk is in it.
    folder = ""

    for path, status, names in walk(source.parent, source.name):
        is_open = status.st_ino in open_inodes and stat.S_ISREG(status.st_mode)
        is_changed = status.st_ctime_ns >= earliest_ctime
        if not (folder and path.startswith(f"{folder}/")):
            folder = path if names and is_database_folder(names) else ""

        database = folder
        if folder:
            found.database_folders.add(folder)
        elif not stat.S_ISREG(status.st_mode):
            found.suits_overlay &= not has_meaning_for_overlay(f"{source.parent}/{path}", status)
        # To open every file would take longer than the rest of a backup.
        elif is_open or is_changed or status.st_size % SMALLEST_PAGE_BYTES == 0:
            database = database_of(source.parent, path)

        if database:
            found.databases.add(database)
            found.open_databases.update([database] if is_open else [])
            found.changed_databases.update([database] if is_changed else [])
        elif is_open:
            found.open_files.add(path)
        else:
            found.other_count += 1
            found.other_bytes += status.st_blocks * BLOCK_BYTES
            found.newest_other_ctime = max(found.newest_other_ctime, status.st_ctime_ns)
    return found


def database_of(parent: Path, path: str) -> str:
    """Returns the main file of the database that a file belongs to, or an empty string."""

    def has_header(file: str) -> bool:
        status = status_of(f"{parent}/{file}")
        if not (status and stat.S_ISREG(status.st_mode)):
            return False
        try:
            return bool(DATABASE_HEADER.match(header_of(f"{parent}/{file}")))
        except GONE:
            return False

    # A source that is a single file has no other files.
    suffixes = COMPANIONS if dirname(path) else ()
    main_file = next((path.removesuffix(suffix) for suffix in suffixes if path.endswith(suffix)), path)
    return main_file if any(map(has_header, {path, main_file})) else ""


def has_meaning_for_overlay(path: str, status: os.stat_result) -> bool:
    """Returns whether a path is one of the marks that overlayfs keeps in its layers, as in the volume of a
    Docker engine that runs in a container."""
    if not stat.S_ISDIR(status.st_mode):
        return stat.S_ISCHR(status.st_mode) and not status.st_rdev
    return any(name.startswith("trusted.overlay.") for name in attribute_names(path))


def attribute_names(path: str) -> list[str]:
    """Returns the names of the extended attributes of a path, if it exists and its file system has any."""
    try:
        return os.listxattr(path, follow_symlinks=False)
    except OSError as error:
        if isinstance(error, GONE) or error.errno == errno.ENOTSUP:
            return []
        raise


def have_others_changed(found: Survey) -> bool:
    """Returns whether anything but the paths that are always copied has changed since the survey began."""
    earliest_ctime, folders = found.began.earliest_ctime(), []
    for path, status, names in walk(found.path.parent, found.path.name, found.always_copied):
        if status.st_ctime_ns >= earliest_ctime:
            return True
        if names:
            folders.append(path)

    # A changed file may have been deleted or moved after this walk had passed its folder.
    statuses = (status_of(f"{found.path.parent}/{path}") for path in {found.path.name, *folders})
    return any(not status or status.st_ctime_ns >= earliest_ctime for status in statuses)
