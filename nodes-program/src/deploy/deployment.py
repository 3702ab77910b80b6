"""Runs the plan of `up`, `rollback` or `restart`: applies and verifies it, and undoes it if that fails."""

from collections.abc import Collection, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from typing import Optional

from checks.tasks import silent_servers
from client.inspect import inspect_networks, list_objects
from client.unavailable import update_unavailable_routes
from data.abandoned import mark_abandoned_copies
from data.inventory import take_inventory
from deploy.apply import notes, report
from deploy.apply.assets import share_assets
from deploy.apply.client import StackClient
from deploy.apply.data_labels import pin_running_services, remove_unused_data_labels
from deploy.apply.evidence import Finding, closing_lines, findings_of, show_deleted_logs, with_command
from deploy.apply.failures import ServiceFailure
from deploy.apply.interruptions import pull_before_stopping
from deploy.apply.jobs import remove_unused_job_configs
from deploy.apply.locks import DeploymentLock
from deploy.apply.monitor import Monitor
from deploy.apply.owners import forget_imports, set_owners
from deploy.apply.recorder import ReleaseRecorder
from deploy.apply.rollback import Rollback, RolledBack, one_offs_to_protect
from deploy.apply.shadowed import (
    copy_into_volumes,
    current_copies,
    has_moved_files,
    kept_copy_notes,
    kept_sources,
    with_volumes,
)
from deploy.apply.slow_stops import report_slow_stops
from deploy.apply.spread import spread_replicas
from deploy.apply.stages import Goal, Stages
from deploy.inspect.urls import Urls
from deploy.model.facts import Facts, ImageConfig
from deploy.plan.networks import unused_networks
from deploy.plan.operations import Kind, Plan, with_dependencies
from deploy.plan.owners import new_owners
from deploy.verify.assets import AssetCheck
from deploy.verify.hidden_files import HiddenFiles
from deploy.verify.not_undone import not_undone, rolled_back_specs
from deploy.verify.permissions import report_permissions
from deploy.verify.proxy_sites import ProxyCheck
from deploy.verify.routes import RouteCheck
from deploy.verify.services import ServiceCheck
from deploy.verify.statuses import StatusCheck
from deploy.verify.suspects import possible_backends
from deploy.verify.written_files import WrittenFiles
from files.scan import Scan
from model.health import is_failing
from model.service import Lifecycle, Service
from model.spec import ServiceSpec
from model.swarm import Swarm
from nodes.listening import observe_and_save_listening
from shared.engine import EngineError
from shared.progress import wait_until


@dataclass(frozen=True)
class Outcome:
    # Whether the plan has passed its checks. A URL that no rollback would repair can still be an error.
    is_live: bool
    error: str = ""


@dataclass(frozen=True)
class OneOffsAfterFailure:
    running: Sequence[str]
    # The running one-offs and their dependencies, which a rollback leaves alone.
    protected: frozenset[str]
    # The one-offs whose result the next deployment has to wait for.
    unfinished: frozenset[str]
    # The `pre_start` hooks that this or an earlier failed deployment may have started.
    begun_hooks: frozenset[str]


class ServicesFailedError(Exception):
    """Ends the wait for URLs. Its arguments are the findings."""


def specs_of(services: Mapping[str, Service]) -> Mapping[str, ServiceSpec]:
    return {name: service.spec for name, service in services.items() if not service.spec.is_hook_or_helper}


