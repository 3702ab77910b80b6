"""Warns of the databases and uploads that a deployment leaves outside volumes, or takes from a service."""

from client.inspect import local_node_id
from deploy.apply.monitor import Monitor
from deploy.console import Console
from deploy.inspect.losses import with_planned_labels
from deploy.plan.operations import Action, Kind, Plan
from deploy.plan.order import may_overlap_new_task
from files.across_nodes import scan_nodes
from files.advice import download, unchecked, warnings_of
from files.archives import describe_archives, scan_and_save
from files.kinds import Kind as FileKind
from files.scan import Scan, scan
from files.scan_targets import ScanTarget, scan_targets_of
from model.service import Service
from model.swarm import Swarm
from shared.service_labels import IGNORE_FILES_LABEL
from shared.words import on_node, printable

SAVE_SECONDS = 3600


class WrittenFiles:
    """Scans containers for data outside volumes. Create this object before changing any service."""

    def __init__(self, console: Console, swarm: Swarm, plan: Plan, monitor: Monitor) -> None:
        """Records which containers the services have before the deployment."""
        self.console = console
        self.swarm = swarm
        self.plan = plan
        self.monitor = monitor
        services = monitor.services.values()
        latest = {
            task.container_id
            for service in services
            for task in (*swarm.latest_containers(service), *swarm.stranded_tasks(service))
        }
        self.initial_targets = [target for target in self.scan_targets() if target.container in latest]
        # The containers that were replaced before this deployment. `status` reports those.
        self.previously_replaced = {target.container for target in self.scan_targets()} - latest

    def scan_targets(self) -> list[ScanTarget]:
        return scan_targets_of(self.swarm, self.monitor.services.values())

    def archive_before_deletion(self) -> list[str]:
        """Archives the files of the containers that the swarm will delete instead of keeping them stopped.
        Returns an error for each archive that fails, and for each service with an incomplete check."""
        targets = []
        for target in self.initial_targets:
            service = self.monitor.services.get(target.service)
            if service and self.loses_containers(service):
                targets.append(with_planned_labels(target, self.plan))

        scans = scan_nodes(targets, scan_and_save, SAVE_SECONDS)
        refused = [
            result
            for result in scans
            if result.is_incomplete and self.requires_complete_scan(result.subject.service)
        ]
        for line in unchecked(result for result in scans if result not in refused):
            self.console.warn(f"containers may be deleted, but {line}")

        warnings, errors = describe_archives(scans)
        for warning in warnings:
            self.console.warn(warning)

        for name in sorted({result.subject.service for result in refused}):
            errors.append(
                self.incomplete_scan_error(
                    name, [result for result in refused if result.subject.service == name]
                )
            )
        return errors

    def requires_complete_scan(self, name: str) -> bool:
        """Returns whether an incomplete scan of a service may stop the deployment. `rollback` and `restart
        --force` must work in an incident, and cannot add `ignore-files`."""
        return self.plan.kind is Kind.UP or name not in self.plan.services

    def loses_containers(self, service: Service) -> bool:
        """Returns whether the deployment may delete containers of a service, and with them their files
        outside volumes. An ordinary update keeps the old containers, stopped.

        Containers are deleted if the service is removed, or if its tasks change in one of these cases:
        - The service gets fewer replicas.
        - The service is first scaled to 0, so that an old and a new task never write to the same data.
        - The service no longer mounts some of its data, and may be scaled to 0 to release that data.
        - The swarm's task history limit is too low to keep a replaced task."""
        old = service.spec
        new = self.plan.services.get(service.name)
        if new is None:
            return service.name in self.plan.removals

        return new.action.changes_tasks and (
            new.spec.replicas < old.replicas
            or (bool(new.spec.data) and may_overlap_new_task(old, new.spec))
            or bool(old.data - new.spec.mounted)
            or self.swarm.task_history in (0, 1)
        )

    def incomplete_scan_error(self, name: str, scans: list[Scan]) -> str:
        """Returns the error for a service whose containers would be deleted without a complete scan. One
        error covers all containers, because following its advice deletes them all."""
        causes = "; ".join(dict.fromkeys(result.error for result in scans))
        downloads = " and ".join(download(result.subject, "/") for result in scans)
        manager = next(node.name or node.hostname for node in self.swarm.nodes if node.id == local_node_id())
        without = f"add `{IGNORE_FILES_LABEL}: /` to the service's `deploy.labels` for one deployment"
        if name not in self.plan.services:
            without = f"run `{on_node(manager, f'docker service rm {name}')}`"

        return printable(
            f"containers of {name} would be deleted, but {causes}. Try again if the cause is temporary."
            f" Otherwise, save the files with {downloads}, and then {without}."
        )

    def report(self) -> None:
        """Scans the current and the newly replaced containers, and warns of data outside volumes."""
        targets = [
            target for target in self.scan_targets() if target.container not in self.previously_replaced
        ]
        scans = scan_nodes(targets, scan)
        unchanged = {name for name, service in self.plan.services.items() if not service.has_changed}
        for line in unchecked(result for result in scans if result.subject.service not in unchanged):
            self.console.say(f"note: {line}")

        # The plan has just warned of the anonymous volumes of new services.
        created = {name for name, service in self.plan.services.items() if service.action is Action.CREATE}
        for target, kind, what, fix in warnings_of(scans):
            if not (kind is FileKind.ANONYMOUS and target.service in created):
                self.console.warn(f"{what}. {fix}")
