"""Finds out what a drain has done to the services that ran on the node."""

import re
import time
from collections.abc import Mapping

from client.inspect import inspect_swarm, list_objects
from client.parse import parse_task
from model.health import (
    MOST_REJECTIONS,
    NO_NODE_SECONDS,
    is_starting,
    last_error,
    max_tasks_per_replica,
    task_counts,
)
from model.service import Service, State
from model.spec import Mode
from model.swarm import Swarm
from shared.progress import WAIT_SECONDS, say, wait_until
from shared.settings import MISSING_LABEL
from shared.swarm import labels_of, look_at_node, look_at_swarm

STATES_THAT_MAY_BE_UP = ("unknown", "ready")
# Why the scheduler skips a node (manager/scheduler/filter.go of swarmkit). EXCLUDED: the node may not run the
# task. TAKEN: another task on it is in the way. With any other reason the node lacks a resource.
EXCLUDED = r"not available for new tasks|scheduling constraints not satisfied|unsupported platform"
TAKEN = r"host-mode port already in use|max replicas per node limit exceed"


def incomplete_services(swarm: Swarm) -> set[str]:
    """Returns the names of the services that wait for a task to start."""
    counts = {name: task_counts(swarm, service) for name, service in swarm.services.items()}
    short = (name for name, (running, wanted) in counts.items() if running < wanted)
    return {name for name in short if swarm.services[name].waiting_tasks}


def are_starting(swarm: Swarm) -> bool:
    """Returns whether any task has been assigned to a node and is still starting. A task that replaces an
    exited task does not count, because its service may be in a crash loop."""
    return any(
        task.node_id and is_starting(swarm, service, task) and not service.exited_predecessor(task)
        for service in swarm.services.values()
        for task in service.waiting_tasks
    )


def running_counts(swarm: Swarm, node_id: str) -> dict[str, int]:
    """Returns the services that run a task on a node, and how many tasks each of them runs in all."""
    here = (service for service in swarm.services.values() if service.runs_on(node_id))
    return {service.name: task_counts(swarm, service)[0] for service in here}


def global_services(swarm: Swarm, node_id: str) -> dict[str, bool]:
    """Returns the names of the global services, each with whether it runs on this node."""
    services = (service for service in swarm.services.values() if service.spec.mode is Mode.GLOBAL)
    return {service.name: service.runs_on(node_id) for service in services}


def engine_clients(swarm: Swarm) -> list[str]:
    """Returns the services that mount the engine's socket, with their images."""
    return sorted(
        f"{name} ({service.spec.template.image.partition('@')[0]})"
        for name, service in swarm.services.items()
        if any(mount.source.endswith("/docker.sock") for mount in service.spec.template.mounts)
    )


def left_worse_off(
    who: str, node_id: str, before: Mapping[str, int], seconds: int, comes_back: bool
) -> list[str]:
    """Waits for a drained node's tasks to run elsewhere. Returns a message for each service that still lacks
    tasks after `seconds`, or as soon as any service is certain not to recover.

    before: how many tasks each service ran before the drain.
    comes_back: whether the node will be active again, so that tasks that fit only there may wait for it.
    """
    swarm, began = inspect_swarm(who), time.monotonic()
    previously_ended_ids = {
        task.id for service in swarm.services.values() for task in service.tasks if task.has_ended
    }

    # The services that run fewer tasks than before the drain, and fewer than they should.
    def services_with_fewer_tasks() -> list[Service]:
        services = [swarm.services[name] for name in sorted(before.keys() & swarm.services.keys())]
        counts = [(service, *task_counts(swarm, service)) for service in services if swarm.is_up(node_id)]
        return [service for service, running, wanted in counts if running < min(before[service.name], wanted)]

    # Of those, the services whose missing tasks should be able to run on another node.
    def services_yet_to_recover() -> list[Service]:
        return [
            service
            for service in services_with_fewer_tasks()
            if not cannot_run_elsewhere(swarm, service, comes_back)
        ]

    def is_hopeless(service: Service) -> bool:
        """Returns whether a service's new tasks keep being rejected, or have found no node for too long."""
        rejected = (
            task
            for task in service.tasks
            if task.id not in previously_ended_ids and task.state is State.REJECTED
        )
        no_waiting_task_has_a_node = {task.has_no_node for task in service.waiting_tasks} == {True}
        is_late = time.monotonic() - began >= NO_NODE_SECONDS
        return max_tasks_per_replica(rejected) >= MOST_REJECTIONS or (no_waiting_task_has_a_node and is_late)

    def is_decided() -> bool:
        nonlocal swarm
        swarm = inspect_swarm(who)
        if not swarm.is_up(node_id):
            # Replicas are compared only while the node is ready. After an election, wait for its report.
            return not may_be_up(node_id)
        return not services_yet_to_recover() or any(map(is_hopeless, services_yet_to_recover()))

    wait_until(who, seconds, "its tasks to run elsewhere", is_decided)
    if not swarm.is_up(node_id):
        await_report(who, node_id)
        swarm = inspect_swarm(who)
        if not swarm.is_up(node_id) and may_be_up(node_id):
            return ["the replicas could not be counted, because the node's state is unknown"]

    for service in services_with_fewer_tasks():
        if any(task.node_id == node_id and not task.has_exited for task in service.stopped_replicas):
            warn_of_stopped(who, service, "the drain")

    return [
        "{} runs {} of {} tasks ({})".format(
            service.name, *task_counts(swarm, service), why_not_running(service)
        )
        for service in services_yet_to_recover()
    ]