class Deployment:
    """One deployment of a stack. `swarm` and `facts` are the inputs from which the plan was made."""

    def __init__(
        self,
        client: StackClient,
        lock: DeploymentLock,
        swarm: Swarm,
        facts: Facts,
        plan: Plan,
        images: Mapping[str, ImageConfig],
        scans: Sequence[Scan] = (),
    ) -> None:
        """Sets up the monitor and the checks, which record the stack's state before any change.

        scans: the files that the plan is known to take from running containers."""
        self.client = client
        self.console = client.console
        self.request = client.request
        self.lock = lock
        self.swarm = swarm
        self.facts = facts
        self.plan = plan
        self.images = images
        self.scans = scans
        self.failures: Sequence[ServiceFailure] = []
        self.monitor = Monitor(client.who, self.request.name)
        self.recorder = ReleaseRecorder(client, swarm, facts, plan)

        # The rollback specs of an interrupted deployment that this deployment replaces, if any.
        self.inherited = lock.inherited if plan.kind is Kind.UP else None
        # The service specs that a rollback restores.
        self.fallback = specs_of(self.monitor.services) if self.inherited is None else self.inherited

        # The servers that had already stopped listening on their ports.
        self.were_silent = {
            problem.about for problem in silent_servers(swarm, self.monitor.services.values())
        }
        self.written_files = WrittenFiles(self.console, swarm, plan, self.monitor)
        self.stages = Stages(client, self.monitor, plan, self.hand_over_if_requested)
        self.service_check = ServiceCheck(self.console, plan, self.monitor)
        self.route_check = RouteCheck(self.console, self.request, swarm, plan)
        urls = Urls(self.request, swarm, self.route_check.proxy)
        self.status_check = StatusCheck(
            self.console,
            urls,
            plan,
            is_takeover=self.inherited is not None,
            recorded=facts.live.summary.pages if facts.live else (),
        )
        self.asset_check = AssetCheck(self.status_check)
        self.proxy_check = ProxyCheck(self.console, self.request, swarm, plan, self.inherited is not None)

    def run(self) -> Outcome:
        """Applies and verifies the plan. After a success, cleans up and records the release. After a failure,
        undoes what can be undone."""
        self.status_check.save_baseline()
        self.asset_check.save_baseline()
        self.proxy_check.save_baseline()
        self.recorder.begin()
        try:
            errors = (
                findings_of(self.prepare_routes_and_images())
                or self.apply()
                or self.check_sites()
                or self.finish(Goal.SERVICES)
                or self.finish(Goal.DRAINED)
                or self.recheck_routes_if_a_backend_stopped()
                or self.check_proxy()
                # A task may have crashed while the URLs were awaited.
                or self.await_services(Goal.DRAINED)
            )
            self.stages.label_one_offs()
            errors = errors or findings_of(self.service_check.errors(self.pin_new_tasks()))
        except ServicesFailedError as error:
            errors = list(error.args)
        except EngineError as error:
            errors = [Finding(str(error))]

        for line in notes.half_initialized_warnings(self.monitor, self.plan):
            self.console.warn(line)

        if errors:
            failed = [failure.service for failure in self.failures]
            report_permissions(self.console, self.monitor, self.images, failed)
            return Outcome(is_live=False, error=self.handle_failure(errors))

        # The checks have passed, so nothing below causes a rollback.
        self.recorder.close_attempt()
        self.print_post_release_notes()
        self.stages.label_servers()
        self.clean_up(self.plan.removals, kept=self.client.attempt.read().unfinished)
        self.report_files()
        pages = self.status_check.report_pages(self.monitor)
        services = self.monitor.services
        self.recorder.record_live(
            services, observe_and_save_listening(self.client.who, services.values()), pages
        )
        self.fallback = specs_of(self.monitor.services)
        self.mark_copies()
        self.asset_check.report()
        if remaining := self.remaining_errors():
            return Outcome(is_live=True, error="\n".join(remaining))

        stack = self.monitor.swarm
        spread_replicas(self.console, self.plan, stack, self.request.seconds, self.hand_over_if_requested)
        return Outcome(is_live=True)

    def check_sites(self) -> list[Finding]:
        """Checks the URLs, although background services may still be draining. Returns the errors."""
        held_back = self.stages.held_back()
        errors = self.check_routes() or self.check_pages()

        # A service without a port can be a backend after all, through a socket in a shared volume, unless the
        # compose file starts it after the site.
        fronts = [
            *(route.service for route in self.route_check.failed),
            *self.status_check.fronts_without_backend,
        ]
        backends = {
            service.name
            for front in fronts
            for service in possible_backends(self.plan, front)
            if front not in with_dependencies([service.name], self.plan.services)
        }
        if held_back & backends:
            self.route_check.failed = []
            self.status_check.failed = {}
            return self.await_services(Goal.SERVICES) or self.check_routes() or self.check_pages()
        return errors

    def check_routes(self) -> list[Finding]:
        return self.route_check.errors(self.monitor, self.status_check, self.poll_services)

    def recheck_routes_if_a_backend_stopped(self) -> list[Finding]:
        """Checks the routes again if this release has scaled a backend to 0. That backend's last task may
        still have responded during the first check."""
        fronts = {route.service for route in self.route_check.routes}
        return self.check_routes() if any(map(self.status_check.stopped_behind, fronts)) else []

    def check_proxy(self) -> list[Finding]:
        """Checks the sites of all stacks if this stack is the proxy. `remaining_errors` checks a switch of
        the load balancer, which must not be rolled back."""
        return [] if self.proxy_check.is_switch else self.proxy_check.errors(self.monitor, self.poll_services)

    def check_pages(self) -> list[Finding]:
        errors = self.status_check.errors(self.monitor, self.poll_services)
        return errors or self.asset_check.errors(self.monitor, self.poll_services)

    def finish(self, goal: Goal) -> list[Finding]:
        """Waits for what the goal still lacks, and then checks the pages again. Returns the errors."""
        if not self.stages.awaited(goal):
            return []
        return self.await_services(goal) or self.check_pages()

    def remaining_errors(self) -> Sequence[str]:
        """Runs the last checks of the URLs once the release is live, and returns the lines of any error.
        These errors cause no rollback."""
        if failed := self.status_check.remaining_errors(self.monitor, self.poll):
            findings, action = self.with_rollback_advice(failed)
            return [
                "the stack was deployed, but does not work.",
                *closing_lines(self.console, self.monitor.swarm, findings, action),
            ]

        if self.proxy_check.is_switch and (failed := self.proxy_check.errors(self.monitor, self.poll)):
            return [
                "the proxy was switched, but a site does not work.",
                *closing_lines(self.console, self.monitor.swarm, failed),
            ]

        for line in self.status_check.downtime.notes(self.status_check.working):
            self.console.say(f"note: {line}")
        self.route_check.await_certificates(self.hand_over_if_requested)

        # A command is meant to repair the site.
        errors = [] if self.plan.kind is Kind.UP else self.status_check.still_failing(self.monitor)
        if errors and self.plan.kind is not Kind.RESTART:
            errors.append(not_undone(rolled_back_specs(self.plan, self.status_check.running)))
        return errors

    def with_rollback_advice(self, findings: Sequence[Finding]) -> tuple[Sequence[Finding], str]:
        """Returns the findings about failing URLs, and the action. After the command `rollback`, the action
        says what was not rolled back, and replaces the advice to accept the failures."""
        if self.plan.kind not in (Kind.ROLLBACK, Kind.TAKEOVER):
            return findings, ""

        without_advice = [replace(finding, advice="") if finding.url else finding for finding in findings]
        return without_advice, not_undone(rolled_back_specs(self.plan, self.status_check.running))

    def print_post_release_notes(self) -> None:
        """Prints the notes and warnings of a successful deployment: what could not be checked, and which
        services listen on a single address, restart themselves or stop too slowly."""
        with_urls = {url.service for url in self.status_check.responding}
        if self.route_check.proxy:
            with_urls |= {
                route.service for route in self.plan.routes if route not in self.route_check.allowed_to_fail
            }

        for line in (
            *notes.unknown_lifecycle_notes(self.monitor),
            *notes.no_health_check_notes(self.monitor, with_urls),
            *self.route_check.unchecked_notes(),
        ):
            self.console.say(f"note: {line}")

        for line in (*self.monitor.ports.port_warnings(), *notes.restarting_worker_warnings(self.monitor)):
            self.console.warn(line)
        report_slow_stops(self.console, self.monitor)

    def report_files(self) -> None:
        """Warns of wrong permissions, files that a volume hides, and data outside volumes. The checks run in
        parallel, because each may call other nodes."""
        with ThreadPoolExecutor() as pool:
            checks = [
                pool.submit(report_permissions, self.console, self.monitor, self.images, []),
                pool.submit(HiddenFiles(self.console, self.monitor, self.fallback, self.images).report),
                pool.submit(self.written_files.report),
            ]
        for check in checks:
            check.result()

    def mark_copies(self) -> None:
        for warning in mark_abandoned_copies(self.client.who):
            self.console.warn(warning)

    def hand_over_if_requested(self) -> None:
        if self.plan.kind is Kind.UP:
            self.lock.hand_over_if_requested(self.fallback)

    def poll(self) -> None:
        self.hand_over_if_requested()
        self.monitor.poll()

    def poll_services(self) -> None:
        """Polls the stack during a wait for URLs, and raises ServicesFailedError if a service has failed. A
        task that crashes explains a URL's failure better than its status does."""
        self.poll()
        if errors := self.await_services(Goal.SITES):
            raise ServicesFailedError(*errors)

    def prepare_routes_and_images(self) -> list[str]:
        """Updates the proxy's routes for unavailable services, and pulls the images that are needed before a
        task stops. Returns the errors of the pulls. A rollback that has stopped a running deployment
        (TAKEOVER) skips the pulls."""
        if self.swarm.ingress:
            update_unavailable_routes(self.client.who)
        if self.plan.kind is Kind.TAKEOVER:
            return []
        return pull_before_stopping(self.client, self.monitor, self.plan, self.hand_over_if_requested)

    def apply(self) -> list[Finding]:
        """Creates the plan's networks, configs, secrets and volumes, and deploys its services until the URLs
        can be judged. Returns the failures."""
        self.client.remove_networks(self.plan.networks_to_remove)
        for network in self.plan.networks_to_create:
            self.client.create_network(network)

        self.client.create_contents(self.plan.contents, self.swarm.external_contents)
        if errors := self.written_files.archive_before_deletion(self.facts.is_recovery, self.scans):
            return findings_of(errors)
        self.prepare_volumes()
        errors = share_assets(
            self.client, self.monitor, self.plan, self.fallback, self.hand_over_if_requested
        )
        if errors:
            return findings_of(errors)
        # Without a rollback, an early verdict would only leave the deployment half done.
        return self.await_services(Goal.SITES if self.should_roll_back else Goal.SERVICES)

    def prepare_volumes(self) -> None:
        """Sets the owners of new volumes, and copies the container files that a new mount would hide into its
        volume. Adds those mounts to the specs that a rollback restores."""
        owners = new_owners(self.request, self.swarm, self.plan, self.images)
        # A copy needs an empty volume, and setting the owner may add a file.
        copied = {source.volume for source in self.plan.copies}
        early_owners = [owner for owner in owners if owner.mount.source not in copied]
        set_owners(self.client, self.monitor, early_owners, self.hand_over_if_requested)

        for name in sorted({source.service for source in self.plan.sources_to_read}):
            new = self.plan.services[name].spec
            if copies := [source for source in self.plan.copies if source.service == name]:
                self.monitor.poll()
                if copies := list(current_copies(self.monitor.swarm, copies)):
                    copy_into_volumes(self.client, new, copies)
            if name in self.fallback and (kept := kept_sources(self.swarm, self.plan, name)):
                self.fallback = {**self.fallback, name: with_volumes(self.fallback[name], new, kept)}

        late_owners = [owner for owner in owners if owner.mount.source in copied]
        set_owners(self.client, self.monitor, late_owners, self.hand_over_if_requested)
        if owners or self.plan.copies:
            self.monitor.poll()

    def await_services(self, goal: Goal) -> list[Finding]:
        self.failures = self.stages.run(goal)
        return report.explain(self.console, self.monitor, self.failures, self.request.seconds)

    def pin_new_tasks(self) -> Swarm:
        """Constrains each service with a volume to the node that the scheduler has chosen for it. Returns the
        swarm without the services that the clean-up will remove."""
        inventory = take_inventory(self.client.who, self.request.name)
        pin_running_services(inventory, self.request.name)
        services = inventory.swarm.services
        kept = {
            name: services[name]
            for name in services
            if name not in self.plan.removals and not services[name].spec.is_helper
        }
        return replace(inventory.swarm, services=kept)

    def handle_failure(self, findings: Sequence[Finding]) -> str:
        """Cleans up after a failed deployment, and rolls back if that is enabled. Returns the error message,
        which has the result, then the evidence, and then one action."""
        take_inventory(self.client.who, self.request.name).save()
        self.monitor.poll()
        one_offs = self.record_one_offs()

        # A service whose files were moved to a new path cannot return to its old version.
        moved = {name for name, spec in self.fallback.items() if has_moved_files(spec)}
        rollback = self.roll_back(one_offs.protected | moved) if self.should_roll_back else None
        try:
            self.stages.complete_handovers(rollback.kept if rollback else self.plan.services)
        except EngineError as error:
            findings = [*findings, Finding(str(error))]
        if self.plan.kind is Kind.RESTART:
            self.client.attempt.replace(unproven=self.facts.unproven)

        self.clean_up([], kept=one_offs.protected | one_offs.unfinished)
        self.written_files.report()
        lines = [
            *self.failure_result(rollback),
            *kept_copy_notes(self.plan.copies, self.monitor.services, moved),
        ]
        findings, action = self.advice_after_failure(findings, rollback)
        lines += report.repeated_hook_notes(one_offs.begun_hooks, self.monitor.services)

        inventory = take_inventory(self.client.who, self.request.name)
        remove_unused_data_labels(inventory, self.plan.data_labels, self.monitor.mounted)
        self.mark_copies()

        return "\n".join([*lines, *self.failure_closing(findings, action, one_offs.running)])

    def record_one_offs(self) -> OneOffsAfterFailure:
        """Stores the state of the one-offs and `pre_start` hooks in the swarm, for the next deployment."""
        attempt = self.client.attempt
        running = one_offs_to_protect(self.client, self.monitor, self.plan)
        unfinished = {*running, *(attempt.read().unfinished - self.monitor.watched.keys())}
        begun_hooks = self.facts.begun_steps | self.stages.hooks_that_may_have_run()
        attempt.replace(unfinished=unfinished, begun_steps=begun_hooks)

        planned = self.plan.services.values()
        attempt.add(
            failed_one_offs=(service.name for service in planned if service.lifecycle is Lifecycle.ONE_OFF)
        )
        protected = frozenset(name for names in running.values() for name in names)
        return OneOffsAfterFailure(sorted(running), protected, frozenset(unfinished), begun_hooks)

    @property
    def should_roll_back(self) -> bool:
        # A restart has no other version, and a takeover would bring back the version that it has stopped.
        return self.request.rollback and self.plan.kind in (Kind.UP, Kind.ROLLBACK)

    @property
    def earlier_unproven(self) -> frozenset[str]:
        """The services whose fallback version has never passed a deployment's checks."""
        return self.facts.unproven if self.inherited is None else frozenset()

    def failure_result(self, rollback: Optional[RolledBack]) -> list[str]:
        """Returns the first lines of the error, which say what was rolled back."""
        result = "the deployment failed."
        if rollback:
            return [f"{result} {rollback.result}", *rollback.lines]
        return [f"{result} Nothing was rolled back." if self.plan.kind is Kind.UP else result]

    def advice_after_failure(
        self, findings: Sequence[Finding], rollback: Optional[RolledBack]
    ) -> tuple[Sequence[Finding], str]:
        """Returns the findings with the advice that still applies, and the action that ends the error. After
        a rollback, first checks which URLs still fail."""
        if not rollback:
            has_failed_urls = self.status_check.failed or self.route_check.failed
            return self.with_rollback_advice(findings) if has_failed_urls else (findings, "")

        if symptoms := self.unrepaired_urls():
            # Neither a label nor a longer wait would repair these URLs.
            findings = [
                replace(finding, advice="") if finding.url in symptoms else finding for finding in findings
            ]
            return findings, self.how_to_repair(symptoms)

        sites = self.proxy_check.after_rollback(self.hand_over_if_requested) if rollback.is_healthy else []
        if rollback.is_healthy and not sites:
            return findings, ""
        result = "\n".join([*sites, "The rollback has not repaired the stack. To see what works, run:"])
        return findings, with_command(result, "digitalocean-swarm status")

    def failure_closing(self, findings: Sequence[Finding], action: str, running: Sequence[str]) -> list[str]:
        """Returns the last lines of the error: what is still running, the evidence, and the action.

        running: the one-offs that still run. They become the action if there is no other advice."""
        released = {name: spec for name, spec in self.fallback.items() if name not in self.earlier_unproven}
        lines = report.unreleased_task_lines(self.monitor.services, released)
        left_running = [report.left_running(name) for name in running]
        if action or any(finding.logs or finding.advice for finding in findings):
            lines += left_running
        else:
            action = "\n".join(left_running)

        show_deleted_logs(self.console, self.monitor.swarm, findings)
        return [*lines, *closing_lines(self.console, self.monitor.swarm, findings, action)]

    def unrepaired_urls(self) -> Mapping[str, str]:
        """Returns the symptom of each URL that still fails after the rollback."""
        return {
            **self.status_check.after_rollback(self.hand_over_if_requested),
            **self.asset_check.after_rollback(self.hand_over_if_requested),
        }

    def how_to_repair(self, symptoms: Mapping[str, str]) -> str:
        deployed = (watched.plan for watched in self.monitor.watched.values())
        lines = [f"After the rollback, {url} still {symptom}." for url, symptom in symptoms.items()]
        return "\n".join([*lines, not_undone(service.spec for service in deployed if service.has_changed)])

    def roll_back(self, protected: frozenset[str]) -> RolledBack:
        """Rolls back all services except the `protected` services, and records which services have kept their
        new versions."""
        before = self.swarm.services_of(self.request.name)
        failing = {
            name for name, service in before.items() if is_failing(self.swarm, service, service.lifecycle)
        }

        # Find the services that have caused the failure, starting from the services with failing URLs.
        fronts = [route.service for route in self.route_check.failed]
        fronts += [url.service for url in self.asset_check.failed]
        culprits = self.status_check.failing_applications(self.monitor, fronts)
        culprits |= {failure.service for failure in self.failures}
        self.written_files.archive_before_rollback(self.fallback)
        outcome = Rollback(
            self.client,
            self.plan,
            self.monitor,
            culprits,
            self.fallback,
            were_failing=(failing | self.were_silent) - self.facts.unproven,
            protected=protected,
            before_poll=self.hand_over_if_requested,
        ).run()
        if not outcome.is_healthy:
            return outcome

        # Update the stored list of services whose running version has never passed a deployment's checks.
        kept = outcome.kept & self.client.attempt.read().unproven
        self.client.attempt.replace(unproven=self.earlier_unproven | kept)
        self.monitor.poll()

        return replace(
            outcome,
            lines=[*outcome.lines, *self.recorder.record_partial_rollback(self.monitor.services, kept)],
        )

    def clean_up(self, removals: Collection[str], kept: Collection[str]) -> None:
        """Removes the services in `removals` and the temporary `pre_start` services, then the configs,
        secrets and networks that no service uses any more. A service in `kept` stays, except if it is also in
        `removals` and has no running container."""
        who = self.client.who
        monitor = self.monitor
        monitor.poll()
        for name, service in monitor.services.items():
            is_idle_removal = name in removals and not monitor.is_active(name)
            if (name in removals or service.spec.is_hook_or_helper) and (name not in kept or is_idle_removal):
                self.client.remove(name)

        def have_stopped() -> bool:
            monitor.poll()
            return not any(task.has_process and monitor.swarm.is_up(task.node_id) for task in monitor.orphans)

        wait_until(who, self.stages.seconds, "the tasks of removed services to stop", have_stopped)
        if self.swarm.ingress:
            update_unavailable_routes(who)

        forget_imports(who, self.swarm, {volume for _, volume in monitor.mounted})
        self.client.remove_unused_contents()
        remove_unused_job_configs(self.client, monitor.services)
        if self.plan.kind is not Kind.UP:
            return

        specs = [ServiceSpec(service["Spec"]) for service in list_objects(who, "services")]
        in_use = frozenset(network for spec in specs for network in spec.template.networks)
        self.client.remove_networks(unused_networks(self.request, inspect_networks(who), in_use))
