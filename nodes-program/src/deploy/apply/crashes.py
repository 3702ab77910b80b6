"""Limits how long a service that is not public may keep crashing while other services start. A stopped worker
is an outage too, and the starting service may itself be waiting for that worker."""

import time

from deploy.apply.monitor import Health, Monitor, Watched
from deploy.plan.operations import Action, Role
from model.service import Lifecycle, Service
from nodes.observed import ports_of

CRASHING_SECONDS = 45


class CrashTimer:
    """Measures for how long each replica has kept crashing. The time starts again while a service with data
    or a one-off is starting, because a database's first start, its recovery or a migration can take long."""

    def __init__(self, monitor: Monitor) -> None:
        self.monitor = monitor
        # The time at which each crash was first seen, by task ID.
        self.seen_at: dict[str, float] = {}
        # By service name: the latest time at which its crashes were excused.
        self.excused_at: dict[str, float] = {}

    def observe(self, name: str) -> None:
        """Records a service's new crashes, and whether they are excused. Call this after each poll."""
        crashes = self.monitor.crashes_of(name)
        if not crashes:
            return

        now = time.monotonic()
        for task in crashes:
            self.seen_at.setdefault(task.id, now)
        if any(self.excuses_crashes(other) for other in self.monitor.services.values() if other.name != name):
            self.excused_at[name] = now

    def has_crashed_too_long(self, name: str) -> bool:
        """Returns whether a replica of a service that is not public has kept crashing without an excuse."""
        if name in self.monitor.sites or self.monitor.watched[name].spec.has_clients:
            return False

        times_by_replica: dict[str, list[float]] = {}
        for task in self.monitor.crashes_of(name):
            if self.seen_at[task.id] > self.excused_at.get(name, float("-inf")):
                times_by_replica.setdefault(task.replica, []).append(self.seen_at[task.id])
        return any(max(times) - min(times) >= CRASHING_SECONDS for times in times_by_replica.values())

    def excuses_crashes(self, service: Service) -> bool:
        """Returns whether a service is a one-off that has not finished, or has data and is still starting. A
        server that has crashed twice excuses nothing, or two workers with data would excuse each other."""
        watched = self.monitor.watched.get(service.name)
        if watched is None:
            # An earlier deployment has left this one-off running.
            is_one_off = service.lifecycle is Lifecycle.ONE_OFF and not service.spec.is_run
            return is_one_off and self.monitor.is_active(service.name)

        if watched.lifecycle is Lifecycle.ONE_OFF:
            return not self.monitor.health(service.name).is_final
        if len(self.monitor.crashes_of(service.name)) > 1:
            return False
        has_data = bool(watched.spec.data) or watched.plan.role is Role.DATABASE
        return has_data and self.is_starting(service, watched)

    def is_starting(self, service: Service, watched: Watched) -> bool:
        """Returns whether a service does not serve yet. A new database without a health check counts as
        healthy once it runs, so only its ports show that it is still starting."""
        if self.monitor.health(service.name) is Health.STARTING or self.monitor.port_problem(service.name):
            return True

        plan = watched.plan
        is_new_database = plan.role is Role.DATABASE and (plan.action is Action.CREATE or plan.is_unverified)
        is_unchecked = is_new_database and watched.spec.may_listen and not watched.spec.has_health_check
        return is_unchecked and any(ports_of(task) == [] for task in service.live_tasks)
