"""Says what is known of a task's container, on any node.

This node's containers are read directly. A deployment watches the other nodes through one task each. Alerts
and `status` start no task, and pass in the reports that they have.
"""

import threading
import time
from dataclasses import replace
from functools import partial
from typing import Optional

from client.containers import (
    Container,
    Containers,
    ExitInfo,
    describe_container,
    inspect_container,
    watch_containers,
)
from client.inspect import local_node_id
from model.service import State, Task
from model.sockets import open_ports
from model.swarm import Swarm
from nodes import NodeError
from nodes.call import follow_node
from nodes.task import START_SECONDS

WATCH_SECONDS = 3600
# A node that reports nothing for this long counts as unchecked.
SILENT_SECONDS = 30
# The swarm may be quicker than a watch. A container that this many further reports lack is gone.
LAGGING_REPORTS = 3


class Watch:
    """Keeps the latest report of one node."""

    def __init__(self) -> None:
        self.containers: Containers = {}
        self.reports = 0
        self.error = ""
        self.deadline = time.monotonic() + START_SECONDS + SILENT_SECONDS
        self.gone: set[str] = set()
        self.changed = threading.Condition()

    def start(self, node_id: str, stack: str) -> None:
        """Starts a background thread that receives a node's reports about the containers of a stack."""
        threading.Thread(target=self.run, args=(node_id, stack), daemon=True).start()

    def run(self, node_id: str, stack: str) -> None:
        """Stores each report of the node's containers, or the final error, and wakes the waiting threads."""
        try:
            for containers in follow_node(node_id, partial(watch_containers, stack), WATCH_SECONDS):
                with self.changed:
                    self.containers = containers
                    self.reports += 1
                    self.deadline = time.monotonic() + SILENT_SECONDS
                    self.changed.notify_all()
        except NodeError as error:
            with self.changed:
                self.error = str(error)
                self.changed.notify_all()

    @property
    def problem(self) -> str:
        return self.error or ("the node has stopped responding" if time.monotonic() >= self.deadline else "")

    @property
    def may_restart(self) -> bool:
        """Whether the watch has worked and then ended a while ago, for example because Docker restarted."""
        return bool(self.error and self.reports) and time.monotonic() >= self.deadline

    def container_of(self, task: Task) -> Optional[Container]:
        """Returns a task's container, after waiting until the node's report has caught up with the task's
        state. Returns None if the container is gone, or the node no longer reports."""

        def report_matches_task() -> bool:
            """Returns whether the reported container agrees with the task's state."""
            container = self.containers.get(task.container_id)
            if container is None:
                return False
            if task.has_exited:
                return not container.is_running
            has_run_and_exited = container.ending.seconds is not None
            if task.state is State.RUNNING:
                return container.is_running or has_run_and_exited
            return True

        with self.changed:
            report_limit = self.reports + LAGGING_REPORTS
            while not (report_matches_task() or self.problem or task.container_id in self.gone):
                self.changed.wait(1)
                if self.reports >= report_limit and not report_matches_task():
                    self.gone.add(task.container_id)
            return None if self.problem else self.containers.get(task.container_id)


# Both by node ID. A process changes only one stack.
watches: dict[str, Watch] = {}
reported: dict[str, Containers] = {}


def watch_nodes(swarm: Swarm, stack: str) -> None:
    """Starts a background watch of the containers on each other node that runs tasks of the stack. A node
    that has a watch gets a new watch only if the old watch has ended and may be restarted."""
    services = (service for service in swarm.services_of(stack).values() if not service.spec.is_helper)
    tasks = (task for service in services for task in service.live_tasks)
    for node_id in {task.node_id for task in tasks if swarm.is_up(task.node_id)}:
        if node_id != local_node_id() and (node_id not in watches or watches[node_id].may_restart):
            watches[node_id] = Watch()
            watches[node_id].start(node_id, stack)


def use_report(node_id: str, containers: Containers) -> None:
    reported[node_id] = containers


def why_unobserved(node_id: str) -> str:
    return watches[node_id].problem if node_id in watches else ""


def observed(task: Task) -> Optional[Container]:
    """Returns a task's container from the local engine or from its node's latest report. None if unknown."""
    if not task.has_container:
        return None
    if task.node_id == local_node_id():
        details = inspect_container(task.container_id)
        return describe_container(details) if details else None
    if task.node_id in watches:
        return watches[task.node_id].container_of(task)
    return reported.get(task.node_id, {}).get(task.container_id)


def container_of(task: Task) -> Optional[Container]:
    """Returns a task's container if it is seen running. Our readiness check counts as no health check."""
    container = observed(task)
    if not (container and container.is_running):
        return None
    return replace(container, has_health_check=False) if task.template.readiness_ports else container


def ports_of(task: Task) -> Optional[list[int]]:
    """Returns the ports on which a task listens for other containers, or None if they are unknown."""
    sockets = (container_of(task) or Container()).sockets
    return None if sockets is None else open_ports(sockets)


def runs_init_scripts(task: Task) -> bool:
    return (container_of(task) or Container()).runs_init_scripts


def exit_info_of(task: Task) -> ExitInfo:
    return (observed(task) or Container()).ending
