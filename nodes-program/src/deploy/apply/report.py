"""Formats the outcome of a deployment as messages and outputs."""

import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Optional

from checks.tasks import IF_ON_PURPOSE
from client.containers import ExitInfo
from client.excerpt import VARIABLE_PART
from client.logs import task_log
from deploy.apply.crashes import CRASHING_SECONDS
from deploy.apply.evidence import FEWEST_LOG_ROWS, Finding, TaskLog, masked_lines, quoted
from deploy.apply.failures import MOST_EXITS, Reason, ServiceFailure
from deploy.apply.monitor import Monitor
from deploy.apply.ports import describe, how_to_bind
from deploy.apply.slow_stops import KILLED
from deploy.console import Console
from deploy.inspect.health import HealthCheck, health_check_of, is_rejected_for_its_image, pull_error
from deploy.plan.pre_start import has_run_other_hooks
from images import PREFIX
from model.health import STEADY_SECONDS
from model.service import Lifecycle, Service, State, Task, UpdateState
from model.spec import ServiceSpec
from model.traefik import Route, urls_of
from release.parts import is_same_image
from shared.service_labels import LISTENS_LABEL, PRE_START_LABEL

# After this long in one state, the progress says what a task waits for.
SLOW_SECONDS = 10
INITIALIZING = "it is still running its init scripts"
DRAINING = "an old task is still stopping"
REASON_TEXTS = {
    Reason.ONE_OFF_FAILED: "has failed",
    Reason.UPDATE_FAILED: "failed in its update",
    Reason.REJECTED: "cannot be started",
    Reason.CRASH_LOOP: f"has exited {MOST_EXITS} times",
    Reason.KEPT_CRASHING: f"has kept crashing for {CRASHING_SECONDS} s",
    Reason.CRASHED: "has crashed",
    Reason.NOT_RESTARTED: "has failed, and will not be restarted",
    Reason.NO_NODE: "finds no node",
    Reason.WRONG_ADDRESS: "cannot serve its URL",
    Reason.TIMEOUT: "is not healthy after {seconds} s ({limit})",
    Reason.STILL_RUNNING: "has not finished after {seconds} s ({limit}).",
    Reason.REMOVED: "was removed by somebody else during the deployment.",
}
# The failures with which a deployment ends a wait.
GIVING_UP = (Reason.KEPT_CRASHING, Reason.TIMEOUT, Reason.STILL_RUNNING)
# Explanations for the task states in which the swarm reports no error.
STATE_DESCRIPTIONS = {
    State.NEW: "a task has no address yet, so one of its networks may be full",
    State.PREPARING: "a node is still pulling its image",
    State.STARTING: "its container is still starting",
    State.RUNNING: "it has not run for long enough",
    State.COMPLETE: "its command exits with status 0; if it is a one-off, give it `restart: on-failure`",
}
NOT_HEALTHY = "its health check has not succeeded yet"
NOT_READY = "it does not respond on the port of its `x-ports` yet"
MORE_MEMORY = "Raise the service's memory limit, or use a larger droplet."
SERVER_EXITS = "it is a server, and its command exits with status 0"


def explain(
    console: Console, monitor: Monitor, failures: Sequence[ServiceFailure], seconds: int
) -> list[Finding]:
    """Describes the failures, beginning with the services that have crashed. If the deployment has given up
    waiting, the services whose crashes were excused until then are described too."""
    if not failures:
        return []

    names = sorted(monitor.watched.keys() & monitor.services.keys())
    crashed = [name for name in names if has_crashed(monitor, name)]
    if any(failure.reason in GIVING_UP for failure in failures):
        failed = {failure.service for failure in failures}
        failures = [
            *failures,
            *(ServiceFailure(name, Reason.CRASHED) for name in crashed if name not in failed),
        ]

    findings = []
    for failure in sorted(failures, key=lambda failure: failure.service not in crashed):
        finding = finding_of(console, monitor, failure, seconds, may_need_time=not crashed)
        findings.append(replace(finding, is_crash=failure.service in crashed))
    return findings


def has_crashed(monitor: Monitor, name: str) -> bool:
    """Returns whether a service has crashed and not recovered, unless it was already failing."""
    is_down = not monitor.health(name).is_final and not monitor.watched[name].plan.was_failing
    return is_down and bool(monitor.crashes_of(name))


