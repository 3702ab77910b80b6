"""Reports the files outside named volumes for the commands `status` and `volumes`. Changes nothing.

The manager scans its own containers. The CLI has the other nodes scan theirs, and passes their reports back.
"""

from collections.abc import Mapping, Sequence
from dataclasses import asdict

from cli.containers import NodeReport
from cli.dialog import COMMAND, reply
from client.inspect import inspect_swarm, local_node_id
from files.advice import unchecked, warnings_of
from files.kinds import Kind
from files.scan import Scan, scan, scans_of
from files.scan_targets import ScanTarget, all_scan_targets
from model.mounts import ANONYMOUS
from model.swarm import Swarm
from nodes import NodeError
from nodes.messages import result_in
from shared.engine import Json


def scan_targets_on(node_id: str, targets: Sequence[ScanTarget]) -> list[ScanTarget]:
    return [target for target in targets if target.node_id == node_id]


def nodes_to_scan(swarm: Swarm) -> list[Json]:
    """Returns the containers to scan on each other node that has any."""
    targets = all_scan_targets(swarm)
    return [
        {"id": node.id, "subjects": list(map(asdict, subjects)), "probes": []}
        for node in swarm.nodes
        if node.is_ready and node.id != local_node_id() and (subjects := scan_targets_on(node.id, targets))
    ]


def decode_reports(swarm: Swarm, encoded: Mapping[str, str]) -> tuple[dict[str, NodeReport], list[str]]:
    """Returns the other nodes' reports by node ID, and a message for each node without a usable report."""
    reports = {}
    errors = []
    for node in (node for node in swarm.nodes if node.id in encoded):
        try:
            reports[node.id] = result_in(encoded[node.id], NodeReport)
        except NodeError as error:
            name = node.name or node.hostname
            errors.append(f"ports and files outside volumes were not checked on {name}: {error}")
    return reports, errors


def describe_files(swarm: Swarm, reports: Mapping[str, NodeReport], errors: Sequence[str] = ()) -> Json:
    """Scans this node's containers, and returns the findings of all nodes for the CLI. Files in an anonymous
    volume are certain to be data, so they are a problem. Files in a container's layer give a warning."""
    targets = all_scan_targets(swarm)
    scans = scan(scan_targets_on(local_node_id(), targets))
    for node_id, report in reports.items():
        scans += scans_of(scan_targets_on(node_id, targets), report.scans)
    scans.sort(key=lambda result: targets.index(result.subject))

    warnings: list[Json] = []
    problems: list[Json] = []
    for target, kind, what, fix in warnings_of(scans):
        listed = problems if kind is Kind.ANONYMOUS else warnings
        listed.append({"about": target.service, "what": what, "todo": fix})

    return {
        "files": {"warnings": warnings, "unchecked": [*unchecked(scans), *errors]},
        "anonymous": {"volumes": anonymous_volumes(swarm, scans), "problems": problems},
    }


def anonymous_volumes(swarm: Swarm, scans: Sequence[Scan]) -> list[Json]:
    """Returns the anonymous volumes with written files, by service and path. Running tasks come first."""
    hostnames = {node.id: node.hostname for node in swarm.nodes}
    volumes: list[Json] = [
        {
            "name": finding.volume,
            "hostname": hostnames[result.subject.node_id],
            "service": result.subject.service,
            "path": finding.folder,
            "container": result.subject.container[:12],
            "isCurrent": result.subject.is_live,
        }
        for result in scans
        for finding in result.findings
        if ANONYMOUS.fullmatch(finding.volume)
    ]
    return sorted(
        volumes,
        key=lambda volume: (volume["service"], volume["path"], not volume["isCurrent"], volume["hostname"]),
    )


def list_nodes_to_scan() -> None:
    reply({"otherNodes": nodes_to_scan(inspect_swarm(COMMAND))})


def check_files(reports: Mapping[str, str]) -> None:
    """reports: the encoded `NodeReport` of each other node, by node ID."""
    swarm = inspect_swarm(COMMAND)
    reply(describe_files(swarm, *decode_reports(swarm, reports)))
