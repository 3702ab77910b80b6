"""Tells each node which data it has, and which jobs write to it."""

import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Optional

from backups import BackupError
from backups.bucket import Bucket
from backups.history import save_times
from data.contents import read_origins, read_outcomes, spare_copies
from data.history import deletions, undeployed_data
from data.inventory import take_inventory
from jobs.runs import Job, jobs_with_histories
from model.backups import OFF, Target, backup_targets
from model.incomplete_jobs import Outcomes, affected_data
from model.jobs import History
from model.service import Lifecycle
from model.swarm import Swarm
from shared.engine import EngineError, Json, ask
from shared.progress import WAIT_SECONDS, say

# A plan counts as current if it is this much older than the start of the backup, as clocks may differ.
SKEW_SECONDS = 30
POLL_SECONDS = 3


@dataclass(frozen=True)
class WritingJob:
    name: str
    data: Sequence[str]
    # Whether its last run has failed, or was stopped.
    has_failed: bool
    # Whether a run is in progress, or about to start.
    is_due: bool
    has_run: bool


@dataclass(frozen=True)
class BackupPlan:
    """LEGACY: nodes with an earlier version's scripts read this too, so `Target` must not get more fields."""

    time: float = 0
    targets: Sequence[Target] = ()
    # When each copy was first due for a backup, by its key.
    since: Mapping[str, float] = field(default_factory=dict)
    jobs: Sequence[WritingJob] = ()
    # The data that a long-running service writes to.
    served: Sequence[str] = ()
    # The data that is not ready for its first backup, because no deployment or job has filled it yet.
    unready: Sequence[str] = ()
    off: Sequence[str] = ()
    outcomes: Outcomes = field(default_factory=dict)
    # The data that a restore has filled, so that its previous backup says nothing about its files.
    restored: Sequence[str] = ()
    # The copies that a restore has left, and that no service uses.
    spare: Sequence[str] = ()

    @staticmethod
    def parse(value: Json) -> "BackupPlan":
        """Builds a plan from its JSON form, ignoring unknown top-level keys."""
        return replace(
            BackupPlan(**{key: value[key] for key in asdict(BackupPlan()) if key in value}),
            targets=[Target(**entry) for entry in value.get("targets", [])],
            jobs=[WritingJob(**entry) for entry in value.get("jobs", [])],
        )

    def local_targets(self) -> list[Target]:
        hostname = ask("GET", "/info")["Name"]
        return [target for target in self.targets if target.hostname == hostname]


def read_plan(bucket: Bucket) -> BackupPlan:
    """Returns the published plan. If that plan is gone or damaged, returns an empty plan with the time 0."""
    try:
        return BackupPlan.parse(bucket.read("plan"))
    except TypeError:
        return BackupPlan()


def make_plan(who: str, swarm: Swarm) -> BackupPlan:
    """Returns the backup plan: which data each node must back up, and which jobs and services write to it."""
    targets = list(backup_targets(swarm))
    histories = list(jobs_with_histories(swarm))
    jobs = list(writing_jobs(swarm, histories))
    restored_data = read_origins(who)

    # Data is ready for a backup once it is deployed, and a long-running service or a job has written to it.
    servers = (service for service in swarm.services.values() if service.lifecycle is not Lifecycle.ONE_OFF)
    written_by_servers = {name for service in servers if service.spec.replicas for name in service.spec.data}
    written_data = written_by_servers | {name for job in jobs if job.has_run for name in job.data}
    unready = undeployed_data(who) | ({name for job in jobs for name in job.data} - written_data)
    return BackupPlan(
        swarm.now,
        [target for target in targets if target.mode != OFF],
        jobs=jobs,
        served=sorted(written_by_servers),
        unready=sorted(unready),
        off=sorted({target.name for target in targets if target.mode == OFF} - unready),
        outcomes=current_outcomes(who, histories),
        restored=sorted(restored_data),
        spare=sorted(spare_copies(swarm, restored_data)),
    )


def current_outcomes(who: str, histories: Sequence[tuple[Job, History]]) -> Outcomes:
    """Returns whether each job last succeeded in writing to each volume or path. Adds to the stored outcomes
    the successful runs that have just ended. Older runs are not added, because the data may have been marked
    as incomplete since then."""
    outcomes = read_outcomes(who)
    for job, history in histories:
        # `job.history` is the stored state, and `history` is the current state. `started` is set only during
        # a run.
        has_just_succeeded = job.history.started and not (history.started or history.error)
        if has_just_succeeded:
            for name in affected_data(outcomes, job.name, job.definition.spec.data):
                outcomes.setdefault(name, {})[job.name] = True
    return outcomes


def writing_jobs(swarm: Swarm, histories: Sequence[tuple[Job, History]]) -> Iterator[WritingJob]:
    """Yields the state of each job that writes to a volume or path."""
    for job, history in histories:
        if data := sorted(job.definition.spec.data):
            # A run also counts as failed if it was started, but its service is gone.
            has_failed = bool(history.error or (history.started and not job.run) or job.read_error)
            # Advancing the history to now shows whether a run is in progress or about to start.
            is_due = bool(history.advanced_to(job.triggers, swarm.now).started)
            # Without the history, the data must get its backup, but cannot count as complete.
            has_run = bool(history.last_started or job.read_error)
            yield WritingJob(job.name, data, has_failed, is_due, has_run)


def publish_plan(who: str, bucket: Bucket, plan: BackupPlan) -> None:
    """Writes the plan to the bucket for the workers, keeping the time at which each copy was first due. Also
    saves which data was deleted, and which data has its backups turned off."""
    previous_since = bucket.read("plan").get("since", {})
    since = {target.key: previous_since.get(target.key, plan.time) for target in plan.targets}
    bucket.write("plan", asdict(replace(plan, since=since)))
    save_times(bucket, "off", dict.fromkeys(plan.off, plan.time))
    save_times(bucket, "deleted", deletions(who))


def swarm_if_manager(who: str) -> Optional[Swarm]:
    """Returns the swarm's state, or None if this node is a worker or the swarm does not respond."""
    if ask("GET", "/info")["Swarm"]["ControlAvailable"]:
        try:
            return take_inventory(who).swarm
        except EngineError as error:
            say(who, f"warning: the swarm does not respond: {error}")
    return None


def current_plan(who: str, bucket: Bucket) -> tuple[BackupPlan, bool]:
    """Returns the backup plan, and whether this node made the plan itself. A manager makes and publishes the
    plan. A worker waits for the plan to appear in the bucket."""
    swarm = swarm_if_manager(who)
    if not swarm:
        return await_plan(who, bucket), False

    plan = make_plan(who, swarm)
    try:
        publish_plan(who, bucket, plan)
    except BackupError as error:
        say(who, f"warning: the list of data was not published for the workers: {error}")
    return plan, True


def await_plan(who: str, bucket: Bucket) -> BackupPlan:
    """Waits for a manager to publish a current backup plan, and returns that plan. Falls back to the last
    plan, so that backups continue while the managers are down."""
    began = time.time()
    while (plan := read_plan(bucket)).time < began - SKEW_SECONDS:
        if time.time() - began > WAIT_SECONDS:
            say(who, f"waited {WAIT_SECONDS} s for a manager to publish the list of data")
            break
        time.sleep(POLL_SECONDS)

    if not plan.time:
        raise BackupError("no manager has published the list of data: run `digitalocean-swarm status`")
    return plan
