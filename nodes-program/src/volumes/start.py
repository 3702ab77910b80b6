"""Waits until services run again on data that a `volumes` command has changed or read."""

import time
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from typing import Optional

from backups.leases import reload_services
from cli.dialog import COMMAND, reply
from client.inspect import inspect_swarm
from model.health import STEADY_SECONDS, max_tasks_per_replica
from model.service import Lifecycle, Service, State, Task
from model.spec import Restart
from model.swarm import Node, Swarm
from shared.progress import WAIT_SECONDS

# How long the services have to become healthy. Their node may have to pull their images.
START_SECONDS = 600
# A service counts as failed once this many tasks of the same replica have failed.
MOST_FAILURES = 3


@dataclass
class Start:
    # The services that have had a healthy task.
    healthy: set[str] = field(default_factory=set)
    # The services that have failed, each with the reason.
    failures: list[str] = field(default_factory=list)
    # Those failures in which no container has seen the data, as with a missing image.
    rejections: list[str] = field(default_factory=list)


def await_users(names: Sequence[str]) -> None:
    """Waits for the servers that use these volumes or paths, and sends their failures to the CLI."""
    swarm = inspect_swarm(COMMAND)
    users = {user.name: user for name in names for user in swarm.users(name)}
    servers = []
    for name, user in sorted(users.items()):
        if is_server(user) and (homeless := server_without_node(swarm, user)):
            reply({"progress": f"{name} is not checked, because {homeless} has no node yet"})
        elif is_server(user):
            servers.append(user)
    if servers:
        reply({"progress": f"waiting for {', '.join(server.name for server in servers)} to start"})

    ended = {task.id for server in servers for task in server.tasks if task.has_ended}
    # An application may crash until its database has replayed its log.
    outcome = await_start(servers, ended, crash_seconds=WAIT_SECONDS)
    for rejection in outcome.rejections:
        reply({"progress": f"warning: Docker cannot start {rejection}"})
    reply({"failures": [failure for failure in outcome.failures if failure not in outcome.rejections]})


def is_server(service: Service) -> bool:
    """Returns whether a service should run now, and keep running."""
    spec = service.spec
    runs_once = spec.mode.is_job or spec.is_hook_or_helper or service.lifecycle is Lifecycle.ONE_OFF
    return bool(service.live_tasks) and not runs_once


def server_without_node(swarm: Swarm, service: Service) -> Optional[str]:
    """Returns the name of a service, or of another server in its stack, if it has no node. In the middle of a
    recovery, an application cannot start while its database waits for the next import."""
    stack = swarm.services_of(service.spec.stack).values() if service.spec.stack else [service]
    servers = filter(is_server, stack)
    return next(
        (other.name for other in servers if not swarm.available_nodes(other.spec.template.constraints)), None
    )


def await_start(
    services: Sequence[Service],
    earlier_task_ids: Collection[str],
    node: Optional[Node] = None,
    crash_seconds: int = 0,
) -> Start:
    """Waits until each service has failed, has timed out, or has run all its replicas for STEADY_SECONDS.
    Returns the services that had a healthy task, and the failures.

    earlier_task_ids: the IDs of the tasks that are ignored.
    node: the only node whose tasks count. Without it, one replica is enough, because it shows that the data
        is usable.
    crash_seconds: how long a service that the swarm restarts may keep crashing.
    """
    outcome = Start()
    began = time.monotonic()
    pending = list(services)
    running_since: dict[str, float] = {}
    while pending:
        now = time.monotonic()
        polled = reload_services(COMMAND, [service.name for service in pending])
        pending = []
        for service in polled:
            tasks = [
                task
                for task in service.tasks
                if task.id not in earlier_task_ids and (not node or task.node_id == node.id)
            ]
            running = [task for task in tasks if task.is_running]
            steady = [
                task for task in running if now - running_since.setdefault(task.id, now) >= STEADY_SECONDS
            ]

            if steady:
                outcome.healthy.add(service.name)
            if len(steady) >= (service.spec.replicas if node else 1):
                continue
            is_rejected = {task.state for task in tasks if task.has_exited} == {State.REJECTED}
            may_recover = now - began < crash_seconds and bool(service.live_tasks) and not is_rejected
            if (should_stop_waiting(service, tasks) and not may_recover) or now - began >= START_SECONDS:
                failure = f"{service.name}: {failure_reason(service, tasks)}"
                outcome.failures.append(failure)
                if is_rejected:
                    outcome.rejections.append(failure)
            else:
                pending.append(service)
        time.sleep(0.5)
    return outcome


def should_stop_waiting(service: Service, tasks: Sequence[Task]) -> bool:
    """Returns whether to stop waiting for a service: it has completed, or a replica has exited too often."""
    template = service.spec.template
    attempts = (template.body.get("RestartPolicy") or {}).get("MaxAttempts") or MOST_FAILURES
    limit = 1 if template.restart is Restart.NONE else min(attempts, MOST_FAILURES)
    exits = [task for task in tasks if task.has_exited]
    is_complete = service.may_exit and any(task.has_exited and not task.has_failed for task in tasks)
    return is_complete or max_tasks_per_replica(exits) >= limit


def failure_reason(service: Service, tasks: Sequence[Task]) -> str:
    """Returns why a service did not start: the last exit among `tasks`, a waiting task's error, or a
    timeout."""
    exited = [task for task in tasks if task.has_exited]
    if exited:
        return exited[-1].error or "it has exited with status 0"
    errors = (task.error for task in service.live_tasks if task.error)
    return next(errors, f"it is not healthy after {START_SECONDS} s")
