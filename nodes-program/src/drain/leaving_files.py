"""Finds the files outside volumes that would be lost with a node that leaves the swarm."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial

from client.inspect import inspect_swarm
from drain.leaving_label import noted_in
from files.advice import how_to_remove, unchecked, warnings_of
from files.archives import ARCHIVES
from files.node_removal import files_of_node
from files.scan import Scan, scans_of
from files.scan_targets import all_scan_targets
from model.consent import CLUSTER_SETTING, SWARM_SETTING
from model.swarm import Node
from nodes import NodeError
from nodes.call import call_on_node
from shared.progress import say
from shared.words import on_node, slug, to_file

MOST_NAMES = 3


def files_in_the_way(who: str, node_id: str, leaves_first: bool, own_host: str) -> str:
    """Returns the end of the error message "NODE stays in the swarm, as ...", or an empty string if the node
    may leave. An incomplete search keeps no node, so that a broken node can be replaced.

    Call this while the node is active, because the search runs in a task.

    leaves_first: whether the node leaves before its replacement joins, and before stacks are deployed.
    own_host: as for leave.py. On a host that keeps its disk, only the running containers' files count,
    because their services would start elsewhere without them."""
    keeps_disk = own_host == "kept"
    swarm = inspect_swarm(who)
    node = swarm.node(node_id)
    if not node or not node.is_ready:
        return ""
    if any(swarm.consents.cover_node(name, node_id) for name in (node.hostname, node.name)):
        return ""

    # In the advice, the node's name may already mean its replacement.
    targets = [
        replace(target, node=node.hostname)
        for target in all_scan_targets(swarm)
        if target.node_id == node_id and "/" not in target.skipped and (target.is_live or not keeps_disk)
    ]
    if keeps_disk and not targets:
        return ""

    try:
        found = call_on_node(node_id, partial(files_of_node, targets))
    except NodeError as error:
        # A drained node may have archives. If an interrupted removal has drained it, that has listed them.
        before_removal = noted_in({"Labels": node.labels})
        is_drained_by_hand = before_removal.get("availability", node.availability.value) != "active"
        if targets or is_drained_by_hand:
            say(who, f"note: this node's files outside volumes were not checked: {error}")
        return ""

    scans = scans_of(targets, found.scans)
    for line in unchecked(scans):
        say(who, f"note: {line}")
    lines = [*container_lines(scans), *archive_lines(node, () if keeps_disk else found.archives)]
    if not lines:
        return ""

    if keeps_disk:
        fate, consent = "its services would leave behind on its host", "go on without these files"
    else:
        place = "if this update deleted its host" if own_host else "with its droplet"
        fate, consent = f"would be lost {place}", "delete all these files"
    if not own_host and any(scan.findings and scan.subject.is_live for scan in scans):
        caveat = " Deploy the volume or the label without the edit that removes this node." * leaves_first
        lines.append(f"Move a new volume to another node with `digitalocean-swarm volumes move`.{caveat}")

    advice = swarm.consents.advice(node.hostname, SWARM_SETTING if own_host else CLUSTER_SETTING)
    return "\n".join(
        [
            f"it has files outside named volumes that {fate}, {node.hostname}:",
            *lines,
            f"Then run `pulumi up` again. To {consent} instead, {advice}",
        ]
    )


def container_lines(scans: Sequence[Scan]) -> Iterator[str]:
    for warning in warnings_of(scans):
        yield f"  - {warning.what}. {warning.fix}."

    if stopped := [scan.subject for scan in scans if scan.findings and not scan.subject.is_live]:
        yield f"Save the stopped containers' files, and then delete them. {how_to_remove(stopped)}."


def archive_lines(node: Node, names: Sequence[str]) -> Iterator[str]:
    if names:
        more = f" and {len(names) - MOST_NAMES} more" if names[MOST_NAMES:] else ""
        send = on_node(node.hostname, f"sudo tar -c -C {ARCHIVES} .")
        delete = on_node(node.hostname, f"sudo rm -r {ARCHIVES}")
        yield (
            f"  - {ARCHIVES} has the files of former containers ({', '.join(names[:MOST_NAMES])}{more}). To"
            f" move them to your machine, run `{send} {to_file(slug(f'{node.hostname}-archives.tar'))} &&"
            f" {delete}`."
        )
