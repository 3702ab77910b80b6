"""Warns of the databases and uploads that a deployment leaves outside volumes, or takes from a service."""

import shlex
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from client.containers import local_node_id
from deploy.apply.monitor import Monitor
from deploy.console import Console
from deploy.plan.operations import Plan
from deploy.plan.order import may_overlap_new_task
from files import FilesError
from files.advice import archive_name, download, unchecked, warnings_of
from files.root import as_root
from files.scan import Finding, Scan, scan
from files.subjects import Subject, subjects_of
from files.transfer import save_archive
from model.service import Service
from model.swarm import Swarm
from shared.words import on_node, printable

ARCHIVES = Path("/var/backups/digitalocean-swarm")
ARCHIVE_SECONDS = 600


class WrittenFiles:
    """Create it before any service changes."""

    def __init__(self, console: Console, swarm: Swarm, plan: Plan, monitor: Monitor) -> None:
        self.console = console
        self.swarm = swarm
        self.plan = plan
        self.monitor = monitor
        services = monitor.services.values()
        latest = {task.container_id for service in services for task in swarm.latest_containers(service)}
        self.at_start = [subject for subject in self.subjects() if subject.container in latest]
        # The containers that were replaced before this deployment. `status` reports those.
        self.earlier = {subject.container for subject in self.subjects()} - latest

    def subjects(self) -> list[Subject]:
        return subjects_of(self.swarm, self.monitor.services.values())

    def save_from_deleted(self) -> list[str]:
        """Archives the files of the containers that the swarm will delete instead of keeping them stopped.
        Returns an error for each archive that fails."""
        subjects = []
        for subject in self.at_start:
            service, new = self.monitor.services.get(subject.service), self.plan.services.get(subject.service)
            if service and self.loses_containers(service):
                subjects.append(replace(subject, ignored=new.spec.ignored_paths) if new else subject)

        errors = [
            self.save(found.subject, finding)
            for found in self.scan(subjects, is_thorough=True)
            for finding in {finding.folder: finding for finding in found.findings}.values()
        ]
        return [printable(error) for error in errors if error]

    def loses_containers(self, service: Service) -> bool:
        """The swarm deletes the containers of a service that is removed or scaled down, as in handover.py."""
        old, new = service.spec, self.plan.services.get(service.name)
        if new is None:
            return service.name in self.plan.removals
        return new.action.changes_tasks and (
            new.spec.replicas < old.replicas
            or may_overlap_new_task(old, new.spec)
            or bool(old.data - new.spec.mounted)
            or self.swarm.task_history in (0, 1)
        )

    def save(self, subject: Subject, finding: Finding) -> str:
        what = f"a container of {subject.service} may be deleted with {finding.kind.value} ({finding.path})"
        archive = ARCHIVES / archive_name(subject, finding.folder)
        try:
            as_root(partial(save_archive, subject.container, finding.folder, archive, ARCHIVE_SECONDS))
        except FilesError as error:
            remove = on_node(subject.node, f"docker rm --force {subject.container[:12]}")
            return (
                f"{what}, which could not be saved: {error}. Run {download(subject, finding.folder)} if you"
                f" need the files. Then delete them with `{remove}`, and run `pulumi up` again."
            )
        command = on_node(subject.node, shlex.join(["sudo", "cat", str(archive)]))
        self.console.warn(printable(f"{what}. A copy stays until you delete it: `{command} >{archive.name}`"))
        return ""

    def report(self) -> None:
        subjects = [subject for subject in self.subjects() if subject.container not in self.earlier]
        for _, what, todo in warnings_of(self.scan(subjects)):
            self.console.warn(f"{what}. {todo}")

    def scan(self, subjects: Sequence[Subject], is_thorough: bool = False) -> list[Scan]:
        here = [subject for subject in subjects if subject.node_id == local_node_id()]
        try:
            scans = as_root(partial(scan, here, is_thorough)) if here else []
        except FilesError as error:
            scans = [Scan(subject, error=str(error)) for subject in here]

        reason = "a deployment reads only the first manager, and `digitalocean-swarm status` all nodes"
        unchanged = {name for name, service in self.plan.services.items() if not service.has_changed}
        elsewhere = [subject for subject in subjects if subject.node_id != local_node_id()]
        scans += [Scan(subject, error=reason) for subject in elsewhere if subject.service not in unchanged]
        for line in unchecked(scans):
            self.console.say(f"note: {line}")
        return scans
