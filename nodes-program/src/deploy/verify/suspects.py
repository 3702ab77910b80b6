"""Finds the services of a deployment that may have caused a URL's failure."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Optional

from client.excerpt import Rank, highest_rank
from client.inspect import poll_stack
from deploy.apply.evidence import Finding, TaskLog
from deploy.apply.monitor import SINCE_BEFORE, Monitor, Watched
from deploy.apply.report import log_of
from deploy.console import Console
from deploy.plan.operations import Plan, ServicePlan, with_dependencies
from model.service import Lifecycle
from model.spec import ServiceSpec


def possible_backends(plan: Plan, front: str) -> list[ServicePlan]:
    """Returns the services that the public service `front` may need for a response, including `front`.
    Besides the known backends, that is every service that may listen on a port or shares a mount, because a
    configuration file in an image may name any service."""

    def shares_files(service: ServicePlan) -> bool:
        """Returns whether another service, other than a temporary service, mounts a volume or path of
        `service`."""
        others = (other for other in plan.services.values() if other is not service)
        return any(
            service.spec.mounted & other.spec.mounted for other in others if not other.spec.is_hook_or_helper
        )

    named = {front, *plan.services[front].behind}
    return [
        service
        for service in plan.services.values()
        if service.name in named or service.has_listened is not False or shares_files(service)
    ]


def changed_servers(monitor: Monitor, services: Sequence[ServicePlan]) -> list[Watched]:
    """Returns the monitor's entries for the `services` that have changed and are meant to keep running."""
    watched = (monitor.watched[service.name] for service in services if service.name in monitor.watched)
    return [
        server
        for server in watched
        if server.plan.has_changed and server.spec.replicas and server.lifecycle is not Lifecycle.ONE_OFF
    ]


def runs_unchanged(who: str, before: ServiceSpec) -> bool:
    """Returns whether a service of another stack still has its spec, and a running task. Otherwise it is
    failing on its own, or is in the middle of a deployment."""
    now = poll_stack(who, before.stack)[0].services.get(before.name)
    return now is not None and now.spec == before and any(task.is_running for task in now.tasks)


def may_be_starting(servers: Sequence[Watched], since: float) -> bool:
    """Returns whether a server may still be starting: it has no health check, and no server has exited after
    the Unix time `since`."""
    if any(task.state_since > since for server in servers for task in server.exits.values()):
        return False
    return any(not server.spec.has_health_check for server in servers)


def responding_since(
    monitor: Monitor, servers: Sequence[Watched], front: str, now: float, is_first_task: bool = False
) -> Optional[float]:
    """Returns the monotonic time at which the last of `servers` became ready, or None if that is unknown for
    any server. A server with a readiness check or without ports is ready since its tasks run. The URL's
    service `front`, and a server whose port the deployment has awaited, count as ready at `now`.

    is_first_task: whether a server is ready with its first task, instead of its last."""
    plans = {name: watched.plan for name, watched in monitor.watched.items()}
    times = []
    for server in servers:
        name = server.spec.name
        has_no_port = server.plan.has_listened is False
        # The compose file says that the site starts without this worker.
        if has_no_port and name != front and front in with_dependencies([name], plans):
            continue

        if server.spec.waits_until_ready or has_no_port:
            tasks = monitor.services[name].live_tasks if name in monitor.services else []
            # A task that does not run may be waiting for its draining predecessor.
            starts = [monitor.running_since[task.id] for task in tasks if task.is_running]
            times += sorted(starts)[:1] if is_first_task else starts
        elif name == front or server.plan.must_listen:
            times.append(now)
        else:
            return None
    return max((time for time in times if time != SINCE_BEFORE), default=now)


def logs_of(console: Console, monitor: Monitor, servers: Sequence[Watched], since: float) -> list[TaskLog]:
    """Reads one log for each server: that of its last task to exit after the Unix time `since`, or else that
    of a current task. If some logs have an exception or belong to an exited task, returns only those logs.
    The log that most likely explains the failure comes last."""
    by_name = {server.spec.name: server for server in servers}
    logs = []
    for name in sorted(by_name.keys() & monitor.services.keys()):
        exits = [task for task in by_name[name].exits.values() if task.state_since > since]
        for task in (exits or monitor.services[name].live_tasks)[-1:]:
            log = log_of(console, monitor, name, task)
            state = f", and has exited ({task.error or 'status 0'})" if exits else ""
            heading = f"{name} was updated{state}. Its log{':' if log.lines else ' is empty.'}"
            logs.append(replace(log, heading=heading))

    # An application knows more than the web server in front of it.
    logs.sort(key=lambda log: (log.task.has_exited, highest_rank(log.lines), not log.spec.has_clients))
    return [log for log in logs if highest_rank(log.lines) is Rank.EXCEPTION or log.task.has_exited] or logs


def with_logs(findings: Sequence[Finding], logs: Sequence[TaskLog]) -> list[Finding]:
    """Attaches the logs to the last finding. Several URLs may have the same servers, so the logs follow the
    last URL."""
    return [*findings[:-1], *(replace(last, logs=logs) for last in findings[-1:])]
