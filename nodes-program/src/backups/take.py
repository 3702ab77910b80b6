"""Takes the backups of one node, and reports each result to the bucket."""

import math
import shlex
import subprocess
import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from threading import Lock
from typing import Optional

from backups import BackupError
from backups.audit import can_be_listed
from backups.bucket import Bucket
from backups.capture import Capture, Captured
from backups.destination import Destination, open_destination
from backups.freeze import MIB, release
from backups.job_runs import JOB_RETRIES, JobRuns, JobStarted, following_runs
from backups.journal import Journal
from backups.ownership import record_loss, require_ownership
from backups.plan import BackupPlan
from backups.restic import GOOD, INCOMPLETE, INCOMPLETE_JOB, SPARE, UNFINISHED, Repository
from backups.retention import backup_before_shrinking, prune, restore_command
from backups.retries import Retries
from backups.settings import Settings
from backups.sources import Source, containers, groups_of, sources_of
from client.parse import iso_time
from client.timers import next_runs
from model.backups import Target
from model.incomplete_jobs import UNKNOWN_JOB, find_incomplete_jobs, outcomes_for
from model.mounts import is_path
from model.snapshots import Snapshot
from shared.engine import EngineError, Json
from shared.progress import say
from shared.s3 import RESTIC_RETRY_SECONDS

ERRORS = (BackupError, EngineError, OSError, subprocess.SubprocessError)
# A longer outage of the storage fails the backup, which is then repeated.
OUTAGE_SECONDS = 30
# A backup waits for a gap between the runs of a job until the next backup is due, within these limits.
SHORTEST_WAIT, LONGEST_WAIT = 60, 3600


@dataclass(eq=False)
class Group:
    """Data that is copied at the same moment."""

    sources: Sequence[Source]
    retries: int = JOB_RETRIES


