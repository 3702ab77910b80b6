"""Checks that jobs start on time, end, and succeed."""

from collections.abc import Iterator
from itertools import islice

from checks.violation import Rule, Violation
from client.parse import iso_time
from jobs.runs import Job, ended_task, job_of, name_for, outcome_of
from model.health import STARTING_SECONDS, last_error
from model.jobs import History
from model.swarm import Swarm

OVERDUE_SECONDS = 300


def jobs_with_histories(swarm: Swarm) -> Iterator[tuple[Job, History]]:
    """A history includes the end of a run that the timer has not recorded yet."""
    for name, service in sorted(swarm.services.items()):
        if service.spec.defines_job:
            job = job_of(swarm.services, name)
            task = ended_task(job.run) if job.history.started else None
            yield job, job.history.ended(*outcome_of(task)) if task else job.history


def failed_jobs(swarm: Swarm) -> Iterator[Violation]:
    for job, history in jobs_with_histories(swarm):
        name, now = job.name, swarm.now
        logs = f"`digitalocean-swarm logs {name}` shows its output"
        due = next(job.triggers.after(history.handled), now)
        if history.error:
            what = f"the job {name} failed in its run of {iso_time(history.last_started)}: {history.error}"
            again = f", and `digitalocean-swarm run {name}` runs it again" if job.triggers.manual else ""
            yield Violation(Rule.JOB, name, what, logs + again)
        if now - due > OVERDUE_SECONDS:
            todo = "`journalctl -u digitalocean-swarm-minute` on the leader shows the reason"
            yield Violation(Rule.RUNNING, name, f"the job {name} was not started at {iso_time(due)}", todo)
        elif history.started and job.run:
            is_waiting = job.run.waiting_tasks and now - history.started > STARTING_SECONDS
            if is_waiting or next(islice(job.triggers.after(history.started), 1, None), now) < now:
                state = last_error(job.run) or (
                    "it has not begun" if is_waiting else "it has outlasted two due times"
                )
                what = f"the job {name} is stuck in its run of {iso_time(history.started)}: {state}"
                todo = f"{logs}. To stop it, run `docker service rm {name_for(name, 'run')}` on a manager"
                yield Violation(Rule.RUNNING, name, what, todo)
