"""The minute timer's work for jobs. A failure affects only the job in which it occurs."""

from collections.abc import Callable
from dataclasses import asdict, replace
from functools import cache, partial

from client.inspect import inspect_swarm
from client.parse import iso_time
from data.contents import record_outcome
from jobs.runs import Job, finish_run, inspect_jobs, job_of, log_of, save_log, settled, start
from model.jobs import History
from model.late_runs import LATE_SECONDS, LONGEST_WAIT_SECONDS, awaited_services
from model.swarm import Swarm
from shared.progress import say
from shared.service_labels import RUN_LABEL
from shared.steps import Steps


def run_due_jobs(who: str, now: float) -> None:
    """Records the runs that have ended, and starts each job whose scheduled time has come."""
    steps = Steps(who)
    services = inspect_jobs(who)
    # The service of a run that could not be recorded is still there, and has the name of the next run.
    blocked = set()
    for run in services.values():
        name = run.spec.label(RUN_LABEL)
        if name and not steps.run(f"record the run of {name}", partial(finish_run, who, services, run)):
            blocked.add(name)

    services = inspect_jobs(who)
    # Only late runs need the whole swarm.
    read_swarm = cache(partial(inspect_swarm, who))
    for name, service in services.items():
        if service.spec.defines_job and name not in blocked:
            steps.run(f"schedule {name}", lambda: run_if_due(who, job_of(services, name), now, read_swarm))


def run_if_due(who: str, job: Job, now: float, read_swarm: Callable[[], Swarm]) -> None:
    """Advances a job's history to `now`, and starts a run if one is due."""
    if job.problem:
        say(who, f"error: {job.name} cannot be scheduled, because {job.problem.what}. {job.problem.fix}")
        return

    previous = settled(job, now)
    # `started` is the start time of the run in progress. `settled` clears it if the run's service is gone,
    # which counts as a failure.
    if job.history.started and not previous.started:
        record_outcome(who, job.name, job.definition.spec.data, False)

    # A new start time means that a run is due.
    history = previous.advanced_to(job.triggers, now)
    if history.started == previous.started:
        job.state.write(asdict(history))
        # Somebody may remove the service of a run that is stuck, and with it the log.
        if job.run and history.started and job.triggers.stuck_at(history.started) < now:
            save_log(job.run, log_of(job.run))
    elif not postpone_if_late(who, job, history, now, read_swarm):
        start(who, job, history)
        say(who, f"started {job.name}")


def postpone_if_late(
    who: str, job: Job, history: History, now: float, read_swarm: Callable[[], Swarm]
) -> bool:
    """Queues a late run while a service that it may need is not ready. Returns whether the run must wait.

    history: the job's history, including the new run. Its `handled` is the run's due time."""
    if now - history.handled <= LATE_SECONDS:
        return False
    awaited = ", ".join(awaited_services(read_swarm(), job.definition.spec))
    if not awaited:
        return False

    deadline = (job.waiting_since or now) + LONGEST_WAIT_SECONDS
    if now >= deadline:
        say(who, f"warning: the late run of {job.name} waits no longer for {awaited}")
        return False

    # A further write would begin the wait anew.
    if not job.waiting_since:
        job.state.write(asdict(replace(history, started=0, is_queued=True)))
    say(who, f"the late run of {job.name} waits for {awaited}, until {iso_time(deadline)} at most")
    return True