class Run:
    def __init__(self, node: str, settings: Settings, journal: Journal, retries: Retries) -> None:
        self.node = node
        self.settings = settings
        self.journal = journal
        self.retries = retries
        self.bucket = Bucket(
            settings.storage,
            throttled_seconds=RESTIC_RETRY_SECONDS,
            outage_seconds=OUTAGE_SECONDS,
            on_wait=self.announce_wait,
        )
        # By the key of a target.
        self.errors: dict[str, str] = {}
        self.public_errors: dict[str, str] = {}
        self.warnings: dict[str, str] = {}
        self.shrinkages: dict[str, Json] = {}
        # When the new good backup was taken, and where it is.
        self.locations: dict[str, Json] = {}
        # The keys of the data that has got no new backup because of an error, and so is tried again.
        self.unfinished: set[str] = set()
        # Why the bucket has not accepted a result.
        self.report_errors: list[Exception] = []
        self.announcing = Lock()

    def take_all(self, plan: BackupPlan, is_trusted: bool, only: Optional[Collection[str]] = None) -> None:
        """Backs up the data that the plan lists for this node, and reports each result to the bucket.

        is_trusted: whether this node made the plan itself, instead of reading it from the bucket.
        only: limits the backup to the data with these keys, and the data that is copied in the same pause.
        """
        targets, journal, local_containers = plan.local_targets(), self.journal, list(containers())
        journal.pending = [target.key for target in targets if only is None or target.key in only]
        self.retries.save({*journal.pending, *(() if only is None else self.retries.keys)})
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
                self.try_to_report(target.key)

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

        if self.report_errors:
            raise self.report_errors[0]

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
                self.try_to_report(key)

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
        """Backs up one group of data: verifies the repositories, copies and uploads the files, tags each
        snapshot as good or incomplete, and deletes expired snapshots.

        may_retry: whether to raise JobStarted if a job writes to the data during the copy.
        """
        destinations = []
        for source in group:
            with self.recording_errors([source.target]):
                destinations.append(self.open_repository(source))
        if not destinations:
            return

        self.journal.announce(f"preparing {', '.join(source.name for source in destinations)}")
        captured = Capture(self.node, self.settings, self.journal).take(destinations, runs, may_retry)
        release(self.journal)
        require_ownership(self.settings, bucket=self.bucket)

        for destination, upload in zip(destinations, captured.uploads):
            with self.recording_errors([destination.target]):
                if isinstance(upload, BackupError):
                    raise upload
                self.finish_backup(destination, *upload, captured, runs)

    def open_repository(self, source: Source) -> Destination:
        """Finds or creates a sound repository for a source. Records a loss if its last backup is gone."""
        self.journal.announce(f"checking the earlier backups of {source.name}")
        target = source.target
        # The volumes of a template share one result, which says nothing about a new volume.
        result = {} if target.patterns else self.bucket.read(f"results/{target.key}")
        is_lost = result.get("good") and not can_be_listed(self.settings, self.bucket, target.key, result)

        destination, damage = open_destination(self.settings, self.bucket, source)
        if damage:
            self.log(f"warning: {damage}")
        elif is_lost:
            record_loss(self.bucket, source.name)
        return destination

    def finish_backup(
        self, source: Destination, repository: Repository, snapshot_id: str, captured: Captured, runs: JobRuns
    ) -> None:
        """Verifies and tags an uploaded snapshot, compares it with the earlier ones, and prunes those."""
        self.journal.announce(f"checking {source.name}")
        source.verify_upload()
        snapshots, deleted_at = repository.snapshots(), self.bucket.read("deleted").get(source.name, 0)
        uploaded = next((snapshot for snapshot in snapshots if snapshot.id.startswith(snapshot_id)), None)
        if not uploaded:
            raise BackupError("restic does not list the new backup. Run `digitalocean-swarm volumes backup`")
        has_history = any(snapshot.is_good for snapshot in snapshots)
        set_aside = [] if has_history else source.earlier_snapshots(self.log)

        earlier = [snapshot for snapshot in set_aside + snapshots if snapshot.is_listed]
        jobs = incomplete_jobs(source, earlier, deleted_at, runs.plan, captured.failures[source])
        new = self.tag(source, repository, uploaded, jobs, runs)
        snapshots = [new if snapshot == uploaded else snapshot for snapshot in snapshots]

        reasons, key = ", and ".join(jobs.values()), source.target.key
        if new.is_incomplete:
            self.add_error(
                source.target,
                f"{reasons}, so the copy taken at {iso_time(captured.taken_at)} is marked as incomplete."
                f" {incomplete_backup_advice(source, earlier, runs, jobs)}",
            )
        else:
            self.locations[key] = {
                "time": captured.taken_at,
                "folder": source.folder,
                "config": source.inventory.config,
                "snapshot": source.tagged_snapshot(),
            }
            self.log(f"{source.name} is backed up ({math.ceil(new.size / MIB)} MiB{captured.pause_note})")
            if reasons:
                self.warnings[key] = reasons
                self.log(f"warning: {reasons}, so that job's files in {source.name} may be incomplete")
        if error := captured.database_errors.get(source):
            self.add_error(source.target, str(error), error.public_message)

        if before := backup_before_shrinking(set_aside + snapshots, new, deleted_at):
            self.note_shrinkage(source, before, new)
        # The backup exists, and repeating it would end the report of a shrinkage.
        with self.recording_errors([source.target], is_repeated=False):
            prune(repository, snapshots, deleted_at, self.log)
            source.finish()

    def tag(
        self, source: Source, repository: Repository, snapshot: Snapshot, jobs: Collection[str], runs: JobRuns
    ) -> Snapshot:
        """Tags a snapshot as good or incomplete, and returns it as it is then, but with its former ID.

        jobs: the jobs whose output may be incomplete. They make the snapshot incomplete, unless a service
        also writes to the data, or the data is an unused (spare) copy from a restore.
        """
        is_spare = source.name in runs.plan.spare
        is_incomplete = bool(jobs) and not runs.has_long_running_writer(source) and not is_spare
        tags = [INCOMPLETE if is_incomplete else GOOD, *(INCOMPLETE_JOB + job for job in jobs)]
        tags += [SPARE] if is_spare else []
        repository.run(
            "tag", "--add", ",".join(tags), "--remove", UNFINISHED, snapshot.id, on_wait=self.announce_wait
        )
        return replace(
            snapshot,
            is_good=not is_incomplete,
            is_incomplete=is_incomplete,
            incomplete_jobs=tuple(jobs),
            is_spare=is_spare,
            is_unfinished=False,
        )

    def note_shrinkage(self, source: Source, before: Snapshot, after: Snapshot) -> None:
        """Records an error if the data has become empty, and otherwise a problem of a successful backup."""
        command = restore_command(source.name, before.time)
        if not after.size:
            self.add_error(
                source.target,
                "the data has become empty. Its last backups with files are kept. If the files were"
                f" lost, restore them with `{command}`",
            )
            return

        percent = 100 * (before.size - after.size) // before.size
        what = f"{source.name} has shrunk by {percent} % since its backup of {iso_time(before.time)}"
        fix = f"That backup is kept. If files were lost, restore them with `{command}`"
        self.shrinkages[source.target.key] = {"time": after.time, "what": what, "fix": fix}
        self.log(f"warning: {what}. {fix}")

    @contextmanager
    def recording_errors(self, targets: Sequence[Target], is_repeated: bool = True) -> Iterator[None]:
        """Records an error of some data, so that the node's other data is still backed up.

        is_repeated: whether the error makes the node try the backup again.
        """
        try:
            yield
        except ERRORS as error:
            for target in targets:
                self.add_error(target, str(error), public_message_of(error))
                if is_repeated:
                    self.unfinished.add(target.key)

    def add_error(self, target: Target, reason: str, public_reason: str = "") -> None:
        """public_reason: what an alert may say, if that is less than `reason`."""
        self.errors[target.key] = reason
        self.public_errors[target.key] = public_reason or reason
        self.log(f"error: the backup of {target.name} failed: {reason}")

    def try_to_report(self, key: str) -> None:
        """Reports a result. If that fails, the other data is still backed up, and `take_all` fails last."""
        try:
            self.report(key)
        except ERRORS as error:
            self.report_errors.append(error)

    def report(self, key: str) -> None:
        """Writes the result of one target's backup to the bucket, and removes the target from the journal."""
        result = {
            **self.bucket.read(f"results/{key}"),
            "error": self.errors.get(key, ""),
            "public_error": self.public_errors.get(key, ""),
            "warning": self.warnings.get(key, ""),
            "time": time.time(),
        }
        if location := self.locations.get(key):
            result |= {"location": location, "shrinkage": self.shrinkages.get(key, {})}
            if key not in self.errors:
                result |= {"good": location["time"], "successes": result.get("successes", 0) + 1}

        self.bucket.write(f"results/{key}", result)
        self.journal.pending = [other for other in self.journal.pending if other != key]
        others = set(self.retries.keys) - {key}
        self.retries.save(others | {key} if key in self.unfinished else others)

    def announce_wait(self, activity: str) -> None:
        # Several threads read objects back, and may wait at once.
        with self.announcing:
            if activity != self.journal.step:
                say(self.node, activity)
                self.journal.announce(activity)

    def log(self, line: str) -> None:
        say(self.node, line)
        self.journal.lines.append(line)


