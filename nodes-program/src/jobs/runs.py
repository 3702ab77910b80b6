"""Starts the runs of jobs, and records their results."""

import json
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import asdict, dataclass, replace
from functools import cached_property
from typing import Optional

from client.containers import inspect_container, read_exit_info
from client.inspect import list_objects
from client.logs import log_tail
from client.parse import parse_services, parse_time
from client.state import STATE_LABEL, State, create_config, find_config, read_config, remove
from data.contents import record_outcome
from jobs.triggers import JobProblem, read_triggers
from model.hashing import hash_of
from model.jobs import MISSED_SECONDS, History, Triggers, parse_stored
from model.service import Lifecycle, Service, Task
from model.swarm import Swarm
from shared.engine import EngineError, ask
from shared.service_labels import JOB_LABEL, LIFECYCLE_LABEL, LOGIN_LABEL, OWNER_LABEL, RUN_LABEL, STACK_LABEL

# On the service of a run: its `History.started`.
STARTED_LABEL = "digitalocean-swarm.run-started"
# A config holds at most 500 kB.
LOG_LINES, LOG_BYTES = 1000, 100_000
# The status of a run whose command has returned none, as for `docker run`.
NO_STATUS = 125


@dataclass(frozen=True)
class Job:
    definition: Service
    state: State
    run: Optional[Service]
    # The engine's error, if it did not return the history. `state` is then empty.
    read_error: str = ""

    @property
    def name(self) -> str:
        return self.definition.name

    @cached_property
    def triggers(self) -> Triggers:
        """The triggers, without a schedule that this manager cannot follow."""
        return read_triggers(self.definition.spec)[0]

    @cached_property
    def problem(self) -> Optional[JobProblem]:
        if self.read_error:
            fix = "If the error remains, read `journalctl -u docker` on the leader"
            return JobProblem(f"its history could not be read: {self.read_error}", fix)
        return read_triggers(self.definition.spec)[1]

    @property
    def history(self) -> History:
        stored = self.stored_history() if self.state.config else History()
        return stored.with_schedule(self.triggers, self.definition.updated_at)

    @property
    def written_at(self) -> float:
        """When the history was last changed, or 0 if there is none."""
        return parse_time(self.state.config["UpdatedAt"]) if self.state.config else 0

    @property
    def waiting_since(self) -> float:
        """Since when a queued run has been waiting although no run is in progress, or else 0."""
        return self.written_at if self.history.is_queued and not self.history.started else 0

    def stored_history(self) -> History:
        """Returns the stored history, or a substitute if it is damaged. The substitute repeats no run,
        because each run begins with a write of the history."""
        if "handled" in self.state.value:
            with suppress(ValueError):
                return parse_stored(History, self.state.value)

        return History(
            handled=self.written_at,
            started=started_at(self.run) if self.run else 0,
            last_started=self.written_at,
            status=NO_STATUS,
            error="its history was damaged, so the result is unknown",
        )


def started_at(run: Service) -> float:
    try:
        return float(run.spec.label(STARTED_LABEL))
    except ValueError:
        return run.updated_at


def name_for(job: str, kind: str) -> str:
    """Returns the name of a job's `run`, `log`, `history` or `dismiss`. Names have at most 63 characters."""
    return f"{job[:48]}-{kind}-{hash_of(job)[:6]}"


def stored_state_of(definition: Service, kind: str) -> State:
    """Reads a job's `history` or `dismiss`. A value that is no JSON object counts as empty, so that the next
    write replaces it."""
    name = name_for(definition.name, kind)
    state = State(name, find_config(name), {STACK_LABEL: definition.spec.stack, JOB_LABEL: definition.name})
    if state.config is None or has_object(state):
        return state

    spec = {**state.config["Spec"], "Labels": {STATE_LABEL: "{}"}}
    return replace(state, config={**state.config, "Spec": spec})


def has_object(state: State) -> bool:
    try:
        return isinstance(state.value, dict)
    except (ValueError, TypeError, KeyError):
        return False


def job_of(services: Mapping[str, Service], name: str) -> Job:
    return Job(
        services[name], stored_state_of(services[name], "history"), services.get(name_for(name, "run"))
    )


def dismiss_run(job: Job, started: float) -> None:
    """Ends the alert for one failed run. Its history stays, so backups still distrust what it wrote."""
    stored_state_of(job.definition, "dismiss").write({"started": started})


def is_dismissed(job: Job, started: float) -> bool:
    return stored_state_of(job.definition, "dismiss").value == {"started": started}


def inspect_jobs(who: str) -> Mapping[str, Service]:
    """Returns only the jobs and their runs, which is much cheaper than reading the swarm."""
    definitions, runs = (list_objects(who, "services", label=[label]) for label in (JOB_LABEL, RUN_LABEL))
    return parse_services(definitions + runs, list_objects(who, "tasks", label=[RUN_LABEL]) if runs else [])


def ended_task(run: Optional[Service]) -> Optional[Task]:
    return next((task for task in run.tasks if not task.is_live), None) if run else None


