"""Finds the files that a plan would take from running services. A release that would drop such files is
refused. A rollback and a recovery only warn of them, and so does a release of the files that model/upgrade.py
describes."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from client.inspect import poll_stack
from deploy.model.request import Request
from deploy.plan.operations import Action, Kind, Plan
from deploy.plan.outages import IF_REBUILT
from deploy.plan.shadowed import is_volume_of_others
from files.across_nodes import QUICK_START_SECONDS, scan_nodes
from files.advice import describe, download, unchecked, warnings_of
from files.archives import ARCHIVES, one_for_each_folder
from files.refusal import refusal_lines
from files.scan import Scan, scan, scan_thoroughly
from files.scan_targets import ScanTarget, has_no_data, mounted_paths, scan_targets_of
from model.service import Lifecycle, Service
from model.swarm import Swarm
from model.upgrade import containers_before_upgrade
from shared.service_labels import IGNORE_FILES_LABEL
from shared.words import printable

# How long a preview or a rollback waits for another node's search. A preview has ten seconds in all.
QUICK_SEARCH_SECONDS = 3


def replaced_services(plan: Plan) -> list[str]:
    return [name for name, service in plan.services.items() if service.action is Action.RESTART]


def scaled_down_services(swarm: Swarm, plan: Plan) -> list[str]:
    scaled = (service.spec for service in plan.services.values() if service.action is Action.SCALE)
    return [spec.name for spec in scaled if spec.replicas < swarm.services[spec.name].spec.replicas]


def added_servers(plan: Plan) -> list[str]:
    """Returns the new long-running services, which may be removed services under new names."""
    return [
        name
        for name, service in plan.services.items()
        if service.action is Action.CREATE
        and service.lifecycle is not Lifecycle.ONE_OFF
        and service.spec.replicas
    ]


def affected_in_other_stacks(who: str, request: Request, swarm: Swarm, plan: Plan) -> list[Service]:
    """Returns the services of other stacks whose containers a deployment ends: those that restart without an
    alias, and those that this stack has too, if it is new while their stack is being removed."""
    names = {removal.service for removal in plan.alias_removals}
    if not swarm.services_of(request.name):
        keys = request.compose["services"]
        names |= {f"{former}_{key}" for former in request.removed_stacks for key in keys}

    # `swarm` lacks the tasks of most other stacks.
    stacks = {swarm.services[name].spec.stack for name in names & swarm.services.keys()} - {request.name}
    services = (
        service for stack in sorted(stacks) for service in poll_stack(who, stack)[0].services.values()
    )
    return [service for service in services if service.name in names]


def with_planned_labels(target: ScanTarget, plan: Plan) -> ScanTarget:
    """Lets a service's new spec decide which of a container's files may be lost."""
    new = plan.services.get(target.service)
    if new is None:
        return target
    keeps_files = target.keeps_files and not has_no_data(new.spec)
    return replace(
        target, ignored=new.spec.ignored_paths, mounted=mounted_paths(new.spec), keeps_files=keeps_files
    )


@dataclass(frozen=True)
class Losses:
    swarm: Swarm
    plan: Plan
    scans: Sequence[Scan]
    # Whether the plan is a release, and neither a rollback nor a part of a recovery.
    may_refuse: bool

    @property
    def services(self) -> set[str]:
        """The services that lose files."""
        return {result.subject.service for result in self.scans if result.findings}

    @property
    def refused(self) -> list[str]:
        """The services whose files refuse the plan. A service may be removed, because its files are then
        saved, as its volumes are kept. However, a renamed service would start without them."""
        names = {result.subject.service for result in self.scans if result.evidence and self.may_refuse}
        return sorted(name for name in names if name not in self.plan.removals or added_servers(self.plan))

    def scans_of(self, service: str) -> list[Scan]:
        return [result for result in self.scans if result.subject.service == service]

    def anonymous_paths(self, service: str) -> set[str]:
        """Returns the paths at which a service's running containers have anonymous volumes."""
        return {path for result in self.scans_of(service) for path in result.anonymous_paths}

    def refusals(self, request: Request, uncertain: Collection[str] = ()) -> list[str]:
        """uncertain: the services that restart only if their rebuilt image differs. They get a warning."""
        return [self.refusal(request, name) for name in self.refused if name not in uncertain]

    def refusal(self, request: Request, name: str) -> str:
        """Returns the error for a service whose files the plan would drop."""
        stack = self.swarm.services[name].spec.stack
        if name in self.plan.removals:
            return (
                f"{self.describe_files(name)}, and would be removed while"
                f" {', '.join(added_servers(self.plan))} is new. If you are renaming {name}, keep its name"
                " until its files are in a volume: `digitalocean-swarm status` shows the lines to add."
                f" Otherwise remove {name} in a deployment that adds no service, which saves the files in"
                f" {ARCHIVES}"
            )
        if stack in request.removed_stacks:
            return (
                f"{self.describe_files(name)}, and its stack is being removed while {request.name} is new. If"
                f" this is {stack} under a new name, set `{request.setting('name')}` to {stack} on the new"
                f" stack. Otherwise remove {stack} in a separate `pulumi up`, which saves the files in"
                f" {ARCHIVES}"
            )
        return f"this release would drop files {self.explain(name)}"

    def explain(self, name: str) -> str:
        """Returns the end of a refusal's first line, and the lines of its advice."""
        planned = self.plan.services.get(name)
        spec = (planned or self.swarm.services[name]).spec
        if planned and planned.action is Action.RESTART:
            cause = "replaces its containers"
        elif name in scaled_down_services(self.swarm, self.plan):
            cause = "scales the service down"
        else:
            cause = "restarts the service without an alias that two stacks use"

        lines = refusal_lines(self.scans_of(name), spec.listed(IGNORE_FILES_LABEL))
        return "\n    ".join([f"that {name} has outside named volumes, because it {cause}:", *lines])

    def describe_files(self, name: str) -> str:
        finding = next(finding for result in self.scans_of(name) for finding in result.evidence)
        return printable(f"{name} has {describe(finding)} outside named volumes")

    def warnings(self, uncertain: Collection[str] = ()) -> list[str]:
        """uncertain: the services that restart only if their rebuilt image differs."""
        return list(dict.fromkeys(self.repeating_warnings(uncertain)))

    def repeating_warnings(self, uncertain: Collection[str]) -> Iterator[str]:
        refused = self.refused
        for name in (name for name in refused if name in uncertain):
            yield f"{IF_REBUILT}this release will be refused. It would drop files {self.explain(name)}"

        change = "this release" if self.plan.kind is Kind.UP else "this rollback"
        for warning in warnings_of(
            [result for result in self.scans if result.subject.service not in refused]
        ):
            name = warning.target.service
            condition = IF_REBUILT if name in uncertain else ""
            if name in self.plan.removals:
                yield f"{change} removes {name}, and {self.how_files_are_saved(name)}"
            elif name in scaled_down_services(self.swarm, self.plan):
                yield f"{change} scales {name} down, and {self.how_files_are_saved(name)}"
            elif self.may_refuse:
                yield (
                    f"{condition}{warning.what}. The container is from before the upgrade, so this release"
                    f" saves the files in {ARCHIVES}, and later releases are refused. {warning.fix}"
                )
            else:
                yield f"{condition}{change} drops files: {warning.what}. {warning.fix}"

    def how_files_are_saved(self, name: str) -> str:
        """Returns the end of the warning for a service whose containers the plan deletes."""
        saves = f"saves its files outside volumes in {ARCHIVES}"
        if self.plan.kind is Kind.UP:
            return saves

        downloads = " and ".join(
            download(result.subject, finding.folder)
            for result in self.scans_of(name)
            for finding in one_for_each_folder(result.findings)
        )
        return printable(
            f"{saves} if that takes only a few seconds. Larger files are lost, unless you first run"
            f" {downloads}"
        )

    def notes(self) -> list[str]:
        """Says where the search was incomplete, so that a missing warning is no assurance."""
        return list(unchecked(self.scans))


