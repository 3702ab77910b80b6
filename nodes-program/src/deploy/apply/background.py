"""Finds the background services, whose draining tasks must not delay the verdict on a site."""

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
