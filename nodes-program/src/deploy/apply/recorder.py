"""Records in the swarm that a plan begins, and what is live after it."""

from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace

from deploy.apply.client import StackClient
from deploy.apply.logins import store_logins
from deploy.model.facts import Facts
from deploy.plan.describe import deployed_version, describe_release, one_off_hashes
from deploy.plan.hold import with_hold, with_kept_hold, without_services
from deploy.plan.operations import Kind, Plan
from deploy.plan.pre_start import postponed_hooks
from deploy.plan.shared_images import partial_services
from model.one_offs import is_one_off
from model.service import Lifecycle, Service
from model.swarm import Swarm
from release.history import timestamp, write_release
from release.parts import differing
from release.record import ReleaseRecord, Summary, pre_start_of
from shared.engine import EngineError
from shared.service_labels import HELPER_OF_LABEL, INGRESS_LABEL, ROLE_LABEL

EARLIER_SUBJECT = "(what ran before releases were recorded)"


class ReleaseRecorder:
    """Writes a stack's release history. `swarm` and `facts` are the inputs from which the plan was made."""

    def __init__(self, client: StackClient, swarm: Swarm, facts: Facts, plan: Plan) -> None:
        """Keeps the plan's inputs, and the record of the release that is live before the deployment."""
        self.console = client.console
        self.attempt = client.attempt
        self.swarm = swarm
        self.facts = facts
        self.plan = plan
        self.live = facts.live
        self.pages = facts.live.summary.pages if facts.live else {}
        self.with_earlier_file = client.request
        # What the last deployment has shown may have become a secret.
        self.request = replace(client.request, shown=client.request.shown[:1])

    def begin(self) -> None:
        """Stores in the swarm which service versions and one-offs a deployment is about to run, so that they
        are known after an interruption. A rollback that has stopped a running deployment (TAKEOVER) instead
        marks that deployment's one-offs as unfinished or failed."""
        if self.plan.kind is Kind.TAKEOVER:
            services = self.swarm.services_of(self.request.name).values()
            one_offs = [
                service for service in services if is_one_off(service) and service.name in self.facts.unproven
            ]
            self.attempt.add(
                unfinished=(service.name for service in one_offs if service.live_tasks),
                failed_one_offs=(service.name for service in one_offs if not service.spec.is_hook_or_helper),
            )
        if self.plan.kind is not Kind.UP:
            return

        self.record_preexisting_release()
        versions = {}
        one_off_names = []
        for name, service in self.plan.services.items():
            spec = service.spec
            if service.lifecycle is not Lifecycle.ONE_OFF or spec.defines_job:
                versions[name] = deployed_version(self.request, self.plan, spec, self.swarm.created_at)
            elif service.action.changes_tasks:
                one_off_names.append(
                    pre_start_of(self.request.scoped(spec.label(HELPER_OF_LABEL)))
                    if spec.is_hook_or_helper
                    else name
                )

        self.attempt.set_attempted(
            differing(versions, self.live.versions if self.live else {}),
            one_off_names,
            one_off_hashes(self.request).values(),
            self.request.redeploy,
        )

    def record_preexisting_release(self) -> None:
        """Records the running services as release 1 if the stack has no release history yet. Does nothing if
        only a failed deployment has left those services."""
        running = self.swarm.services_of(self.request.name)
        servers = {name for name, service in running.items() if not is_one_off(service)}
        # These services have never passed a deployment's checks, or are not a part of the compose file.
        unreleased = {*self.facts.unproven, *self.plan.unpruned}
        if not self.live and servers - unreleased:
            summary = Summary(1, timestamp(), subject=EARLIER_SUBJECT)
            with self.warning_on_failure():
                record = describe_release(
                    summary, self.with_earlier_file, self.swarm, self.plan, self.facts.listening
                )
                # Nothing shows which one-offs and hooks that release has run.
                self.write(replace(record, step_codes=()))

    def close_attempt(self) -> None:
        """Updates the deployment progress that is stored in the swarm, once the plan has passed its checks. A
        deployment clears the progress, except for the one-offs and hooks that it has postponed. A rollback or
        a restart only takes the services that it has changed or removed off the `unproven` list, which names
        the services whose version has not passed the checks."""
        if self.plan.kind is Kind.UP:
            self.attempt.replace(
                unproven=[],
                unfinished=self.facts.unfinished & self.plan.hold.steps,
                failed_one_offs=self.facts.failed_one_offs & self.plan.hold.steps,
                begun_steps=postponed_hooks(self.facts.begun_steps, self.plan),
            )
            self.attempt.set_attempted({})
        else:
            verified = {name for name, service in self.plan.services.items() if service.has_changed}
            self.attempt.replace(unproven=self.facts.unproven.difference(verified, self.plan.removals))

    def record_live(
        self, services: Mapping[str, Service], listening: Mapping[str, bool], pages: Mapping[str, bool]
    ) -> None:
        """Records the release that is live after a successful deployment or rollback. `listening` says which
        services listen on a port, and `pages` has the URLs that serve a page."""
        self.pages = pages
        with self.warning_on_failure():
            if self.plan.record:
                self.write(self.plan.record)
            elif self.plan.kind is Kind.UP:
                self.record_deployment(replace(self.swarm, services=services), listening)

    def record_deployment(self, swarm: Swarm, listening: Mapping[str, bool]) -> None:
        """Records a successful deployment as the next release, and says whether it ends an earlier
        rollback."""
        before = self.live
        origin = self.request.origin
        summary = Summary(
            before.summary.number + 1 if before else 1,
            timestamp(),
            commit=origin["commit"],
            subject=self.console.mask(origin["subject"]),
            dirty=origin["dirty"],
            who=origin["who"],
        )
        record = describe_release(summary, self.request, swarm, self.plan, listening)

        # The "hold" lists the services that stay at the version to which a user has rolled them back. While
        # there are any, that rollback remains in the record.
        if before and self.plan.hold.services:
            self.write(with_kept_hold(record, before, self.plan.hold, swarm))
            return

        self.write(record)
        if self.live is not before:
            self.console.say(f"result: release {summary.number} is live")
        if before and before.hold.versions:
            number = before.summary.original
            self.console.say(
                f"note: this release ends the rollback of {self.request.name} to release {number}"
            )

    def record_partial_rollback(
        self, services: Mapping[str, Service], kept: Collection[str]
    ) -> Iterator[str]:
        """Records a new release if the `kept` services have kept their new versions after a failed
        deployment. Yields advice on completing the rollback."""
        live = self.live
        if not live or self.plan.kind is not Kind.UP:
            return

        # Find the kept services whose version differs from the live release.
        specs = (services[name].spec for name in kept if name in services and name in live.services)
        versions = {
            spec.name: deployed_version(self.request, self.plan, spec, self.swarm.created_at)
            for spec in specs
        }
        changed = {
            name: replace(live.services[name], version=version)
            for name, version in differing(versions, live.versions).items()
        }
        if not changed:
            return

        # Undoing a rollback must not downgrade them.
        hold = without_services(live.hold, changed)
        partial = partial_services([services[name].spec for name in changed], live)
        summary = replace(
            live.summary,
            number=live.summary.number + 1,
            time=timestamp(),
            who=self.request.origin["who"],
            keeps=False,
            restores=live.summary.original,
            deployed=live.summary.last_deployed,
            partial=sorted({*live.summary.partial, *partial}),
        )

        with self.warning_on_failure():
            self.write(with_hold(replace(live, summary=summary, services={**live.services, **changed}), hold))

        if undeclared := [name for name in partial if not services[name].spec.declared_role]:
            yield (
                f"The rollback is partial. `digitalocean-swarm rollback {self.request.name}` asks whether"
                f" {', '.join(undeclared)} should be rolled back too."
                f" The label `{ROLE_LABEL}`, set to `application`"
                " or `database`, decides that in advance."
            )

    def write(self, record: ReleaseRecord) -> None:
        """Stores `record` as the live release, with the registry logins that its images need."""
        # The ingress is a part of the cluster, and has no releases.
        if any(service.spec.label(INGRESS_LABEL) for service in self.plan.services.values()):
            return
        record = replace(record, summary=replace(record.summary, pages=self.pages))
        write_release(self.console.who, self.request.name, record)
        self.live = record
        if self.plan.kind is Kind.UP:
            store_logins(self.console.who, self.request, self.swarm.created_at)

    @contextmanager
    def warning_on_failure(self) -> Iterator[None]:
        """Turns an error in recording a release into a warning, because the release itself works."""
        try:
            yield
        except (EngineError, ValueError) as error:
            self.console.warn(
                f"a release could not be recorded, so it may be missing from `status` and `rollback`:"
                f" {error}. Before you roll back, check which release `digitalocean-swarm status`"
                " shows as live"
            )
