"""Records in labels of the swarm what jobs and restores have left in data. Only volume backups need that."""

from collections.abc import Collection, Mapping
from typing import Optional

from client.timers import has_volume_backups
from data.history import swarm_labels_with_prefix
from model.incomplete_jobs import affected_data
from model.labels import ORIGIN_LABEL, OUTCOME_LABEL
from model.swarm import Swarm
from shared.settings import label_swarm

SUCCEEDED = "succeeded"
FAILED = "failed"
# The origin of data that was restored under its own name, or used since. Any other describes a spare copy.
RESTORED = "restored"


def outcome_key(job: str, name: str) -> str:
    return f"{OUTCOME_LABEL}{job}:{name}"


def read_outcomes(who: str) -> dict[str, dict[str, bool]]:
    """Returns whether each job's last run has succeeded, by volume or path and then by job."""
    outcomes: dict[str, dict[str, bool]] = {}
    for key, value in sorted(swarm_labels_with_prefix(who, OUTCOME_LABEL).items()):
        job, _, name = key.partition(":")
        outcomes.setdefault(name, {})[job] = value == SUCCEEDED
    return outcomes


def read_origins(who: str) -> dict[str, str]:
    return swarm_labels_with_prefix(who, ORIGIN_LABEL)


def spare_copies(swarm: Swarm, origins: Mapping[str, str]) -> dict[str, str]:
    """Returns the origins of the copies that restores have left, unless a service uses them."""
    return {name: origin for name, origin in origins.items() if origin != RESTORED and not swarm.users(name)}


def record_outcome(who: str, job: str, data: Collection[str], has_succeeded: bool) -> None:
    """Saves in swarm labels whether a job's run on these volumes and paths has succeeded. Unlike the job's
    history, the labels stay when the job is removed."""
    if not (data and has_volume_backups()):
        return
    names = affected_data(read_outcomes(who), job, data)
    label_swarm(who, {outcome_key(job, name): SUCCEEDED if has_succeeded else FAILED for name in names})


def record_origin(who: str, name: str, origin: Optional[str], incomplete_jobs: Collection[str] = ()) -> None:
    """Saves in swarm labels where the new files of the volume or path `name` came from, and forgets the
    outcomes of the jobs that wrote the old files.

    origin: RESTORED, a description of an extra copy that a restore left, or None if the files were deleted.
    incomplete_jobs: the jobs to mark as failed, because their output in the new files may be incomplete.
    """
    former = {outcome_key(job, name): None for job in read_outcomes(who).get(name, {})}
    failed = {outcome_key(job, name): FAILED for job in incomplete_jobs}
    label_swarm(who, {**former, **failed, ORIGIN_LABEL + name: origin})


def record_use(who: str, written: Collection[str]) -> None:
    """Marks the restored volumes and paths among `written` as in use, so that they no longer count as extra
    copies that a restore left behind.

    written: the volumes and paths that a service or job writes to.
    """
    if written and has_volume_backups():
        label_swarm(who, {ORIGIN_LABEL + name: RESTORED for name in read_origins(who) if name in written})


def add_incomplete_jobs(who: str, name: str, incomplete_jobs: Collection[str]) -> None:
    """Marks jobs as failed on a volume or path whose files are about to be replaced. Earlier failures stay.
    Earlier successes are removed, because they say nothing about the new files."""
    if incomplete_jobs:
        jobs = read_outcomes(who).get(name, {})
        successes = {outcome_key(job, name): None for job, has_succeeded in jobs.items() if has_succeeded}
        label_swarm(who, {**successes, **{outcome_key(job, name): FAILED for job in incomplete_jobs}})
