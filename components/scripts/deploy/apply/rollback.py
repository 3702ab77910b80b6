"""Restores the previous specs of the services after a failed deployment. There are three exceptions:

- A one-off is never run again. If it has failed it is removed, so that the swarm does not retry it.
- A one-off that is still running is left alone, and so are the services that it depends on.
- A database whose new image has started is not downgraded, unless it is the service that failed.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass

from deploy.apply.client import StackClient
from deploy.apply.failures import Failure, FailureDetector
from deploy.apply.handover import release_for
from deploy.apply.monitor import Health, Monitor
from deploy.apply.report import explain
from deploy.apply.stages import check_and_resume
from deploy.plan.operations import Action, Plan, ServicePlan, with_dependencies
from model.service import Lifecycle, Service, State
from model.spec import ServiceSpec
from shared.engine import EngineError
from shared.service_labels import STEP_LABEL


@dataclass(frozen=True)
class Outcome:
    is_healthy: bool
    lines: Sequence[str]
    # The services that are not rolled back, and so keep the spec from the failed deployment.
    kept: frozenset[str] = frozenset()


def running_one_offs(client: StackClient, monitor: Monitor, plan: Plan) -> Mapping[str, frozenset[str]]:
    """Maps each running one-off to a set of itself and the services that it depends on. Excludes a one-off
    that has failed in this deployment and is only being retried."""
    found = {}
    for name, service in monitor.services.items():
        watched = monitor.watched.get(name)
        has_failed = watched is not None and bool(monitor.unexpected_exits(name))
        is_one_off = (watched.lifecycle if watched else service.lifecycle) is Lifecycle.ONE_OFF
        if is_one_off and monitor.is_active(name) and not has_failed:
            parent = plan.services.get(client.request.scoped(service.spec.label(STEP_LABEL)))
            needs = parent.needs if parent and name not in plan.services else {}
            found[name] = with_dependencies([name, *needs], plan.services)
    return found


@dataclass
class Rollback:
    client: StackClient
    plan: Plan
    # The monitor of the failed deployment, and the failures that it detected.
    failed: Monitor
    failures: Sequence[Failure]
    # The last healthy spec of each service, which the rollback restores.
    fallback: Mapping[str, ServiceSpec]
    # The services that were already failing before the deployment. The rollback does not wait for them.
    were_failing: Collection[str]
    # The running one-offs and the services that they depend on. The rollback leaves them unchanged.
    protected: frozenset[str]
    before_poll: Callable[[], None]

    def run(self) -> Outcome:
        services = self.failed.services
        one_offs = {name for name in services if self.is_one_off(name)} - self.protected
        stopped = {name for name in one_offs if self.has_failed(name)}
        upgraded = {name: services[name].spec for name in sorted(services) if self.has_upgraded_data(name)}
        databases = {name for name in upgraded if not self.has_failed_itself(name)} - self.protected
        kept = frozenset(self.protected | databases)
        removed = stopped | (services.keys() - self.fallback.keys() - kept)
        restored = {
            name: spec for name, spec in self.fallback.items() if name in services.keys() - one_offs - kept
        }
        lines = [line for name in sorted(one_offs) for line in self.runs_of(name, name in removed)]
        lines += [
            f"{name} keeps its new version. Its new image has started, and the old one may not be able to"
            " read its data any more."
            for name in sorted(databases)
        ]
        try:
            errors = self.restore(restored, stopped, removed, upgraded)
        except EngineError as error:
            errors = [str(error)]
        if errors:
            return Outcome(False, [*lines, "The rollback failed, too.", *errors], kept)
        return Outcome(True, [*lines, f"The {'rest of the ' if kept else ''}stack was rolled back."], kept)

    def restore(
        self,
        restored: Mapping[str, ServiceSpec],
        stopped: set[str],
        removed: set[str],
        upgraded: Mapping[str, ServiceSpec],
    ) -> list[str]:
        """Performs the rollback, and returns errors for the restored services that do not become healthy."""
        client, services = self.client, self.failed.services
        changed = {name: spec for name, spec in sorted(restored.items()) if self.is_changed(spec)}
        if changed or removed:
            client.console.say("rolls back")
        # Failed one-offs are removed first, because the swarm would restart them within seconds.
        for name in sorted(stopped):
            client.remove(name)
        self.failed.poll()
        staying = {name: service.spec for name, service in services.items() if name not in removed}
        seconds = client.request.seconds + self.plan.extra_seconds
        release_for(client, self.failed, list(changed.values()), {**staying, **restored}, seconds)
        for name in sorted(removed - stopped):
            client.remove(name)
        monitor = Monitor(client.who, client.request.name)
        for spec in changed.values():
            client.restore(spec)
        monitor.watch(self.as_plan(spec, services[name].spec) for name, spec in restored.items())
        failures = self.until_healthy(monitor, seconds)
        errors = explain(client.console, monitor, failures, client.request.seconds)
        for name in (name for name in upgraded if failures and name in changed and name in monitor.services):
            if monitor.unexpected_exits(name) or any(failure.service == name for failure in failures):
                release_for(client, monitor, [upgraded[name]], {**staying, **restored}, seconds)
                client.restore(upgraded[name])
                errors.append(
                    f"{name} has its new version again. The old one fails too, and may not be able to read"
                    " data that the new one has changed."
                )
        return errors

    def is_changed(self, spec: ServiceSpec) -> bool:
        """Returns whether a service needs an update to get `spec` back. While a task is waiting for a node, a
        difference in labels alone is ignored, because the update would leave that task pending for good. See
        `Unscheduled` in plan/actions.py."""
        service = self.failed.services[spec.name]
        has_same_tasks = self.as_plan(spec, service.spec).action is Action.KEEP
        return spec != service.spec and not (has_same_tasks and service.has_unscheduled_task)

    def as_plan(self, spec: ServiceSpec, failed: ServiceSpec) -> ServicePlan:
        is_same = (spec.template, spec.replicas, spec.ports) == (
            failed.template,
            failed.replicas,
            failed.ports,
        )
        return ServicePlan(spec, Action.KEEP if is_same else Action.RESTART, Service("", spec).lifecycle)

    def until_healthy(self, monitor: Monitor, seconds: float) -> list[Failure]:
        detector = FailureDetector(monitor, seconds)
        awaited = sorted(monitor.watched.keys() - self.were_failing)
        while pending := [name for name in awaited if not monitor.health(name).is_final]:
            self.before_poll()
            if failures := check_and_resume(self.client, detector, pending):
                return failures
            monitor.pause_and_poll()
        return []

    def is_one_off(self, name: str) -> bool:
        service, watched = self.failed.services[name], self.failed.watched.get(name)
        lifecycle = watched.lifecycle if watched else service.lifecycle
        has_run = service.may_exit and any(task.state is State.COMPLETE for task in service.replicas)
        return lifecycle is Lifecycle.ONE_OFF or (lifecycle is Lifecycle.UNDECIDED and has_run)

    def has_failed(self, name: str) -> bool:
        """Returns whether a one-off has failed in this deployment, or has not been able to start a
        container."""
        if name not in self.failed.watched or self.failed.services[name].has_completed:
            return False
        is_idle = not self.failed.is_active(name) and self.failed.services[name].wanted > 0
        return bool(self.failed.unexpected_exits(name)) or is_idle

    def runs_of(self, name: str, is_removed: bool) -> Iterator[str]:
        exits = self.failed.watched[name].exits.values() if name in self.failed.watched else []
        count = sum(task.state is not State.REJECTED for task in exits)
        if count:
            times = "once" if count == 1 else f"{count} times"
            outcome = "is removed" if is_removed and self.has_failed(name) else "is not run again"
            yield f"{name} has run {times}, and {outcome}. A rollback does not undo what it did."

    def has_upgraded_data(self, name: str) -> bool:
        """Returns whether a database has already started with a different image than the image that the
        rollback would restore."""
        service, planned, old = (
            self.failed.services[name],
            self.plan.services.get(name),
            self.fallback.get(name),
        )
        if not planned or not planned.is_database or not old:
            return False
        exits = self.failed.watched[name].exits.values() if name in self.failed.watched else []
        started = (
            task for task in (*service.tasks, *exits) if task.has_container and service.is_current(task)
        )
        return old.template.image != service.spec.template.image and any(started)

    def has_failed_itself(self, name: str) -> bool:
        is_named = any(failure.service == name for failure in self.failures)
        is_down = self.failed.health(name) is Health.STARTING
        return is_named or (
            is_down and name in self.failed.watched and bool(self.failed.unexpected_exits(name))
        )
