"""Decides which files a container would lose if it were replaced. Every warning, refusal and archive of such
files is based on this search.

In the container's writable layer, databases and uploads count. In an anonymous volume, any file that the
container has written counts, unless it was installed together with code. Unchanged files of the image never
count, and neither do caches, logs, compiled files and uploads in progress.
"""

import math
import os
import subprocess
import time
from collections import deque
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from itertools import islice, zip_longest
from posixpath import dirname

from client.containers import NOT_FOUND, is_deleted
from files import FilesError, UnsupportedStorageError
from files.findings import FileFinding, Grouping, mountable_parents, parents_of
from files.kinds import (
    JOURNALS,
    SYSTEM_FOLDERS,
    Kind,
    has_content_of_upload,
    header_of,
    is_expendable,
    kind_of,
)
from files.layers import BATCH, ContainerFiles
from files.scan_targets import ScanTarget
from model.mounts import contains_path
from shared.engine import EngineError

# The time limit for all containers of a node.
SECONDS = 2
THOROUGH_SECONDS = 30
# A picture is an asset if code was written near it within this time, as by Django's `collectstatic`.
ASSET_SECONDS = 30
# That applies only for this long after a container was created.
START_SECONDS = 600


@dataclass
class Scan:
    subject: ScanTarget
    findings: list[FileFinding] = field(default_factory=list)
    # Why some files were not checked.
    error: str = ""
    # False if the node is down, or lacks Python or overlayfs.
    is_checkable: bool = True
    # The paths of the container's anonymous volumes, with or without files.
    anonymous_paths: Sequence[str] = ()

    @property
    def is_incomplete(self) -> bool:
        """Whether files were missed that could have been checked."""
        return bool(self.error) and self.is_checkable

    @property
    def evidence(self) -> list[FileFinding]:
        """The findings that can refuse a change."""
        return [finding for finding in self.findings if not finding.is_guess]


def scan(targets: Sequence[ScanTarget], is_thorough: bool = False) -> list[Scan]:
    """Searches containers of this node for unprotected files, within a time limit. The
    containers take turns, so that a container with many files does not use up all the time.
    is_thorough: whether the containers are about to be deleted. The time limit is then longer."""
    seconds = THOROUGH_SECONDS if is_thorough else SECONDS
    deadline = time.monotonic() + seconds
    scanners = [Scanner(target) for target in targets]
    # Running containers go first.
    pending = deque(sorted(scanners, key=lambda scanner: not scanner.result.subject.is_live))
    while pending and time.monotonic() < deadline:
        scanner = pending.popleft()
        scanned_files = len(list(islice(scanner.steps, BATCH)))
        may_have_more_files = scanned_files == BATCH
        if may_have_more_files:
            pending.append(scanner)

    for scanner in pending:
        scanner.result.error = f"the file scan has reached its limit of {seconds:g} s"
        scanner.add_collected_findings()
    return [scanner.result for scanner in scanners]


def scans_of(targets: Sequence[ScanTarget], reported_scans: Sequence[Scan]) -> list[Scan]:
    """Returns the scans that a node has reported for these containers. Ignores any other scan, because a node
    is not trusted to describe the containers of other nodes."""
    by_container = {reported.subject.container: reported for reported in reported_scans}
    return [
        replace(reported, subject=target)
        for target in targets
        if (reported := by_container.get(target.container))
    ]


def scan_thoroughly(targets: Sequence[ScanTarget]) -> list[Scan]:
    return scan(targets, is_thorough=True)


