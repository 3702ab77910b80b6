"""Decides which files a container would lose if it were replaced. Every warning, refusal and archive of such
files is based on this search.

written.py decides which of the files are data.
"""

import subprocess
import time
from collections import deque
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from itertools import islice, zip_longest

from client.containers import NOT_FOUND, is_deleted
from files import FilesError, UnsupportedStorageError
from files.disposable import SYSTEM_FOLDERS, is_expendable
from files.findings import FileFinding, parents_of
from files.kinds import JOURNALS
from files.layers import BATCH, ContainerFiles
from files.scan_targets import ScanTarget
from files.written import WrittenData
from model.mounts import contains_path
from shared.engine import EngineError

# The time limit for all containers of a node.
SECONDS = 2
THOROUGH_SECONDS = 30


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
        """The findings that can refuse a release."""
        is_lenient = self.subject.predates_upgrade
        return [finding for finding in self.findings if not (is_lenient and finding.is_newly_counted)]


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
        # The data of each anonymous volume, and then that of the layer.
        self.places: list[WrittenData] = []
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
            self.places = [
                WrittenData(self.files, folder)
                for folder in self.result.anonymous_paths
                if not any(map(self.is_skipped, [folder, *parents_of(folder)]))
            ]
            if target.is_in_stack and "/" not in self.skipped:
                self.places.append(WrittenData(self.files))
            for _ in zip_longest(*map(self.search_place, self.places)):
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

    def search_place(self, place: WrittenData) -> Iterator[None]:
        """Searches the layer or an anonymous volume, until further files would not change the findings."""
        with self.storing_errors():
            for path, entry in self.files.written(place.volume or "/", self.is_skipped):
                yield
                if entry.is_file(follow_symlinks=False):
                    try:
                        place.read(path, entry)
                    except FileNotFoundError:
                        continue
                    if place.is_complete:
                        return

    def is_skipped(self, path: str) -> bool:
        if path in self.skipped:
            return True
        return is_expendable(path.rpartition("/")[2]) and not contains_path(path, self.files.working_dir)

    def add_collected_findings(self) -> None:
        """Adds the files that were collected so far to the result."""
        self.result.findings += [finding for place in self.places for finding in place.findings()]
