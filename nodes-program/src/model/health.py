"""Decides whether a service is healthy."""

import re
from collections import Counter
from collections.abc import Iterable, Sequence

from model.service import Lifecycle, Service, State, Task
from model.swarm import Swarm

# How long a new task has to keep running, as for Docker's own command.
STEADY_SECONDS = 5
# A task's failure is over once its replacement has run this many times as long.
OUTLIVE_FACTOR = 2
# A failure is certain if nodes have refused so many tasks of a replica, or if it has had no node for so long.
MOST_REJECTIONS = 3
NO_NODE_SECONDS = 10
# How long a task may pull its image, or wait for its health check, before it counts as missing.
STARTING_SECONDS = 300
# How long a task may wait for its addresses. The leader assigns them at once, unless a network is full.
NEW_SECONDS = 20
# A deployment does not rely on a service for this long after one of its tasks has exited.
RECOVERY_SECONDS = 60
# Earlier failures are not reported.
RECENT_SECONDS = 3600
# The errors that a restart of the node leaves. A program can also fail with them.
AS_IN_A_REBOOT = re.compile(r"non-zero exit \((137|143|255)\)$|No such container")


def task_counts(swarm: Swarm, service: Service) -> tuple[int, int]:
    """Returns a service's numbers of running and desired tasks. A one-off no longer needs the tasks that have
    completed. For a job or a temporary service, both numbers are the number of active tasks."""
    if service.spec.mode.is_job or service.spec.is_hook_or_helper:
        active = len(swarm.active_tasks(service))
        return active, active
    running = len({task.replica for task in swarm.active_tasks(service) if task.is_running})
    completed = sum(task.state is State.COMPLETE for task in service.stopped_replicas)
    done = completed if service.lifecycle is Lifecycle.ONE_OFF else 0
    return running, max(0, wanted_tasks(swarm, service) - done)


def wanted_tasks(swarm: Swarm, service: Service) -> int:
    """Returns how many tasks a service should have: its replica count, or for a global service, its tasks on
    nodes that are up. A one-off that was scaled down ("parked") needs no task.

    A global service needs at least one task if it is a server, or if all its matching nodes are drained or
    down. A service that runs nowhere is therefore reported."""
    spec = service.spec
    if not spec.mode.is_global or spec.is_parked:
        return spec.replicas

    on_live_nodes = sum(swarm.is_up(task.node_id) for task in service.replicas)
    matching_nodes = swarm.fitting(spec.template.constraints)
    is_stranded = bool(matching_nodes) and not any(node.takes_tasks for node in matching_nodes)
    if service.lifecycle is Lifecycle.ONE_OFF:
        return on_live_nodes
    minimum = 1 if service.lifecycle is Lifecycle.SERVER or is_stranded else 0
    return max(on_live_nodes, minimum)


def lacks_tasks(swarm: Swarm, service: Service) -> bool:
    """Returns whether a service has fewer tasks than it should have. Tasks that are starting normally count
    as present. So do completed tasks, while it is undecided whether the service runs only once."""
    running, desired = task_counts(swarm, service)
    running_replicas = {task.replica for task in swarm.active_tasks(service) if task.is_running}
    starting = sum(
        is_starting(swarm, service, task) for task in service.replicas if task.replica not in running_replicas
    )
    completed = sum(task.state is State.COMPLETE for task in service.stopped_replicas)
    return running + starting + (completed if service.lifecycle is Lifecycle.UNDECIDED else 0) < desired


def is_starting(swarm: Swarm, service: Service, task: Task) -> bool:
    """Returns whether a task is starting normally: it should run, its node is not down, and neither it nor
    the task before it has failed. Except during a restart delay, each state may last STARTING_SECONDS."""
    if not task.is_wanted or task.is_running or task.has_no_node or is_failure(swarm, service, task):
        return False
    if (task.node_id and not swarm.is_up(task.node_id)) or lacks_address(swarm, task):
        return False
    is_delayed = task.state is task.desired_state is State.READY
    is_in_time = is_delayed or swarm.now - task.state_since < STARTING_SECONDS
    return is_in_time and not follows_failure(swarm, service, task)


