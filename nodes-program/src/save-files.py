"""Saves the data files that this node's containers have outside volumes. Docker deletes the
containers of tasks when it stops or leaves its swarm.

Arguments: the node's name, and `--drained` if a manager has just checked the node with `save_files_on`.
Otherwise no manager has said which paths the services ignore now, so no path is ignored.

Exits with the status UNCHECKABLE if the files of this node can never be listed.
"""

import sys

from client.containers import list_containers
from files.advice import unchecked
from files.archives import describe_archives, scan_and_save
from files.node_update import ignored_before_drain, refusals
from files.scan_targets import ScanTarget
from model.visible_names import key_of
from shared.engine import EngineError
from shared.progress import fail, say
from shared.service_labels import RUN_LABEL, STACK_LABEL

SERVICE_LABEL = "com.docker.swarm.service.name"
WITHOUT_FILES = ("created", "removing", "dead")
# `save_files` in shared/lib.sh has the same number.
UNCHECKABLE = 3


def local_scan_targets(node: str, is_drained: bool) -> list[ScanTarget]:
    """Returns the containers of stacks on this node, including stopped containers, but not the runs of jobs.

    is_drained: whether the node was just drained. Only then is it known which paths a scan may ignore.
    """
    listed = list_containers(SERVICE_LABEL, with_stopped=True)
    labels_by_container = {
        entry["Id"]: entry["Labels"]
        for entry in sorted(listed, key=lambda entry: entry["Created"])
        if STACK_LABEL in entry["Labels"]
        and RUN_LABEL not in entry["Labels"]
        and entry["State"] not in WITHOUT_FILES
    }

    return [
        ScanTarget(
            container,
            "",
            node,
            labels[SERVICE_LABEL],
            key_of(labels[SERVICE_LABEL], labels[STACK_LABEL]),
            ignored_before_drain(container) if is_drained else [],
            is_live=False,
            tasks_left=None,
        )
        for container, labels in labels_by_container.items()
    ]


def main(node: str, is_drained: bool) -> None:
    """Archives the containers' files outside volumes, and fails if files that matter could not be saved."""
    scans = scan_and_save(local_scan_targets(node, is_drained))
    warnings, _ = describe_archives(scans)
    warnings += unchecked(scan for scan in scans if not scan.is_incomplete)
    for warning in warnings:
        say(node, f"warning: {warning}")
    if errors := refusals(scans):
        fail(node, "\n".join([*errors, "Fix that, then run `pulumi up` again."]))
    if not all(scan.is_checkable for scan in scans):
        sys.exit(UNCHECKABLE)


try:
    main(sys.argv[1], "--drained" in sys.argv[2:])
except EngineError as error:
    fail(sys.argv[1], f"could not save the files outside volumes: {error}. Run `pulumi up` again")
