"""Saves the databases and uploads that this node's containers have outside volumes. Docker deletes the
containers of tasks when it stops or leaves its swarm."""

import sys
from contextlib import suppress

from client.containers import list_containers
from files.advice import download, removal, unchecked
from files.archives import describe_archives, scan_and_save
from files.layers import IGNORED, ContainerFiles
from files.scan import Scan
from files.subjects import Subject
from shared.engine import EngineError
from shared.progress import fail, say
from shared.service_labels import RUN_LABEL, STACK_LABEL
from shared.words import printable

SERVICE_LABEL = "com.docker.swarm.service.name"
WITHOUT_FILES = ("created", "removing", "dead")


def local_subjects(node: str) -> list[Subject]:
    """There may be no manager to ask, so the ignored paths are those of each service's last scan."""
    listed = list_containers(SERVICE_LABEL, with_stopped=True)
    services = {
        entry["Id"]: entry["Labels"][SERVICE_LABEL]
        for entry in sorted(listed, key=lambda entry: entry["Created"])
        if STACK_LABEL in entry["Labels"]
        and RUN_LABEL not in entry["Labels"]
        and entry["State"] not in WITHOUT_FILES
    }

    ignored = {}
    for container, service in services.items():
        with suppress(FileNotFoundError, EngineError):
            ignored[service] = ContainerFiles(container).note(IGNORED).read_text().splitlines()
    return [
        Subject(container, "", node, service, "", ignored.get(service, []), is_live=False, tasks_left=None)
        for container, service in services.items()
    ]


def refusal(found: Scan) -> str:
    subject = found.subject
    return printable(
        f"a container of {subject.service} would be deleted, but {found.error}. Run `pulumi up` again."
        f" If this repeats, save all its files with {download(subject, '/')}, and then delete it with"
        f" {removal(subject)}."
    )


def main(node: str) -> None:
    scans = scan_and_save(local_subjects(node))
    warnings, errors = describe_archives(scans)
    warnings += unchecked(found for found in scans if not found.is_incomplete)
    errors += [refusal(found) for found in scans if found.is_incomplete]
    for warning in warnings:
        say(node, f"warning: {warning}")
    if errors:
        fail(node, "\n".join([*errors, "The node takes no tasks until `pulumi up` succeeds."]))


try:
    main(sys.argv[1])
except EngineError as error:
    fail(sys.argv[1], f"could not save the files outside volumes: {error}. Run `pulumi up` again")
