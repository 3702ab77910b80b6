"""Turns a group of data into restic snapshots, which take.py then checks and tags."""

import re
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from backups import BackupError
from backups.freeze import copy_in_pause_with_retries, prepare_copy, require_no_writes
from backups.job_runs import JOB_RETRIES, JobRuns, between_runs
from backups.journal import Journal
from backups.restic import UNFINISHED, Repository
from backups.settings import Settings
from backups.sources import Source, disk_usage, has_files, writers_of
from model.backups import PAUSE


@dataclass(frozen=True)
class Captured:
    taken_at: int
    # The repository and the snapshot's ID for each source, in the order of the group.
    uploads: Sequence[tuple[Repository, str]]
    # For each source, why each job's output may be incomplete.
    failures: Mapping[Source, Mapping[str, str]]
    # How long the containers were paused, as the end of a line in the log.
    pause_note: str = ""
    # Why the open database in a `live` source was uploaded without a pause. The snapshot has all files.
    database_errors: Mapping[Source, BackupError] = field(default_factory=dict)


@dataclass(frozen=True)
class Capture:
    node: str
    settings: Settings
    journal: Journal

    def take(self, group: Sequence[Source], runs: JobRuns, may_retry: bool) -> Captured:
        """Uploads a snapshot of each source. The caller must call `release` afterwards, also after an error.

        may_retry: whether to raise JobStarted if a job writes to the data during the copy.
        """
        names, max_pause_seconds = [source.name for source in group], self.settings.max_pause_seconds
        writers, pause_note = writers_of(names), ""
        # Data that nothing uses is uploaded without a local copy.
        is_idle = not group[0].target.is_used and not any(writer.has_process for writer in writers)
        # Upload either a copy that is made while the containers are paused, or the files in place.
        if group[0].target.mode == PAUSE and not is_idle:
            copies = prepare_copy(self.journal, group, max_pause_seconds)
            with between_runs(runs, group, may_retry) as failures:
                seconds = copy_in_pause_with_retries(
                    self.journal, group, copies, max_pause_seconds, 0 if may_retry else JOB_RETRIES
                )
            pause_note, taken_at = f", paused for {seconds:.2f} s", int(time.time())
            uploads = [self.upload(source, path, taken_at) for source, path in zip(group, copies)]
        else:
            with between_runs(runs, group, may_retry) as failures:
                taken_at = int(time.time())
                uploads = [self.upload(source, source.path, taken_at) for source in group]
            if group[0].target.mode == PAUSE:
                require_no_writes(names, writers)
        return Captured(taken_at, uploads, failures, pause_note)

    def upload(self, source: Source, path: Path, taken_at: int) -> tuple[Repository, str]:
        """Uploads `path` as a snapshot of the source. Returns the repository and the snapshot's ID."""
        self.journal.announce(f"uploading {source.name}")
        repository = Repository(
            self.settings, source.folder, max(1, disk_usage(path)) if has_files(path) else 0
        )

        tags = f"owner={self.settings.owner},size={repository.size},{UNFINISHED}"
        # A write through mmap may change no timestamp, so only `live` data is compared by timestamps.
        flags = ["--force"] if source.target.mode == PAUSE else []
        flags += ["--host", self.node, "--tag", tags, "--time", time.strftime("%F %T", time.gmtime(taken_at))]

        # A relative path gives the same layout on every node, with the owner and mode of the folder itself.
        output = repository.run("backup", *flags, "--", path.name, cwd=path.parent)
        return repository, re.findall(r"^snapshot (\w+) saved", output, re.MULTILINE)[-1]
