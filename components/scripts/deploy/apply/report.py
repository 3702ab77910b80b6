"""Formats the outcome of a deployment as messages and outputs."""

import re
import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import groupby
from typing import Optional

from checks.tasks import IF_ON_PURPOSE
from client.containers import Ending
from client.logs import task_log, without_frames
from deploy.apply.failures import MOST_EXITS, Failure, Reason
from deploy.apply.monitor import Monitor
from deploy.apply.ports import describe, how_to_bind
from deploy.apply.slow_stops import KILLED
from deploy.console import Console
from deploy.inspect.health import health_check_of, is_rejected_for_its_image, pull_error
from deploy.plan.pre_start import has_run_other_steps
from images import PREFIX
from model.health import STEADY_SECONDS
from model.service import Lifecycle, Service, State, Task, UpdateState
from model.traefik import Route, urls_of
from shared.service_labels import LISTENS_LABEL, PRE_START_LABEL

LOG_LINES, LONGEST_LINE = 10, 500
QUOTE = "  | "
# How many lines of an error stay on the screen above the outputs and the summary that Pulumi prints.
VISIBLE_LINES = 8
# After this long in one state, the progress says what a task waits for.
SLOW_SECONDS = 10
INITIALIZING = "it is still running its init scripts"
REASONS = {
    Reason.ONE_OFF_FAILED: "has failed",
    Reason.UPDATE_FAILED: "failed in its update",
    Reason.REJECTED: "cannot be started",
    Reason.CRASH_LOOP: f"has exited {MOST_EXITS} times",
    Reason.NOT_RESTARTED: "has failed, and is not started again",
    Reason.NO_NODE: "finds no node",
    Reason.WRONG_ADDRESS: "cannot serve its URL",
    Reason.TIMEOUT: "is not healthy after {seconds} s ({limit})",
    Reason.STILL_RUNNING: "has not finished after {seconds} s ({limit}).",
    Reason.REMOVED: "was removed by somebody else during the deployment.",
}
# Explanations for the task states in which the swarm reports no error.
STATES = {
    State.PREPARING: "a node is still pulling its image",
    State.STARTING: "its health check has not succeeded yet",
    State.RUNNING: "it has not run for long enough",
    State.COMPLETE: "its command exits with status 0; if it is a one-off, give it `restart: on-failure`",
}
NOT_READY = "it does not respond on the port of its `x-ports` yet"
MORE_MEMORY = "Raise its memory limit, or use a larger droplet"
SERVER_EXITS = "it is a server, and its command exits with status 0"


def explain(console: Console, monitor: Monitor, failures: Sequence[Failure], seconds: int) -> list[str]:
    """Describes each failure, with the swarm's reason and the log of the most relevant task."""
    lines, limit = [], console.setting("timeoutSeconds")
    for failure in failures:
        name = failure.service
        line = f"{name} {REASONS[failure.reason].format(seconds=seconds, limit=limit)}"
        if failure.reason in (Reason.STILL_RUNNING, Reason.REMOVED):
            lines.append(line)
            continue
        task = most_relevant_task(monitor, failure)
        lines.append(
            f"{line}: {reason_of_task(monitor, name, task) if task else reason_of_service(monitor, name)}"
        )
        if task and monitor.is_unhealthy(task) and failure.reason is not Reason.WRONG_ADDRESS:
            lines += describe_health_check(console, monitor, task)
        if task and is_rejected_for_its_image(task):
            lines.append(f"  {explain_pull(console, monitor, task)}")
        if task and task.has_no_node and "insufficient resources" in task.error:
            lines.append(
                "  Lower `deploy.resources.reservations`, or add a node. If other services of the stack have"
                " taken its room, let them depend on it."
            )
        log = logs_of_failure(console, monitor, name, task) if task else []
        lines += ["  Its log:", *log] if log and task and monitor.is_unhealthy(task) else log
        lines += explain_exec_format([task.error, *log]) if task else []
        if task and monitor.is_unhealthy(task) and task.has_exited:
            lines.append(
                "  If it only needs longer to start, raise the health check's `start_period`, or run its"
                " migration in `pre_start`."
            )
        if (problem := monitor.port_problem(name)) and problem.task == task:
            if_slow = f"If it needs longer to start, raise `{limit}`."
            if_slow += "" if urls_of(monitor.watched[name].spec) else f" {IF_ON_PURPOSE}."
            lines.append(f"  {how_to_bind(problem.socket) if problem.socket else if_slow}")
    return lines


