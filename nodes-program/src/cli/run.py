"""The manager's part of `run JOB`. If the command is interrupted, the timer records the result."""

import subprocess
import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from threading import Lock, Thread
from typing import IO, Optional

from cli.dialog import COMMAND, Refusal, begin_changes, reply
from client.inspect import list_objects, tasks_of_services
from client.logs import LOG_SECONDS
from client.parse import parse_services
from client.update import update_service
from jobs.runs import NO_STATUS, ended_task, finish_runs, inspect_jobs, job_of, outcome_of, settled, start
from model.service import Lifecycle, Service, State, Task
from model.spec import Restart, Scale, ServiceSpec
from release.attempt import is_rejected
from shared.service_labels import LIFECYCLE_LABEL, SCALE_LABEL

POLL_SECONDS = 1


class Output:
    """Sends a run's log to the CLI. The log can be read several times, and each line is sent once."""

    def __init__(self) -> None:
        self.sent = {"stdout": 0, "stderr": 0}
        self.lock = Lock()

    def read(self, *args: str) -> tuple["subprocess.Popen[str]", list[Thread]]:
        """Starts `docker service logs`, and returns the process and the threads that forward its output."""
        command = ["docker", "service", "logs", "--raw", *args]
        pipe = subprocess.PIPE
        process = subprocess.Popen(command, stdout=pipe, stderr=pipe, text=True, errors="replace")
        threads = [
            Thread(target=self.forward, args=pair, daemon=True)
            for pair in zip(self.sent, (process.stdout, process.stderr))
        ]

        for thread in threads:
            thread.start()
        return process, threads

    def forward(self, stream: str, lines: IO[str]) -> None:
        """Sends the CLI the lines of a stream that were not sent yet."""
        for number, line in enumerate(lines, 1):
            with self.lock:
                if number > self.sent[stream]:
                    self.sent[stream] = number
                    reply({stream: line})


def run(name: str, force: bool = False) -> None:
    """Runs a job or a one-off, and streams its log to the CLI.
    force: whether to run a one-off even if its version failed or was rolled back."""
    services = parse_services(list_objects(COMMAND, "services"), list_objects(COMMAND, "tasks"))
    runnable = [
        service.name
        for service in services.values()
        if service.spec.defines_job or service.is_compose_one_off
    ]
    if name not in runnable:
        raise Refusal(
            f"{name} is a service, so add a command, as in `digitalocean-swarm run {name} sh`."
            f" The jobs and one-offs are: {', '.join(sorted(runnable)) or 'none'}"
        )
    if services[name].spec.defines_job:
        run_job(name)
    elif not force and is_rejected(COMMAND, services[name].spec):
        raise Refusal(
            f"{name} was not run, because it belongs to a release that failed or was rolled back, and would"
            " repeat what that release did to your data. Deploy a fixed version, or run the live version's"
            " command with `digitalocean-swarm run SERVICE COMMAND`. `--force` runs the one-off anyway"
        )
    else:
        run_one_off(services[name])


def already_running_error(name: str) -> Refusal:
    return Refusal(f"{name} is running already; `digitalocean-swarm logs --follow {name}` shows that run")


def run_one_off(service: Service) -> None:
    """Runs a one-off again, and replies with its exit status. The existing service is updated, so that it
    keeps its registry login, a deployment waits for it, and `status` reports its failure."""
    name = service.name
    earlier_task_ids = {task.id for task in service.tasks}
    if service.live_tasks:
        raise already_running_error(name)
    if service.spec.mode.is_global or service.spec.replicas > 1:
        raise Refusal(
            f"{name} has several tasks, and `run` follows only one task. To run the one-off again, change"
            " its image, command or environment in the compose file, and deploy"
        )

    begin_changes()
    update_service(COMMAND, service.id, spec_for_one_more_run)

    def tasks() -> Optional[Sequence[Task]]:
        listed = list_objects(COMMAND, "services", id=[service.id])
        current = parse_services(listed, tasks_of_services(COMMAND, [service.id])).get(name)
        return [task for task in current.tasks if task.id not in earlier_task_ids] if current else None

    task = follow(name, tasks)
    status, error = outcome_of(task) if task else (NO_STATUS, "it was removed before it ended")
    reply({"status": status, "error": error})


def spec_for_one_more_run(spec: ServiceSpec) -> ServiceSpec:
    """Returns the spec with which the swarm runs a one-off's task exactly once more."""
    spec = spec.with_labels({LIFECYCLE_LABEL: Lifecycle.ONE_OFF.value}).forced()
    if spec.mode.is_job:
        return spec.changed(Mode={spec.mode.value: {"MaxConcurrent": 1, "TotalCompletions": 1}})

    return (
        spec.with_replicas(1)
        .with_labels({SCALE_LABEL: Scale.FILE.value})
        .with_template(spec.template.with_restart(Restart.NONE))
        .changed(UpdateConfig={**spec.update_config, "FailureAction": "continue"})
    )


def run_job(name: str) -> None:
    """Starts a run of a job, streams its log to the CLI, and replies with its exit status."""
    job = job_of(inspect_jobs(COMMAND), name)
    if job.problem and not job.triggers.manual:
        raise Refusal(f"{name} was not run, because {job.problem.what}. {job.problem.fix}")
    if not job.triggers.manual:
        raise Refusal(f"{name} has `manual: false` in its `triggers`, so only its schedule starts it")
    if settled(job, time.time()).started and not ended_task(job.run):
        raise already_running_error(name)

    begin_changes()
    finish_runs(COMMAND, name)
    job = job_of(inspect_jobs(COMMAND), name)
    now = time.time()
    history = settled(job, now)
    # The schedule may have started a run meanwhile.
    if history.started:
        raise already_running_error(name)
    # This run takes the place of a late run that is waiting.
    start(COMMAND, job, replace(history, started=now, is_queued=False))

    def tasks() -> Optional[Sequence[Task]]:
        current = job_of(inspect_jobs(COMMAND), name)
        return current.run.tasks if current.run and current.history.started == now else None

    follow(name, tasks)
    finish_runs(COMMAND, name)
    history = job_of(inspect_jobs(COMMAND), name).history
    if history.last_started != now:
        raise Refusal(f"the run of {name} was removed before it ended")
    reply({"status": history.status, "error": history.error})


def follow(name: str, poll: Callable[[], Optional[Sequence[Task]]]) -> Optional[Task]:
    """Streams the log of a run's task, and returns the task once it has ended. poll: returns the run's
    tasks, or None if the run was removed."""
    output = Output()
    reported_error = ""
    follower: Optional[subprocess.Popen[str]] = None
    try:
        while (tasks := poll()) is not None:
            task = next(iter(tasks), None)
            if task and not task.is_live:
                # The task has ended. Read its whole log, because following can miss the last lines.
                process, threads = output.read(task.id)
                for thread in threads:
                    thread.join(LOG_SECONDS)
                process.kill()
                return task
            if task and task.state is State.RUNNING and not follower:
                follower = output.read("--follow", task.id)[0]
            with output.lock:
                if task and task.error not in ("", reported_error):
                    reported_error = task.error
                    reply({"progress": f"{name} waits: {reported_error}"})
                # This keeps the CLI waiting, and raises an error if it has exited.
                print(flush=True)
            time.sleep(POLL_SECONDS)
    finally:
        if follower:
            follower.kill()
    return None
