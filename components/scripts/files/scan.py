"""Searches containers for databases and uploads that no named volume protects."""

import os
import subprocess
import time
from collections import deque
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import islice
from posixpath import dirname

from client.containers import NOT_FOUND, is_deleted
from files import FilesError, UnsupportedStorageError
from files.kinds import CODE_EXTENSIONS, HEADER_BYTES, JOURNALS, SYSTEM_FOLDERS, Kind, is_expendable, kind_of
from files.layers import BATCH, IGNORED, ContainerFiles
from files.subjects import Subject
from model.mounts import covers
from shared.engine import EngineError

# The time limit for all containers of a node.
SECONDS = 2
THOROUGH_SECONDS = 30
MOST_FINDINGS = 10
# A picture is an asset if code was written near it within this time, as by Django's `collectstatic`.
ASSET_SECONDS = 30
# That applies only for this long after a container was created.
START_SECONDS = 600
# Folders of the file system hierarchy that are too general for a mount, even if the image has them empty.
GENERAL_FOLDERS = ("/home", "/mnt", "/opt", "/root", "/srv", "/usr", "/var", "/var/lib", "/var/www")


@dataclass(frozen=True)
class Finding:
    kind: Kind
    # The database, or one of the files.
    path: str
    # Where a volume would protect it.
    folder: str
    # Whether a volume there would also cover files of the image, which releases would then not update.
    has_image_files: bool = False
    # Whether the folder contains code, or the working directory.
    has_program: bool = False
    # Why its folder could not be saved.
    save_error: str = ""
    # Another file in its folder, which is beyond MOST_FINDINGS.
    next_path: str = ""

    @property
    def must_move(self) -> bool:
        return self.has_program or (self.has_image_files and self.kind is Kind.DATABASE)

    @property
    def place(self) -> str:
        """The path that stands for the finding, as in the label that silences it."""
        return self.path if self.must_move and self.kind is Kind.DATABASE else self.folder


@dataclass
class Scan:
    subject: Subject
    findings: list[Finding] = field(default_factory=list)
    # Why some files were not checked.
    error: str = ""
    # False if the node is down, or lacks Python or overlayfs.
    is_checkable: bool = True

    @property
    def is_incomplete(self) -> bool:
        """Whether files were missed that could have been checked. The container must then not be deleted."""
        return bool(self.error) and self.is_checkable


def scan(subjects: Sequence[Subject], is_thorough: bool = False) -> list[Scan]:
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


def scans_of(subjects: Sequence[Subject], answer: Sequence[Scan]) -> list[Scan]:
    """Takes only the findings from a node's answer, because it must not speak for another container."""
    by_container = {found.subject.container: found for found in answer}
    return [
        Scan(subject, found.findings[:MOST_FINDINGS], found.error, found.is_checkable)
        for subject in subjects
        if (found := by_container.get(subject.container))
    ]


def scan_thoroughly(subjects: Sequence[Subject]) -> list[Scan]:
    return scan(subjects, is_thorough=True)


class Scanner:
    """Searches one container, one file for each item of `steps`."""

    def __init__(self, subject: Subject, is_thorough: bool) -> None:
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
            # A full disk must not end the scan.
            with suppress(OSError):
                self.files.note(IGNORED).write_text("\n".join(self.result.subject.skipped))
            self.skipped = {*SYSTEM_FOLDERS, *self.result.subject.skipped, *self.files.copied()}
            self.skipped |= {path + suffix for path in self.skipped for suffix in JOURNALS}
            for folder in [*(self.files.anonymous_volumes if self.is_thorough else ()), "/"]:
                if not any(covers(path, folder) for path in self.skipped):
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
                    self.result.findings.append(Finding(Kind.ANONYMOUS, path, folder))
                    return

    def is_skipped(self, path: str) -> bool:
        if path in self.skipped:
            return True
        return is_expendable(path.rpartition("/")[2]) and not covers(path, self.files.working_dir)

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
            for folder in self.folders_above(path):
                first, last = self.code.get(folder, (moment, moment))
                self.code[folder] = (min(first, moment), max(last, moment))

    def conclude(self) -> None:
        uploads = [path for moment, path in self.uploads.values() if not self.is_asset(path, moment)]
        findings = self.result.findings
        for kind, paths in ((Kind.DATABASE, sorted(self.databases)), (Kind.UPLOAD, uploads)):
            for path in paths:
                covering = [finding for finding in findings if covers(finding.folder, path)]
                if not all(finding.must_move for finding in covering):
                    continue
                if len(findings) < MOST_FINDINGS:
                    findings.append(self.finding_for(kind, path))
                elif covering:
                    last = covering[-1]
                    findings[findings.index(last)] = replace(last, next_path=last.next_path or path)
                else:
                    self.result.error = f"more than {MOST_FINDINGS} paths have data, such as {path}"
                    return

    def is_asset(self, path: str, moment: float) -> bool:
        periods = [self.code[folder] for folder in self.folders_above(path) if folder in self.code]
        return any(first - ASSET_SECONDS <= moment <= last + ASSET_SECONDS for first, last in periods)

    def folders_above(self, path: str) -> Iterator[str]:
        """Yields the folders that a volume could cover, from the inside out."""
        folder = dirname(path)
        while folder not in GENERAL_FOLDERS and not covers(folder, self.files.working_dir):
            yield folder
            folder = dirname(folder)

    def finding_for(self, kind: Kind, path: str) -> Finding:
        folder = dirname(path)
        # Redis keeps its log in a subfolder of its data.
        if folder.endswith("/appendonlydir") and not self.has_image_files(dirname(folder)):
            folder = dirname(folder)
        if folder == "/" or self.has_image_files(folder):
            has_code = any(
                name.endswith(CODE_EXTENSIONS) for name in islice(self.files.image_files(folder), BATCH)
            )
            has_program = has_code or covers(folder, self.files.working_dir)
            return Finding(kind, path, folder, has_image_files=True, has_program=has_program)

        # Uploads are often sorted into subfolders, such as one for each month.
        for outer in self.folders_above(folder) if kind is Kind.UPLOAD else ():
            has_mount = any(covers(outer, mount) for mount in self.files.mounts)
            if has_mount or outer in self.code or self.has_image_files(outer):
                break
            folder = outer
        return Finding(kind, path, folder)

    def has_image_files(self, folder: str) -> bool:
        return any(path not in self.databases for path in self.files.image_files(folder))
