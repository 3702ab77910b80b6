"""Decides whether data may still have the partial output of a job, whether or not that job is deployed."""

from collections.abc import Collection, Mapping

from model.mounts import overlaps

# Stands for a job whose name is not known here. A successful run of any job clears this entry.
UNKNOWN_JOB = "?"

# By the name of a volume or path, and then of a job: whether its last run on these files has succeeded.
Outcomes = Mapping[str, Mapping[str, bool]]


def outcomes_for(outcomes: Outcomes, name: str) -> dict[str, bool]:
    """Returns, by job, whether the job's last run on a volume or path has succeeded. Includes the jobs that
    write to a parent folder or a subfolder of the path."""
    merged: dict[str, bool] = {}
    for data, jobs in outcomes.items():
        if overlaps(data, name):
            merged |= {job: has_succeeded and merged.get(job, True) for job, has_succeeded in jobs.items()}
    return merged


def affected_data(outcomes: Outcomes, job: str, data: Collection[str]) -> set[str]:
    """Returns a job's volumes and paths, and the overlapping paths that have a saved outcome of the job."""
    recorded = [name for name, jobs in outcomes.items() if job in jobs]
    return {*data, *(name for name in recorded if any(overlaps(name, written) for written in data))}


def find_incomplete_jobs(outcomes: Mapping[str, bool], inherited: Collection[str] = ()) -> list[str]:
    """Returns the jobs whose output may be partial, because their last run is not known to have succeeded.

    The placeholder UNKNOWN_JOB is dropped as soon as any job has succeeded.

    outcomes: by job, whether its last run has succeeded.
    inherited: the incomplete jobs of the previous backup."""
    all_outcomes = {**dict.fromkeys(inherited, False), **outcomes}
    if any(all_outcomes.values()):
        all_outcomes.pop(UNKNOWN_JOB, None)
    return sorted(job for job, has_succeeded in all_outcomes.items() if not has_succeeded)
