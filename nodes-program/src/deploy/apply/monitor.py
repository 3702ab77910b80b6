"""Follows the tasks of a stack, from before a change until its services are healthy.

The update state `paused` is no proof of a failure. The swarm also pauses an update for an exit with status 0,
or while a database restarts.
"""

import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Optional

from client.containers import ExitInfo
from client.inspect import poll_stack
from client.logs import task_log
from deploy.apply.ports import PortMonitor, PortProblem
from deploy.plan.operations import Action, Role, ServicePlan
from model.health import OUTLIVE_FACTOR, RECOVERY_SECONDS, STEADY_SECONDS, is_failing
from model.service import Lifecycle, Service, State, Task, UpdateState
from model.spec import ServiceSpec
from nodes.observed import exit_info_of, runs_init_scripts, watch_nodes

# The pause between two polls. It grows with the time that a poll takes, to limit the load on a busy manager.
SHORTEST_PAUSE, LONGEST_PAUSE, PAUSE_FACTOR = 0.1, 1.0, 4
# How long to wait for the swarm to begin an update that changes no container setting, such as a change of a
# published port.
BEGIN_SECONDS = 2
# A worker that exits sooner has not begun to work.
IMMEDIATE_SECONDS = 1.5
# The start time that the monitor records for the tasks of healthy services when the deployment begins.
SINCE_BEFORE = float("-inf")


class Health(Enum):
    # Some replicas of the service's new version are not running yet.
    STARTING = auto()
    # All replicas are running, so dependent services may start. But the replicas have not run long enough to
    # count as healthy, or do not listen yet. A one-off stays in this state until it exits.
    STARTED = auto()
    HEALTHY = auto()
    # All replicas have exited with status 0, which is expected of this service.
    COMPLETED = auto()
    # Somebody else has removed the service during the deployment.
    REMOVED = auto()

    @property
    def is_started(self) -> bool:
        return self not in (Health.STARTING, Health.REMOVED)

    @property
    def is_final(self) -> bool:
        return self in (Health.HEALTHY, Health.COMPLETED)


@dataclass
class Watched:
    """A service that this deployment has created or updated, and is now monitoring."""

    plan: ServicePlan
    # The spec as the swarm has stored it.
    spec: ServiceSpec
    # Whether the service is a server or a one-off. If the plan left that undecided, the behaviour of the
    # tasks decides it.
    lifecycle: Lifecycle
    # Until this time, the swarm may not have begun the update, so old tasks could be mistaken for new tasks.
    not_before: float
    healthy_since: Optional[float] = None
    is_initializing: bool = False
    # The service's tasks that have exited during the deployment. They are collected here because the swarm
    # retains only the last few.
    exits: dict[str, Task] = field(default_factory=dict)
    # Whether it is a worker that has run for a while, and has then exited with 0 to be restarted.
    restarts_itself: bool = False


