"""Checks that jobs start on time, end, and succeed."""

from collections.abc import Iterator

from checks.violation import Rule, Violation
from client.inspect import list_objects
from client.parse import iso_time
from jobs.runs import (
    Job,
    ended_task,
    is_dismissed,
    jobs_with_histories,
    name_for,
)
from model.health import STARTING_SECONDS, last_error
from model.jobs import History
from model.late_runs import LONGEST_WAIT_SECONDS
from model.service import Service
from model.swarm import Swarm
from shared.engine import EngineError
from shared.service_labels import JOB_LABEL, RUN_LABEL
from shared.swarm import labels_of

OVERDUE_SECONDS = 300
READ_JOURNAL = "`journalctl -u digitalocean-swarm-minute` on the leader shows the reason"


def failed_jobs(swarm: Swarm) -> Iterator[Violation]:
    """Reports the jobs that cannot be scheduled, have failed, have not started on time, are stuck, or still
    run after their removal."""
    for job, history in jobs_with_histories(swarm):
        try:
            yield from problems_of(swarm, job, history)
        except EngineError as error:
            what = f"the job {job.name} could not be checked: {error}"
            yield Violation(Rule.RUNNING, job.name, what, READ_JOURNAL)

    for name, run in orphaned_runs(swarm).items():
        if not ended_task(run):
            fix = f"`digitalocean-swarm logs {name}` shows its output. {how_to_stop(swarm, run)}"
            yield Violation(Rule.RUNNING, name, f"the job {name} was removed, but its run continues", fix)


def problems_of(swarm: Swarm, job: Job, history: History) -> Iterator[Violation]:
    name = job.name
    now = swarm.now
    logs = f"`digitalocean-swarm logs {name}` shows its output"
    if history.error and not is_dismissed(job, history.last_started):
        what = f"the job {name} failed in its run of {iso_time(history.last_started)}: {history.error}"
        again = f", and `digitalocean-swarm run {name}` runs it again" if job.triggers.manual else ""
        dismiss = f"To accept the failure, run `digitalocean-swarm run --dismiss {name}`"
        yield Violation(Rule.JOB, name, what, f"{logs}{again}. {dismiss}")

    if job.waiting_since:
        due = job.waiting_since + LONGEST_WAIT_SECONDS
    else:
        due = next(job.triggers.after(history.handled), now)

    if job.problem:
        what = f"the job {name} cannot be scheduled, because {job.problem.what}"
        yield Violation(Rule.RUNNING, name, what, job.problem.fix)
    elif now - due > OVERDUE_SECONDS:
        yield Violation(
            Rule.RUNNING, name, f"the job {name} was not started at {iso_time(due)}", READ_JOURNAL
        )
    elif history.started and job.run:
        is_waiting = job.run.waiting_tasks and now - history.started > STARTING_SECONDS
        if is_waiting or job.triggers.stuck_at(history.started) < now:
            state = last_error(job.run) or (
                "it has not begun"
                if is_waiting
                else f"it has run for {(now - history.started) // 60:.0f} minutes"
            )
            what = f"the job {name} is stuck in its run of {iso_time(history.started)}: {state}"
            yield Violation(Rule.RUNNING, name, what, f"{logs}. {how_to_stop(swarm, job.run)}")


def how_to_stop(swarm: Swarm, run: Service) -> str:
    """Returns advice on stopping a job's run. Killing the container is preferred, because the run then keeps
    its log and counts as failed."""
    for task in swarm.active_tasks(run):
        if (node := swarm.node(task.node_id)) and task.has_container:
            command = (
                f"digitalocean-swarm ssh {node.name or node.hostname} docker kill {task.container_id[:12]}"
            )
            return f"To stop the job, run `{command}`"
    return f"To stop the job, run `docker service rm {run.name}` on a manager"


def orphaned_runs(swarm: Swarm) -> dict[str, Service]:
    """Returns the runs whose job has been removed, by the job's name."""
    runs = {job: service for service in swarm.services.values() if (job := service.spec.label(RUN_LABEL))}
    return {name: run for name, run in runs.items() if name not in swarm.services}


def removed_jobs(who: str, swarm: Swarm) -> dict[str, str]:
    """Maps the name of each removed job that has left a run or a saved log to the ID of the run's service.
    The ID is empty if only the log, which is a Docker config, is left."""
    specs = (config["Spec"] for config in list_objects(who, "configs", label=[JOB_LABEL]))
    logged = {
        job for spec in specs if spec["Name"] == name_for(job := labels_of(spec).get(JOB_LABEL, ""), "log")
    }
    runs = {name: run.id for name, run in orphaned_runs(swarm).items()}
    return {**dict.fromkeys(logged - swarm.services.keys(), ""), **runs}
