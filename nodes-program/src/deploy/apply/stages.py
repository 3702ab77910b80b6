"""Sends the services of a plan to the swarm, each as soon as the services that it depends on are ready."""

from collections.abc import Callable, Collection, Sequence
from enum import Enum, auto

from client.inspect import poll_stack
from client.update import update_service
from deploy.apply.background import background_services, serves_only_new_version, waits_for_old_task
from deploy.apply.client import StackClient
from deploy.apply.failures import FailureDetector, Reason, ServiceFailure
from deploy.apply.handover import Handover
from deploy.apply.monitor import Health, Monitor
from deploy.apply.report import Delay, delay_of
from deploy.plan.operations import Action, Condition, Kind, Plan, Role, ServicePlan, with_dependencies
from deploy.plan.pre_start import begun_hook_entry
from model.health import NO_NODE_SECONDS
from model.service import Lifecycle, State
from model.spec import Scale
from shared.progress import wait_until
from shared.service_labels import LIFECYCLE_LABEL


class Goal(Enum):
    """How far a deployment must get. Each goal includes the goals above it."""

    # Every service that a site may need is healthy, so the URLs can be judged.
    SITES = auto()
    # Every service is healthy.
    SERVICES = auto()
    # The old tasks have stopped.
    DRAINED = auto()


