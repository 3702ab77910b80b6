"""Scans containers on their nodes, in one round."""

from collections.abc import Callable, Sequence
from functools import partial

from files.scan import Scan, scans_of
from files.scan_targets import ScanTarget
from nodes import NodeError, NodeUnavailableError
from nodes.call import SECONDS, call_on_nodes
from nodes.task import START_SECONDS

# How long a preview or a rollback waits for a task to start on another node.
QUICK_START_SECONDS = 3

Search = Callable[[Sequence[ScanTarget]], list[Scan]]


def scan_nodes(
    targets: Sequence[ScanTarget],
    search: Search,
    seconds: float = SECONDS,
    start_seconds: float = START_SECONDS,
) -> list[Scan]:
    """Runs `search` on the nodes of these containers in parallel, and returns a scan for each container that
    is not skipped entirely. If a node returns no usable result, the scans of its containers have an error."""
    by_node: dict[str, list[ScanTarget]] = {}
    for target in targets:
        # Skipping `/` skips the whole container.
        if "/" not in target.skipped:
            by_node.setdefault(target.node_id, []).append(target)
    calls = {node_id: partial(search, node_targets) for node_id, node_targets in by_node.items()}

    scans: list[Scan] = []
    for node_id, result in call_on_nodes(calls, seconds, start_seconds).items():
        node_targets = by_node[node_id]
        node_scans = [] if isinstance(result, NodeError) else scans_of(node_targets, result)
        if len(node_scans) == len(node_targets):
            scans += node_scans
            continue

        reason = result if isinstance(result, NodeError) else "the node's response is malformed"
        is_checkable = not isinstance(result, NodeUnavailableError)
        scans += [
            Scan(target, [], f"{target.node} is unchecked: {reason}", is_checkable) for target in node_targets
        ]
    return sorted(scans, key=lambda scan: targets.index(scan.subject))
