"""Records in labels of the swarm what jobs and restores have left in data. Only volume backups need that."""

from collections.abc import Collection, Mapping
from typing import Optional

from client.timers import has_volume_backups
from data.history import labels_below
from model.incomplete_jobs import affected_data
from model.labels import ORIGIN_LABEL, OUTCOME_LABEL
from model.swarm import Swarm
from shared.settings import label_swarm

SUCCEEDED, FAILED = "succeeded", "failed"
# The origin of data that was restored under its own name, or used since. Any other describes a spare copy.
RESTORED = "restored"


def outcome_key(job: str, name: str) -> str:
    return f"{OUTCOME_LABEL}{job}:{name}"


def read_outcomes(who: str) -> dict[str, dict[str, bool]]:
    outcomes: dict[str, dict[str, bool]] = {}
    for key, value in sorted(labels_below(who, OUTCOME_LABEL).items()):
        job, _, name = key.partition(":")
        outcomes.setdefault(name, {})[job] = value == SUCCEEDED
    return outcomes


def read_origins(who: str) -> dict[str, str]:
    return labels_below(who, ORIGIN_LABEL)


def spare_copies(swarm: Swarm, origins: Mapping[str, str]) -> dict[str, str]:
    """Returns the origins of the copies that restores have left, unless a service uses them."""
    return {name: origin for name, origin in origins.items() if origin != RESTORED and not swarm.users(name)}


def record_outcome(who: str, job: str, data: Collection[str], has_succeeded: bool) -> None:
    """Unlike the job's history, this record stays when the job is removed."""
    if not (data and has_volume_backups()):
        return
    names = affected_data(read_outcomes(who), job, data)
    label_swarm(who, {outcome_key(job, name): SUCCEEDED if has_succeeded else FAILED for name in names})


def record_origin(who: str, name: str, origin: Optional[str], incomplete_jobs: Collection[str] = ()) -> None:
    """Replaces all records of data whose files were replaced. origin: None if they were deleted."""
    former = {outcome_key(job, name): None for job in read_outcomes(who).get(name, {})}
    failed = {outcome_key(job, name): FAILED for job in incomplete_jobs}
    label_swarm(who, {**former, **failed, ORIGIN_LABEL + name: origin})


def record_use(who: str, written: Collection[str]) -> None:
    """A copy that a service or job writes to is no longer spare, even after that writer is removed."""
    if written and has_volume_backups():
        label_swarm(who, {ORIGIN_LABEL + name: RESTORED for name in read_origins(who) if name in written})


def add_incomplete_jobs(who: str, name: str, incomplete_jobs: Collection[str]) -> None:
    """For data whose files may get replaced. Its own doubts stay, and its successes must end no new one."""
    if incomplete_jobs:
        jobs = read_outcomes(who).get(name, {})
        successes = {outcome_key(job, name): None for job, has_succeeded in jobs.items() if has_succeeded}
        label_swarm(who, {**successes, **{outcome_key(job, name): FAILED for job in incomplete_jobs}})