def warn_of_stopped(who: str, service: Service, cause: str) -> None:
    say(
        who,
        f"warning: {cause} has stopped {service.name}, and the service's restart policy prevents a restart."
        f" To start the service, run 'docker service update --force {service.name}' on a manager",
    )


def may_be_lost() -> bool:
    """Returns the program's `swarm.allowMissingReplicas`."""
    return MISSING_LABEL in labels_of(look_at_swarm()["Spec"])


def why_not_running(service: Service) -> str:
    """Returns a service's last task error for a message, with advice if the image could not be pulled."""
    error = last_error(service)
    if any(task.error == error and task.lacks_its_image for task in service.tasks):
        return (
            f"{error}; if the image is private, its registry login is missing or no longer valid: set a valid"
            " login in the stack's `registries` or `dockerConfig`"
        )
    return error or "they have not started yet"


def cannot_run_elsewhere(swarm: Swarm, service: Service, comes_back: bool) -> bool:
    """Returns whether a service's missing tasks cannot be expected to run elsewhere after a drain: no other
    node is allowed to run them, or the swarm does not replace them. A lack of resources does not count.

    comes_back: whether the drained node will be active again. Used ports and replica limits then count too.
    """
    expected_reasons = f"{EXCLUDED}|{TAKEN}" if comes_back else EXCLUDED

    def has_only_expected_reasons(error: str) -> bool:
        # The scheduler's error has the form "no suitable node (REASON; REASON)".
        _, separator, text = error.partition("no suitable node")
        reasons = filter(None, text.strip(" ()").split("; "))
        return bool(separator) and all(re.search(expected_reasons, reason) for reason in reasons)

    if not service.waiting_tasks:
        return bool(service.stopped_replicas) or service.spec.mode.is_global
    # The scheduler gives one reason for each node, and checks resources before constraints.
    if not any(node.takes_tasks for node in swarm.fitting(service.spec.template.constraints)):
        return all(task.has_no_node for task in service.waiting_tasks)
    return all(has_only_expected_reasons(task.error) for task in service.waiting_tasks)


def runs_nothing(who: str, node_id: str) -> bool:
    """Returns whether all tasks of a node have ended, or the node is down and cannot stop them."""
    return state_of(node_id) == "down" or all(
        parse_task(task).has_ended for task in list_objects(who, "tasks", node=[node_id])
    )


def state_of(node_id: str) -> str:
    """Returns a node's state. A removed node counts as down. A new leader lists each node as unknown until
    it has heard from that node, so a node that is not ready may still be working."""
    node = look_at_node(node_id)
    return str(node["Status"]["State"]) if node else "down"


def await_report(who: str, node_id: str) -> bool:
    """Waits until the leader knows whether a node is up or down. Returns False if the time runs out."""
    what = "the node to report to the leader"
    return bool(wait_until(who, WAIT_SECONDS, what, lambda: state_of(node_id) != "unknown"))


def is_up(node_id: str) -> bool:
    return state_of(node_id) == "ready"


def may_be_up(node_id: str) -> bool:
    return state_of(node_id) in STATES_THAT_MAY_BE_UP
