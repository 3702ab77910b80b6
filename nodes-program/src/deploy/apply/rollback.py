"""Restores the previous specs of the services after a failed deployment. There are six exceptions:

- A one-off is never run again. If it has failed it is removed, so that the swarm does not retry it.
- A one-off that is still running is left alone, and so are the services that it depends on.
- A database, or any pulled image with data, is not downgraded once its new image has started, unless it has
  failed itself or serves a failing URL. The label for its role outranks both guesses.
- A job or service that shares its image with such a database keeps its new version too.
- A new database is not stopped unless it has exited, because it may be initializing its volume.
- A service with data gets its new version back if the old one no longer starts.

Data here means all persistent files, wherever they are stored: see `persistent_of` in model/mounts.py.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Optional

from client.update import update_service
from deploy.apply.client import StackClient
from deploy.apply.evidence import lines_of
from deploy.apply.failures import FailureDetector, ServiceFailure
from deploy.apply.handover import Handover
from deploy.apply.monitor import Health, Monitor
from deploy.apply.report import explain
from deploy.plan.databases import databases_sharing_image, may_be_database_in_plan, may_be_initializing
from deploy.plan.operations import Action, Kind, Plan, ServicePlan, with_dependencies
from model.one_offs import has_acted_as_one_off
from model.service import Lifecycle, Service, State
from model.spec import ServiceSpec
from release.parts import is_same_image
from shared.engine import EngineError
from shared.service_labels import HELPER_OF_LABEL


@dataclass(frozen=True)
class RolledBack:
    is_healthy: bool
    # One sentence that says what became of the stack.
    result: str
    lines: Sequence[str]
    # The services that are not rolled back, and so keep the spec from the failed deployment.
    kept: frozenset[str] = frozenset()


def one_offs_to_protect(client: StackClient, monitor: Monitor, plan: Plan) -> Mapping[str, frozenset[str]]:
    """Finds the one-offs that are still running, and that a rollback must not disturb. Maps each name to a
    set of that name and the one-off's dependencies. Leaves out a one-off that has already failed in this
    deployment."""
    protected = {}
    for name, service in monitor.services.items():
        watched = monitor.watched.get(name)
        has_failed = watched is not None and bool(monitor.unexpected_exits(name))
        is_one_off = (watched.lifecycle if watched else service.lifecycle) is Lifecycle.ONE_OFF
        if is_one_off and monitor.is_active(name) and not has_failed:
            # A `pre_start` hook that is not in the plan has the dependencies of the service that it belongs
            # to.
            parent = plan.services.get(client.request.scoped(service.spec.label(HELPER_OF_LABEL)))
            needs = parent.needs if parent and name not in plan.services else {}
            protected[name] = with_dependencies([name, *needs], plan.services)
    return protected


@dataclass
class Rollback:
    client: StackClient
    plan: Plan
    # The monitor of the failed deployment.
    deployment_monitor: Monitor
    # The services that have failed it, or that serve a URL that has.
    culprits: Collection[str]
    # The last healthy spec of each service, which the rollback restores.
    fallback: Mapping[str, ServiceSpec]
    # The services that were already failing before the deployment. The rollback does not wait for them.
    were_failing: Collection[str]
    # The running one-offs and the services that they depend on. The rollback leaves them unchanged.
    protected: frozenset[str]
    before_poll: Callable[[], None]

    # By the name of a service whose new image has started on existing data: the spec that had that data.
    predecessors: dict[str, ServiceSpec] = field(default_factory=dict)
    kept: set[str] = field(default_factory=set)
    lines: list[str] = field(default_factory=list)

    def run(self) -> RolledBack:
        """Decides which services to restore, remove or keep, rolls the stack back, and returns the outcome.
        One-offs are never run again."""
        services = {
            name: service
            for name, service in self.deployment_monitor.services.items()
            if not service.spec.is_helper
        }
        one_offs = {name for name in services if self.is_one_off(name)} - self.protected
        failed_one_offs = {name for name in one_offs if self.has_one_off_failed(name)}

        # Keep the upgraded and the new databases, and the services that share an upgraded database's image.
        # An old version may be unable to read upgraded data.
        self.predecessors = {
            name: old
            for name in sorted(services.keys() - one_offs)
            if (old := self.spec_before_upgrade(name))
        }
        working_upgrades = {name for name in self.predecessors if not self.has_failed_itself(name)}
        databases = {
            name for name in working_upgrades if may_be_database_in_plan(self.plan.services[name])
        } - self.protected
        new_databases = set(filter(self.is_new_database, services)) - self.protected
        self.kept = {*self.protected, *databases, *new_databases}
        sharing = self.services_sharing_database_images()
        self.kept.update(sharing)

        # Of the other services, remove the new services and restore the rest.
        renamed = {old.name for name, old in self.predecessors.items() if name in self.kept} - self.kept
        removed = failed_one_offs | (services.keys() - self.fallback.keys() - self.kept)
        restorable = services.keys() - one_offs - self.kept - renamed
        restored = {name: spec for name, spec in self.fallback.items() if name in restorable}
        self.lines += [
            line for name in sorted(one_offs) for line in self.one_off_run_notes(name, name in removed)
        ]
        self.lines += [
            f"{name} keeps its new version. Its new image has started, and the old image may not be able"
            " to read the service's data any more."
            for name in sorted(databases)
        ]
        self.lines += [
            f"{name} is new, and keeps running, because it may still be initializing its data. Check its log"
            " before you change or remove the service."
            for name in sorted(new_databases)
        ]

        try:
            self.keep_with_databases(sharing, services)
            errors = self.restore(restored, failed_one_offs, removed, working_upgrades)
        except EngineError as error:
            errors = [str(error)]

        if errors:
            return RolledBack(
                False, "The rollback failed, too.", [*errors, *self.lines], frozenset(self.kept)
            )

        scope = "Only part of the stack" if self.kept else "The stack"
        outcome = "was rolled back" if self.plan.kind is Kind.UP else "runs as before this command"
        return RolledBack(True, f"{scope} {outcome}.", self.lines, frozenset(self.kept))

    def restore(
        self,
        restored: Mapping[str, ServiceSpec],
        failed_one_offs: set[str],
        removed: set[str],
        working_upgrades: set[str],
    ) -> list[str]:
        """Performs the rollback, and returns errors for the services that do not become healthy.
        `working_upgrades` are the services whose new image has started on existing data, and has not failed.
        `restored` has the specs to return to. `removed` names the services to remove, including the failed
        one-offs in `failed_one_offs`."""
        client = self.client
        services = self.deployment_monitor.services
        changed = {name: spec for name, spec in sorted(restored.items()) if self.needs_restoring(spec)}
        if changed or removed:
            client.console.say("rolls back")

        # Failed one-offs are removed first, because the swarm would restart them within seconds.
        for name in sorted(failed_one_offs):
            client.remove(name)

        self.deployment_monitor.poll()
        final = {
            **{name: service.spec for name, service in services.items() if name not in removed},
            **restored,
        }
        handover = Handover(client, self.deployment_monitor, list(changed.values()), final)
        monitor = Monitor(client.who, client.request.name)
        # A service that has taken over data stays, without tasks, until its predecessor is healthy.
        self.send_old_specs(handover, removed - failed_one_offs - self.predecessors.keys())
        monitor.watch(self.monitoring_plan(spec, services[name].spec) for name, spec in restored.items())
        for name in sorted((self.kept & self.predecessors.keys()) - self.protected - self.fallback.keys()):
            self.redeploy_new_version(monitor, services[name].spec, final)

        # Wait for the old versions. If an old version fails on data that the new version has used, deploy the
        # new version again.
        errors: list[str] = []
        while not errors and (failures := self.await_restored_services(monitor, self.seconds)):
            failing = {failure.service for failure in failures}
            failing |= {
                name
                for name in monitor.watched.keys() & monitor.services.keys()
                if monitor.unexpected_exits(name)
            }
            stuck = {name for name, old in self.predecessors.items() if old.name in failing} - self.kept
            if not stuck or not stuck <= working_upgrades:
                findings = explain(client.console, monitor, failures, client.request.seconds)
                errors = lines_of(client.console, findings)
            for name in sorted(stuck):
                self.redeploy_new_version(monitor, services[name].spec, final)
                verb = "fails" if name in working_upgrades else "fails too"
                (errors or self.lines).append(
                    f"{name} has its new version again. The old version {verb}, and"
                    " may not be able to read data that the new version has changed."
                )
            sharing = self.services_sharing_database_images()
            self.keep_with_databases(sharing, services)
            monitor.watch(self.monitoring_plan(services[name].spec, self.fallback[name]) for name in sharing)

        for name in sorted((removed & self.predecessors.keys()) - self.kept):
            client.remove(name)
        return errors

    def send_old_specs(self, handover: Handover, removed: set[str]) -> None:
        """Removes the services in `removed`, and gives each of the handover's takers its old spec as soon as
        its volumes and ports are free. The services with visitors go first."""
        # The handover would lose sight of a removed service's tasks.
        releasing = {
            name for name in removed if handover.is_releasing(name) or handover.released_ports.get(name)
        }
        for name in sorted(removed - releasing):
            self.client.remove(name)

        names = sorted(handover.takers, key=lambda name: not handover.takers[name].takes_requests)
        if waiting := [name for name in names if not handover.has_volumes(name)]:
            self.client.console.say(f"restores {', '.join(waiting)} once the running tasks have stopped")
        for name in handover.as_done(names, self.seconds, self.before_poll):
            self.client.restore(handover.takers[name])
        for name in sorted(releasing):
            self.client.remove(name)

    def services_sharing_database_images(self) -> Mapping[str, Sequence[str]]:
        """Returns the jobs and services that must keep their new version because they share an image with an
        upgraded database. Maps the name of each to those databases."""
        services = self.deployment_monitor.services
        upgraded = (self.plan.services[name] for name in self.kept & self.predecessors.keys())
        databases = [services[planned.name].spec for planned in upgraded if may_be_database_in_plan(planned)]
        return {
            name: shared_with
            for name, planned in sorted(self.plan.services.items())
            if name in services and name not in self.kept and self.may_keep_new_image(planned)
            if (shared_with := databases_sharing_image(planned.spec, databases))
        }

    def may_keep_new_image(self, planned: ServicePlan) -> bool:
        """Returns whether a job or service has a new image that the rollback can safely leave in place."""
        name = planned.name
        image = planned.spec.template.image
        if name not in self.fallback or is_same_image(self.fallback[name].template.image, image):
            return False
        # A job's configs and secrets exist once the deployment has sent any service.
        if planned.spec.defines_job and self.deployment_monitor.watched:
            return True
        # A service that the deployment has not reached may need a migration that has not run.
        is_deployed = is_same_image(self.deployment_monitor.services[name].spec.template.image, image)
        if not is_deployed or self.is_one_off(name):
            return False

        # The rollback must still repair the site.
        culprits = (self.plan.services[culprit] for culprit in self.plan.services.keys() & self.culprits)
        is_behind_failure = any(name in culprit.behind for culprit in culprits)
        is_unready_site = planned.spec.takes_requests and not self.deployment_monitor.health(name).is_started
        return not (self.has_failed_itself(name) or is_behind_failure or is_unready_site)

    def keep_with_databases(
        self, sharing: Mapping[str, Sequence[str]], deployed: Mapping[str, Service]
    ) -> None:
        """Gives the new version to each service in `sharing`, which shares its image with an upgraded
        database. `deployed` has the services as the failed deployment has left them."""
        for name, databases in sharing.items():
            planned = self.plan.services[name]
            if is_same_image(deployed[name].spec.template.image, planned.spec.template.image):
                self.client.restore(deployed[name].spec)
            else:
                # The deployment has not reached this job. Updating a job starts no task.
                self.client.attempt.add(unproven=[name])
                self.client.deploy(planned)

            self.kept.add(name)
            self.lines.append(
                f"{name} keeps its new version, because it shares its image with {' and '.join(databases)}."
            )

    @property
    def seconds(self) -> float:
        return self.client.request.seconds + self.plan.extra_seconds

    def redeploy_new_version(
        self, monitor: Monitor, spec: ServiceSpec, final: Mapping[str, ServiceSpec]
    ) -> None:
        """Deploys a service's new version `spec` again during a rollback, in place of the old service that
        used the same data. A renamed service also gets the old network names, which the restored services
        use. `final` has each service's spec at the end of the rollback."""
        old = self.predecessors[spec.name]
        others = {name: other for name, other in final.items() if name != old.name}
        handover = Handover(self.client, monitor, [spec], {**others, spec.name: spec})
        handover.await_takers([spec.name], self.seconds)
        if old.name == spec.name:
            self.client.restore(spec)
        else:
            if old.name in monitor.services:
                self.client.remove(old.name)
            monitor.watched.pop(old.name, None)
            update_service(self.client.who, spec.name, lambda _: spec.with_names_of(old))
        self.kept.add(spec.name)
        monitor.watch([self.monitoring_plan(spec, old)])

    def needs_restoring(self, spec: ServiceSpec) -> bool:
        """Returns whether a service needs an update to get `spec` back. While a task is waiting for a node, a
        difference in labels alone is ignored, because the update would leave that task pending for good. See
        `Unscheduled` in plan/actions.py."""
        service = self.deployment_monitor.services[spec.name]
        has_same_tasks = self.monitoring_plan(spec, service.spec).action is Action.KEEP
        return spec != service.spec and not (has_same_tasks and service.has_unscheduled_task)

    def monitoring_plan(self, spec: ServiceSpec, failed: ServiceSpec) -> ServicePlan:
        """Returns a plan with which the monitor can follow a service's change from `failed` to `spec`."""
        is_same = (spec.template, spec.replicas, spec.ports) == (
            failed.template,
            failed.replicas,
            failed.ports,
        )
        is_server = Service("", spec).lifecycle is Lifecycle.SERVER
        lifecycle = Lifecycle.SERVER if is_server else Lifecycle.UNDECIDED
        planned = self.plan.services.get(spec.name)
        action = Action.KEEP if is_same else Action.RESTART
        return ServicePlan(spec, action, lifecycle, has_listened=planned.has_listened if planned else None)

    def await_restored_services(self, monitor: Monitor, seconds: float) -> list[ServiceFailure]:
        """Waits until the restored services are healthy, but not for their draining tasks. Returns the
        failures as soon as a service fails."""
        # There is no earlier version to return to, so nothing is gained by giving up on a service early.
        detector = FailureDetector(monitor, seconds, limits_outages=False)
        awaited = sorted(monitor.watched.keys() - self.were_failing)
        while pending := [name for name in awaited if not monitor.health(name).is_final]:
            self.before_poll()
            if failures := detector.check_and_resume(self.client.console.say, pending):
                return failures
            monitor.pause_and_poll()
        return []

    def is_one_off(self, name: str) -> bool:
        """Returns whether the service `name` has to be treated as a one-off."""
        service = self.deployment_monitor.services[name]
        watched = self.deployment_monitor.watched.get(name)
        lifecycle = watched.lifecycle if watched else service.lifecycle
        return has_acted_as_one_off(service, lifecycle)

    def has_one_off_failed(self, name: str) -> bool:
        """Returns whether the one-off `name` has failed in this deployment, or could not start a
        container."""
        if (
            name not in self.deployment_monitor.watched
            or self.deployment_monitor.services[name].has_completed
        ):
            return False
        is_idle = (
            not self.deployment_monitor.is_active(name) and self.deployment_monitor.services[name].wanted > 0
        )
        return bool(self.deployment_monitor.unexpected_exits(name)) or is_idle

    def one_off_run_notes(self, name: str, is_removed: bool) -> Iterator[str]:
        """Yields a line that says how often a one-off has run in the failed deployment, if it has run at
        all."""
        exits = (
            self.deployment_monitor.watched[name].exits.values()
            if name in self.deployment_monitor.watched
            else []
        )
        count = sum(task.state is not State.REJECTED for task in exits)
        if count:
            times = "once" if count == 1 else f"{count} times"
            outcome = (
                " and failed, so its service was removed"
                if is_removed and self.has_one_off_failed(name)
                else ", and was not run again"
            )
            yield f"{name} ran {times}{outcome}. A rollback does not undo its changes."

    def spec_before_upgrade(self, name: str) -> Optional[ServiceSpec]:
        """Returns the old spec of a service that may have upgraded its files, because a different image has
        started on them. Returns None for any other service."""
        if name not in self.plan.services or not self.has_new_version_started(name):
            return None

        image = self.deployment_monitor.services[name].spec.template.image
        old_specs = self.old_specs_with_same_files(name)
        return next((old for old in old_specs if not is_same_image(old.template.image, image)), None)

    def has_new_version_started(self, name: str) -> bool:
        """Returns whether a task of a service's new version has had a container, even if it has exited."""
        service = self.deployment_monitor.services[name]
        watched = self.deployment_monitor.watched.get(name)
        tasks = (*service.tasks, *(watched.exits.values() if watched else ()))
        return any(task.has_container and service.is_current(task) for task in tasks)

    def old_specs_with_same_files(self, name: str) -> list[ServiceSpec]:
        """Returns the specs that had a service's persistent files before the deployment."""
        services = self.deployment_monitor.services
        spec = services[name].spec
        if name in self.fallback:
            old = self.fallback[name]
            return [old] if spec.declared_role == "database" or old.persistent & spec.persistent else []

        # A new service may be a service that the plan removes, under a new name.
        removed = [self.fallback[other] for other in self.plan.removals if other in self.fallback]
        return [old for old in removed if old.name in services and old.persistent & spec.persistent]

    def is_new_database(self, name: str) -> bool:
        """Returns whether a service is a new, running database that uses no volume or port of an old
        service."""
        plan = self.plan.services.get(name)
        spec = self.deployment_monitor.services[name].spec
        if name in self.fallback or not (plan and may_be_initializing(plan)):
            return False

        has_exited = name in self.deployment_monitor.watched and self.deployment_monitor.unexpected_exits(
            name
        )
        ports = {port.name for port in spec.ports}
        is_successor = any(
            old.persistent & spec.persistent or any(port.name in ports for port in old.ports)
            for old in self.fallback.values()
        )
        return self.deployment_monitor.is_active(name) and not has_exited and not is_successor

    def has_failed_itself(self, name: str) -> bool:
        """Returns whether a service has caused the deployment's failure, or is down after a crash."""
        is_down = self.deployment_monitor.health(name) is Health.STARTING
        return name in self.culprits or (
            is_down
            and name in self.deployment_monitor.watched
            and bool(self.deployment_monitor.unexpected_exits(name))
        )