def lacks_address(swarm: Swarm, task: Task) -> bool:
    """Returns whether a task is stuck in the state `new`, for which Docker shows no error."""
    return task.is_wanted and task.state is State.NEW and swarm.now - task.state_since > NEW_SECONDS


def follows_failure(swarm: Swarm, service: Service, task: Task) -> bool:
    last = service.exited_predecessor(task)
    return last is not None and is_failure(swarm, service, last)


def is_failure(swarm: Swarm, service: Service, task: Task) -> bool:
    """Returns whether a task has ended through its own fault: with an error, or with any status if the
    service has a port or URL. An exit that a reboot could explain counts only if the node has not rebooted,
    or if the same exit has happened more than twice recently."""
    was_ended_by_docker = task.is_evicted or task.is_cancelled
    is_unexpected_exit = task.has_failed or (task.has_exited and service.spec.has_clients)
    if was_ended_by_docker or not is_unexpected_exit:
        return False

    could_be_reboot = not task.has_failed or AS_IN_A_REBOOT.search(task.error)
    if not could_be_reboot:
        return True

    # The swarm does not record restarts of a node. A task that has kept running shows that there was none.
    has_node_stayed_up = swarm.running_since(task.node_id) < task.state_since - STEADY_SECONDS
    if has_node_stayed_up:
        return True
    same_exits = sum(other.error == task.error for other in recent_exits(swarm, service, task.replica))
    return same_exits > 2


def recent_exits(swarm: Swarm, service: Service, replica: str) -> list[Task]:
    """Returns a replica's tasks of the current version that have exited within RECENT_SECONDS."""
    exited = (task for task in service.tasks if task.replica == replica and task.has_exited)
    return [
        task for task in exited if service.is_current(task) and swarm.now - task.state_since < RECENT_SECONDS
    ]


def crash_loop_failures(swarm: Swarm, service: Service) -> Sequence[Task]:
    """Returns the recent failed tasks of the first replica that keeps crashing, oldest first, or an empty
    list. A replica keeps crashing if it has failed at least twice, and has not since survived OUTLIVE_FACTOR
    times as long as the longest of its failed restarts."""
    for task in service.live_tasks:
        failures = [
            old for old in recent_exits(swarm, service, task.replica) if is_failure(swarm, service, old)
        ]
        if len(failures) > 1:
            # The first failed task was not a restart, and may have run for days.
            longest_lifetime = max(restart.state_since - restart.created_at for restart in failures[1:])
            seconds_since_failure = swarm.now - failures[-1].state_since
            if seconds_since_failure < OUTLIVE_FACTOR * longest_lifetime:
                return failures
    return []


def is_failing(swarm: Swarm, service: Service, lifecycle: Lifecycle) -> bool:
    """Returns whether a deployment cannot expect an unchanged service to stay healthy. This is the case if it
    lacks tasks of its current version, is in a crash loop, or has only just been restarted."""

    def is_sound(task: Task) -> bool:
        """Returns whether a task works and was not just restarted, or is starting for the first time."""
        if service.is_serving(task, lifecycle):
            is_young = task.is_running and swarm.now - task.created_at < RECOVERY_SECONDS
            return not (is_young and service.exited_predecessor(task))
        is_first = bool(task.node_id) and service.is_current(task) and not service.exited_predecessor(task)
        return is_first and task.is_live and not task.has_no_node

    return sum(map(is_sound, service.replicas)) < service.wanted or bool(crash_loop_failures(swarm, service))


def last_error(service: Service) -> str:
    return next((task.error for task in reversed(service.tasks) if task.error), "")


def max_tasks_per_replica(tasks: Iterable[Task]) -> int:
    """Returns the highest number of these tasks that belong to the same replica."""
    return max(Counter(task.replica for task in tasks).values(), default=0)
