"""Saves a node's files outside volumes before its update drains it, so that a refusal causes no outage.
save-files.py repeats that once the containers have stopped."""

from functools import partial

from client.inspect import inspect_swarm
from files.archives import ARCHIVES, SAVE_SECONDS
from files.node_update import refusals, save_before_drain
from files.scan import scans_of
from files.scan_targets import scan_targets_of
from nodes import NodeError
from nodes.call import call_on_node
from shared.progress import say
from shared.service_labels import IGNORE_FILES_LABEL


def save_files_on(who: str, node_id: str) -> list[str]:
    """Archives the files that a node's containers have outside volumes. Returns the lines of an error if the
    node must not be drained."""
    swarm = inspect_swarm(who)
    services = (service for service in swarm.services.values() if service.spec.stack)
    targets = [target for target in scan_targets_of(swarm, services) if target.node_id == node_id]
    if not targets:
        return []

    try:
        result = call_on_node(node_id, partial(save_before_drain, targets), SAVE_SECONDS)
    except NodeError as error:
        # save-files.py comes over SSH, so it also reaches a node that starts no task.
        say(who, f"note: this node's files outside volumes cannot be checked before the drain: {error}")
        return []

    scans = scans_of(targets, result)
    if errors := refusals(scans):
        ignore = (
            f"If the files do not matter, list their folders in the service's label `{IGNORE_FILES_LABEL}`."
        )
        return [*errors, f"{ignore} Deploy that label before you update the nodes."]
    if any(scan.findings for scan in scans):
        say(who, f"has saved files outside volumes in {ARCHIVES}")
    return []
