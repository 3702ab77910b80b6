"""Recognizes one-offs (see `Lifecycle`), which must not be stopped or repeated.

deploy/plan/lifecycle.py uses these rules to choose the lifecycle that a service's label stores.
"""

from collections.abc import Collection, Sequence
from typing import Optional

from model.health import follows_failure
from model.service import Lifecycle, Service, State, Task
from model.spec import Restart, ServiceSpec
from model.swarm import Swarm

# Tasks of one node that exit within this many seconds of each other were probably stopped by a reboot.
TOGETHER_SECONDS = 5


def is_one_off(service: Service) -> bool:
    """Returns whether an update could repeat a migration. The definition of a job runs nothing."""
    has_finished = service.lifecycle is Lifecycle.UNDECIDED and service.has_completed
    return (service.lifecycle is Lifecycle.ONE_OFF or has_finished) and not service.spec.defines_job


def is_one_off_or_completed(service: Service) -> bool:
    """Returns whether a service is a one-off or has completed, even if it is labeled as a server."""
    runs_once = service.lifecycle is Lifecycle.ONE_OFF or service.has_completed
    return runs_once and not service.spec.defines_job


def has_acted_as_one_off(service: Service, lifecycle: Lifecycle) -> bool:
    """Returns whether a service counts as a one-off, so that a rollback must not repeat it. Either
    `lifecycle` says so, or `lifecycle` is undecided and a replica has completed. A service that only stores a
    job's definition never counts."""
    if service.spec.defines_job:
        return False

    has_run = service.may_exit and any(task.state is State.COMPLETE for task in service.replicas)
    return lifecycle is Lifecycle.ONE_OFF or (lifecycle is Lifecycle.UNDECIDED and has_run)


def may_be_one_off(spec: ServiceSpec, lifecycle: Lifecycle, running: Optional[Service]) -> bool:
    """Returns whether a service that is set to always restart may still turn out to be a one-off, by exiting
    with status 0. False for a service that the swarm has already been restarting, such as a queue worker that
    exits regularly.

    running: the service as it is deployed now, or None if it is new."""
    is_worker = (
        running is not None and not running.may_exit and any(task.has_container for task in running.tasks)
    )
    return lifecycle is Lifecycle.UNDECIDED and spec.template.restart is Restart.ANY and not is_worker


def has_completed_by_itself(swarm: Swarm, service: Service, seconds: int) -> bool:
    """Returns whether a service has completed within `seconds`, and not because its node rebooted. A reboot
    is assumed if a long-running task on the same node exited at about the same time.

    A service with a health check never counts, because it may be a server."""
    if not service.has_completed or service.spec.template.has_health_check:
        return False

    servers = (other for other in swarm.services.values() if not other.may_exit)
    server_exits = [task for other in servers for task in other.tasks if task.has_exited]
    took_too_long = any(task.state_since - task.created_at > seconds for task in service.replicas)
    may_have_rebooted = any(
        other.node_id == task.node_id and abs(other.state_since - task.state_since) < TOGETHER_SECONDS
        for task in service.replicas
        for other in server_exits
    )
    return not took_too_long and not may_have_rebooted


def unfinished_tasks(swarm: Swarm, service: Service) -> Sequence[Task]:
    """Returns the pending and running tasks of a one-off on nodes that are up. These tasks must not be
    stopped. Returns an empty list for any other service."""
    if service.lifecycle is not Lifecycle.ONE_OFF:
        return []
    return [task for task in service.live_tasks if swarm.is_up(task.node_id)]


def one_offs_running_on(swarm: Swarm, node_ids: Collection[str]) -> list[str]:
    """Returns the names of the one-offs that have an unfinished task on these nodes. A task that only waits
    to retry after a failure does not count."""
    return sorted(
        {
            name
            for name, service in swarm.services.items()
            for task in unfinished_tasks(swarm, service)
            if task.node_id in node_ids and (task.has_process or not follows_failure(swarm, service, task))
        }
    )
