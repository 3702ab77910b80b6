"""Finds the services for which the verdict on a site does not have to wait, although they are unfinished."""

from deploy.apply.monitor import Monitor
from deploy.plan.operations import Plan, ServicePlan
from model.service import Lifecycle, State


def background_services(plan: Plan, monitor: Monitor) -> frozenset[str]:
    """Returns the servers of which nothing suggests that a site needs them for its responses. Call this
    before changing any service."""
    servers = [service for service in plan.services.values() if service.lifecycle is not Lifecycle.ONE_OFF]

    def listens_on_no_port(service: ServicePlan) -> bool:
        if service.has_listened is not None:
            return not service.has_listened
        # The ports of a draining task are not read, but an earlier port would have been remembered.
        running = monitor.services.get(service.name)
        return running is not None and bool(monitor.stopping(running.tasks))

    def may_be_needed(service: ServicePlan) -> bool:
        """Returns whether a site is known to use the service, or reads files that only the service writes."""
        others = [other for other in servers if other is not service]
        own_files = service.spec.template.written.difference(
            *(other.spec.template.written for other in others)
        )
        return any(
            service.name in other.behind or (own_files & other.spec.mounted and not listens_on_no_port(other))
            for other in others
        )

    return frozenset(
        service.name
        for service in servers
        if listens_on_no_port(service) and not service.spec.takes_requests and not may_be_needed(service)
    )


def waits_for_old_task(monitor: Monitor, name: str) -> bool:
    """Returns whether the swarm holds a service's new task back until an old task has stopped."""
    service = monitor.services.get(name)
    if service is None or name not in monitor.watched or monitor.watched[name].exits:
        return False
    is_held_back = any(task.desired_state is State.READY for task in service.live_tasks)
    return is_held_back and bool(monitor.stopping(service.tasks))


def serves_only_new_version(monitor: Monitor, name: str) -> bool:
    """Returns whether a service's requests all go to stable new tasks, while its last replicas are waiting
    for their draining predecessors."""
    if not waits_for_old_task(monitor, name) or monitor.port_problem(name):
        return False
    service = monitor.services[name]
    started = [task for task in service.live_tasks if task.desired_state is not State.READY]
    lifecycle = monitor.watched[name].lifecycle
    return bool(started) and all(monitor.is_steady(service, task, lifecycle) for task in started)
