"""Finds the files that a plan would take from running services. Previews, deployments and rollbacks announce
these losses before they change anything."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

from deploy.plan.operations import Action, Kind, Plan
from deploy.plan.outages import IF_REBUILT
from files.across_nodes import scan_nodes
from files.advice import unchecked, warnings_of
from files.archives import ARCHIVES
from files.scan import Scan, scan
from files.scan_targets import ScanTarget, scan_targets_of
from model.mounts import has_disposable_label
from model.swarm import Swarm
from nodes.call import SECONDS
from nodes.task import START_SECONDS


def replaced_services(plan: Plan) -> list[str]:
    return [name for name, service in plan.services.items() if service.action is Action.RESTART]


def shrinking_services(swarm: Swarm, plan: Plan) -> list[str]:
    """Returns the services that a plan removes, or only scales down. Their files are saved as archives."""
    scaled = (service.spec for service in plan.services.values() if service.action is Action.SCALE)
    return [
        *plan.removals,
        *(spec.name for spec in scaled if spec.replicas < swarm.services[spec.name].spec.replicas),
    ]


def with_planned_labels(target: ScanTarget, plan: Plan) -> ScanTarget:
    """Lets a service's new labels decide which of a container's files may be lost."""
    new = plan.services.get(target.service)
    if new is None:
        return target
    keeps_files = target.keeps_files and not has_disposable_label(new.spec.body)
    return replace(target, ignored=new.spec.ignored_paths, keeps_files=keeps_files)


@dataclass(frozen=True)
class Losses:
    plan: Plan
    scans: Sequence[Scan]

    @property
    def services(self) -> set[str]:
        """The services that lose files."""
        return {result.subject.service for result in self.scans if result.findings}

    def anonymous_paths(self, service: str) -> set[str]:
        """Returns the paths at which a service's running containers have anonymous volumes."""
        scans = (result for result in self.scans if result.subject.service == service)
        return {path for result in scans for path in result.anonymous_paths}

    def warnings(self, uncertain: Collection[str] = ()) -> list[str]:
        """uncertain: the services that restart only if their rebuilt image differs."""
        return list(dict.fromkeys(self.repeating_warnings(uncertain)))

    def repeating_warnings(self, uncertain: Collection[str]) -> Iterator[str]:
        change = "this release" if self.plan.kind is Kind.UP else "this rollback"
        for warning in warnings_of(self.scans):
            name = warning.target.service
            if name in replaced_services(self.plan):
                condition = IF_REBUILT if name in uncertain else ""
                yield f"{condition}{change} drops files: {warning.what}. {warning.fix}"
            elif name in self.plan.removals:
                yield f"{change} removes {name}, and saves its files outside volumes in {ARCHIVES}"
            else:
                yield f"{change} scales {name} down, and saves its files outside volumes in {ARCHIVES}"

    def notes(self) -> list[str]:
        """Says where the search was incomplete, so that a missing warning is no assurance."""
        return list(unchecked(self.scans))


def find_losses(
    swarm: Swarm,
    plan: Plan,
    names: Iterable[str],
    seconds: float = SECONDS,
    start_seconds: float = START_SECONDS,
) -> Losses:
    """Scans the running containers of these services, without the paths that the plan copies into volumes.
    The time limits are those of `call_on_node`."""
    services = [swarm.services[name] for name in names if name in swarm.services]
    targets = []
    for target in scan_targets_of(swarm, services):
        if target.is_live:
            planned = with_planned_labels(target, plan)
            copied = [source.path for source in plan.sources_to_read if source.service == target.service]
            targets.append(replace(planned, ignored=[*planned.ignored, *copied]))

    return Losses(plan, scan_nodes(targets, scan, seconds, start_seconds))