def explain_exec_format(output: Sequence[str]) -> list[str]:
    if not any("exec format error" in line.lower() for line in output):
        return []
    return [
        '  "exec format error" means that a program is built for another architecture than the node\'s, or'
        " that a script lacks its `#!` line. Droplets are linux/amd64: remove `--platform` from the `FROM` of"
        " the Dockerfile's final stage, and compile for `$TARGETARCH`."
    ]


def log_of(console: Console, monitor: Monitor, task: Task) -> list[str]:
    return quoted(console, monitor.first_logs.get(task.id) or task_log(task))


def logs_of_failure(console: Console, monitor: Monitor, name: str, task: Task) -> list[str]:
    """Begins with the first task that failed, because a later one may fail only on what that one has left."""
    first = next(iter(monitor.unexpected_exits(name)), task)
    log = log_of(console, monitor, task)
    first_log = log if first.id == task.id else log_of(console, monitor, first)
    # Times and IDs differ in each run.
    texts = {re.sub(r"\w*\d\w*", "", "".join(lines)) for lines in (first_log, log) if lines}
    if len(texts) < 2:
        return first_log or log
    return ["  The first task that failed:", *first_log, "  The last one:", *log]


def remark_if_slow(monitor: Monitor, name: str) -> str:
    """Returns a remark for the progress message, or nothing."""
    if name in monitor.watched and monitor.watched[name].is_initializing:
        return f" ({INITIALIZING})"
    problem = monitor.port_problem(name)
    if name in monitor.ports.other_ports and not problem:
        return f" ({monitor.ports.other_ports[name]})"
    if problem and (problem.socket or time.monotonic() - problem.since > SLOW_SECONDS):
        is_routed = urls_of(monitor.watched[name].spec)
        label = "" if is_routed else f'; if that is intended, give it the label `{LISTENS_LABEL}: "false"`'
        return f" ({describe(problem)}{label})"
    if (
        name in monitor.watched.keys() & monitor.services.keys()
        and (seconds := monitor.outliving_seconds(name)) > STEADY_SECONDS
    ):
        return f" (a task has exited, so its replacement must run for {seconds:.0f} s)"
    for task in monitor.services[name].waiting_tasks if name in monitor.services else []:
        if task.state in STATES and monitor.swarm.now - task.state_since > SLOW_SECONDS:
            return f" ({state_of(task)})"
    return ""


def state_of(task: Task) -> str:
    if task.state is State.STARTING and task.template.readiness_ports:
        return NOT_READY
    return STATES.get(task.state, f"a task is {task.state.value}")


def explain_pull(console: Console, monitor: Monitor, task: Task) -> str:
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
        f" has expired. This shows the cause: digitalocean-swarm ssh {name} journalctl -u docker -g pulling"
    )


def quoted(console: Console, lines: Sequence[str]) -> list[str]:
    """Formats log lines for an error. Secrets are masked before a line is truncated, so that no partial
    secret remains."""
    if lines and not console.knows_secrets:
        return [f"  (not shown, as it may contain secrets: see `digitalocean-swarm logs {console.stack}`)"]
    return [QUOTE + console.mask(line)[:LONGEST_LINE] for line in lines]


