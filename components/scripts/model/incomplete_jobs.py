"""Decides whether data may still have the partial output of a job, whether or not that job is deployed."""

from collections.abc import Collection, Mapping

from model.mounts import overlaps

# Stands for a job whose name is not known here. A successful run of any job ends such a doubt.
UNKNOWN_JOB = "?"

# By the name of a volume or path, and then of a job: whether its last run on these files has succeeded.
Outcomes = Mapping[str, Mapping[str, bool]]


def outcomes_for(outcomes: Outcomes, name: str) -> dict[str, bool]:
    """Includes the jobs that write to a path around this one, or inside it."""
    merged: dict[str, bool] = {}
    for data, jobs in outcomes.items():
        if overlaps(data, name):
            merged |= {job: has_succeeded and merged.get(job, True) for job, has_succeeded in jobs.items()}
    return merged


def affected_data(outcomes: Outcomes, job: str, data: Collection[str]) -> set[str]:
    """Returns a job's data, and the paths around it or inside it for which a restore has recorded the job."""
    recorded = [name for name, jobs in outcomes.items() if job in jobs]
    return {*data, *(name for name in recorded if any(overlaps(name, written) for written in data))}


def find_incomplete_jobs(outcomes: Mapping[str, bool], inherited: Collection[str] = ()) -> list[str]:
    """inherited: the doubted jobs of the previous backup. They stay so until they are known to succeed."""
    known = {**dict.fromkeys(inherited, False), **outcomes}
    if any(known.values()):
        known.pop(UNKNOWN_JOB, None)
    return sorted(job for job, has_succeeded in known.items() if not has_succeeded)
