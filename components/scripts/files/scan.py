"""Decides which files a container would lose if it were replaced. Every warning, refusal and archive of such
files is based on this search.

In the container's writable layer, databases and uploads count. In an anonymous volume, any file that the
container has written counts. Unchanged files of the image never count, and neither do caches and logs.
"""

import os
import subprocess
import time
from collections import deque
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from itertools import islice, zip_longest
from posixpath import dirname

from client.containers import NOT_FOUND, is_deleted
from files import FilesError, UnsupportedStorageError
from files.findings import FileFinding, Grouping, mountable_parents
from files.kinds import HEADER_BYTES, JOURNALS, SYSTEM_FOLDERS, Kind, is_expendable, kind_of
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
        """Whether files were missed that could have been checked. The container must then not be deleted."""
        return bool(self.error) and self.is_checkable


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
        # By folder: the time and the path of the newest file that may be an upload.
        self.uploads: dict[str, tuple[float, str]] = {}
        # By folder: when code was first and last written in or below it.
        self.code: dict[str, tuple[float, float]] = {}
        self.steps = self.search()

    def search(self) -> Iterator[None]:
        """Searches the container, and fills `result`. Yields after each step, so that the caller can pause.

        Leaves out system folders, ignored paths and paths that were already copied to volumes."""
        target = self.result.subject
        with self.storing_errors():
            self.files = ContainerFiles(target.container)
            self.skipped = {*SYSTEM_FOLDERS, *target.skipped, *self.files.copied()}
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
                        self.read(path, entry)

    def search_volume(self, folder: str) -> Iterator[None]:
        """Searches the anonymous volume at `folder`. The first written file ends the search."""
        if self.is_skipped(folder) or any(contains_path(path, folder) for path in self.skipped):
            return

        volume = self.files.mounts[folder]["Name"]
        with self.storing_errors():
            for path, entry in self.files.written(folder, self.is_skipped):
                yield
                with suppress(FileNotFoundError):
                    if entry.is_file(follow_symlinks=False) and self.files.is_changed(path, entry):
                        self.result.findings.append(FileFinding(Kind.ANONYMOUS, path, folder, volume=volume))
                        return

    def is_skipped(self, path: str) -> bool:
        if path in self.skipped:
            return True
        return is_expendable(path.rpartition("/")[2]) and not contains_path(path, self.files.working_dir)

    def read(self, path: str, entry: "os.DirEntry[str]") -> None:
        """Classifies a written file by its name and first bytes, and adds it to `databases`, `uploads` or
        `code`.

        For each folder, `uploads` keeps the newest upload, and `code` keeps the first and last time at which
        code was written during the container's startup. Unchanged files of the image are ignored."""
        file = os.open(entry.path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
        try:
            kind = kind_of(path, os.read(file, HEADER_BYTES))
        finally:
            os.close(file)
        if kind is None or not self.files.is_changed(path, entry):
            return

        written_at = entry.stat(follow_symlinks=False).st_ctime
        if kind is Kind.DATABASE:
            self.databases.add(path.removesuffix("-wal"))
        elif kind is Kind.UPLOAD:
            self.uploads[dirname(path)] = max(self.uploads.get(dirname(path), (0, "")), (written_at, path))
        elif written_at < self.files.created_at + START_SECONDS:
            for folder in mountable_parents(path, self.files.working_dir):
                first, last = self.code.get(folder, (written_at, written_at))
                self.code[folder] = (min(first, written_at), max(last, written_at))

    def add_collected_findings(self) -> None:
        """Adds the databases and uploads that were collected so far to the result."""
        uploads = [path for written_at, path in self.uploads.values() if not self.is_asset(path, written_at)]
        if self.databases or uploads:
            self.result.findings += Grouping(self.files, self.databases, self.code).findings(uploads)

    def is_asset(self, path: str, written_at: float) -> bool:
        """Returns whether a file is a static asset, because code was written near it at about the same
        time."""
        parents = mountable_parents(path, self.files.working_dir)
        periods = [self.code[folder] for folder in parents if folder in self.code]
        return any(first - ASSET_SECONDS <= written_at <= last + ASSET_SECONDS for first, last in periods)
