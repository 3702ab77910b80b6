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
from files.advice import archive_name, unchecked, warnings_of
from files.root import as_root
from files.scan import Scan, scan
from files.subjects import Subject, subjects_of
from files.transfer import save_archive
from model.service import Service
from model.swarm import Swarm
from shared.words import on_node, printable

ARCHIVES = Path("/var/backups/digitalocean-swarm")
ARCHIVE_SECONDS = 120


class WrittenFiles:
    """Create it before any service changes."""

    def __init__(self, console: Console, swarm: Swarm, plan: Plan, monitor: Monitor) -> None:
        self.console = console
        self.swarm = swarm
        self.plan = plan
        self.monitor = monitor
        self.at_start = [subject for subject in self.subjects() if subject.is_live]

    def subjects(self) -> list[Subject]:
        return subjects_of(self.swarm, self.monitor.services.values())

    def save_from_deleted(self) -> None:
        """Archives the files of the containers that the swarm will delete instead of keeping them stopped."""
        subjects = []
        for subject in self.at_start:
            service, new = self.monitor.services.get(subject.service), self.plan.services.get(subject.service)
            if service and self.loses_containers(service):
                subjects.append(replace(subject, ignored=new.spec.ignored_paths) if new else subject)

        for found in self.scan(subjects, with_anonymous=True):
            for folder, finding in {finding.folder: finding for finding in found.findings}.items():
                what = f"{finding.kind.value} ({finding.path})"
                outcome = self.save(found.subject, folder)
                self.console.warn(
                    printable(f"a container of {found.subject.service} may be deleted with {what}. {outcome}")
                )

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

    def save(self, subject: Subject, folder: str) -> str:
        archive = ARCHIVES / archive_name(subject, folder)
        try:
            as_root(partial(save_archive, subject.container, folder, archive, ARCHIVE_SECONDS))
        except FilesError as error:
            return f"The files could not be saved: {error}"
        command = on_node(subject.node, shlex.join(["sudo", "cat", str(archive)]))
        return f"A copy, taken while it ran, stays until you delete it: `{command} >{archive.name}`"

    def report(self) -> None:
        outgoing = {subject.container for subject in self.at_start}
        subjects = [
            subject for subject in self.subjects() if subject.is_live or subject.container in outgoing
        ]
        for _, what, todo in warnings_of(self.scan(subjects)):
            self.console.warn(f"{what}. {todo}")

    def scan(self, subjects: Sequence[Subject], with_anonymous: bool = False) -> list[Scan]:
        here = [subject for subject in subjects if subject.node_id == local_node_id()]
        try:
            scans = as_root(partial(scan, here, with_anonymous)) if here else []
        except FilesError as error:
            scans = [Scan(subject, error=str(error)) for subject in here]

        reason = "a deployment reads only the first manager, and `digitalocean-swarm status` all nodes"
        scans += [Scan(subject, error=reason) for subject in subjects if subject not in here]
        for line in unchecked(scans):
            self.console.say(f"note: {line}")
        return scans
