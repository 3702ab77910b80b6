"""Follows the runs of jobs on this node, so that their output is copied between two runs.

The managers remove a run's container soon after it has ended. So the plan says how each job's last run
ended, and the engine's events show what has happened since.

The fact that a job's output is possibly incomplete is stored twice. A label of the swarm outlives the job,
and a tag on each backup outlives the swarm. A restore sets the label from the tag.
"""

import subprocess
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from threading import Thread

from backups import BackupError
from backups.plan import SKEW_SECONDS, BackupPlan, WritingJob
from backups.sources import Source, writers_of
from model.incomplete_jobs import outcomes_for
from model.mounts import overlaps
from shared.engine import EngineError
from shared.service_labels import RUN_LABEL

# How long a run that is due may take to start.
START_SECONDS = 60
# The engine keeps only its latest events, so an older plan says nothing about a job's last run.
PLAN_SECONDS = 900
# How many copies are discarded because a run has started during them.
JOB_RETRIES = 2


class JobStarted(Exception):
    """A job has written to the data during its copy, which must be repeated."""


@dataclass(frozen=True)
class Event:
    time: float
    job: str
    # `start`, `kill` or `die`.
    action: str
    exit_code: str = ""


@dataclass
class JobRuns:
    plan: BackupPlan
    began: float
    events: list[Event] = field(default_factory=list)
    is_following: bool = True

    def jobs_of(self, group: Sequence[Source]) -> list[WritingJob]:
        """Returns the jobs that write to any of this data."""
        names = [source.target.name for source in group]
        return [
            job
            for job in self.plan.jobs
            if any(overlaps(written, name) for written in job.data for name in names)
        ]

    def events_of(self, job: WritingJob, since: float = 0) -> list[Event]:
        if not self.is_following:
            raise BackupError("Docker stopped reporting on the jobs. Run `digitalocean-swarm volumes backup`")
        return [event for event in self.events if event.job == job.name and event.time >= since]

    def active(self, group: Sequence[Source], since: float) -> list[str]:
        """Returns the names of the jobs that write to the volumes and paths in `group`, and that have been
        running at any moment from the Unix time `since` until now."""
        writers = writers_of([source.name for source in group])
        running = {writer.job for writer in writers if writer.job and writer.has_process}
        for job in self.jobs_of(group):
            # The event of an exit may arrive after the engine lists the container as stopped.
            actions = [event.action for event in self.events_of(job) if event.action != "kill"]
            has_started_without_exit = actions[-1:] == ["start"]
            if self.events_of(job, since) or has_started_without_exit:
                running.add(job.name)
        return sorted(running)

    def jobs_to_wait_for(self, group: Sequence[Source]) -> list[str]:
        """Returns the names of the jobs that a backup of `group` must wait for: the running jobs that write
        to that data, or, if none is running, the jobs that are due but have not started yet."""
        now = time.time()
        due = [job for job in self.jobs_of(group) if job.is_due and now < self.plan.time + START_SECONDS]
        starting = [job.name for job in due if not self.events_of(job, self.plan.time)]
        return self.active(group, now) or starting

    def has_long_running_writer(self, source: Source) -> bool:
        return any(overlaps(name, source.target.name) for name in self.plan.served)

    def failures(self, source: Source, since: float) -> dict[str, str]:
        """Returns, by job name, why the job's output may be incomplete in a copy of `source`: its last run
        has an unknown outcome, has failed, or overlapped with the copy. The reason is empty for a job that
        has succeeded since the backup plan was made. Other jobs are left out.

        since: the Unix time at which the copy began.
        """
        reasons = {}
        stored_outcomes = outcomes_for(self.plan.outcomes, source.target.name)

        for job in self.jobs_of([source]):
            # A restore removes the records of the runs whose output it replaces.
            is_output_replaced = source.name in self.plan.restored and job.name not in stored_outcomes
            plan_shows_failure = job.has_failed and not is_output_replaced
            events = self.events_of(job, self.plan.time if is_output_replaced and not job.is_due else 0)
            # A run that is stopped may exit with 0.
            is_stopped = any(event.action == "kill" for event in events[-2:])
            # Docker's events are newer than the plan, so the plan decides only if there are no events.
            has_last_run_failed = (
                (is_stopped or events[-1].exit_code != "0") if events else plan_shows_failure
            )
            is_plan_outdated = self.began - self.plan.time > PLAN_SECONDS

            if not events and is_plan_outdated:
                reasons[job.name] = f"no manager has reported how the last run of {job.name} ended"
            elif has_last_run_failed:
                reasons[job.name] = f"the last run of {job.name} has failed"
            elif events and (job.is_due or events[-1].time >= self.plan.time):
                reasons[job.name] = ""

        return reasons | {
            name: f"{name} was running during the copy" for name in self.active([source], since)
        }


@contextmanager
def between_runs(
    runs: JobRuns, group: Sequence[Source], may_retry: bool
) -> Iterator[dict[Source, dict[str, str]]]:
    """Checks whether jobs write to the data while the `with` block copies it. If a job does and `may_retry`
    is set, raises JobStarted. Yields a dictionary that is filled after the block: for each source, why each
    job's output may be incomplete."""
    began = time.time()
    failures: dict[Source, dict[str, str]] = {}

    def raise_if_a_job_ran() -> None:
        if may_retry and runs.active(group, began):
            raise JobStarted

    raise_if_a_job_ran()
    try:
        yield failures
    except (BackupError, EngineError):
        raise_if_a_job_ran()
        raise

    for source in group:
        failures[source] = runs.failures(source, began)
    raise_if_a_job_ran()


@contextmanager
def following_runs(plan: BackupPlan) -> Iterator[JobRuns]:
    """Collects Docker's events about the containers of jobs in the background, during the `with` block."""
    runs = JobRuns(plan, time.time())
    if not plan.jobs:
        yield runs
        return

    fields = [
        ".TimeNano",
        f'index .Actor.Attributes "{RUN_LABEL}"',
        ".Action",
        'index .Actor.Attributes "exitCode"',
    ]
    filters = ["type=container", f"label={RUN_LABEL}", "event=start", "event=kill", "event=die"]
    command = ["docker", "events", f"--since={int(plan.time - SKEW_SECONDS)}"]
    command += ["--format", " ".join("{{" + name + "}}" for name in fields)]
    command += [f"--filter={text}" for text in filters]

    process = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)

    def collect_events() -> None:
        """Parses each line from `docker events` into `runs.events`, and notes when the stream has ended."""
        for line in process.stdout or []:
            # The job is empty for the container of `run SERVICE COMMAND`, so its events match no job.
            nanoseconds, *words = line.rstrip().split(" ")
            runs.events.append(Event(int(nanoseconds) / 10**9, *words))
        runs.is_following = False

    Thread(target=collect_events, daemon=True).start()
    try:
        yield runs
    finally:
        process.kill()