def ran_out_of_memory(task: Task) -> bool:
    """Returns whether a task is known to have run out of memory. Only this node's engine is asked, because a
    call to another node could delay the other jobs."""
    try:
        details = inspect_container(task.container_id) if task.container_id else None
    except EngineError:
        # The outcome must be saved even without its cause.
        return False
    return details is not None and read_exit_info(details).ran_out_of_memory


def outcome_of(task: Task) -> tuple[int, str]:
    """Returns the exit status and the error message of a task that has ended."""
    if task.has_failed:
        cause = "it ran out of memory: " if ran_out_of_memory(task) else ""
        return task.exit_code if task.exit_code > 0 else NO_STATUS, cause + task.public_error
    return (0, "") if task.has_exited else (NO_STATUS, "it was stopped, because its node was drained or lost")


def finish_runs(who: str, job: str = "") -> None:
    """Finishes the ended runs of one job, or of all jobs. Raises EngineError if a run's service remains."""
    services = inspect_jobs(who)
    for run in services.values():
        if job in ("", run.spec.label(RUN_LABEL)):
            finish_run(who, services, run)


def finish_run(who: str, services: Mapping[str, Service], run: Service) -> None:
    """If a service is a job's run that has ended, saves its outcome and its log, and removes the service."""
    if (name := run.spec.label(RUN_LABEL)) and (task := ended_task(run)):
        record_outcome(who, name, run.spec.data, outcome_of(task)[0] == 0)
        if name in services:
            save_outcome(job_of(services, name), run, task)
        else:
            save_log(run, log_of(run, task.error))
        remove("services", run.id)


def save_outcome(job: Job, run: Service, task: Task) -> None:
    """Saves a run's result in its job's history, and saves its log. Does nothing if the history no longer
    lists that run as started.

    run: the temporary service that ran the job.
    task: that service's task, which has ended.
    """
    if str(job.history.started) != run.spec.label(STARTED_LABEL):
        return

    log = log_of(run, task.error)
    try:
        job.state.write(asdict(job.history.ended(*outcome_of(task))))
    except EngineError:
        # The timer and the command `run` may both have seen the end.
        if job_of({job.name: job.definition}, job.name).history.started == job.history.started:
            raise
        return
    save_log(run, log)


def log_of(run: Service, error: str = "") -> bytes:
    return (log_tail(run.id, LOG_LINES)[-LOG_BYTES:] + (f"{error}\n".encode() if error else b"")) or b"\n"


def save_log(run: Service, log: bytes) -> None:
    """Stores a run's log in a swarm config, which replaces the log of the job's previous run."""
    job = run.spec.label(RUN_LABEL)
    if read_config(name_for(job, "log")) != log:
        remove("configs", name_for(job, "log"))
        create_config(name_for(job, "log"), log, {STACK_LABEL: run.spec.stack, JOB_LABEL: job})


def start(who: str, job: Job, history: History) -> None:
    """Starts a run, as a copy of the job's service with one replica. Fails if another process has changed the
    job's history meanwhile.

    history: the job's history, including the new run.
    """
    spec = job.definition.spec
    job.state.write(asdict(history))
    # A run that is removed with its stack reports no end, so it counts as failed until it succeeds.
    record_outcome(who, job.name, spec.data, False)

    run_label = {RUN_LABEL: job.name}
    labels = {
        STACK_LABEL: spec.stack,
        OWNER_LABEL: spec.label(OWNER_LABEL),
        LIFECYCLE_LABEL: Lifecycle.ONE_OFF.value,
    }
    labels |= {**run_label, STARTED_LABEL: str(history.started)}
    template = spec.template.with_container(Labels={**spec.template.container.get("Labels", {}), **run_label})
    run = spec.with_template(template).with_replicas(1).changed(Name=name_for(job.name, "run"), Labels=labels)

    login = read_config(spec.label(LOGIN_LABEL)) if spec.label(LOGIN_LABEL) else b""
    ask("POST", "/services/create", run.body, json.loads(login or b"{}"))


def settled(job: Job, now: float) -> History:
    """Returns a job's history. If a run was started some time ago but has no service, the returned history
    shows that run as failed. Such a run is not repeated."""
    history = job.history
    if history.started and not job.run and now - history.started > MISSED_SECONDS / 2:
        return history.ended(NO_STATUS, "its service was not created, or was removed by hand")
    return history


def jobs_with_histories(swarm: Swarm) -> Iterator[tuple[Job, History]]:
    """Yields each job of the swarm with its history. A history includes the end of a run that the timer has
    not recorded yet. A job with a `problem` is yielded too."""
    for name, service in sorted(swarm.services.items()):
        if service.spec.defines_job:
            try:
                job = job_of(swarm.services, name)
            except EngineError as error:
                job = Job(service, State("", None), swarm.services.get(name_for(name, "run")), str(error))
            task = ended_task(job.run) if job.history.started else None
            yield job, job.history.ended(*outcome_of(task)) if task else settled(job, swarm.now)
