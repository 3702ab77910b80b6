"""Decides whether a service that is not healthy yet has failed permanently, and whether another service
caused the failure."""

import time
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from enum import Enum, auto
from typing import Optional

from client.update import update_service
from deploy.apply.crashes import CrashTimer
from deploy.apply.monitor import Health, Monitor
from deploy.plan.operations import Action, ServicePlan
from model.health import MOST_REJECTIONS, NO_NODE_SECONDS, max_tasks_per_replica
from model.service import Lifecycle, Service, State, Task, UpdateState
from model.swarm import Availability, Node

MOST_EXITS = 5
# A service without a health check counts as healthy once it runs, but its program is assumed to need this
# many more seconds to start.
WARM_UP_SECONDS = 15
# How long a service that seems to be needed may take instead, also while a site is down for it.
DEPENDENCY_SECONDS = 45
# How long a site may be down for any other service. Its image or its configs may name that service.
OUTAGE_SECONDS = 8


class Reason(Enum):
    # A one-off has failed, and must not be retried.
    ONE_OFF_FAILED = auto()
    UPDATE_FAILED = auto()
    REJECTED = auto()
    CRASH_LOOP = auto()
    # A service that is not public has kept crashing while other services were starting.
    KEPT_CRASHING = auto()
    # A service has crashed, and had not recovered when the deployment stopped waiting for another service.
    CRASHED = auto()
    NOT_RESTARTED = auto()
    NO_NODE = auto()
    WRONG_ADDRESS = auto()
    TIMEOUT = auto()
    # The deployment has timed out while a one-off is still running.
    STILL_RUNNING = auto()
    REMOVED = auto()


@dataclass(frozen=True)
class ServiceFailure:
    service: str
    reason: Reason


class Blame(Enum):
    """Whether a task's exit is its own service's fault. A task may also exit because it needs another
    service, such as a database that is restarting."""

    # The task crashed while nothing that it may need was changing.
    CERTAIN = auto()
    OWN = auto()
    # The task exited while another service was restarting. The exit does not fail an update, but counts
    # towards a crash loop.
    UNCERTAIN = auto()
    # The task exited while another service was still starting, or had not been deployed yet. The exit is
    # ignored.
    EXCUSED = auto()


