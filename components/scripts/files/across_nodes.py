"""Scans containers on their nodes, in one round."""

from collections.abc import Callable, Sequence
from functools import partial

from files.scan import Scan, scans_of
from files.scan_targets import ScanTarget
from nodes import NodeError, NodeUnavailableError
from nodes.call import SECONDS, call_on_nodes
from nodes.task import START_SECONDS

Search = Callable[[Sequence[ScanTarget]], list[Scan]]


def scan_nodes(
    subjects: Sequence[ScanTarget],
    search: Search,
    seconds: float = SECONDS,
    start_seconds: float = START_SECONDS,
) -> list[Scan]:
    """Returns a scan for each subject, also if its node has not answered."""
    by_node: dict[str, list[ScanTarget]] = {}
    for subject in subjects:
        if "/" not in subject.skipped:
            by_node.setdefault(subject.node_id, []).append(subject)
    calls = {node_id: partial(search, asked) for node_id, asked in by_node.items()}

    scans: list[Scan] = []
    for node_id, answer in call_on_nodes(calls, seconds, start_seconds).items():
        asked = by_node[node_id]
        answered = [] if isinstance(answer, NodeError) else scans_of(asked, answer)
        if len(answered) == len(asked):
            scans += answered
            continue

        reason = answer if isinstance(answer, NodeError) else "its answer is malformed"
        is_checkable = not isinstance(answer, NodeUnavailableError)
        scans += [
            Scan(subject, [], f"{subject.node} is unchecked: {reason}", is_checkable) for subject in asked
        ]
    return sorted(scans, key=lambda found: subjects.index(found.subject))
