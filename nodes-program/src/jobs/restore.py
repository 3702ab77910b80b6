"""Keeps a restored swarm from repeating a job's run.

A backup has the jobs' histories of its time, so it cannot tell what the lost swarm has run afterwards.
"""

from collections.abc import Mapping
from dataclasses import asdict, replace
from functools import partial
from itertools import takewhile

from client.parse import iso_time
from client.state import remove
from jobs.runs import NO_STATUS, Job, ended_task, inspect_jobs, job_of, outcome_of
from model.service import Service
from shared.progress import retry, say
from shared.service_labels import RUN_LABEL

UNKNOWN_RESULT = "its result is unknown, because the swarm was restored from a backup taken during that run"


def skip_uncertain_runs(who: str, now: float) -> None:
    """Removes the runs that were in progress at the time of the backup, and skips all runs that were due up
    to `now`. Names each of them in a warning."""
    services = inspect_jobs(who)
    for service in services.values():
        # The label is empty on the service of `run SERVICE COMMAND`, which must not start again either.
        if RUN_LABEL in service.spec.labels:
            retry(who, partial(remove, "services", service.id))

    for name, service in sorted(services.items()):
        if service.spec.defines_job:
            retry(who, partial(skip_runs, who, services, name, now))


def skip_runs(who: str, services: Mapping[str, Service], name: str, now: float) -> None:
    job = job_of(services, name)
    history = job.history

    if runs := uncertain_runs(job, now):
        advice = f". If a run is missing, start it with `digitalocean-swarm run {name}`"
        say(
            who,
            f"warning: the job {name} skips what the lost swarm may already have run: {', and '.join(runs)}"
            + (advice if job.triggers.manual else ""),
        )

    if history.started:
        history = history.ended(0, "") if has_succeeded(job) else history.ended(NO_STATUS, UNKNOWN_RESULT)
    job.state.write(asdict(replace(history, handled=max(history.handled, now), is_queued=False)))


def has_succeeded(job: Job) -> bool:
    """Returns whether the run in the backup had succeeded. A failure may be the effect of the restore."""
    task = ended_task(job.run)
    return task is not None and outcome_of(task)[0] == 0


def uncertain_runs(job: Job, now: float) -> list[str]:
    """Describes the runs whose results the backup lacks."""
    history = job.history
    runs = []
    if history.started and not has_succeeded(job):
        runs.append(f"the run that began at {iso_time(history.started)}")
    if history.is_queued:
        runs.append("a queued run")

    # This manager cannot compute the due times of a job with a problem, such as an unknown time zone.
    if job.problem:
        return [*runs, f"any run that was due after {iso_time(history.handled)}"]

    due = list(takewhile(lambda moment: moment <= now, job.triggers.after(history.handled)))
    if len(due) == 1:
        runs.append(f"the run that was due at {iso_time(due[0])}")
    elif due:
        runs.append(f"the {len(due)} runs that were due from {iso_time(due[0])} to {iso_time(due[-1])}")
    return runs
