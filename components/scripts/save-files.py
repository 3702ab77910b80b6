"""Saves the databases and uploads that this node's containers have outside volumes. Docker deletes the
containers of tasks when it stops or leaves its swarm."""

import sys
from contextlib import suppress

from client.containers import list_containers
from files.advice import unchecked
from files.archives import describe_archive, scan_and_save
from files.layers import IGNORED, ContainerFiles
from files.subjects import Subject
from shared.engine import EngineError
from shared.progress import fail, say
from shared.service_labels import RUN_LABEL, STACK_LABEL

SERVICE_LABEL = "com.docker.swarm.service.name"


def local_subjects(node: str) -> list[Subject]:
    """There may be no manager to ask, so the ignored paths are those of each service's last scan."""
    listed = list_containers(SERVICE_LABEL, with_stopped=True)
    services = {
        entry["Id"]: entry["Labels"][SERVICE_LABEL]
        for entry in sorted(listed, key=lambda entry: entry["Created"])
        if STACK_LABEL in entry["Labels"] and RUN_LABEL not in entry["Labels"] and entry["State"] != "created"
    }

    ignored = {}
    for container, service in services.items():
        with suppress(FileNotFoundError, EngineError):
            ignored[service] = ContainerFiles(container).note(IGNORED).read_text().splitlines()
    return [
        Subject(container, "", node, service, "", ignored.get(service, []), is_live=False, tasks_left=None)
        for container, service in services.items()
    ]


def main(node: str) -> None:
    scans = scan_and_save(local_subjects(node))
    for line in unchecked(scans):
        say(node, f"warning: {line}")
    for found in scans:
        for finding in found.findings:
            if finding.save_error:
                fail(node, describe_archive(found.subject, finding))
            say(node, f"warning: {describe_archive(found.subject, finding)}")


try:
    main(sys.argv[1])
except EngineError as error:
    fail(sys.argv[1], f"could not save the files outside volumes: {error}. Run `pulumi up` again")
