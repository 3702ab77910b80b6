"""Takes the backups of one node, and reports each result to the bucket."""

import math
import shlex
import subprocess
import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Optional

from backups import BackupError
from backups.bucket import Bucket
from backups.capture import Capture
from backups.freeze import MIB, release
from backups.job_runs import JOB_RETRIES, JobRuns, JobStarted, following_runs
from backups.journal import Journal
from backups.ownership import record_loss, require_ownership
from backups.plan import BackupPlan
from backups.restic import GOOD, INCOMPLETE, INCOMPLETE_JOB, SPARE, Repository
from backups.settings import Settings
from backups.sources import Source, containers, groups_of, sources_of
from client.parse import iso_time
from client.timers import next_runs
from model.backups import Target
from model.incomplete_jobs import UNKNOWN_JOB, find_incomplete_jobs, outcomes_for
from model.mounts import is_path
from model.snapshots import expired, shrinkages
from shared.engine import EngineError
from shared.progress import say

ERRORS = (BackupError, EngineError, OSError, subprocess.SubprocessError)
# Each backup reads a part of the repository back, and all parts in turn: one part for each CHECKED_BYTES of
# data, up to MOST_PARTS.
CHECKED_BYTES, MOST_PARTS = 128 * MIB, 30
# A backup waits for a gap between the runs of a job until the next backup is due, within these limits.
SHORTEST_WAIT, LONGEST_WAIT = 60, 3600


@dataclass(eq=False)
class Group:
    """Data that is copied at the same moment."""

    sources: Sequence[Source]
    retries: int = JOB_RETRIES