class Monitor:
    """Polls the tasks of a stack. Create the monitor before changing any service, so that it can distinguish
    new tasks from old tasks."""

    def __init__(self, who: str, stack: str) -> None:
        """Polls the stack once, and records which tasks had started or exited before the deployment. `who` is
        the prefix of progress messages."""
        self.who = who
        self.stack = stack
        self.pause = SHORTEST_PAUSE
        self.watched: dict[str, Watched] = {}
        # The time at which each task was first seen running, keyed by task ID.
        self.running_since: dict[str, float] = {}
        # When its node reported that, by the node's clock.
        self.started_at: dict[str, float] = {}
        # For how many seconds each task that has exited was seen running, keyed by task ID.
        self.lifetimes: dict[str, float] = {}
        self.ports = PortMonitor()
        # By task ID. They are read at once, because the swarm deletes all but the last few containers.
        self.exit_infos: dict[str, ExitInfo] = {}
        self.first_logs: dict[str, Sequence[str]] = {}
        # The tasks that were seen stopping, by the name of their service and their ID.
        self.stopped: dict[str, dict[str, Task]] = {}
        # The times at which each task was first and last seen stopping, keyed by task ID.
        self.seen_stopping: dict[str, tuple[float, float]] = {}
        # Pairs of a node ID and a volume or path that a container has mounted on that node.
        self.mounted: set[tuple[str, str]] = set()
        self.swarm, self.orphans = poll_stack(who, stack)
        # The services that visitors could reach at the start.
        self.sites = {
            name for name, service in self.services.items() if service.spec.has_clients and service.is_running
        }
        self.earlier_exits = {task.id for task in self.tasks() if task.has_exited}
        self.earlier_stops = {task.id for task in self.stopping(self.tasks())}

        for service in self.services.values():
            if not is_failing(self.swarm, service, service.lifecycle):
                self.running_since.update(
                    {task.id: SINCE_BEFORE for task in service.tasks if task.is_running}
                )
        self.observe()

    @property
    def services(self) -> Mapping[str, Service]:
        return self.swarm.services

    def tasks(self) -> Sequence[Task]:
        return [*self.orphans, *(task for service in self.services.values() for task in service.tasks)]

    def poll(self) -> None:
        """Reads the stack's current state, and adapts the pause between polls to the time that this took."""
        start = time.monotonic()
        self.swarm, self.orphans = poll_stack(self.who, self.stack)
        self.observe()
        self.pause = min(max(SHORTEST_PAUSE, PAUSE_FACTOR * (time.monotonic() - start)), LONGEST_PAUSE)

    def pause_and_poll(self) -> None:
        time.sleep(self.pause)
        self.poll()

    def observe(self) -> None:
        """Records what the latest poll shows: when tasks started, stopped and exited, and what they
        mounted."""
        watch_nodes(self.swarm, self.stack)
        now = time.monotonic()
        for task in self.stopping(self.tasks()):
            first, _ = self.seen_stopping.get(task.id, (now, now))
            self.seen_stopping[task.id] = (first, now)

        for name, service in self.services.items():
            self.stopped.setdefault(name, {}).update({task.id: task for task in self.stopping(service.tasks)})

        for task in self.tasks():
            if task.state is State.RUNNING:
                self.running_since.setdefault(task.id, now)
                self.started_at.setdefault(task.id, task.state_since)
            if task.has_exited and task.id in self.running_since:
                self.lifetimes.setdefault(task.id, now - self.running_since[task.id])
            if task.has_container:
                self.mounted |= {(task.node_id, mount.name or mount.source) for mount in task.template.mounts}

        for name, watched in self.watched.items():
            if name in self.services:
                self.observe_service(self.services[name], watched)

    def observe_service(self, service: Service, watched: Watched) -> None:
        """Updates `watched`, the deployment's record of a service, from the latest poll: the spec, the exited
        tasks, whether the service is a long-running server, whether a database is still initializing, and
        when the service became healthy. Also checks the service's ports."""
        # An import, a restore or a drain pins the services of all stacks, also during their deployments.
        if service.spec.adds_pins_to(watched.spec):
            watched.spec = service.spec

        exits = (task for task in service.tasks if task.has_exited and task.id not in self.earlier_exits)
        # A cancelled task matters only if the swarm does not replace it.
        exits = (task for task in exits if not task.is_cancelled or task in service.stopped_replicas)
        watched.exits.update({task.id: task for task in exits})
        self.observe_exits(service, watched)

        # A task that has passed a health check belongs to a long-running server.
        if watched.lifecycle is Lifecycle.UNDECIDED:
            running = (task for task in service.tasks if task.is_running and service.is_current(task))
            if any(task.template.has_health_check for task in running):
                watched.lifecycle = Lifecycle.SERVER

        self.ports.observe(service, watched.plan)
        if watched.plan.role is Role.DATABASE and watched.healthy_since is None:
            watched.is_initializing = any(
                runs_init_scripts(task) for task in service.tasks if task.is_running
            )
        if watched.healthy_since is None and self.health(service.name).is_final:
            watched.healthy_since = time.monotonic()

    def observe_exits(self, service: Service, watched: Watched) -> None:
        """Saves the exit details of newly exited tasks, and the log of the first failed task, before the
        swarm deletes their containers. Also detects a worker that exits in order to be restarted."""
        for task in watched.exits.values():
            if task.id not in self.exit_infos:
                self.exit_infos[task.id] = exit_info_of(task)
                has_worked = self.working_seconds(task) >= IMMEDIATE_SECONDS
                if has_worked and self.is_clean_exit_of_worker(service.name, task):
                    watched.restarts_itself = True

        for task in self.unexpected_exits(service.name)[:1]:
            if task.id not in self.first_logs and not watched.plan.was_failing:
                self.first_logs[task.id] = task_log(task)

    def working_seconds(self, task: Task) -> float:
        """Returns how long an exited task ran. A slow start on a busy node must not count."""
        exit_info = self.exit_infos[task.id]
        if exit_info.seconds is None:
            return self.lifetimes.get(task.id, 0)
        # Such a task is reported as running only once it is healthy.
        if exit_info.had_health_check:
            return exit_info.seconds
        if task.id in self.started_at:
            return exit_info.finished_at - self.started_at[task.id]
        # It has started and ended between two polls.
        return 0

    def is_clean_exit_of_worker(self, name: str, task: Task) -> bool:
        """Returns whether a task is a background worker that has exited with status 0 in order to be
        restarted, as a queue worker does after a number of jobs."""
        service = self.services[name]
        watched = self.watched[name]
        plan = watched.plan
        may_be_one_off = plan.may_be_one_off or service.may_exit or watched.lifecycle is Lifecycle.ONE_OFF
        rolls_back_on_exit = watched.spec.update_config.get("FailureAction") == "rollback"
        is_server = watched.spec.has_clients or (plan.has_listened and watched.spec.may_listen)
        is_health_unknown = (
            watched.spec.has_health_check and self.exit_infos.get(task.id, ExitInfo()).seconds is None
        )
        if may_be_one_off or rolls_back_on_exit or is_server or is_health_unknown:
            return False
        return task.state is State.COMPLETE and service.is_current(task) and not self.is_unhealthy(task)

    def is_unhealthy(self, task: Task) -> bool:
        return task.is_unhealthy or self.exit_infos.get(task.id, ExitInfo()).was_unhealthy

    def only_restarts_itself(self, name: str) -> bool:
        """Returns whether a service is a worker whose exits were all deliberate restarts."""
        return name in self.watched and self.watched[name].restarts_itself and not self.unexpected_exits(name)

    def watch(self, plans: Iterable[ServicePlan]) -> None:
        """Starts monitoring the services that were created or updated since the last poll."""
        before = self.services
        self.swarm, self.orphans = poll_stack(self.who, self.stack)
        for plan in plans:
            old = before.get(plan.name)
            new = self.services.get(plan.name)
            spec = new.spec if new else plan.spec

            # If the container settings are unchanged, old tasks look like new tasks until the update begins.
            has_same_container = old is not None and old.spec.template.container == spec.template.container
            delay = (
                BEGIN_SECONDS
                if plan.action.changes_tasks and has_same_container and not plan.is_forced
                else 0
            )
            lifecycle = Lifecycle.SERVER if plan.must_listen else plan.lifecycle
            self.watched[plan.name] = Watched(plan, spec, lifecycle, time.monotonic() + delay)
            # The result of a run that an earlier deployment started counts for this deployment.
            if new and plan.action is Action.AWAIT_EARLIER_RUN:
                self.earlier_exits -= {task.id for task in new.stopped_replicas}
        self.observe()

    def health(self, name: str) -> Health:
        """Returns how far the service `name` has got: STARTING until all new replicas run, STARTED until they
        are stable, and then HEALTHY. Returns COMPLETED if all replicas have exited as expected, and REMOVED
        if the service is gone. Old tasks that are still draining do not count."""
        service = self.services.get(name)
        if service is None:
            return Health.REMOVED

        watched = self.watched.get(name)
        lifecycle = watched.lifecycle if watched else service.lifecycle
        is_updated = service.update.is_over and all(map(service.is_current, service.replicas))
        if is_updated and self.only_restarts_itself(name):
            return Health.HEALTHY
        if not service.is_started(lifecycle) or (
            watched and (watched.is_initializing or self.may_still_replace_tasks(service, watched))
        ):
            return Health.STARTING
        if self.port_problem(name):
            return Health.STARTED
        if service.has_completed:
            return Health.COMPLETED
        if lifecycle is Lifecycle.ONE_OFF and service.wanted:
            return Health.STARTED
        steady = sum(self.is_steady(service, task, lifecycle) for task in service.replicas)
        return Health.HEALTHY if service.update.is_over and steady >= service.wanted else Health.STARTED

    def port_problem(self, name: str) -> Optional[PortProblem]:
        has_changed = name in self.watched and self.watched[name].plan.has_changed
        return self.ports.problem_of(name) if has_changed else None

    def may_still_replace_tasks(self, service: Service, watched: Watched) -> bool:
        """Returns whether the swarm may still replace some of the service's tasks, although they appear to be
        up to date. That is the case if the update may not have begun, the spec is not the deployed spec, a
        task is on the wrong node, or the update has not reached a task from before the deployment."""
        ids = {task.id for task in service.replicas}
        is_updating = service.update is UpdateState.UPDATING and watched.plan.action.changes_tasks
        return (
            time.monotonic() < watched.not_before
            or service.spec != watched.spec
            or bool(ids & watched.plan.misplaced)
            or (is_updating and any(map(self.ran_before_deployment, ids)))
        )

    def is_steady(self, service: Service, task: Task, lifecycle: Lifecycle) -> bool:
        """Returns whether a task has completed, or has run long enough to count as stable: for
        `update_config.monitor`, but at least for the 5 seconds that the docker CLI waits to verify a task."""
        if not service.is_serving(task, lifecycle):
            return False
        seconds = max(
            STEADY_SECONDS, service.spec.monitor_seconds, self.seconds_to_rule_out_crash(service, task)
        )
        return task.state is State.COMPLETE or time.monotonic() - self.running_since[task.id] >= seconds

    def seconds_to_rule_out_crash(self, service: Service, task: Task) -> float:
        """Returns how long a task must run if it replaces a task that has crashed: a multiple of the crashed
        task's lifetime. The new task may well survive, if the crash came from a dependency that was not
        ready. Returns 0 if there is no crash to rule out."""
        watched = self.watched.get(service.name)
        previous = service.exited_predecessor(task)
        if not watched or not previous:
            return 0
        # A server that exits with status 0 has crashed too.
        if not previous.has_failed and not service.spec.has_clients:
            return 0

        if previous.id in watched.exits and not self.ran_before_deployment(previous.id):
            return OUTLIVE_FACTOR * self.lifetimes.get(previous.id, 0)

        # The crashed task is from an earlier deployment. It counts only if that deployment has ended before
        # it could confirm the service as healthy.
        if not watched.plan.is_unverified:
            return 0
        lifetime = previous.state_since - previous.created_at
        return min(OUTLIVE_FACTOR * lifetime, RECOVERY_SECONDS)

    def ran_before_deployment(self, task_id: str) -> bool:
        """Returns whether a task was running, in a healthy service, when the deployment began."""
        return self.running_since.get(task_id) == SINCE_BEFORE

    def replacement_stable_seconds(self, name: str) -> float:
        """Returns how long the replacement of a service's crashed task must run to count as stable. Returns 0
        if there is no such replacement, or if it is stable already."""
        service = self.services[name]
        lifecycle = self.watched[name].lifecycle
        young = (task for task in service.replicas if task.is_running)
        young = (task for task in young if not self.is_steady(service, task, lifecycle))
        return max((self.seconds_to_rule_out_crash(service, task) for task in young), default=0)

    def stopping(self, tasks: Iterable[Task]) -> Sequence[Task]:
        """Returns the tasks that the swarm is shutting down, and that still run on a reachable node."""
        return [
            task
            for task in tasks
            if task.has_process and not task.is_wanted and self.swarm.is_up(task.node_id)
        ]

    def is_draining(self, name: str) -> bool:
        """Returns whether a service still runs a task that was told to stop during this deployment."""
        tasks = self.services[name].tasks if name in self.services else []
        return any(task.id not in self.earlier_stops for task in self.stopping(tasks))

    def is_active(self, name: str) -> bool:
        """Returns whether a container of a service runs."""
        return name in self.services and bool(self.swarm.active_tasks(self.services[name]))

    def crashes_of(self, name: str) -> Sequence[Task]:
        """Returns a service's unexpected exits, without the tasks that never got to run its program."""
        exits = self.unexpected_exits(name)
        return [task for task in exits if task.state is not State.REJECTED and not task.is_cancelled]

    def unexpected_exits(self, name: str) -> Sequence[Task]:
        """Returns the tasks of a service's newly deployed version that have exited although they should have
        kept running, or that have failed."""
        service = self.services[name]
        watched = self.watched[name]
        may_exit = service.may_exit and watched.lifecycle is not Lifecycle.SERVER
        exits = (task for task in watched.exits.values() if service.is_current(task, watched.spec))
        if watched.restarts_itself:
            exits = (task for task in exits if not self.is_clean_exit_of_worker(name, task))
        return [task for task in exits if task.has_failed or not may_exit]
