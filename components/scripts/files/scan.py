"""Searches containers for databases and uploads that no named volume protects."""

import os
import subprocess
import time
from collections import deque
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import islice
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

    @property
    def is_incomplete(self) -> bool:
        """Whether files were missed that could have been checked. The container must then not be deleted."""
        return bool(self.error) and self.is_checkable


def scan(subjects: Sequence[ScanTarget], is_thorough: bool = False) -> list[Scan]:
    """The containers take turns, so that one with many files does not use up the time of the others.
    is_thorough: whether the containers are about to be dropped. Anonymous volumes then count too."""
    seconds = THOROUGH_SECONDS if is_thorough else SECONDS
    deadline = time.monotonic() + seconds
    scanners = [Scanner(subject, is_thorough) for subject in subjects]
    pending = deque(sorted(scanners, key=lambda scanner: not scanner.result.subject.is_live))
    while pending and time.monotonic() < deadline:
        scanner = pending.popleft()
        if len(list(islice(scanner.steps, BATCH))) == BATCH:
            pending.append(scanner)

    for scanner in pending:
        scanner.result.error = f"the check of files has reached its limit of {seconds:g} s"
        scanner.conclude()
    return [scanner.result for scanner in scanners]


def scans_of(subjects: Sequence[ScanTarget], answer: Sequence[Scan]) -> list[Scan]:
    """Takes only the findings from a node's answer, because it must not speak for another container."""
    by_container = {found.subject.container: found for found in answer}
    return [
        Scan(subject, found.findings, found.error, found.is_checkable)
        for subject in subjects
        if (found := by_container.get(subject.container))
    ]


def scan_thoroughly(subjects: Sequence[ScanTarget]) -> list[Scan]:
    return scan(subjects, is_thorough=True)


class Scanner:
    """Searches one container, one file for each item of `steps`."""

    def __init__(self, subject: ScanTarget, is_thorough: bool) -> None:
        self.result = Scan(subject)
        self.is_thorough = is_thorough
        self.databases: set[str] = set()
        # By folder: the time and the path of the newest file that may be an upload.
        self.uploads: dict[str, tuple[float, str]] = {}
        # By folder: when code was first and last written in or below it.
        self.code: dict[str, tuple[float, float]] = {}
        self.steps = self.search()

    def search(self) -> Iterator[None]:
        try:
            self.files = ContainerFiles(self.result.subject.container)
            self.skipped = {*SYSTEM_FOLDERS, *self.result.subject.skipped, *self.files.copied()}
            self.skipped |= {path + suffix for path in self.skipped for suffix in JOURNALS}
            for folder in [*(self.files.anonymous_volumes if self.is_thorough else ()), "/"]:
                if not any(contains_path(path, folder) for path in self.skipped):
                    yield from self.search_folder(folder)
        except EngineError as error:
            # The swarm still lists a task whose container was pruned.
            self.result.error = "" if error.status == NOT_FOUND else str(error)
        except (FilesError, OSError, subprocess.SubprocessError) as error:
            self.result.error = "" if is_deleted(self.result.subject.container) else str(error)
            self.result.is_checkable = not isinstance(error, UnsupportedStorageError)
        self.conclude()

    def search_folder(self, folder: str) -> Iterator[None]:
        for path, entry in self.files.written(folder, self.is_skipped):
            yield
            if not entry.is_file(follow_symlinks=False):
                continue
            with suppress(FileNotFoundError):
                if folder == "/":
                    self.read(path, entry)
                elif self.files.is_changed(path, entry):
                    self.result.findings.append(FileFinding(Kind.ANONYMOUS, path, folder))
                    return

    def is_skipped(self, path: str) -> bool:
        if path in self.skipped:
            return True
        return is_expendable(path.rpartition("/")[2]) and not contains_path(path, self.files.working_dir)

    def read(self, path: str, entry: "os.DirEntry[str]") -> None:
        file = os.open(entry.path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
        try:
            kind = kind_of(path, os.read(file, HEADER_BYTES))
        finally:
            os.close(file)
        if kind is None or not self.files.is_changed(path, entry):
            return

        moment = entry.stat(follow_symlinks=False).st_ctime
        if kind is Kind.DATABASE:
            self.databases.add(path.removesuffix("-wal"))
        elif kind is Kind.UPLOAD:
            self.uploads[dirname(path)] = max(self.uploads.get(dirname(path), (0, "")), (moment, path))
        elif moment < self.files.created_at + START_SECONDS:
            for folder in mountable_parents(path, self.files.working_dir):
                first, last = self.code.get(folder, (moment, moment))
                self.code[folder] = (min(first, moment), max(last, moment))

    def conclude(self) -> None:
        uploads = [path for moment, path in self.uploads.values() if not self.is_asset(path, moment)]
        if self.databases or uploads:
            self.result.findings += Grouping(self.files, self.databases, self.code).findings(uploads)

    def is_asset(self, path: str, moment: float) -> bool:
        parents = mountable_parents(path, self.files.working_dir)
        periods = [self.code[folder] for folder in parents if folder in self.code]
        return any(first - ASSET_SECONDS <= moment <= last + ASSET_SECONDS for first, last in periods)
