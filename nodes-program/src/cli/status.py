"""Reads the swarm once for the commands `status` and `topology`, and checks it. Changes nothing."""

import hashlib
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, replace
from functools import partial
from typing import Optional

from alerts import URLS_CONFIG
from alerts.stacks import expected_stacks, has_alerts, missing_stacks
from checks.backups import volume_backups
from checks.members import describe_members
from checks.overlay import OverlayCheck, check_overlay
from checks.spread import replicas_on_one_node
from checks.swarm import check_swarm
from checks.tasks import probes_on, task_problems
from checks.urls import served_ports, served_routes
from checks.violation import Violation
from cli.assets import asset_problems
from cli.dialog import COMMAND, reply
from cli.jobs import describe_jobs
from cli.services import on_a_manager
from cli.written_files import decode_reports, describe_files, nodes_to_scan
from client.inspect import (
    inspect_networks,
    inspect_quorum,
    inspect_swarm,
    list_objects,
    without_runs,
)
from client.maintenance_page import read_pass, stacks_with_page
from client.parse import parse_swarm
from client.state import State, find_config
from client.timers import has_volume_backups, timer_of
from data.inventory import Inventory
from model.swarm import Swarm
from nodes.observed import use_report
from release.attempt import failed_one_offs
from release.index import list_releases
from shared.engine import Json
from shared.progress import retry
from shared.swarm import look_at_swarm
from volumes.inspect import describe_data


def status(checks_assets: bool = False, node_ids: Optional[Mapping[str, str]] = None) -> None:
    """Replies with the swarm's state and problems. If other nodes have containers, the checks of
    tasks and files are left to `check_tasks`.
    checks_assets: whether to load the scripts and styles of each site.
    node_ids: the IDs of the nodes, by each of their addresses. Without them, the overlay is not tested."""
    with on_a_manager():
        settings = retry(COMMAND, look_at_swarm)
        nodes, services, tasks = (list_objects(COMMAND, kind) for kind in ("nodes", "services", "tasks"))

    swarm = replace(parse_swarm(settings, nodes, services, tasks), networks=inspect_networks(COMMAND))
    swarm = Inventory(COMMAND, swarm).label_service_data().swarm
    # A path that fails takes seconds to test, so the other checks run meanwhile.
    background = ThreadPoolExecutor(2)
    overlay = background.submit(lambda: check_overlay(swarm, node_ids) if node_ids else OverlayCheck())
    quorum = inspect_quorum(swarm.nodes)
    members = background.submit(describe_members, swarm.nodes, quorum)

    backups = volume_backups(swarm)
    stacks = list(missing_stacks(swarm, expected_stacks(COMMAND))) if has_alerts() else []
    http_ports = State("", find_config(URLS_CONFIG)).value.get("http_ports", []) if has_alerts() else []
    others = other_nodes(swarm)
    swarm_problems = check_swarm(swarm, quorum, backups, partial(failed_one_offs, COMMAND))
    problems = [*swarm_problems, *([] if others else task_problems(swarm)), *stacks]

    releases = [release for release in list_releases(COMMAND) if release["live"]]
    pages = {url for release in releases for url in release.get("pages", {})}
    reply(
        {
            "clusterId": settings["ID"],
            "nodes": nodes,
            "members": members.result(),
            "tokenHashes": token_hashes(settings),
            "services": without_runs(services),
            **describe_jobs(swarm),
            "releases": releases,
            **({"assets": asset_problems(swarm, pages)} if checks_assets else {}),
            "hasTunnel": swarm.has_tunnel,
            "backsUp": {"volumes": has_volume_backups(), "swarm": timer_of("backup").exists()},
            "ports": [{**route.as_json, "isHttp": route.key in http_ports} for route in served_ports(swarm)],
            "tasks": [task for task in tasks if task["DesiredState"] == "running"],
            "data": describe_data(swarm, backups),
            **({} if others else describe_files(swarm, {})),
            "otherNodes": others,
            "routes": [route.as_json for route in served_routes(swarm)],
            "maintenancePages": stacks_with_page(COMMAND),
            "pagePass": read_pass(),
            "raft": {"voters": quorum.voters, "reachable": quorum.reachable, "mayFail": quorum.may_fail},
            "violations": list(map(describe_violation, problems)),
            "placement": [
                {"about": warning.about, "what": warning.what, "todo": warning.fix}
                for warning in replicas_on_one_node(swarm, swarm.services.values())
            ],
            "overlay": {
                "problems": list(map(describe_violation, overlay.result().problems)),
                "unchecked": overlay.result().unchecked,
            },
        }
    )


def token_hashes(settings: Json) -> dict[str, str]:
    """Returns the SHA-256 of each role's join token, so that the CLI can compare a token that is not sent."""
    tokens = settings.get("JoinTokens") or {}
    return {
        role.lower(): hashlib.sha256(token.encode()).hexdigest() for role, token in tokens.items() if token
    }


def other_nodes(swarm: Swarm) -> list[Json]:
    """Returns the containers to scan and the probes to run on each other node that has containers. The CLI
    collects those nodes' reports, and passes them to `check_tasks`."""
    return [
        {**node, "probes": [asdict(probe) for probe in probes_on(swarm, node["id"])]}
        for node in nodes_to_scan(swarm)
    ]


def check_tasks(reports: Mapping[str, str]) -> None:
    """Replies with the problems of tasks and the unprotected files on all nodes.
    reports: the encoded `NodeReport` of each other node, by node ID."""
    swarm = inspect_swarm(COMMAND)
    decoded, errors = decode_reports(swarm, reports)
    for node_id, report in decoded.items():
        use_report(node_id, report.containers)

    statuses = {node_id: report.statuses for node_id, report in decoded.items()}
    violations = list(map(describe_violation, task_problems(swarm, statuses)))
    reply({"violations": violations, **describe_files(swarm, decoded, errors)})


def describe_violation(violation: Violation) -> Json:
    """Returns a problem of the swarm as the JSON that the CLI expects."""
    return {
        "rule": violation.rule.value,
        "about": violation.about,
        "what": violation.what,
        "todo": violation.fix,
        "containers": violation.containers,
        "nodeId": violation.node_id,
        "awaitedNodes": violation.awaited_nodes,
    }
