"""The manager's part of `run SERVICE COMMAND`: provides a container until the CLI is done, or is gone."""

import signal
import time
from collections.abc import Mapping
from typing import NoReturn, Optional

from cli.dialog import COMMAND, SILENCE_SECONDS, Refusal, begin_changes, read_line, reply
from client.inspect import inspect_nodes, local_node_id, tasks_of_services
from client.parse import parse_services, parse_task
from deploy.apply.logins import read_logins
from deploy.model.logins import auth_header
from jobs.command_spec import SHELL, choose_node, command_spec, live_template, with_shell_of_host
from jobs.connections import while_connected
from model.service import State, Task
from model.spec import ServiceSpec, TaskTemplate
from model.swarm import Node, Swarm
from release.attempt import is_rejected
from shared.engine import ask
from shared.progress import fail, retry

# The node may have to pull the image.
START_SECONDS = 600
QUIET_SECONDS = 5


class NoShell(Refusal):
    pass


def run_command(name: str, force: bool = False) -> None:
    """Starts a container of a service's live version, replies with its ID, and removes it afterwards.
    force: whether to use a one-off even if its version failed or was rolled back."""
    details = retry(COMMAND, lambda: ask("GET", f"/services/{name}"))
    services = parse_services([details], tasks_of_services(COMMAND, [details["ID"]]))
    swarm = Swarm(inspect_nodes(COMMAND), services)
    service = services[name]
    if service.is_compose_one_off and not force and is_rejected(COMMAND, service.spec):
        raise Refusal(
            f"nothing was run, because {name} belongs to a release that failed or was rolled back. Name a"
            " long-running service instead, or add `--force` before the command"
        )

    previous = ServiceSpec(details["PreviousSpec"]) if "PreviousSpec" in details else None
    template = live_template(swarm, service, previous)
    node = choose_node(swarm, service, template)
    if not node:
        raise Refusal(
            f"nothing was run, because no active node meets the constraints of {name};"
            " `digitalocean-swarm status` shows the nodes, and where the service's data is"
        )

    spec = command_spec(service, template, node, local_node_id())
    login = auth_header(template.image, read_logins(COMMAND, service.spec.stack))
    begin_changes()
    for signal_number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(signal_number, stop)
    try:
        provide_container(spec, login, node, template)
    except NoShell:
        if not (second_spec := with_shell_of_host(spec, node)):
            raise
        provide_container(second_spec, login, node, template)


def stop(*_: object) -> NoReturn:
    """Handles a signal so that the container is still removed."""
    fail(COMMAND, "the manager has stopped its part of `run`, as it does before a reboot; try again later")


def provide_container(spec: ServiceSpec, login: Mapping[str, str], node: Node, live: TaskTemplate) -> None:
    """Runs the service `spec` until the CLI is done. The last reply says what has ended its container early,
    if anything. live: the settings of the service that was copied."""
    with while_connected(COMMAND, spec, login) as service_id:
        task = await_start(service_id, node)
        reply({"node": node.id, "container": task.container_id, "entrypoint": live.container.get("Command")})
        try:
            read_line()
        except Refusal as silence:
            raise Refusal(f"the connection was silent for {SILENCE_SECONDS} s") from silence
        reply({"interruption": interruption_of(task_of(service_id), node)})


def task_of(service_id: str) -> Optional[Task]:
    return next(map(parse_task, tasks_of_services(COMMAND, [service_id])), None)


def await_start(service_id: str, node: Node) -> Task:
    """Returns the service's task once it runs. Raises BrokenPipeError if the CLI exits meanwhile."""
    began = time.monotonic()
    is_announced = False
    task = None
    while (waited := time.monotonic() - began) < START_SECONDS:
        task = task_of(service_id)
        if task and task.is_running:
            return task
        if task and (not task.is_live or task.has_no_node):
            kind = NoShell if SHELL in task.error else Refusal
            raise kind(f"the container did not start on {node.title}: {task.error or 'it was stopped'}")

        if waited > QUIET_SECONDS and not is_announced:
            is_announced = True
            reply({"progress": f"waits up to {START_SECONDS} s for the container to start on {node.title}"})
        print(flush=True)
        time.sleep(min(1, max(0.03, waited / 50)))

    raise Refusal(
        f"the container did not start on {node.title} within {START_SECONDS} s"
        f" (state: {task.state.value if task else 'no task'}); run `digitalocean-swarm status`"
    )


def interruption_of(task: Optional[Task], node: Node) -> str:
    """Returns why the container no longer runs, or an empty string if it runs."""
    if not task or task.desired_state is State.REMOVE:
        return "a restore of its data, the removal of its stack, or `docker service rm` has removed it"
    if task.is_running:
        return ""
    return task.error or f"{node.title} was drained, restarted or lost"
