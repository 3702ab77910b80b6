"""Plans the command `rollback`. It changes what runs in a stack's containers, and the stack's shape only to
undo a deployment that it has stopped. apply/rollback.py undoes a failed deployment instead."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Optional

from deploy.model.facts import Facts
from deploy.plan.databases import databases_sharing_image, may_be_database_in_release, with_corrected_roles
from deploy.plan.describe import one_off_versions, running_version
from deploy.plan.hold import has_other_ports, with_hold
from deploy.plan.operations import Kind, Plan, PlanWarning
from deploy.plan.outages import rollback_outages
from deploy.plan.partial import plan_partial
from deploy.plan.restore import Restored, may_be_application, restore
from deploy.plan.shared_images import partial_services
from deploy.plan.targets import (
    CHOOSE,
    REVERT,
    History,
    NoRollbackError,
    find_release,
    may_have_moved_files_since,
    one_offs_since,
    previous_release_number,
)
from model.copy import CopyState
from model.one_offs import is_one_off
from model.service import Service
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.volume import Volume
from release.parts import IMAGE, changed_parts, differing, is_same_image
from release.record import Hold, ReleaseRecord, Summary, Version, Versions
from shared.service_labels import MOVE_FILES_LABEL, ROLE_LABEL


@dataclass(frozen=True)
class Choices:
    to: Optional[int] = None
    # The services that go back although they may be databases.
    included: Collection[str] = ()
    # Whether a deployment is running, or has just been stopped.
    takes_over: bool = False
    # Once it has stopped: the specs from before it.
    fallback: Optional[Mapping[str, ServiceSpec]] = None


@dataclass(frozen=True)
class RollbackPlan:
    # The release as `--to` names it.
    number: int
    target: Summary
    plan: Plan
    # The record to write afterwards, except for its time and person.
    record: ReleaseRecord
    changes: Sequence[str]
    stays: Sequence[str]
    # What would go back in each service that stays only because it may be a database.
    undecided: Mapping[str, str]


def plan_rollback(stack: str, swarm: Swarm, facts: Facts, history: History, choices: Choices) -> RollbackPlan:
    """Plans a rollback, or raises NoRollbackError. Without `--to`, the target is the live release if the
    services have drifted from it, and otherwise the previous version."""

    def planner_for(number: int) -> RollbackPlanner:
        return RollbackPlanner(stack, swarm, facts, history, choices, number)

    live = planner_for(history[-1].summary.number)
    if reason := next(live.reasons_not_to_roll_back(), ""):
        raise NoRollbackError(reason)

    if choices.to is not None:
        rollback = planner_for(choices.to).plan()
    elif live.has_drifted():
        rollback = live.plan()
    else:
        rollback = planner_for(previous_release_number(history, live.databases)).plan()

    if rollback.plan.refusals:
        raise NoRollbackError(
            f"in release {rollback.target.original},{bullet_list(rollback.plan.refusals)}\n{REVERT}"
        )
    return rollback


def require_effect(rollback: RollbackPlan, live: ReleaseRecord) -> None:
    """Raises NoRollbackError if a rollback would change nothing.

    It counts as a change if the rollback interrupts a deployment, undoes an earlier rollback (`ends_hold`),
    or has applications to report as not rolled back (`partial`)."""
    summary = rollback.record.summary
    ends_hold = summary.restores == live.summary.deployed and (
        live.hold.versions or summary.restores != live.summary.restores
    )
    if not (rollback.changes or summary.partial or ends_hold or rollback.plan.kind is Kind.TAKEOVER):
        stays = f" What stays:{bullet_list(rollback.stays)}" if rollback.stays else ""
        raise NoRollbackError(
            f"nothing that can be rolled back differs from release {summary.restores}.{stays}\n{CHOOSE}"
        )


def bullet_list(lines: Sequence[str]) -> str:
    return "".join(f"\n  - {line}" for line in lines)


class RollbackPlanner:
    """Plans the rollback of a stack to the release `number`."""

    def __init__(
        self, stack: str, swarm: Swarm, facts: Facts, history: History, choices: Choices, number: int
    ) -> None:
        """Finds the running migrations and the databases, and plans each service's rollback.

        choices: the options of the `rollback` command.
        number: the release to restore."""
        self.stack = stack
        self.swarm = swarm
        self.facts = facts
        self.history = history
        self.choices = choices
        self.number = number

        self.live = history[-1]
        self.target = with_corrected_roles(find_release(history, number), self.live)
        self.is_last_deployed = self.target.summary.original == self.live.summary.last_deployed
        self.running = swarm.services_of(stack)
        self.migrations = sorted(
            name
            for name, service in self.running.items()
            if is_one_off(service) and not service.spec.is_helper and swarm.active_tasks(service)
        )

        names = sorted(
            name for name in self.live.services if name in self.running and not is_one_off(self.running[name])
        )
        self.databases = frozenset(filter(self.is_database, names))
        self.upgraded_databases = [
            self.running[name].spec for name in self.databases if self.has_new_image(name)
        ]

        # `plan_service_rollback` fills these: the services to prompt about, and those that stay new.
        self.undecided: dict[str, str] = {}
        self.not_rolled_back: set[str] = set()
        self.services = {name: self.plan_service_rollback(self.running[name].spec) for name in names}
        self.partial = partial_services([self.running[name].spec for name in self.not_rolled_back], self.live)

    def reasons_not_to_roll_back(self) -> Iterator[str]:
        """Yields an error for an invalid `--include`, a running migration, or an unfinished copy of files."""
        for name in self.choices.included:
            if name not in self.services:
                yield f"`--include` takes one of {', '.join(self.services)}, not {name}"
            elif self.running[name].spec.declared_role == "database":
                yield f"{name} has the label `{ROLE_LABEL}: database`, so leave out its `--include`"

        # The remaining checks do not apply to a rollback that interrupts a deployment.
        if self.choices.takes_over:
            return

        for name in self.migrations:
            yield f"{name} is still running. Try again when it has finished"

        for volume in sorted({volume for service in self.running.values() for volume in service.spec.pins}):
            if Volume(self.swarm, volume).states == {CopyState.INCOMPLETE}:
                yield f"the copy of files into {volume} is unfinished. Run `pulumi up` to finish the copy"

    def has_drifted(self) -> bool:
        """Returns whether a deployment or a manual update has moved the services away from the target
        release."""
        return bool(
            self.choices.takes_over
            or self.partial
            or any(service.changes for service in self.services.values())
        )

    def is_database(self, name: str) -> bool:
        """Returns whether the rollback treats a service as a database, and so leaves its version
        unchanged.

        A service is not treated so if `--include` names it, or if this rollback undoes its earlier
        rollback."""
        undoes_rollback = (
            self.is_last_deployed and name in self.live.hold.rejected.keys() - self.facts.unproven
        )
        if name in self.choices.included or undoes_rollback:
            return False
        records = (record.services[name] for record in (self.live, self.target) if name in record.services)
        return any(may_be_database_in_release(self.running[name].spec, record) for record in records)

    def has_new_image(self, name: str) -> bool:
        old = self.target.versions.get(name)
        return old is not None and not is_same_image(self.running[name].spec.template.image, old.image)

    def databases_with_same_new_image(self, spec: ServiceSpec) -> list[str]:
        """Returns the databases whose new image a job or service shares, and therefore keeps."""
        if spec.name in {*self.databases, *self.choices.included} or not self.has_new_image(spec.name):
            return []
        return databases_sharing_image(spec, self.upgraded_databases)

    def explain_shared_image(self, name: str, databases: Sequence[str]) -> str:
        """Returns the line which says that a service is not rolled back because databases share its image."""
        line = f"{name}, which shares its image with {' and '.join(databases)}"
        if any(self.running[database].spec.declared_role for database in databases):
            return line
        flags = " ".join(f"--include {database}" for database in databases)
        return f"{line}. `{flags}` rolls these services back together"

    def version_of_spec(self, spec: ServiceSpec) -> Version:
        """Returns the version that a spec runs, with hashes in place of values that may be secret."""
        known_versions = (
            versions[spec.name]
            for versions in (self.live.versions, self.facts.attempted)
            if spec.name in versions
        )
        return running_version(spec, list(known_versions), self.swarm.created_at)

    def plan_service_rollback(self, spec: ServiceSpec) -> Restored:
        """Plans one service's rollback. A possible database, and a service that shares its image, keep their
        new versions. Such services are added to `not_rolled_back`, and to `undecided` if the user should
        choose."""
        name = spec.name
        now = self.version_of_spec(spec)
        unchanged = Restored(spec, replace(self.live.services[name], version=now))

        # If a deployment was interrupted, start from the spec that the service had before it.
        base = (self.choices.fallback or {}).get(name, spec)
        shared_with = self.databases_with_same_new_image(spec)
        goes_back = name not in self.databases and not shared_with
        # A running migration may need its database, and an old image may not read what a new one has written.
        may_undo = goes_back or not (self.migrations or self.has_other_image(base))
        if may_undo:
            unchanged = Restored(base, replace(unchanged.record, version=self.version_of_spec(base)))

        if name not in self.target.services:
            is_application = may_be_application(spec, self.live) and not self.is_last_deployed
            warnings = [
                f"{name} has no old version, and keeps its new version until you remove the service"
            ] * is_application
            return replace(unchanged, stays=[f"{name}, which was added later"], warnings=warnings)

        restored = self.restore_service(base, now)
        if goes_back:
            return restored

        # Until the user confirms, the running deployment's changes still look like differences.
        is_undone = may_undo and self.choices.takes_over and not self.has_other_image(restored.spec)
        parts = changed_parts(self.live.versions[name] if is_undone else now, self.target.versions[name])
        if not is_undone and self.has_new_image(name):
            # A second build of the same sources stays too, and keeps the services that share its image.
            parts |= {IMAGE}
        if not parts:
            return unchanged

        # The service keeps its new version. Explain why.
        self.not_rolled_back.add(name)
        if shared_with:
            return replace(unchanged, stays=[self.explain_shared_image(name, shared_with)])
        if spec.declared_role:
            return replace(unchanged, stays=[f"{name}, which is declared a database"])
        if IMAGE in parts or may_be_application(spec, self.live):
            images = (version.image.partition("@")[0] for version in (now, self.target.versions[name]))
            self.undecided[name] = (
                "from {} to {}".format(*images) if IMAGE in parts else "to its old settings"
            )

        why = f"{name}, which has data and may be a database. `--include {name}` rolls it back too"
        return replace(unchanged, stays=[why])

    def has_other_image(self, spec: ServiceSpec) -> bool:
        """Returns whether the running service, or a new service with the same files, has a different image
        than `spec`."""
        successors = (
            other
            for name, other in self.running.items()
            if name not in self.live.services and not is_one_off(other)
            if other.spec.persistent & spec.persistent
        )
        images = (other.spec.template.image for other in (self.running[spec.name], *successors))
        return not all(is_same_image(image, spec.template.image) for image in images)

    def restore_service(self, base: ServiceSpec, now: Version) -> Restored:
        """Plans the rollback of the spec `base`, and refuses it if the service's files have since been moved.

        now: the version that the service runs."""
        name = base.name
        live = self.live.services[name]
        version = self.version_of_spec(base)
        if self.choices.takes_over and self.choices.fallback is None:
            # The deployment will hand over the live release's shape and secrets.
            version = replace(version, shape=live.version.shape, secrets=live.version.secrets)

        configs = self.swarm.external_contents["configs"]
        restored = restore(base, live, version, self.target.services[name], configs, self.swarm.created_at)

        # While its files are copied, a service has the new mount, but not yet the label.
        moved = [*(now.moved or ()), *(self.facts.attempted.get(name, now).moved or ())]
        if may_have_moved_files_since(self.history, self.target, name, replace(now, moved=moved)):
            refusal = (
                f"{name} had different mounts, and would not find the files that `{MOVE_FILES_LABEL}` has"
                " moved since. In a revert, keep the new mount and path"
            )
            return replace(restored, refusals=[refusal] if restored.spec != self.running[name].spec else [])
        return restored

    def should_remove(self, service: Service) -> bool:
        """Returns whether the rollback removes a service that the interrupted deployment has left behind.

        It removes a failing migration, and a new service whose files or ports a restored service needs. It
        removes any other new service only if that service has no persistent files and no migration is
        running."""
        spec = service.spec
        # `fallback` has the specs from before that deployment. `unproven` names the services that it changed.
        if self.choices.fallback is None or service.name not in self.facts.unproven:
            return False
        if is_one_off(service):
            # The swarm would go on retrying it.
            return not service.has_completed and any(
                task.has_failed and service.is_current(task) for task in service.tasks
            )
        if service.name in self.choices.fallback:
            return False

        changed = (
            other.spec for name, other in self.services.items() if other.spec != self.running[name].spec
        )
        is_in_the_way = any(
            old.persistent & spec.persistent or set(old.ports) & set(spec.ports) for old in changed
        )
        # A new database may be initializing its volume, and a migration may need any new service.
        return is_in_the_way or not (spec.persistent or self.migrations)

    def plan(self) -> RollbackPlan:
        """Combines the services' rollbacks into the stack's plan, with the lines to show to the user."""
        specs = {
            name: service.spec
            for name, service in self.services.items()
            if service.spec != self.running[name].spec
        }
        # The old version need not listen on a port if only a later one has done so.
        not_listening = {name: False for name in specs if self.services[name].record.has_listened is False}
        facts = replace(self.facts, live=self.live, listening={**self.facts.listening, **not_listening})
        kind = Kind.TAKEOVER if self.choices.takes_over else Kind.ROLLBACK
        removals = sorted(name for name, service in self.running.items() if self.should_remove(service))
        plan = plan_partial(kind, self.stack, self.swarm, facts, specs, removals)

        removed = sorted(self.target.services.keys() - self.running.keys())
        refusals = [f"there was {name}, which has been removed or renamed" for name in removed]
        refusals += [refusal for service in self.services.values() for refusal in service.refusals]
        warnings = [PlanWarning(text) for service in self.services.values() for text in service.warnings]
        return RollbackPlan(
            self.number,
            self.target.summary,
            replace(
                plan,
                refusals=refusals,
                warnings=[*rollback_outages(plan, self.swarm, self.live.settings.readiness_check), *warnings],
            ),
            self.record_after_rollback(specs),
            changes=[
                f"{name}: {', '.join(service.changes)}"
                for name, service in self.services.items()
                if service.changes
            ],
            stays=list(self.lines_on_what_stays(plan)),
            undecided=self.undecided,
        )

    def later_one_offs(self) -> set[str]:
        """Returns the one-offs and hooks whose deployed versions differ from those of the target release."""
        return {
            one_off
            for one_off, version in one_off_versions(self.running).items()
            if self.target.steps.get(one_off) != version
        }

    def lines_on_what_stays(self, plan: Plan) -> Iterator[str]:
        """Yields a line for each service, setting or migration that the rollback does not undo."""
        for service in self.services.values():
            yield from service.stays

        for name in sorted(plan.services.keys() - self.services):
            if not self.choices.takes_over or self.running[name].spec.persistent:
                yield f"{name}, which is not in the live release"

        for name in self.migrations:
            yield f"{name}, which is running, and is not stopped"

        one_offs = {*self.later_one_offs(), *one_offs_since(self.target, self.history, self.facts)}
        for one_off in sorted(one_offs.difference(self.migrations)):
            yield f"the effects of {one_off}, which has run since. It is neither undone nor run again"

        for name in sorted(self.facts.failed_one_offs - one_offs):
            yield (f"the effects of {name}, which a failed deployment may have run")

    def record_after_rollback(self, changed: Collection[str]) -> ReleaseRecord:
        """Returns the release record to store after the rollback. It includes the rolled-back versions, so
        that later deployments do not bring them back.

        changed: the names of the services that the rollback changes."""
        live = self.live
        summary = replace(
            self.target.summary,
            number=live.summary.number + 1,
            restores=self.target.summary.original,
            deployed=live.summary.last_deployed,
            keeps=False,
            partial=self.partial,
        )
        services = {name: service.record for name, service in self.services.items()}
        record = ReleaseRecord(
            summary, live.settings, services, self.target.steps, step_codes=self.target.step_codes
        )

        # `--to` with the last deployed release ends the hold.
        is_undone = self.is_last_deployed and self.number != live.summary.number
        earlier = Hold() if is_undone else live.hold
        rejected = (
            {}
            if self.is_last_deployed
            else {**{name: live.versions[name] for name in changed}, **earlier.rejected}
        )
        # Later deployments must also skip the one-offs and hooks that are newer than the target.
        skipped_one_offs = {
            *earlier.steps,
            *self.later_one_offs(),
            *(
                one_off
                for one_off, version in live.steps.items()
                if self.target.steps.get(one_off) != version and not is_undone
            ),
        }

        hold = replace(
            earlier,
            rejected=rejected,
            steps=sorted(skipped_one_offs),
            step_codes=sorted({*earlier.step_codes, *live.step_codes}),
        )
        has_interrupted = self.choices.takes_over or self.facts.unproven.intersection(changed)
        return with_hold(
            record, self.with_interrupted_deployment(hold, record.versions) if has_interrupted else hold
        )

    def with_interrupted_deployment(self, hold: Hold, restored: Versions) -> Hold:
        """Returns `hold`, the list of what later deployments must not bring back, extended with the service
        versions, one-offs and hooks of the deployment that this rollback interrupts.

        restored: the versions that run after the rollback."""
        facts = self.facts
        interrupted = differing(facts.attempted, restored)
        # The restored version could not serve the ports that the checkout defines.
        if not interrupted or has_other_ports(interrupted, restored):
            return hold

        return replace(
            hold,
            interrupted=interrupted,
            steps=sorted(facts.attempted_steps.union(hold.steps)),
            step_codes=sorted(facts.attempted_codes.union(hold.step_codes)),
            redeploy=facts.attempted_redeploy,
        )