class FailureDetector:
    def __init__(self, monitor: Monitor, seconds: float, limits_outages: bool = True) -> None:
        """`limits_outages`: whether a service that keeps crashing fails while others are still starting."""
        self.monitor = monitor
        self.limits_outages = limits_outages
        self.crash_timer = CrashTimer(monitor)
        self.deadline = time.monotonic() + seconds
        # For each exited task, by ID: whether its own service or another service caused the exit.
        self.blame: dict[str, Blame] = {}
        # For each task that cannot be scheduled: the time since which it has been waiting with no other
        # update in progress that could free a node.
        self.stuck_since: dict[str, float] = {}

    @property
    def is_late(self) -> bool:
        return time.monotonic() >= self.deadline

    def check_and_resume(
        self, say: Callable[[str], None], pending: Sequence[str], early: Collection[str] = ()
    ) -> list[ServiceFailure]:
        """Returns the services that have failed permanently. If there are none, resumes the updates that the
        swarm has paused. `say` prints progress. `pending` names the services that are not healthy yet, and
        `early` names the pending services that may need a service that is not deployed yet."""
        failures = self.failures(pending, early)
        for name in [] if failures else pending:
            if self.may_resume(name, pending, early):
                say(f"resumes the update of {name}, whose task has exited through no fault of the service")
                update_service(self.monitor.who, name, lambda _: self.monitor.watched[name].spec)
        return failures

    def failures(self, pending: Sequence[str], early: Collection[str]) -> list[ServiceFailure]:
        """Returns the permanent failures. pending: the services that are not healthy yet. early: the pending
        services that may need a service from a later stage of the deployment."""
        removed = [name for name in pending if self.monitor.health(name) is Health.REMOVED]
        if removed:
            return [ServiceFailure(name, Reason.REMOVED) for name in removed]

        self.assign_blame(pending, early)
        self.track_stuck_tasks(pending, early)
        failures = []
        for name in pending:
            self.crash_timer.observe(name)
            # A service in `early` may be waiting for a service of a later stage, which is not deployed
            # while other pending services hold it up. So a service in `early` is reported as timed out only
            # if every pending service is in `early`.
            is_late = self.is_late and (name not in early or len(early) == len(pending))
            # The replacement of a crashed task gets its time once, because its own exit would end the wait.
            is_late = is_late and not self.monitor.replacement_stable_seconds(name)
            reason = self.permanent_failure_reason(name) or (self.timeout_reason(name) if is_late else None)
            if reason:
                failures.append(ServiceFailure(name, reason))
        return failures

    def timeout_reason(self, name: str) -> Reason:
        is_one_off = self.monitor.watched[name].lifecycle is Lifecycle.ONE_OFF
        return Reason.STILL_RUNNING if is_one_off and self.monitor.is_active(name) else Reason.TIMEOUT

    def assign_blame(self, pending: Sequence[str], early: Collection[str]) -> None:
        """Records for each exited task whether its service is at fault, or may only have lacked a dependency.
        `pending` are the services that are not healthy yet, and `early` are those among them that may need a
        service of a later stage."""
        watched = self.monitor.watched

        # These services are not healthy yet, but have not crashed.
        starting = {name for name in pending if not watched[name].exits}
        for name in (name for name in pending if watched[name].exits):
            # First, the exits that can be judged alone: a worker's normal exit, and a crash while all
            # dependencies were ready.
            for task in self.monitor.unexpected_exits(name):
                if self.monitor.is_clean_exit_of_worker(name, task):
                    # Its next task may find more to do.
                    self.blame.setdefault(task.id, Blame.UNCERTAIN)
                elif task.id not in self.blame and self.is_certainly_at_fault(name, task, pending, early):
                    self.blame[task.id] = Blame.CERTAIN
            if Blame.CERTAIN in map(self.blame.get, watched[name].exits):
                continue

            # Then, excuse the exits while a dependency may be starting, but not during a long outage.
            if self.limits_outages and self.is_down_too_long(name, starting):
                self.blame.update(dict.fromkeys(watched[name].exits.keys() - self.blame.keys(), Blame.OWN))
            elif name in early or starting:
                self.blame.update(dict.fromkeys(watched[name].exits, Blame.EXCUSED))

            # Any remaining exit is the service's fault if all other services are ready.
            blame = Blame.UNCERTAIN if self.services_not_ready_yet(name, pending) else Blame.OWN
            for task_id in watched[name].exits:
                self.blame.setdefault(task_id, blame)

    def is_certainly_at_fault(
        self, name: str, task: Task, pending: Sequence[str], early: Collection[str]
    ) -> bool:
        """Returns whether an updated service is certainly at fault for a task's crash, because every service
        that the task may need was ready. `name` is the task's service. `pending` names the services that are
        not healthy yet, and `early` names the pending services that may need a service that is not deployed
        yet."""
        watched = self.monitor.watched[name]
        plan = watched.plan
        has_crashed = task.state is State.FAILED and task.has_container and not task.is_cancelled
        is_update = plan.action is Action.RESTART and watched.lifecycle is not Lifecycle.ONE_OFF
        if not (has_crashed and is_update) or plan.may_need is None:
            return False
        # A possible dependency has not been deployed yet.
        if name in early and not plan.may_need <= self.monitor.watched.keys():
            return False
        return not plan.may_need & self.services_not_ready_yet(name, pending)

    def is_down_too_long(self, name: str, starting: set[str]) -> bool:
        """Returns whether the public service `name` has been crashing for too long to keep waiting for its
        possible dependencies. `starting` names the services that are still starting."""
        watched = self.monitor.watched[name]
        # Visitors see no outage if the service is not public, or if its old task keeps serving.
        if name not in self.monitor.sites or watched.spec.starts_first:
            return False
        # nginx exits while the name of its backend does not resolve, and the site is down anyway.
        if any(self.is_stopped_backend(other, watched.plan) for other in starting):
            return False

        times = [task.state_since for task in watched.exits.values()]
        crashing_seconds = max(times) - min(times)
        if watched.plan.has_changing_dependency:
            return crashing_seconds >= DEPENDENCY_SECONDS

        # After the swarm's own rollback, another attempt would be a second outage.
        is_rolled_back = watched.spec.update_config.get("FailureAction") == "rollback"
        return watched.plan.action.changes_tasks and (is_rolled_back or crashing_seconds >= OUTAGE_SECONDS)

    def is_stopped_backend(self, name: str, front: ServicePlan) -> bool:
        """Returns whether `front` may forward requests to the service `name`, and that service's update stops
        the old task first."""
        backend = self.monitor.watched[name]
        # A built image has its configuration, which may name any server.
        may_be_named = front.is_built and not front.behind and backend.plan.has_listened is not False
        is_behind = name in front.behind or may_be_named
        return is_behind and not backend.spec.starts_first

    def services_not_ready_yet(self, name: str, pending: Collection[str]) -> set[str]:
        """Returns the other changed services that may not accept connections yet. A service without a health
        check counts until it has run for the warm-up time."""
        warm_up_seconds = (
            DEPENDENCY_SECONDS if self.monitor.watched[name].plan.has_changing_dependency else WARM_UP_SECONDS
        )

        def may_not_serve(other: str) -> bool:
            """Returns whether the service `other` is not healthy yet, or has just started without a health
            check."""
            watched = self.monitor.watched[other]
            since = watched.healthy_since
            is_warming_up = since is not None and time.monotonic() - since < warm_up_seconds
            has_no_health_check = not watched.spec.has_health_check
            return other in pending or (
                is_warming_up and has_no_health_check and self.monitor.health(other) is Health.HEALTHY
            )

        changed = (
            other for other, watched in self.monitor.watched.items() if watched.plan.action.changes_tasks
        )
        return {other for other in changed if other != name and may_not_serve(other)}

    def track_stuck_tasks(self, pending: Sequence[str], early: Collection[str]) -> None:
        """Records since when each task has been waiting for a node. The clock restarts as long as a node may
        still become available. `pending` names the services that are not healthy yet, and `early` names the
        pending services that may need a service that is not deployed yet."""
        services = [self.monitor.services[name] for name in pending]
        stuck = {
            service.name: [task for task in service.replicas if task.has_no_node] for service in services
        }
        # A task without a node is not stuck while another service's update may still free memory or a port.
        may_free_room = bool(self.monitor.stopping(self.monitor.tasks())) or any(
            service.update is UpdateState.UPDATING for service in services if not stuck[service.name]
        )

        for service in services:
            for task in stuck[service.name]:
                node_may_return = any(not node.is_ready for node in self.eligible_nodes(service))
                if (
                    may_free_room
                    or node_may_return
                    or service.name in early
                    or task.id not in self.stuck_since
                ):
                    self.stuck_since[task.id] = time.monotonic()

    def eligible_nodes(self, service: Service) -> Sequence[Node]:
        fitting = self.monitor.swarm.fitting(service.spec.template.constraints)
        return [node for node in fitting if node.availability is Availability.ACTIVE]

    def permanent_failure_reason(self, name: str) -> Optional[Reason]:
        """Returns why a service has failed permanently; None if it may still become healthy."""
        service = self.monitor.services[name]
        watched = self.monitor.watched[name]
        exits = self.monitor.unexpected_exits(name)
        if watched.plan.runs_once and any(task.state is State.FAILED for task in exits):
            return Reason.ONE_OFF_FAILED
        if any(self.blame.get(task.id) is Blame.CERTAIN for task in exits):
            return Reason.UPDATE_FAILED

        # A different spec means that the swarm has rolled the update back.
        is_halted = service.update.is_paused or service.spec != watched.spec
        is_at_fault = any(self.blame[task.id] is Blame.OWN for task in exits)
        if is_halted and is_at_fault and watched.lifecycle is not Lifecycle.ONE_OFF:
            return Reason.UPDATE_FAILED
        if self.is_rejected(service, exits):
            return Reason.REJECTED
        if (
            max_tasks_per_replica([task for task in exits if self.counts_towards_crash_loop(task)])
            >= MOST_EXITS
        ):
            return Reason.CRASH_LOOP
        if self.limits_outages and self.crash_timer.has_crashed_too_long(name):
            return Reason.KEPT_CRASHING
        if self.has_stopped_restarting(service, exits):
            return Reason.NOT_RESTARTED
        if (problem := self.monitor.port_problem(name)) and problem.is_permanent:
            return Reason.WRONG_ADDRESS
        return Reason.NO_NODE if any(map(self.has_waited_too_long_for_node, service.replicas)) else None

    def counts_towards_crash_loop(self, task: Task) -> bool:
        """Returns whether a task's exit counts towards a crash loop."""
        return self.blame[task.id] is not Blame.EXCUSED and not task.lacks_a_path

    def has_stopped_restarting(self, service: Service, exits: Sequence[Task]) -> bool:
        """Returns whether the swarm has stopped restarting a replica. This includes tasks that a drain has
        shut down, which are not in `exits`."""
        stopped = [task for task in service.stopped_replicas if service.is_current(task)]
        return any(task in exits or task.state is State.SHUTDOWN for task in stopped)

    def has_waited_too_long_for_node(self, task: Task) -> bool:
        return task.has_no_node and time.monotonic() - self.stuck_since[task.id] >= NO_NODE_SECONDS

    def is_rejected(self, service: Service, exits: Sequence[Task]) -> bool:
        """Returns whether nodes keep rejecting a service's tasks. Rejections for a missing host path do not
        count until every eligible node has been tried: another node may have the path, and the swarm tries
        the same node five times before it moves on."""
        rejected = [task for task in exits if task.state is State.REJECTED]
        if max_tasks_per_replica(rejected) < MOST_REJECTIONS:
            return False
        untried = {node.id for node in self.eligible_nodes(service)} - {task.node_id for task in rejected}
        return not (untried and all(task.lacks_a_path for task in rejected))

    def may_resume(self, name: str, pending: Sequence[str], early: Collection[str]) -> bool:
        """Returns whether to resume an update that the swarm has paused or rolled back after a task exited.
        That is the case if Docker cancelled the task, or another service caused the exit and recovered.
        `name` is the updated service. `pending` names the services that are not healthy yet, and `early`
        names the pending services that may need a service that is not deployed yet."""
        service = self.monitor.services[name]
        watched = self.monitor.watched[name]
        is_rolled_back = service.spec != watched.spec and service.update is UpdateState.ROLLBACK_COMPLETED
        if not is_rolled_back and not service.update.is_paused:
            return False
        if self.monitor.only_restarts_itself(name):
            return True

        new = [task for task in service.replicas if service.spec == watched.spec and service.is_current(task)]
        if new:
            return all(self.monitor.is_steady(service, task, watched.lifecycle) for task in new)
        return name not in early and not self.services_not_ready_yet(name, pending)
