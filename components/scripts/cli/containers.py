"""Checks the containers of this node, for `status`. It comes over SSH, so it also reaches a paused node."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from nodes.messages import encode

from checks.replicas import Probe, statuses_of
from cli.dialog import reply
from client.containers import Containers, running_containers
from files.advice import unchecked, warnings_of
from files.scan import scan
from files.subjects import Subject
from shared.engine import Json


@dataclass(frozen=True)
class NodeReport:
    containers: Containers
    statuses: Mapping[str, int]


def containers(subjects: Sequence[Json], probes: Sequence[Json]) -> None:
    report = NodeReport(running_containers(), statuses_of([Probe(**fields) for fields in probes]))
    files = describe_files([Subject(**fields) for fields in subjects])
    reply({"files": files, "report": encode({"result": report})})


def describe_files(subjects: Sequence[Subject]) -> Json:
    scans = scan(subjects)
    return {
        "warnings": [
            {"about": subject.service, "what": what, "todo": todo}
            for subject, what, todo in warnings_of(scans)
        ],
        "unchecked": list(unchecked(scans)),
    }