def finding_of(
    console: Console, monitor: Monitor, failure: ServiceFailure, seconds: int, may_need_time: bool
) -> Finding:
    """Describes a failure, with the swarm's reason and the log of the most relevant task. `may_need_time` is
    false if a crash is the likelier reason why a service is slow."""
    name = failure.service
    limit = console.setting("timeoutSeconds")
    text = f"{name} {REASON_TEXTS[failure.reason].format(seconds=seconds, limit=limit)}"
    if failure.reason in (Reason.STILL_RUNNING, Reason.REMOVED):
        return Finding(text)

    task = most_relevant_task(monitor, failure)
    if task is None:
        return Finding(f"{text}: {describe_service_failure(monitor, name)}")

    check = None if failure.reason is Reason.WRONG_ADDRESS else unmet_health_check(monitor, name, task)
    details = describe_health_check(console, monitor, task, check) if check else []
    logs = logs_of_failure(console, monitor, name, task) if task.has_container else []
    if len(logs) == 1 and (details or not logs[0].lines):
        logs = [replace(logs[0], heading="  Its log:" if logs[0].lines else "  Its log is empty.")]

    output = [task.error, *(line.text for log in logs for line in log.lines)]
    advice = explain_exec_format(output) or advice_for(console, monitor, name, task)
    if may_need_time and not advice:
        advice = advice_if_slow(console, monitor, name, task, bool(check))
    return Finding(
        f"{text}: {describe_task_failure(monitor, name, task, bool(check))}", details, logs, advice
    )


def unmet_health_check(monitor: Monitor, name: str, task: Task) -> Optional[HealthCheck]:
    """Returns the health check that a task has failed, or has not passed yet."""
    if monitor.is_unhealthy(task):
        return health_check_of(task)
    if task.state is not State.STARTING or not task.has_container or task.template.readiness_ports:
        return None

    # On a slow node, a task without a health check stays in this state too.
    check = health_check_of(task)
    return check if check.command or monitor.watched[name].spec.has_health_check else None


def advice_for(console: Console, monitor: Monitor, name: str, task: Task) -> str:
    """Returns advice on fixing a failed task, or an empty string if the cause is unknown."""
    if is_rejected_for_its_image(task):
        return explain_pull(console, monitor, task)
    if task.has_no_node and "insufficient resources" in task.error:
        return (
            "Lower `deploy.resources.reservations`, or add a node. If other services of the stack have"
            " taken the room, add this service to their `depends_on`, so that it is placed first."
        )
    if monitor.exit_infos.get(task.id, ExitInfo()).ran_out_of_memory:
        return MORE_MEMORY
    if monitor.is_unhealthy(task) and task.has_exited:
        return (
            "Fix what the health check reports. If the service only needs longer to start, raise the"
            " check's `start_period`."
        )
    if task.has_failed and task.exit_code == KILLED:
        return f"The task was killed, which usually means a lack of memory. {MORE_MEMORY}"

    problem = monitor.port_problem(name)
    return how_to_bind(problem.socket) if problem and problem.task == task and problem.socket else ""


def advice_if_slow(console: Console, monitor: Monitor, name: str, task: Task, has_health_check: bool) -> str:
    """Returns the advice to allow more time if a task may only be slow, and otherwise an empty string."""
    if_slow = f"If the service needs longer to start, raise `{console.setting('timeoutSeconds')}`."
    if (problem := monitor.port_problem(name)) and problem.task == task:
        return if_slow if urls_of(monitor.watched[name].spec) else f"{if_slow} {IF_ON_PURPOSE}."
    return if_slow if task.state in (State.PREPARING, State.STARTING) and not has_health_check else ""


def explain_exec_format(output: Sequence[str]) -> str:
    """Returns an explanation if the output contains "exec format error", and otherwise an empty string."""
    if not any("exec format error" in line.lower() for line in output):
        return ""
    return (
        '"exec format error" means that a program is built for a different architecture from the node\'s, or'
        " that a script lacks its `#!` line. Droplets are linux/amd64: remove `--platform` from the `FROM` of"
        " the Dockerfile's final stage, and compile for `$TARGETARCH`."
    )


def log_of(console: Console, monitor: Monitor, name: str, task: Task) -> TaskLog:
    lines = masked_lines(console, monitor.first_logs.get(task.id) or task_log(task))
    return TaskLog(monitor.watched[name].spec, task, lines)


def logs_of_failure(console: Console, monitor: Monitor, name: str, task: Task) -> list[TaskLog]:
    """Returns the logs of the service's first failed task and of `task`, or a single log if they are alike.
    The first log matters because a later task may fail only on what the first task left behind."""
    first_task = next(iter(monitor.unexpected_exits(name)), task)
    last = log_of(console, monitor, name, task)
    first = last if first_task.id == task.id else log_of(console, monitor, name, first_task)

    # Compare the logs without the parts that vary between runs.
    texts = {
        frozenset(VARIABLE_PART.sub("", line.text) for line in log.lines)
        for log in (first, last)
        if log.lines
    }
    if len(texts) < 2:
        return [first if first.lines else last]

    return [
        replace(first, heading="  The first task that failed:"),
        replace(last, heading="  The last task:"),
    ]


