"""Saves the data files that a deployment takes from a service, and warns of those that it leaves
outside volumes."""

from collections.abc import Mapping, Sequence
from typing import Optional

from deploy.apply.monitor import Monitor
from deploy.console import Console
from deploy.inspect.losses import with_planned_labels
from deploy.plan.operations import Action, Kind, Plan
from deploy.plan.order import may_overlap_new_task
from files.across_nodes import scan_nodes
from files.advice import unchecked, warnings_of
from files.archives import scan_and_save_replaced
from files.deletion import save_before_deletion
from files.kinds import Kind as FileKind
from files.scan import Scan, scan
from files.scan_targets import ScanTarget, latest_containers_of, scan_targets_of
from model.spec import ServiceSpec
from model.swarm import Swarm


class WrittenFiles:
    """Scans containers for data outside volumes. Create this object before changing any service."""

    def __init__(self, console: Console, swarm: Swarm, plan: Plan, monitor: Monitor) -> None:
        """Records which containers the services have before the deployment."""
        self.console = console
        self.swarm = swarm
        self.plan = plan
        self.monitor = monitor
        latest = latest_containers_of(swarm, monitor.services.values())
        # The containers that were replaced before this deployment. `status` reports those.
        self.previously_replaced = {target.container for target in self.all_targets()} - latest

    def all_targets(self) -> list[ScanTarget]:
        return scan_targets_of(self.swarm, self.monitor.services.values())

    def scan_targets(self) -> list[ScanTarget]:
        return [target for target in self.all_targets() if target.container not in self.previously_replaced]

    def archive_before_deletion(self, is_recovery: bool, earlier: Sequence[Scan]) -> list[str]:
        """Archives the files of the containers that the plan deletes instead of keeping them stopped. In a
        release, returns an error for each archive that fails. Nothing stops a command or a recovery.

        earlier: as for `save_before_deletion`."""
        changed = [service for service in self.plan.services.values() if service.action.changes_tasks]
        changes = {**dict.fromkeys(self.plan.removals), **{service.name: service.spec for service in changed}}
        targets = [with_planned_labels(target, self.plan) for target in self.deleted_by(changes)]

        # LEGACY: only the archive protects these files, because new tasks that crash soon push the stopped
        # container out of the swarm's history.
        deleted = {target.container for target in targets}
        tolerated = [
            result.subject
            for result in earlier
            if result.findings != result.evidence and result.subject.container not in deleted
        ]
        if tolerated:
            save_before_deletion(tolerated, self.console.warn, may_refuse=False, earlier=earlier)

        is_up = self.plan.kind is Kind.UP
        return save_before_deletion(
            targets,
            self.console.warn,
            may_refuse=is_up and not is_recovery,
            is_quick=not is_up,
            earlier=earlier,
        )

    def archive_before_rollback(self, fallback: Mapping[str, ServiceSpec]) -> None:
        """Archives the files of the containers that an automatic rollback to `fallback` may delete."""
        changes = {
            name: fallback.get(name)
            for name, service in self.monitor.services.items()
            if service.spec != fallback.get(name)
        }
        save_before_deletion(self.deleted_by(changes), self.console.warn, may_refuse=False, is_quick=True)

    def deleted_by(self, changes: Mapping[str, Optional[ServiceSpec]]) -> list[ScanTarget]:
        """Returns the containers that the swarm may delete when services get these specs. A service that is
        removed has None, and also loses the containers that were replaced earlier."""
        return [
            target
            for target in self.all_targets()
            if target.service in changes
            and (changes[target.service] is None or target.container not in self.previously_replaced)
            and self.loses_containers(self.monitor.services[target.service].spec, changes[target.service])
        ]

    def loses_containers(self, old: ServiceSpec, new: Optional[ServiceSpec]) -> bool:
        """Returns whether a change may delete containers of a service, and with them their files outside
        volumes. An ordinary update keeps the old containers, stopped.

        Containers are deleted if the service is removed, or if its tasks change in one of these cases:
        - The service gets fewer replicas.
        - The service is first scaled to 0, so that an old and a new task never write to the same data.
        - The service no longer mounts some of its data, and may be scaled to 0 to release that data.
        - The swarm's task history limit is too low to keep a replaced task."""
        return (
            new is None
            or new.replicas < old.replicas
            or (bool(new.data) and may_overlap_new_task(old, new))
            or bool(old.data - new.mounted)
            or self.swarm.task_history in (0, 1)
        )

    def report(self) -> None:
        """Scans the current and the newly replaced containers, and warns of data outside volumes. Archives
        the files of the replaced containers, unless the user has given them up with `restart --force`."""
        search = scan if self.plan.kind is Kind.RESTART else scan_and_save_replaced
        scans = scan_nodes(self.scan_targets(), search)
        unchanged = {name for name, service in self.plan.services.items() if not service.has_changed}
        for line in unchecked(result for result in scans if result.subject.service not in unchanged):
            self.console.say(f"note: {line}")

        # The plan has just warned of the anonymous volumes of new services.
        created = {name for name, service in self.plan.services.items() if service.action is Action.CREATE}
        for target, kind, what, fix in warnings_of(scans):
            if not (kind is FileKind.ANONYMOUS and target.service in created):
                self.console.warn(f"{what}. {fix}")
