"""Turns a group of data into restic snapshots, which take.py then checks and tags.

A snapshot of paused data has the files as they were during the pause. There are three ways to get it:

- Data with few files besides its databases is copied whole in the pause.
- Of data that seems quiet, only the databases and the open files are copied in the pause, and restic reads
  the other files in place. The snapshot is discarded if any of those has changed by the end of the upload.
- Other data is copied before the pause, and the pause brings that copy up to date.

`live` data is read in place, except for the databases that are in use.
"""

import re
import subprocess
import time
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Optional, Union

from backups import BackupError
from backups.copies import FullCopy, LocalCopy, PartialCopy
from backups.freeze import MIB, Pause, release, require_no_writes, staging_folder
from backups.job_runs import JobRuns, between_runs
from backups.journal import Journal
from backups.restic import IN_PLACE, UNFINISHED, Repository
from backups.settings import Settings
from backups.sources import Source, disk_usage, has_files, writers_of
from backups.survey import Survey, have_others_changed, survey
from backups.writes import has_reliable_ctimes
from model.backups import BACKUP_LABEL, DUMP_RECIPE, PAUSE
from model.snapshots import Snapshot
from shared.engine import EngineError
from shared.progress import say

# So little data is copied in a moment.
FEW_FILES, FEW_BYTES = 1000, 32 * MIB
# Data seems quiet if it has not changed for this long, or since its last backup.
QUIET_SECONDS = 600
# How often `live` data is uploaded if each upload finds another database in use.
LIVE_UPLOADS = 3
LARGE_DATABASE_ADVICE = (
    f"For a large database, set the label `{BACKUP_LABEL}: off`, and back up a dump: {DUMP_RECIPE}"
)
ALTERNATIVES_ADVICE = (
    f"If files are only added, give the volume the label `{BACKUP_LABEL}: live`. {LARGE_DATABASE_ADVICE}"
)
OWN_VOLUME_ADVICE = "Move the database to a volume of its own"

Upload = tuple[Repository, str]


@dataclass(frozen=True)
class Captured:
    taken_at: int
    # The repository and the snapshot's ID for each source, in the order of the group, or why it has none.
    uploads: Sequence[Union[Upload, BackupError]]
    # For each source, why each job's output may be incomplete.
    failures: Mapping[Source, Mapping[str, str]]
    # How long the containers were paused, as the end of a line in the log.
    pause_note: str = ""
    # Why the open database in a `live` source was uploaded without a pause. The snapshot has all files.
    database_errors: Mapping[Source, BackupError] = field(default_factory=dict)


@dataclass(frozen=True)
class Reading:
    """How a source of paused data is read."""

    source: Source
    copy: LocalCopy
    # Set if restic reads some files in place, which must stay as this survey has found them.
    in_place: Optional[Survey] = None
    # The snapshot that restic may take unchanged files from. Without one, restic reads all files.
    parent: str = ""

    @property
    def needs_pause(self) -> bool:
        return not self.in_place or bool(self.in_place.always_copied)

    @property
    def flags(self) -> list[str]:
        flags = ["--parent", self.parent] if self.parent else ["--force"]
        return [*flags, "--tag", IN_PLACE] if self.in_place else flags