def find_losses(
    swarm: Swarm, plan: Plan, may_refuse: bool, is_quick: bool, others: Sequence[Service] = ()
) -> Losses:
    """Scans the running containers that a plan replaces or deletes, without the paths that the plan copies
    into volumes.

    is_quick: whether to give up after a few seconds.
    others: the result of `affected_in_other_stacks`."""
    names = {*replaced_services(plan), *scaled_down_services(swarm, plan), *plan.removals}
    names |= {removal.service for removal in plan.alias_removals if removal.service in plan.services}
    services = [service for name, service in swarm.services.items() if name in names]

    earlier = containers_before_upgrade([*services, *others])

    targets = []
    for target in scan_targets_of(swarm, [*services, *others]):
        if target.is_live:
            planned = with_planned_labels(target, plan)
            copied = [
                source.path
                for source in plan.sources_to_read
                if source.service == target.service and not is_volume_of_others(swarm, source)
            ]
            ignored = [*planned.ignored, *copied]
            targets.append(replace(planned, ignored=ignored, predates_upgrade=target.container in earlier))

    if is_quick:
        scans = scan_nodes(targets, scan, QUICK_SEARCH_SECONDS, QUICK_START_SECONDS)
    else:
        scans = scan_nodes(targets, scan_thoroughly)
    return Losses(swarm, plan, scans, may_refuse)