@dataclass(frozen=True)
class Delay:
    """Why a service is slow to become healthy."""

    reason: str
    # The duration that completes the reason, if it has one. It varies, and does not make this another delay.
    seconds: float = field(default=0, compare=False)

    def __str__(self) -> str:
        return f"{self.reason} for {self.seconds:.0f} s" if self.seconds else self.reason


def delay_of(monitor: Monitor, name: str) -> Optional[Delay]:
    """Returns why a service is slow to become healthy, or None if there is nothing to explain."""
    if name in monitor.watched and monitor.watched[name].is_initializing:
        return Delay(INITIALIZING)

    problem = monitor.port_problem(name)
    if name in monitor.ports.other_ports and not problem:
        return Delay(monitor.ports.other_ports[name])
    if problem and (problem.socket or time.monotonic() - problem.since > SLOW_SECONDS):
        is_routed = urls_of(monitor.watched[name].spec)
        label = "" if is_routed else f'; if that is intended, give it the label `{LISTENS_LABEL}: "false"`'
        return Delay(describe(problem) + label)
    if (
        name in monitor.watched.keys() & monitor.services.keys()
        and (seconds := monitor.replacement_stable_seconds(name)) > STEADY_SECONDS
    ):
        return Delay("a task has exited, so its replacement must run", seconds)

    for task in monitor.stopping(monitor.services[name].tasks if name in monitor.services else []):
        first_seen, last_seen = monitor.seen_stopping[task.id]
        if last_seen - first_seen > SLOW_SECONDS:
            return Delay(DRAINING)

    for task in monitor.services[name].waiting_tasks if name in monitor.services else []:
        if task.state in STATE_DESCRIPTIONS and monitor.swarm.now - task.state_since > SLOW_SECONDS:
            return Delay(describe_task_state(task, monitor.services[name].spec.has_health_check))
    return None


def describe_task_state(task: Task, has_health_check: bool) -> str:
    """Describes what a task without an error is waiting for."""
    if task.state is State.STARTING and task.template.readiness_ports:
        return NOT_READY
    if task.state is State.STARTING and has_health_check:
        return NOT_HEALTHY
    return STATE_DESCRIPTIONS.get(task.state, f"a task is {task.state.value}")


def explain_pull(console: Console, monitor: Monitor, task: Task) -> str:
    """Returns why a task's image could not be pulled, with advice. An `@` in the image's name means that the
    registry has resolved the tag to a digest."""
    if task.template.image.startswith(PREFIX):
        return (
            f"The node could not pull from the cluster's image store ({pull_error(task) or task.error})."
            " `digitalocean-swarm status` reports a full disk or a lost image."
        )

    logins = console.setting("registries")
    private = f"If the image is private, give the stack a login in `{logins}` or `dockerConfig`."
    # Since Docker 29.7, the task's own error is that of the pull, and has been printed.
    is_printed = "No such image" not in task.error
    if cause := task.error if is_printed else pull_error(task):
        login = "" if "@" in task.template.image and "auth" not in cause else f" {private}"
        return f"The pull failed.{login}" if is_printed else f"The pull failed: {cause}.{login}"

    node = monitor.swarm.node(task.node_id)
    if "@" not in task.template.image or not node:
        return private

    name = node.name or node.hostname
    return (
        f"{name} could not pull the image, for example because its disk is full or the login in `{logins}`"
        f" has expired. This shows the cause:\n"
        f"    digitalocean-swarm ssh {name} journalctl -u docker -g pulling"
    )


def describe_health_check(console: Console, monitor: Monitor, task: Task, check: HealthCheck) -> list[str]:
    """Returns lines with a health check's command, exit code and output. The command and the output are left
    out if secrets cannot be masked."""
    command = f"runs `{check.command}`" if check.command else "is the HEALTHCHECK of its image"
    if not console.knows_secrets:
        return [f"  Its health check exits with {check.exit_code}."] if check.exit_code else []
    if check.exit_code is not None:
        output = quoted(console, masked_lines(console, check.output), FEWEST_LOG_ROWS)
        return [
            f"  Its health check {command}, which exits with {check.exit_code}{':' * bool(output)}",
            *output,
        ]

    node = monitor.swarm.node(task.node_id)
    return [
        f"  Its health check {command}. The check's result is unknown. While the task exists,"
        f" 'docker inspect {task.container_id[:12]}' on {node.title if node else 'its node'}"
        " shows the check's output."
    ]