@dataclass(frozen=True)
class Capture:
    node: str
    settings: Settings
    journal: Journal

    def take(self, group: Sequence[Source], runs: JobRuns, may_retry: bool) -> Captured:
        """Uploads a snapshot of each source. The caller must call `release` afterwards, also after an error.

        may_retry: whether to raise JobStarted if a job writes to the data during the copy.
        """
        if group[0].target.mode != PAUSE:
            with between_runs(runs, group, may_retry) as failures:
                # `live` data is alone in its group.
                taken_at = int(time.time())
                upload, pause_note, error = self.take_live(group[0], taken_at)
            return Captured(taken_at, [upload], failures, pause_note, {group[0]: error} if error else {})

        names = [source.name for source in group]
        writers = writers_of(names)
        if group[0].target.is_used or any(writer.has_process for writer in writers):
            return self.take_paused(group, runs, may_retry, may_read_in_place=True)

        # Data that nothing uses is uploaded without a local copy.
        with between_runs(runs, group, may_retry) as failures:
            taken_at = int(time.time())
            uploads = [self.try_upload(source, source.path, taken_at, ["--force"]) for source in group]
        require_no_writes(names, writers)
        return Captured(taken_at, uploads, failures)

    def take_paused(
        self, group: Sequence[Source], runs: JobRuns, may_retry: bool, may_read_in_place: bool
    ) -> Captured:
        staging, names = staging_folder(self.journal), [source.name for source in group]
        readings = [
            self.choose_reading(source, staging / str(i), may_read_in_place) for i, source in enumerate(group)
        ]
        copies = [reading.copy for reading in readings]
        pause = Pause(self.journal, names, copies, self.settings.max_pause_seconds, ALTERNATIVES_ADVICE)
        pause.prepare()

        with between_runs(runs, group, may_retry) as failures:
            needs_pause = any(reading.needs_pause for reading in readings)
            seconds = pause.copy_with_retries(repeats_for_jobs=not may_retry) if needs_pause else 0
        taken_at = int(time.time())

        # Files that are read in place go first, so that they have the least time to change.
        uploads = {}
        for reading in sorted(readings, key=lambda reading: not reading.in_place):
            if not (upload := self.upload_reading(reading, taken_at)):
                release(self.journal)
                return self.take_paused(group, runs, may_retry, may_read_in_place=False)
            uploads[reading.source] = upload
        return Captured(taken_at, [uploads[source] for source in group], failures, pause_note_of(seconds))

    def upload_reading(self, reading: Reading, taken_at: int) -> Union[Upload, BackupError, None]:
        """Returns what `try_upload` returns, or None if the source needs a full copy after all."""
        try:
            path = reading.copy.readable_path()
        except BackupError as error:
            # Only a reading in place needs a mount.
            say(self.node, f"all files of {reading.source.name} are copied, because {error}")
            return None

        upload = self.try_upload(reading.source, path, taken_at, reading.flags)
        return None if reading.in_place and have_others_changed(reading.in_place) else upload

    def choose_reading(self, source: Source, folder: Path, may_read_in_place: bool) -> Reading:
        """folder: where the source's local copy is made."""
        whole = Reading(source, PartialCopy(source.path, folder, [source.path.name]))
        if not has_reliable_ctimes(source.path):
            return whole
        now = time.time()
        found = survey(source.path)
        if found.other_count <= FEW_FILES and found.other_bytes <= FEW_BYTES:
            return whole

        if may_read_in_place and found.suits_overlay:
            good = self.good_snapshots(source)
            # A snapshot's time is rounded down to a second.
            quiet_seconds = min(max(0, now - good[-1].time - 1), QUIET_SECONDS) if good else 0
            if found.newest_other_ctime < found.began.earliest_ctime(quiet_seconds):
                # In any other snapshot, a file may have been read while it was written through mmap.
                parent = next((snapshot.id for snapshot in reversed(good) if snapshot.is_in_place), "")
                return Reading(source, PartialCopy(source.path, folder, found.always_copied), found, parent)
        return Reading(source, FullCopy(found, folder))

    def good_snapshots(self, source: Source) -> list[Snapshot]:
        """Returns this node's good snapshots of a source. They only save work, so an error is left for the
        source's upload to meet, where it does not stop the rest of the group."""
        try:
            snapshots = Repository(self.settings, source.folder).snapshots()
        except BackupError:
            return []
        return [snapshot for snapshot in snapshots if snapshot.is_good and snapshot.node == self.node]

    def take_live(self, source: Source, taken_at: int) -> tuple[Upload, str, Optional[BackupError]]:
        """Uploads `live` data. Returns the upload, the note on its pause, and the reason why a database in
        the snapshot may be corrupt, if any."""
        found = survey(source.path)
        databases = found.open_databases

        for attempt in range(LIVE_UPLOADS):
            path, pause_note, copied = source.path, "", set[str]()
            if databases:
                try:
                    copy, seconds = self.copy_databases(source, found, databases)
                    path, pause_note = copy.readable_path(), pause_note_of(seconds)
                except (BackupError, EngineError, OSError, subprocess.SubprocessError) as error:
                    release(self.journal)
                    return self.upload(source, source.path, taken_at), "", database_error(databases, error)
                copied = set(filter(copy.covers, databases))
            upload = self.upload(source, path, taken_at)
            if source.path.name in copied:
                return upload, pause_note, None

            # Some applications open their database only for a request, so the survey may have missed it.
            found = survey(source.path, since=found.began)
            missed = (found.changed_databases | found.open_databases) - copied
            if not missed:
                return upload, pause_note, None
            release(self.journal)
            databases = found.databases if attempt else (databases & found.databases) | missed

        reason = f"new databases appeared during each upload. Remove the label `{BACKUP_LABEL}: live`"
        return upload, pause_note, database_error(missed, BackupError(reason))

    def copy_databases(
        self, source: Source, found: Survey, databases: Collection[str]
    ) -> tuple[PartialCopy, float]:
        """Copies databases of `live` data in a pause. Returns the copy, and the pause in seconds."""
        copy = PartialCopy(source.path, staging_folder(self.journal) / "0", found.paths_of(databases))
        if not (copy.is_whole or found.suits_overlay):
            raise BackupError(f"{source.name} contains mounts or the layers of images. {OWN_VOLUME_ADVICE}")

        limit = self.settings.max_pause_seconds
        pause = Pause(self.journal, [source.name], [copy], limit, LARGE_DATABASE_ADVICE)
        pause.prepare()
        return copy, pause.copy_with_retries()

    def try_upload(
        self, source: Source, path: Path, taken_at: int, flags: Sequence[str]
    ) -> Union[Upload, BackupError]:
        """Returns the error of an upload, so that the rest of its group is still uploaded."""
        try:
            return self.upload(source, path, taken_at, flags)
        except BackupError as error:
            return error

    def upload(self, source: Source, path: Path, taken_at: int, flags: Sequence[str] = ()) -> Upload:
        """Uploads `path` as a snapshot of the source. Returns the repository and the snapshot's ID."""
        self.journal.announce(f"uploading {source.name}")
        repository = Repository(
            self.settings, source.folder, max(1, disk_usage(path)) if has_files(path) else 0
        )

        tags = f"owner={self.settings.owner},size={repository.size},{UNFINISHED}"
        date = time.strftime("%F %T", time.gmtime(taken_at))
        flags = ["--host", self.node, "--tag", tags, "--time", date, *flags]

        # A relative path gives the same layout on every node, with the owner and mode of the folder itself.
        output = repository.run("backup", *flags, "--", path.name, cwd=path.parent)
        return repository, re.findall(r"^snapshot (\w+) saved", output, re.MULTILINE)[-1]


def pause_note_of(seconds: float) -> str:
    return f", paused for {seconds:.2f} s"


def database_error(databases: Collection[str], cause: Exception) -> BackupError:
    """Says that these databases were uploaded while they were in use. An alert names no file."""
    # The first part of each path is the volume's own folder.
    name = min(databases).partition("/")[2]
    risk = "was backed up without a pause, and may be corrupt in that backup"
    public_cause = cause.public_message if isinstance(cause, BackupError) else "its local copy failed"
    return BackupError(
        f"{f'the database {name}' if name else 'the database'} {risk}: {cause}",
        f"a database {risk}: {public_cause}",
    )
