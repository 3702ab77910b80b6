"""Takes the backups of one node, and reports each result to the bucket."""

import json
import math
import subprocess
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from backups.bucket import Bucket, require_ownership
from backups.freeze import MIB, frozen_copy, release, require_no_writes
from backups.journal import Journal
from backups.plan import own_targets
from backups.restic import GOOD, Repository, expired
from backups.settings import BackupError, Settings
from backups.sources import Source, containers, disk_usage, groups_of, has_files, sources_of, writers_of
from model.backups import PAUSE, Target
from model.mounts import is_path
from shared.engine import EngineError
from shared.progress import say

ERRORS = (BackupError, EngineError, OSError, subprocess.SubprocessError)
# Each backup reads a part of the repository back, and all parts in turn: one part for each CHECKED_BYTES of
# data, up to MOST_PARTS.
CHECKED_BYTES, MOST_PARTS = 128 * MIB, 30


class Run:
    def __init__(self, node: str, settings: Settings, journal: Journal) -> None:
        self.node = node
        self.settings = settings
        self.journal = journal
        self.bucket = Bucket(settings.storage)
        # By the key of a target.
        self.errors: dict[str, str] = {}

    def take_all(self) -> None:
        require_ownership(self.settings)
        targets, is_trusted = own_targets(self.node, self.bucket)
        journal, found = self.journal, list(containers())
        journal.pending = [target.key for target in targets]
        journal.paths = sorted(
            {*journal.paths, *(name for own in found for name in own.written if is_path(name))}
        )
        sources = []
        for target in targets:
            with self.catching([target]):
                sources += self.sources(target, is_trusted)
            if all(source.target is not target for source in sources):
                self.report(target.key, 0)
        for group in groups_of(sources, [container for container in found if container.has_process]):
            began = time.time()
            with self.catching([source.target for source in group]):
                try:
                    self.take(group)
                finally:
                    release(journal)
            sources = [source for source in sources if source not in group]
            for key in {source.target.key for source in group} - {source.target.key for source in sources}:
                self.report(key, began)

    def sources(self, target: Target, is_trusted: bool) -> list[Source]:
        # Any node can write the plan, and must not get at another node's files that way.
        if is_path(target.name) and not is_trusted and target.name not in self.journal.paths:
            raise BackupError("no container has written to this path since backups were set up")
        sources = sources_of(target)
        if not sources and self.bucket.read(f"results/{target.key}").get("good"):
            raise BackupError(
                f"it is gone from the disk. Run `digitalocean-swarm volumes restore {target.name}`"
            )
        return sources

    def take(self, group: Sequence[Source]) -> None:
        names = [source.name for source in group]
        self.journal.announce(f"preparing {', '.join(names)}")
        for source in group:
            Repository(self.settings, source.folder).open()
        writers, paths, note = writers_of(names), [source.path for source in group], ""
        # Data that nothing uses is uploaded without a local copy.
        is_idle = not group[0].target.is_used and not any(writer.has_process for writer in writers)
        if group[0].target.mode == PAUSE and not is_idle:
            paths, seconds = frozen_copy(self.journal, group, self.settings.max_pause_seconds)
            note = f", paused for {seconds:.2f} s"
        taken = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime())
        uploads = [self.upload(source, path, taken) for source, path in zip(group, paths)]
        if group[0].target.mode == PAUSE and is_idle:
            require_no_writes(names, writers)
        release(self.journal)
        for source, (repository, _) in zip(group, uploads):
            self.check(source, repository)
        require_ownership(self.settings)
        for source, (repository, snapshot) in zip(group, uploads):
            repository.run("tag", "--add", GOOD, snapshot)
            self.log(f"{source.name} is backed up ({math.ceil(repository.size / MIB)} MiB{note})")
        for source, (repository, _) in zip(group, uploads):
            with self.catching([source.target]):
                self.prune(repository)

    def upload(self, source: Source, path: Path, taken: str) -> tuple[Repository, str]:
        self.journal.announce(f"uploading {source.name}")
        repository = Repository(
            self.settings, source.folder, max(1, disk_usage(path)) if has_files(path) else 0
        )
        tags = f"owner={self.settings.owner},size={repository.size}"
        # A write through mmap may change no timestamp, so only `live` data is compared by timestamps.
        flags = ["--force"] if source.target.mode == PAUSE else []
        flags += ["--json", "--quiet", "--host", self.node, "--tag", tags, "--time", taken]
        # A relative path gives the same layout on every node, with the owner and mode of the folder itself.
        printed = repository.run("backup", *flags, "--", path.name, cwd=path.parent)
        return repository, json.loads(printed.splitlines()[-1])["snapshot_id"]

    def check(self, source: Source, repository: Repository) -> None:
        self.journal.announce(f"checking {source.name}")
        parts = min(MOST_PARTS, 1 + repository.size // CHECKED_BYTES)
        # Only successes count, so a damaged part is read again until it is repaired.
        part = 1 + self.bucket.read(f"results/{source.target.key}").get("successes", 0) % parts
        try:
            repository.run("check", f"--read-data-subset={part}/{parts}")
        except BackupError as error:
            raise BackupError(
                f"{error}. If this repeats, the repository is damaged: set another `volumeBackups.prefix`"
            ) from error

    def prune(self, repository: Repository) -> None:
        snapshots = repository.snapshots()
        if old := expired(snapshots, self.settings.keep_days):
            repository.run("forget", "--prune", *(snapshot.id for snapshot in old))
        if [bool(snapshot.size) for snapshot in snapshots if snapshot.is_good][-2:] == [True, False]:
            raise BackupError("it has become empty. Its last backups with files are kept")

    @contextmanager
    def catching(self, targets: Sequence[Target]) -> Iterator[None]:
        """Records an error of some data, so that the node's other data is still backed up."""
        try:
            yield
        except ERRORS as error:
            for target in targets:
                self.errors[target.key] = str(error)
                self.log(f"error: the backup of {target.name} failed: {error}")

    def report(self, key: str, good: float) -> None:
        """good: the time of the backup, or 0 if no task has created the data yet."""
        result = {
            **self.bucket.read(f"results/{key}"),
            "error": self.errors.get(key, ""),
            "time": time.time(),
        }
        if good and key not in self.errors:
            result |= {"good": good, "successes": result.get("successes", 0) + 1}
        self.bucket.write(f"results/{key}", result)
        self.journal.pending = [other for other in self.journal.pending if other != key]

    def log(self, line: str) -> None:
        say(self.node, line)
        self.journal.lines.append(line)