def most_relevant_task(monitor: Monitor, failure: ServiceFailure) -> Optional[Task]:
    """Returns the task that best explains a service's failure, if there is such a task."""
    service = monitor.services[failure.service]
    lifecycle = monitor.watched[failure.service].lifecycle
    unsteady = [task for task in service.replicas if not monitor.is_steady(service, task, lifecycle)]
    if failure.reason is Reason.NO_NODE:
        return next(task for task in unsteady if task.has_no_node)

    problem = monitor.port_problem(service.name)
    if problem and failure.reason in (Reason.WRONG_ADDRESS, Reason.TIMEOUT):
        return problem.task

    tasks = [task for task in unsteady if task.state is not State.RUNNING]
    tasks += monitor.unexpected_exits(service.name)
    initializing = service.live_tasks if monitor.watched[service.name].is_initializing else []
    return next(reversed(tasks or unsteady or initializing), None)


def describe_task_failure(monitor: Monitor, name: str, task: Task, has_health_check: bool) -> str:
    """Describes why a task of the service `name` has failed, or is not healthy yet."""
    if monitor.exit_infos.get(task.id, ExitInfo()).ran_out_of_memory:
        return "it ran out of memory"
    if task.has_exited and monitor.is_unhealthy(task):
        return task.error if task.is_unhealthy else "its health check has failed"
    if task.state is State.COMPLETE and monitor.watched[name].lifecycle is Lifecycle.SERVER:
        return SERVER_EXITS
    if monitor.watched[name].is_initializing and task.is_running:
        return INITIALIZING
    if (problem := monitor.port_problem(name)) and problem.task == task:
        return describe(problem)
    other_ports = monitor.ports.other_ports.get(name) if task.has_process else ""
    return task.error or other_ports or describe_task_state(task, has_health_check)


def describe_service_failure(monitor: Monitor, name: str) -> str:
    """Describes why a service is not healthy when none of its tasks explains that."""
    service = monitor.services[name]
    if monitor.stopping(service.tasks):
        return "an old task has not stopped"
    if service.update is UpdateState.NONE and service.spec != monitor.watched[name].spec:
        return "another command has changed the service meanwhile; try again"
    return "it lacks tasks" if service.update is UpdateState.NONE else f"its update is {service.update.value}"


def left_running(name: str) -> str:
    """Returns the message about a one-off that still runs after a failed deployment."""
    return (
        f"{name} is still running, and is left alone with its dependencies. The next `pulumi up` waits for"
        f" the service and uses its result. To stop the service instead, run 'docker service rm {name}'"
        " on a manager. If the service is meant to keep running, give it `restart: always`."
    )


def repeated_hook_notes(begun: Collection[str], services: Mapping[str, Service]) -> Iterator[str]:
    """Yields a note for each service whose `pre_start` hooks must run again, because the hooks of another
    version have started since. `begun` identifies the hooks that failed deployments have started."""
    for name, service in sorted(services.items()):
        if service.spec.label(PRE_START_LABEL) and has_run_other_hooks(begun, service.spec):
            yield f"The next deployment runs the `pre_start` of {name} again, even after a revert."


def unreleased_task_lines(services: Mapping[str, Service], released: Mapping[str, ServiceSpec]) -> list[str]:
    """Returns lines that count each service's running tasks that are not from the last release."""
    if not services:
        return ["Nothing of the stack runs now."]

    def is_released(service: Service, task: Task) -> bool:
        """Returns whether a task belongs to the last successful release. A task from an older spec of its
        service is compared only by its image."""
        spec = released.get(service.name)
        if spec and service.is_current(task):
            return service.spec.template.container == spec.template.container
        return spec is not None and is_same_image(task.template.image, spec.template.image)

    lines = []
    for name, service in sorted(services.items()):
        running = [task for task in service.tasks if task.is_running]
        if count := sum(not is_released(service, task) for task in running):
            lines.append(f"  {name}: {count} of {len(running)}")
    return ["These running tasks are not from the last release:", *lines] if lines else []


def output_of(console: Console, services: Mapping[str, Service]) -> list[Mapping[str, object]]:
    """Returns the SwarmStack's output `services`."""
    return [
        {
            "name": name,
            "image": console.mask(service.spec.template.image),
            "replicas": sum(task.is_running for task in service.tasks),
            "ports": [port.name for port in service.ports],
            "urls": [f"https://{url}" for url in urls_of(service.spec)],
        }
        for name, service in sorted(services.items())
    ]


def routes_output(
    address: str, routes: Sequence[Route], allowed_to_fail: Collection[Route]
) -> Mapping[str, object]:
    """Returns the ingress's address and the stack's routes. applications/stack/urls.ts uses them to test the
    URLs from the machine that runs Pulumi. allowed_to_fail: the routes that only cause a warning."""
    listed = [
        {**route.as_json, **({"mayFail": True} if route in allowed_to_fail else {})} for route in routes
    ]
    return {"routes": listed, "address": address}
