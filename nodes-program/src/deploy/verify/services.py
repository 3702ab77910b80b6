"""Checks that the services of a deployed stack match the plan."""

from collections.abc import Sequence
from dataclasses import dataclass

from checks.services import violations
from checks.tasks import silent_servers
from checks.violation import Rule, Violation
from deploy.apply.monitor import Monitor
from deploy.console import Console
from deploy.plan.operations import Plan
from model.health import is_failing
from model.service import Lifecycle
from model.swarm import Swarm


@dataclass(frozen=True)
class ServiceCheck:
    console: Console
    plan: Plan
    monitor: Monitor

    def errors(self, swarm: Swarm) -> list[str]:
        """Checks the deployed stack. Returns an error wherever the running services do not match the plan,
        and prints warnings for other problems."""
        errors = []
        explained = {warning.service for warning in self.plan.warnings}
        services = list(swarm.services_of(self.console.stack).values())
        problems = [*violations(swarm, services), *silent_servers(swarm, services)]
        failing = self.still_failing_services(swarm, problems)

        for name in failing:
            self.console.warn(f"{name} is unchanged, and was already failing: see 'docker service ps {name}'")

        for violation in problems:
            name = violation.about
            if self.fails_deployment(swarm, violation):
                errors.append(f"{violation.what}.")
            elif violation.rule is Rule.SCALED_TO_ZERO or (
                violation.rule in (Rule.RUNNING, Rule.CRASH_LOOP) and name in failing
            ):
                # There has already been a warning, from the plan or above.
                continue
            elif violation.rule is Rule.CRASH_LOOP and self.has_recovered(name):
                continue
            elif name not in explained or violation.rule not in (Rule.CO_LOCATION, Rule.ONE_COPY):
                self.console.warn(f"{violation.what}. {violation.fix}")
        return errors

    def has_recovered(self, name: str) -> bool:
        """Returns whether a service has exited during the deployment, and has then outlived those tasks."""
        has_exited = name in self.monitor.watched and bool(self.monitor.watched[name].exits)
        return has_exited and self.monitor.health(name).is_final

    def still_failing_services(self, swarm: Swarm, problems: Sequence[Violation]) -> list[str]:
        """Returns the services that were failing before the deployment, and have not recovered. Counting
        tasks is not enough: a service in a crash loop has all its tasks for a moment after each restart."""
        lacking_tasks = {violation.about for violation in problems if violation.rule is Rule.RUNNING}
        return [
            name
            for name, service in sorted(swarm.services_of(self.console.stack).items())
            if name in self.plan.services
            and self.plan.services[name].was_failing
            and (name in lacking_tasks or is_failing(swarm, service, service.lifecycle))
        ]

    def fails_deployment(self, swarm: Swarm, violation: Violation) -> bool:
        """Returns whether a violation must fail the deployment: a server has no task at all, or a task runs
        on a node without the volume that its service is pinned to."""
        service = self.plan.services.get(violation.about)
        if service is None or service.was_failing:
            return False
        if violation.rule is Rule.RUNNING:
            is_server = self.monitor.watched[service.name].lifecycle is Lifecycle.SERVER
            return is_server and not swarm.active_tasks(swarm.services[service.name])
        return violation.rule is Rule.CO_LOCATION and violation.volume in service.spec.pins