def describe_health_check(console: Console, monitor: Monitor, task: Task) -> list[str]:
    check = health_check_of(task)
    command = f"runs `{check.command}`" if check.command else "is the HEALTHCHECK of its image"
    if not console.knows_secrets:
        return [f"  Its health check exits with {check.exit_code}."] if check.exit_code else []
    if check.exit_code is not None:
        output = quoted(console, check.output[-LOG_LINES:])
        return [
            f"  Its health check {command}, which exits with {check.exit_code}{':' * bool(output)}",
            *output,
        ]
    node = monitor.swarm.node(task.node_id)
    return [
        f"  Its health check {command}. Check that the image has this program. While the task exists,"
        f" 'docker inspect {task.container_id[:12]}' on {node.title if node else 'its node'}"
        " shows its output."
    ]


def most_relevant_task(monitor: Monitor, failure: Failure) -> Optional[Task]:
    service, lifecycle = monitor.services[failure.service], monitor.watched[failure.service].lifecycle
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


def reason_of_task(monitor: Monitor, name: str, task: Task) -> str:
    if monitor.endings.get(task.id, Ending()).ran_out_of_memory:
        return f"it ran out of memory. {MORE_MEMORY}"
    if task.has_exited and monitor.is_unhealthy(task):
        return task.error if task.is_unhealthy else "its health check has failed"
    if task.has_failed and task.exit_code == KILLED:
        return f"{task.error}, which usually means a lack of memory. {MORE_MEMORY}"
    if task.state is State.COMPLETE and monitor.watched[name].lifecycle is Lifecycle.SERVER:
        return SERVER_EXITS
    if monitor.watched[name].is_initializing and task.is_running:
        return INITIALIZING
    if (problem := monitor.port_problem(name)) and problem.task == task:
        return describe(problem)
    other_ports = monitor.ports.other_ports.get(name) if task.has_process else ""
    return task.error or other_ports or state_of(task)


def reason_of_service(monitor: Monitor, name: str) -> str:
    service = monitor.services[name]
    if monitor.stopping(service.tasks):
        return "an old task has not stopped"
    if service.update is UpdateState.NONE and service.spec != monitor.watched[name].spec:
        return "another command has changed the service meanwhile; try again"
    return "it lacks tasks" if service.update is UpdateState.NONE else f"its update is {service.update.value}"


def left_running(name: str) -> str:
    return (
        f"{name} is still running, and is left alone with its dependencies. The next `pulumi up` waits for"
        f" it and uses its result. To stop it instead, run 'docker service rm {name}' on a manager. If it"
        " is meant to keep running, give it `restart: always`."
    )


def repeated_steps(begun: Collection[str], services: Mapping[str, Service]) -> Iterator[str]:
    for name, service in sorted(services.items()):
        if service.spec.label(PRE_START_LABEL) and has_run_other_steps(begun, service.spec):
            yield (
                f"The next `pulumi up` runs the `pre_start` of {name} again, also after a revert. That"
                " restores the files that it copies."
            )


def running_now(services: Mapping[str, Service]) -> Iterator[str]:
    yield "These tasks run now:" if services else "Nothing of the stack runs now."
    for name, service in sorted(services.items()):
        image = re.sub(r"(@sha256:\w{12})\w+", r"\1", service.spec.template.image)
        yield f"  {name}: {sum(task.is_running for task in service.tasks)} of {image}"


def cause(errors: Sequence[str]) -> list[str]:
    """Repeats the first error, with the last exception in the first log that has one."""
    messages: list[str] = []
    for is_quoted, lines in groupby(errors, lambda line: line.startswith(QUOTE)):
        if is_quoted and not messages:
            _, messages = without_frames([line.removeprefix(QUOTE) for line in lines])
    return [f"The cause: {errors[0]}", *(QUOTE + line for line in messages[-1:])]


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


def routes_output(address: str, routes: Sequence[Route], excused: Collection[Route]) -> Mapping[str, object]:
    """Returns the ingress's address and the stack's routes. components/stack/urls.ts uses them to test the
    URLs from the machine that runs Pulumi. excused: the routes whose failure is only a warning."""
    listed = [{**route.as_json, **({"mayFail": True} if route in excused else {})} for route in routes]
    return {"routes": listed, "address": address}