class Scanner:
    """Searches one container. Each of its `steps` reads a file of its layer and of each anonymous volume."""

    def __init__(self, target: ScanTarget) -> None:
        self.result = Scan(target)
        self.databases: set[str] = set()
        # By folder, and by whether it is a guess: the time and the path of the newest possible upload.
        self.uploads: dict[tuple[str, bool], tuple[float, str]] = {}
        # By folder: when code was first and last written in or below it.
        self.code: dict[str, tuple[float, float]] = {}
        # By the path of an anonymous volume: the time and the path of the newest file that may be data.
        self.volume_files: dict[str, tuple[float, str]] = {}
        self.steps = self.search()

    def search(self) -> Iterator[None]:
        """Searches the container, and fills `result`. Yields after each step, so that the caller can pause.

        Leaves out system folders, ignored paths and paths that were already copied to volumes."""
        target = self.result.subject
        with self.storing_errors():
            self.files = ContainerFiles(target.container)
            self.skipped = {*SYSTEM_FOLDERS, *target.skipped, *self.files.copied()}
            # A label or a new mount may name a link to the files.
            self.skipped |= {self.files.resolve(path) for path in target.skipped}
            self.skipped |= {path + suffix for path in self.skipped for suffix in JOURNALS}
            self.result.anonymous_paths = sorted(self.files.anonymous_volumes)

            # The searches take turns, so that a large volume does not hide a database in the layer.
            searches = [self.search_volume(folder) for folder in self.result.anonymous_paths]
            if target.is_in_stack and "/" not in self.skipped:
                searches.append(self.search_layer())
            for _ in zip_longest(*searches):
                yield
        self.add_collected_findings()

    @contextmanager
    def storing_errors(self) -> Iterator[None]:
        """Stores the error of a search in `result`. A deleted container is not an error."""
        try:
            yield
        except EngineError as error:
            # The swarm still lists a task whose container was pruned.
            self.result.error = "" if error.status == NOT_FOUND else str(error)
        except (FilesError, OSError, subprocess.SubprocessError) as error:
            self.result.error = "" if is_deleted(self.result.subject.container) else str(error)
            self.result.is_checkable = not isinstance(error, UnsupportedStorageError)

    def search_layer(self) -> Iterator[None]:
        with self.storing_errors():
            for path, entry in self.files.written("/", self.is_skipped):
                yield
                if entry.is_file(follow_symlinks=False):
                    with suppress(FileNotFoundError):
                        self.read_in_layer(path, entry)

    def search_volume(self, folder: str) -> Iterator[None]:
        """Searches the anonymous volume at `folder`, until a written file is certain to be data."""
        if any(map(self.is_skipped, [folder, *parents_of(folder)])):
            return

        with self.storing_errors():
            for path, entry in self.files.written(folder, self.is_skipped):
                yield
                with suppress(FileNotFoundError):
                    if entry.is_file(follow_symlinks=False) and self.read_in_volume(folder, path, entry):
                        return

    def is_skipped(self, path: str) -> bool:
        if path in self.skipped:
            return True
        return is_expendable(path.rpartition("/")[2]) and not contains_path(path, self.files.working_dir)

    def read_in_layer(self, path: str, entry: "os.DirEntry[str]") -> None:
        """Classifies a written file by its name and first bytes, and adds it to `databases`, `uploads` or
        `code`. Unchanged files of the image are ignored."""
        header = header_of(entry.path)
        kind = kind_of(path, header)
        if kind is None or not self.files.is_changed(path, entry):
            return

        written_at = entry.stat(follow_symlinks=False).st_ctime
        if kind is Kind.DATABASE:
            self.databases.add(path.removesuffix("-wal"))
        elif kind is Kind.CODE:
            self.add_code(mountable_parents(path, self.files.working_dir), written_at)
        elif path not in self.files.files_being_written:
            key = (dirname(path), not has_content_of_upload(path, header))
            self.uploads[key] = max(self.uploads.get(key, (0, "")), (written_at, path))

    def read_in_volume(self, folder: str, path: str, entry: "os.DirEntry[str]") -> bool:
        """Adds a written file of the anonymous volume at `folder` to `volume_files` or `code`. Returns
        whether the file is data, whatever else the volume has."""
        if not self.files.is_changed(path, entry):
            return False
        kind = kind_of(path, header_of(entry.path))
        written_at = entry.stat(follow_symlinks=False).st_ctime
        if kind is Kind.CODE:
            self.add_code([folder], written_at)
            return False
        if kind is Kind.UPLOAD and path in self.files.files_being_written:
            return False

        if kind is Kind.DATABASE or written_at > self.files.created_at + START_SECONDS + ASSET_SECONDS:
            self.volume_files[folder] = (math.inf, path)
            return True
        self.volume_files[folder] = max(self.volume_files.get(folder, (0, "")), (written_at, path))
        return False

    def add_code(self, folders: Iterable[str], written_at: float) -> None:
        """Notes that code was written in or below these folders, if the container was still starting."""
        for folder in folders if written_at < self.files.created_at + START_SECONDS else ():
            first, last = self.code.get(folder, (written_at, written_at))
            self.code[folder] = (min(first, written_at), max(last, written_at))

    def add_collected_findings(self) -> None:
        """Adds the files that were collected so far to the result."""
        self.result.findings += [
            FileFinding(Kind.ANONYMOUS, path, folder, volume=self.files.mounts[folder]["Name"])
            for folder, (written_at, path) in sorted(self.volume_files.items())
            if not self.came_with_code([folder], written_at)
        ]

        uploads = [
            path
            for written_at, path in self.uploads.values()
            if not self.came_with_code(mountable_parents(path, self.files.working_dir), written_at)
        ]
        guesses = {path for (_, is_guess), (_, path) in self.uploads.items() if is_guess}
        if self.databases or uploads:
            self.result.findings += Grouping(self.files, self.databases, self.code, guesses).findings(uploads)

    def came_with_code(self, folders: Iterable[str], written_at: float) -> bool:
        """Returns whether code was written in one of these folders at about this time. A file of that time
        is then a static asset, or a part of the program."""
        periods = [self.code[folder] for folder in folders if folder in self.code]
        return any(first - ASSET_SECONDS <= written_at <= last + ASSET_SECONDS for first, last in periods)