class Stages:
    """Deploys a plan's services in stages, in the order of their dependencies. before_poll: a callback that
    runs before each poll, and may exit the script."""

    def __init__(
        self, client: StackClient, monitor: Monitor, plan: Plan, before_poll: Callable[[], None]
    ) -> None:
        """Starts the deployment's timeout, with all services of the plan still waiting to be sent."""
        self.client = client
        self.monitor = monitor
        self.plan = plan
        self.before_poll = before_poll
        self.seconds = client.request.seconds + plan.extra_seconds
        self.detector = FailureDetector(monitor, self.seconds)
        # The services that have not been sent yet.
        self.unsent = dict(plan.services)
        # The jobs that get a new version. The timer may start a job as soon as it is sent, so they go last:
        # after the one-offs and hooks, and after the servers, which may migrate when they start.
        self.new_jobs = {
            name
            for name, service in plan.services.items()
            if plan.kind is Kind.UP and service.spec.defines_job and service.action.changes_tasks
        }
        self.background = background_services(plan, monitor)
        # By name: the handover for which an unsent background service is waiting.
        self.handovers: dict[str, Handover] = {}
        # The one-offs of earlier deployments that have not exited yet.
        self.running_one_offs = dict(plan.running_one_offs)
        # All that `print_wait` has printed. Its last line alone would not do: a crashing service has a delay,
        # then none, and then the same delay again.
        self.printed_lists: set[tuple[str, ...]] = set()
        self.printed_delays: set[tuple[str, Delay]] = set()

    def run(self, goal: Goal = Goal.DRAINED) -> list[ServiceFailure]:
        """Deploys each stage, and waits until the goal is reached. Returns the failures as soon as a service
        fails. A later call continues the deployment."""
        while True:
            self.before_poll()

            # Scale down the one-offs that have completed, and forget those that no longer run.
            self.scale_down_completed_services()
            active = self.running_one_offs.items()
            self.running_one_offs = {
                name: protected for name, protected in active if self.monitor.is_active(name)
            }
            stage = self.next_stage()
            if stage:
                self.deploy(stage)
                continue

            # Nothing can be sent now. Find what to wait for, and check whether any of it has failed.
            awaited = self.awaited(goal)
            if failures := self.failures(awaited):
                return failures
            if not awaited:
                return []
            dependents = self.unsent.keys() - self.handovers.keys()
            self.print_wait(sorted(awaited - dependents or self.held_back() - dependents))
            self.monitor.pause_and_poll()

    def awaited(self, goal: Goal) -> set[str]:
        """Returns the services that keep the deployment from reaching a goal."""
        unfinished = {*self.unsent, *self.pending()}
        if goal is Goal.SITES:
            working = {name for name in unfinished if self.is_ready_for_verdict(name)}
            unfinished -= working | self.held_back()
        if goal is Goal.DRAINED:
            watched = self.monitor.watched.items()
            expected = (name for name, service in watched if not service.plan.was_failing)
            unfinished.update(filter(self.monitor.is_draining, expected))
        return unfinished.union(self.awaited_one_offs())

    def pending(self) -> set[str]:
        """Returns the services that were sent to the swarm, and must still become healthy."""
        return self.blocking_dependencies().union(filter(self.is_pending, self.monitor.watched))

    def held_back(self) -> set[str]:
        """Returns the background services whose update is waiting for a draining task."""
        stalled = {
            *self.handovers,
            *(name for name in self.background if waits_for_old_task(self.monitor, name)),
        }
        return {
            name
            for name in self.background
            if name in stalled
            or (name in self.unsent and stalled & with_dependencies([name], self.plan.services))
        }

    def is_ready_for_verdict(self, name: str) -> bool:
        """Returns whether a service that is not healthy yet already does all that a site may need of it."""
        watched = self.monitor.watched.get(name)
        if watched is None or watched.exits:
            return False
        if name in self.background and watched.spec.has_health_check:
            return self.monitor.health(name).is_started
        return serves_only_new_version(self.monitor, name)

    def failures(self, awaited: Collection[str]) -> list[ServiceFailure]:
        """Returns the services that have failed, or that are among the `awaited` services and have run out of
        time. Raises EngineError if a handover has run out of time."""
        # A service that is held back excuses no crash, because no other service needs it.
        held_back = self.held_back()
        pending = sorted(self.pending() - held_back)

        # These services may be unhealthy only because they need a service that is not deployed yet.
        has_unsent_services = bool(self.unsent.keys() - held_back - self.new_jobs)
        early = set(pending) - self.blocking_dependencies() if has_unsent_services else set()
        failures = self.detector.check_and_resume(self.client.console.say, pending, early)
        if not self.detector.is_late or not awaited:
            return failures

        one_offs = [name for name in self.awaited_one_offs() if name not in pending]
        failures += [ServiceFailure(name, Reason.STILL_RUNNING) for name in one_offs]
        if failures or pending:
            return failures

        # Only draining tasks are left.
        for name, handover in self.handovers.items():
            raise handover.timeout_error([name])
        return [ServiceFailure(name, Reason.TIMEOUT) for name in sorted(set(awaited) - self.unsent.keys())]

    def print_wait(self, names: Sequence[str]) -> None:
        """Prints a line such as "waits for db (it is initializing), web". Prints nothing if this list of
        services and each of their delays have been printed before."""
        delays = {name: delay for name in names if (delay := delay_of(self.monitor, name))}
        if tuple(names) in self.printed_lists and self.printed_delays.issuperset(delays.items()):
            return

        items = (f"{name} ({delays[name]})" if name in delays else name for name in names)
        self.client.console.say(f"waits for {', '.join(items)}")
        self.printed_lists.add(tuple(names))
        self.printed_delays.update(delays.items())

    def is_pending(self, name: str) -> bool:
        """Returns whether the deployment must still wait for a service. It does not wait for a service that
        was already failing."""
        health = self.monitor.health(name)
        return health is Health.REMOVED or not (
            health.is_final or self.monitor.watched[name].plan.was_failing
        )

    def next_stage(self) -> list[ServicePlan]:
        """Returns the services that can be sent to the swarm now. A service whose tasks are not replaced does
        not have to be waited for, so it is sent in the same stage as the services that depend on it."""
        stage: dict[str, ServicePlan] = {}

        def is_unchanged_in_stage(name: str) -> bool:
            """Returns whether a service is in this stage with unchanged tasks, and needs no wait."""
            # A database may still run the init scripts of an earlier deployment, which the monitor must see.
            return (
                name in stage and stage[name].action is Action.KEEP and stage[name].role is not Role.DATABASE
            )

        def can_be_sent(service: ServicePlan) -> bool:
            """Returns whether a service's dependencies are ready, and no running task blocks it."""
            if self.is_blocked_by_one_off(service) or self.is_blocked_by_handover(service.name):
                return False
            if service.name in self.new_jobs and self.awaited(Goal.SITES) - self.new_jobs:
                return False
            return all(
                (name not in self.unsent or is_unchanged_in_stage(name)) and self.is_ready(name, service)
                for name in service.needs
            )

        while due := [
            service for name, service in self.unsent.items() if name not in stage and can_be_sent(service)
        ]:
            stage.update({service.name: service for service in due})
        return list(stage.values())

    def is_ready(self, name: str, dependent: ServicePlan) -> bool:
        """Returns whether the service `name` meets the `depends_on` condition of `dependent`."""
        service = self.plan.services[name]
        condition = dependent.needs[name]
        health = self.monitor.health(name)
        if condition is Condition.COMPLETED:
            return health is Health.COMPLETED or service.spec.replicas == 0

        # Do not wait for a dependency that was already failing, so that a hotfix can be deployed. A one-off
        # still waits for the dependency to be healthy, because it gets only one attempt.
        will_run_as_one_off = dependent.lifecycle is Lifecycle.ONE_OFF and dependent.action.changes_tasks
        return health.is_started or (
            service.was_failing and not (will_run_as_one_off and condition is Condition.HEALTHY)
        )

    def is_blocked_by_one_off(self, service: ServicePlan) -> bool:
        return service.action.changes_tasks and any(
            service.name in protected for protected in self.running_one_offs.values()
        )

    def is_blocked_by_handover(self, name: str) -> bool:
        if name in self.handovers and not self.handovers[name].is_done_for(name):
            return True
        return any(handover.is_releasing(name) for handover in self.handovers.values())

    def blocking_dependencies(self) -> set[str]:
        """Returns the services that were sent to the swarm but are not ready, and that other services are
        waiting for."""
        return {
            name
            for service in self.unsent.values()
            for name in service.needs
            if name not in self.unsent and not self.is_ready(name, service)
        }

    def awaited_one_offs(self) -> list[str]:
        """Returns the one-offs of earlier deployments that must finish first, because this deployment removes
        them, changes them or changes a service that they depend on."""
        changing = {name for name, service in self.unsent.items() if service.action.changes_tasks}
        return [
            name
            for name, protected in self.running_one_offs.items()
            if protected & changing or name in self.plan.removals
        ]

    def deploy(self, stage: Sequence[ServicePlan]) -> None:
        """Sends one stage's services to the swarm, after freeing the ports and volumes that they need.
        Services with fewer eligible nodes go first. A background service that must wait for a draining task
        is left for a later stage."""
        changing = [service for service in stage if service.action.changes_tasks]

        # Store what is about to start, so that it is known to be unverified after an interruption.
        self.client.attempt.add(
            unproven=(service.name for service in changing),
            begun_steps=(
                begun_hook_entry(service.spec) for service in changing if service.spec.is_hook_or_helper
            ),
        )
        final = {**self.plan.unpruned, **{name: service.spec for name, service in self.plan.services.items()}}
        handover = Handover(self.client, self.monitor, [service.spec for service in changing], final)
        handover.await_takers(handover.takers.keys() - self.background, self.seconds)
        for name in handover.takers:
            self.handovers.pop(name, None)
            if not handover.is_done_for(name):
                self.handovers[name] = handover

        stage = [service for service in stage if service.name not in self.handovers]
        if names := [service.name for service in stage if service.action.changes_tasks]:
            self.client.console.say(f"deploys {', '.join(names)}")

        sent: list[ServicePlan] = []
        try:
            for service in sorted(stage, key=self.eligible_node_count):
                if self.eligible_node_count(service) > 1:
                    self.await_scheduler(sent)
                if not service.is_skipped:
                    self.client.deploy(service)
                sent.append(self.unsent.pop(service.name))
        finally:
            self.monitor.watch(sent)

    def complete_handovers(self, names: Collection[str]) -> None:
        """Sends the services in `names` that a failed deployment has stopped and not sent yet, once their old
        tasks have drained. They would otherwise stay stopped."""
        for name, handover in sorted(self.handovers.items()):
            if name in names and not self.detector.is_late:
                self.print_wait([name])
                for _ in handover.as_done([name], self.seconds, self.before_poll):
                    self.deploy([self.unsent[name]])

    def eligible_node_count(self, service: ServicePlan) -> int:
        """Returns among how many nodes the scheduler chooses for a service; 0 if that does not matter."""
        spec = service.spec
        if not spec.needs_room or spec.mode.is_global or not service.action.changes_tasks:
            return 0
        return len(self.monitor.swarm.fitting(spec.template.constraints))

    def await_scheduler(self, sent: Sequence[ServicePlan]) -> None:
        """Waits until the scheduler has placed the new services in `sent`, so that a service with more
        eligible nodes cannot take their room."""
        specs = (service.spec for service in sent if service.action is Action.CREATE)
        names = [spec.name for spec in specs if spec.needs_room and spec.replicas]

        def are_scheduled() -> bool:
            """Returns whether the scheduler has given each task a node, or has found that no node fits."""
            services = poll_stack(self.client.who, self.monitor.stack)[0].services
            task_lists = (services[name].tasks for name in names if name in services)
            return all(
                tasks and all(task.node_id or task.has_no_node for task in tasks) for tasks in task_lists
            )

        if names:
            wait_until(self.client.who, NO_NODE_SECONDS, f"{', '.join(names)} to get a node", are_scheduled)

    def scale_down_completed_services(self) -> None:
        """Scales down new services that have exited with status 0, before the swarm restarts them. Changing
        the restart policy would not work, because any change to the task spec runs the task again."""
        for name, watched in self.monitor.watched.items():
            service = self.monitor.services.get(name)
            if not service or not watched.plan.may_be_one_off or watched.lifecycle is not Lifecycle.UNDECIDED:
                continue
            exits = self.monitor.unexpected_exits(name)
            completed_replicas = {task.replica for task in exits if task.state is State.COMPLETE}
            if len(completed_replicas) >= service.wanted > 0:
                self.scale_to_zero(name)
                self.client.console.say(
                    f"{name} has exited with status 0, so it is a one-off and runs again only if it changes."
                    " To keep its log, give it `restart: on-failure` and no health check"
                )
                watched.lifecycle = Lifecycle.ONE_OFF
                if name in self.monitor.services:
                    watched.spec = self.monitor.services[name].spec

    def scale_to_zero(self, name: str) -> None:
        """Scales a completed one-off to 0, and repeats that update until no task is due to run. One update
        may not be enough: if the swarm has already created a task to restart the service, and that task
        changes state during the update, the swarm fails to remove it until the next update."""
        labels = {LIFECYCLE_LABEL: Lifecycle.ONE_OFF.value}

        def stop() -> None:
            update_service(
                self.client.who, name, lambda spec: spec.stopped(Scale.COMPLETED).with_labels(labels)
            )

        def has_stopped() -> bool:
            """Returns whether no task of the service is due to run. Otherwise scales the service to 0
            again."""
            self.monitor.poll()
            service = self.monitor.services.get(name)
            if service and any(task.is_wanted for task in service.tasks):
                stop()
                return False
            return True

        stop()
        wait_until(self.client.who, self.seconds, f"the swarm to stop {name}", has_stopped)

    def hooks_that_may_have_run(self) -> set[str]:
        """Returns an identifier for each `pre_start` hook whose task a node has accepted in this
        deployment."""
        entries = set()
        for name, watched in self.monitor.watched.items():
            service = self.monitor.services.get(name)
            tasks = [*watched.exits.values(), *(service.tasks if service else [])]
            if watched.spec.is_hook_or_helper and any(
                task.node_id and task.state is not State.REJECTED for task in tasks
            ):
                entries.add(begun_hook_entry(watched.spec))
        return entries

    def label_one_offs(self) -> None:
        for name, watched in self.monitor.watched.items():
            if watched.exits and self.monitor.health(name) is Health.COMPLETED:
                self.set_lifecycle_if_undecided(name, Lifecycle.ONE_OFF)

    def label_servers(self) -> None:
        """Sets the lifecycle label of the services that turned out to be long-running servers. Call this only
        when no rollback can follow, because the update overwrites the single previous spec that the swarm
        stores."""
        for name, watched in self.monitor.watched.items():
            if watched.lifecycle is Lifecycle.SERVER and not watched.plan.must_listen:
                self.set_lifecycle_if_undecided(name, Lifecycle.SERVER)

    def set_lifecycle_if_undecided(self, name: str, lifecycle: Lifecycle) -> None:
        """If a service's lifecycle label is still "undecided", sets it to `lifecycle`. Changing a service
        label restarts no task."""
        if self.monitor.watched[name].spec.label(LIFECYCLE_LABEL) == Lifecycle.UNDECIDED.value:
            update_service(
                self.client.who, name, lambda spec: spec.with_labels({LIFECYCLE_LABEL: lifecycle.value})
            )
