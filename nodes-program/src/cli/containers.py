"""Checks the containers of this node, for `status`. It comes over SSH, so it also reaches a paused node."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from checks.replicas import Probe, statuses_of
from cli.dialog import reply
from client.containers import Containers, running_containers
from files.scan import Scan, scan
from files.scan_targets import ScanTarget
from nodes.messages import encode
from shared.engine import Json


@dataclass(frozen=True)
class NodeReport:
    containers: Containers
    statuses: Mapping[str, int]
    scans: Sequence[Scan]


def containers(subjects: Sequence[Json], probes: Sequence[Json]) -> None:
    """Replies with this node's containers, the probes' HTTP statuses, and the file scans of `subjects`."""
    statuses = statuses_of([Probe(**fields) for fields in probes])
    scans = scan([ScanTarget(**fields) for fields in subjects])
    reply({"report": encode({"result": NodeReport(running_containers(), statuses, scans)})})