class Run:
    def __init__(self, node: str, settings: Settings, journal: Journal) -> None:
        self.node = node
        self.settings = settings
        self.journal = journal
        self.bucket = Bucket(settings.storage)
        # By the key of a target.
        self.errors: dict[str, str] = {}
        self.public_errors: dict[str, str] = {}
        self.warnings: dict[str, str] = {}
        self.taken: dict[str, int] = {}

    def take_all(self, plan: BackupPlan, is_trusted: bool, only: Optional[Collection[str]] = None) -> None:
        """Backs up the data that the plan lists for this node, and reports each result to the bucket.

        is_trusted: whether this node made the plan itself, instead of reading it from the bucket.
        only: limits the backup to the data with these keys, and the data that is copied in the same pause.
        """
        targets, journal, local_containers = plan.local_targets(), self.journal, list(containers())
        journal.pending = [target.key for target in targets if only is None or target.key in only]
        # Remember the host paths that containers write to. An untrusted plan may name only these paths.
        journal.paths = sorted(
            {
                *journal.paths,
                *(name for writer in local_containers for name in writer.written if is_path(name)),
            }
        )

        # Find the data on the disk. Data that is not found is reported immediately.
        sources = []
        for target in targets:
            with self.recording_errors([target]):
                sources += self.find_sources(target, is_trusted)
            if target.key in journal.pending and all(source.target is not target for source in sources):
                self.report(target.key)

        # Back up together the data that shares a container.
        groups = groups_of(sources, [container for container in local_containers if container.has_process])
        with following_runs(plan) as runs:
            self.take_between_runs(
                [
                    Group(group)
                    for group in groups
                    if any(source.target.key in journal.pending for source in group)
                ],
                runs,
            )

    def take_between_runs(self, groups: list[Group], runs: JobRuns) -> None:
        """Backs up each group of data at a time when no job writes to it, or else at the deadline. Data that
        a job is writing to goes last, so that it delays no other data."""
        now = time.time()
        # The deadline is the next scheduled backup, within fixed limits.
        deadline = max(now + SHORTEST_WAIT, min([now + LONGEST_WAIT, *next_runs("volume-backups", now)]))

        while groups:
            is_late = time.time() > deadline
            # Take the first group that waits for no job. After the deadline, take any group.
            group = next(
                (queued for queued in groups if not runs.jobs_to_wait_for(queued.sources)),
                groups[0] if is_late else None,
            )
            if group is None:
                names = ", ".join(source.name for queued in groups for source in queued.sources)
                activity = f"waiting until {iso_time(deadline)} at most for the jobs that write to {names}"
                if activity != self.journal.step:
                    self.journal.announce(activity)
                time.sleep(1)
                continue

            groups.remove(group)
            with self.recording_errors([source.target for source in group.sources]):
                try:
                    self.take(group.sources, runs, may_retry=group.retries > 0 and not is_late)
                except JobStarted:
                    groups.append(Group(group.sources, group.retries - 1))
                finally:
                    release(self.journal)

            # Report each target that has no more data in the queue.
            remaining_keys = {source.target.key for queued in groups for source in queued.sources}
            for key in {source.target.key for source in group.sources} - remaining_keys:
                self.report(key)

    def find_sources(self, target: Target, is_trusted: bool) -> list[Source]:
        """Finds a target's data on the disk. Fails if data that had a backup is gone, or if a plan from the
        bucket names a path that no container has written to.

        is_trusted: whether this node made the backup plan itself, instead of reading it from the bucket.
        """
        # Any node can write the plan, and must not get at another node's files that way.
        if is_path(target.name) and not is_trusted and target.name not in self.journal.paths:
            raise BackupError(
                "no container has written to this path since backups were set up. Start the"
                " service that writes to the path, and run `digitalocean-swarm volumes backup`"
            )

        sources = sources_of(target)
        if not sources and self.bucket.read(f"results/{target.key}").get("good"):
            raise BackupError(
                f"the data is gone from the disk. Run `digitalocean-swarm volumes restore {target.name}`"
            )
        return sources

    def take(self, group: Sequence[Source], runs: JobRuns, may_retry: bool) -> None:
        """Backs up one group of data: copies and uploads the files, checks the repositories, tags each
        snapshot as good or incomplete, and deletes expired snapshots.

        may_retry: whether to raise JobStarted if a job writes to the data during the copy.
        """
        self.journal.announce(f"preparing {', '.join(source.name for source in group)}")
        for source in group:
            self.open_repository(source)

        captured = Capture(self.node, self.settings, self.journal).take(group, runs, may_retry)
        uploads, taken_at, pause_note = captured.uploads, captured.taken_at, captured.pause_note
        release(self.journal)

        for source, (repository, _) in zip(group, uploads):
            self.verify_repository(source, repository)
        require_ownership(self.settings)

        # Tag the snapshots. A failed job is an error for data that only jobs write to. It is a warning if a
        # service also writes to the data, or if the data is an unused (spare) copy from a restore.
        for source, (repository, snapshot) in zip(group, uploads):
            incomplete_jobs = self.incomplete_jobs(source, repository, runs.plan, captured.failures[source])
            reasons = ", and ".join(incomplete_jobs.values())
            is_spare = source.name in runs.plan.spare
            is_incomplete = (
                bool(incomplete_jobs) and not runs.has_long_running_writer(source) and not is_spare
            )
            tags = [INCOMPLETE if is_incomplete else GOOD, *(INCOMPLETE_JOB + job for job in incomplete_jobs)]
            repository.run("tag", "--add", ",".join([*tags, SPARE] if is_spare else tags), snapshot)

            if is_incomplete:
                self.add_error(
                    source.target,
                    f"{reasons}, so the copy taken at {iso_time(taken_at)} is marked as incomplete."
                    f" {incomplete_backup_advice(source, repository, runs, incomplete_jobs)}",
                )
                continue

            self.taken[source.target.key] = taken_at
            self.log(f"{source.name} is backed up ({math.ceil(repository.size / MIB)} MiB{pause_note})")
            if reasons:
                self.warnings[source.target.key] = reasons
                self.log(f"warning: {reasons}, so that job's files in {source.name} may be incomplete")

        for source, (repository, _) in zip(group, uploads):
            with self.recording_errors([source.target]):
                self.prune_and_check_size(source, repository, taken_at)

    def open_repository(self, source: Source) -> None:
        """Prepares a source's restic repository. Records a loss if the repository of an earlier successful
        backup is gone."""
        repository, target = Repository(self.settings, source.folder), source.target
        # The volumes of a template share one result, which says nothing about a new volume.
        lacks_repository = not (target.patterns or repository.exists)
        if lacks_repository and self.bucket.read(f"results/{target.key}").get("good"):
            record_loss(self.bucket, source.name)
        repository.open()

    def incomplete_jobs(
        self, source: Source, repository: Repository, plan: BackupPlan, failures: Mapping[str, str]
    ) -> dict[str, str]:
        """Returns the jobs whose output may be incomplete in a new backup of `source`, each with the reason.
        A job that was marked in the previous snapshot stays marked until it succeeds.

        failures: by job name, the problem seen during this backup, or an empty string for a success.
        """
        # Data may outlive the swarm that has recorded its jobs' outcomes.
        previously_marked_jobs: Sequence[str] = ()
        if source.name not in plan.restored:
            deleted_at = self.bucket.read("deleted").get(source.name, 0)
            earlier_snapshots = [
                snapshot
                for snapshot in repository.snapshots()
                if snapshot.is_listed and snapshot.time > deleted_at
            ]
            previously_marked_jobs = earlier_snapshots[-1].incomplete_jobs if earlier_snapshots else ()

        outcomes = outcomes_for(plan.outcomes, source.target.name)
        outcomes |= {job: not failure for job, failure in failures.items()}
        return {
            job: failures.get(job)
            or f"the last run of {'a job' if job == UNKNOWN_JOB else job} on these files did not succeed"
            for job in find_incomplete_jobs(outcomes, previously_marked_jobs)
        }

    def verify_repository(self, source: Source, repository: Repository) -> None:
        """Verifies a repository, and reads one part of its data back. Successive backups read all parts."""
        self.journal.announce(f"checking {source.name}")
        parts = min(MOST_PARTS, 1 + repository.size // CHECKED_BYTES)
        # Only successes count, so a damaged part is read again until it is repaired.
        part = 1 + self.bucket.read(f"results/{source.target.key}").get("successes", 0) % parts

        try:
            repository.run("check", f"--read-data-subset={part}/{parts}")
        except BackupError as error:
            raise BackupError(
                f"{error}. If this repeats, the repository is damaged: set another `volumeBackups.prefix`",
                error.public_message,
            ) from error

    def prune_and_check_size(self, source: Source, repository: Repository, taken_at: int) -> None:
        """Deletes expired snapshots. Then fails if the new snapshot shows that the data has become empty, or
        warns if the data has shrunk by more than half.

        taken_at: the Unix time of the new snapshot.
        """
        snapshots, deleted_at = repository.snapshots(), self.bucket.read("deleted").get(source.name, 0)
        if old := expired(snapshots, self.settings.keep_days, deleted_at):
            repository.run("forget", "--prune", *(snapshot.id for snapshot in old))

        for before, after in shrinkages(snapshots)[:1]:
            # Ignore a shrinkage in an earlier backup, and a shrinkage that the user caused by deleting the
            # data.
            if after.time != taken_at or before.time <= deleted_at:
                return
            if not after.size:
                raise BackupError(
                    "the data has become empty. Its last backups with files are kept. If the files were"
                    f" lost, restore them with `digitalocean-swarm volumes restore {source.name}`"
                )
            self.log(
                f"warning: {source.name} has shrunk by more than half, so the backup taken at"
                f" {iso_time(before.time)} is kept"
            )

    @contextmanager
    def recording_errors(self, targets: Sequence[Target]) -> Iterator[None]:
        """Records an error of some data, so that the node's other data is still backed up."""
        try:
            yield
        except ERRORS as error:
            public_reason = error.public_message if isinstance(error, BackupError) else ""
            for target in targets:
                self.add_error(target, str(error), public_reason)

    def add_error(self, target: Target, reason: str, public_reason: str = "") -> None:
        """public_reason: what an alert may say, if that is less than `reason`."""
        self.errors[target.key] = reason
        self.public_errors[target.key] = public_reason or reason
        self.log(f"error: the backup of {target.name} failed: {reason}")

    def report(self, key: str) -> None:
        """Writes the result of one target's backup to the bucket, and removes the target from the journal."""
        result = {
            **self.bucket.read(f"results/{key}"),
            "error": self.errors.get(key, ""),
            "public_error": self.public_errors.get(key, ""),
            "warning": self.warnings.get(key, ""),
            "time": time.time(),
        }
        if key in self.taken and key not in self.errors:
            result |= {"good": self.taken[key], "successes": result.get("successes", 0) + 1}

        self.bucket.write(f"results/{key}", result)
        self.journal.pending = [other for other in self.journal.pending if other != key]

    def log(self, line: str) -> None:
        say(self.node, line)
        self.journal.lines.append(line)


def incomplete_backup_advice(
    source: Source, repository: Repository, runs: JobRuns, incomplete_jobs: Collection[str]
) -> str:
    """Returns advice on how to get a complete backup of data that these jobs may have left half written. The
    advice depends on whether all those jobs are still deployed."""
    if {job.name for job in runs.jobs_of([source])}.issuperset(incomplete_jobs):
        return (
            "Take a backup after a successful run. If a run takes long, set `volumeBackups.schedule` to a"
            " later time"
        )

    name = shlex.quote(source.name)
    complete = [
        snapshot for snapshot in repository.snapshots() if snapshot.is_good and not snapshot.incomplete_jobs
    ]
    restore = ""
    if times := [iso_time(snapshot.time) for snapshot in complete if snapshot.size]:
        command = f"digitalocean-swarm volumes restore {name} --at {times[-1]}"
        restore = f" `{command}` brings the last complete files back, and"
    return (
        f"Deploy that job, and take a backup after a successful run. If the job was removed,{restore}"
        f" `digitalocean-swarm volumes remove {name}` deletes the data"
    )