def public_message_of(error: Exception) -> str:
    """Returns what an alert may say about an error."""
    return error.public_message if isinstance(error, BackupError) else str(error)


def incomplete_jobs(
    source: Source,
    earlier: Sequence[Snapshot],
    deleted_at: float,
    plan: BackupPlan,
    failures: Mapping[str, str],
) -> dict[str, str]:
    """Returns the jobs whose output may be incomplete in a new backup of `source`, each with the reason. A
    job that was marked in the previous snapshot stays marked until it succeeds.

    earlier: the source's earlier backups, oldest first.
    deleted_at: when the user last deleted the data, or 0.
    failures: by job name, the problem seen during this backup, or an empty string for a success.
    """
    # Data may outlive the swarm that has recorded its jobs' outcomes.
    has_same_files = earlier and earlier[-1].time > deleted_at and source.name not in plan.restored
    previously_marked_jobs = earlier[-1].incomplete_jobs if has_same_files else ()

    outcomes = outcomes_for(plan.outcomes, source.target.name)
    outcomes |= {job: not failure for job, failure in failures.items()}
    return {
        job: failures.get(job)
        or f"the last run of {'a job' if job == UNKNOWN_JOB else job} on these files did not succeed"
        for job in find_incomplete_jobs(outcomes, previously_marked_jobs)
    }


def incomplete_backup_advice(
    source: Source, earlier: Sequence[Snapshot], runs: JobRuns, jobs: Collection[str]
) -> str:
    """Returns advice on how to get a complete backup of data that these jobs may have left half written. The
    advice depends on whether all those jobs are still deployed."""
    if {job.name for job in runs.jobs_of([source])}.issuperset(jobs):
        return (
            "Take a backup after a successful run. If a run takes long, set `volumeBackups.schedule` to a"
            " later time"
        )

    complete = [snapshot for snapshot in earlier if snapshot.is_good and not snapshot.incomplete_jobs]
    restore = ""
    if times := [snapshot.time for snapshot in complete if snapshot.size]:
        restore = f" `{restore_command(source.name, times[-1])}` brings the last complete files back, and"
    return (
        f"Deploy that job, and take a backup after a successful run. If the job was removed,{restore}"
        f" `digitalocean-swarm volumes remove {shlex.quote(source.name)}` deletes the data"
    )
