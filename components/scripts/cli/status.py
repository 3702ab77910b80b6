"""Reads the swarm once for the commands `status` and `topology`, and checks it. Changes nothing."""

from dataclasses import asdict, replace

from alerts import URLS_CONFIG
from alerts.stacks import has_alerts, missing_stacks, stack_records
from checks.backups import volume_backups
from checks.swarm import check_swarm
from checks.tasks import task_problems
from checks.urls import served_ports, served_routes
from cli.dialog import COMMAND, reply
from cli.files import describe_files
from cli.jobs import describe_jobs
from cli.services import on_a_manager
from client.containers import local_node_id
from client.inspect import inspect_networks, inspect_quorum, list_objects, without_runs
from client.parse import parse_swarm
from client.state import State, find_config
from data.inventory import Inventory
from files.subjects import subjects_of
from release.index import list_releases
from shared.progress import retry
from shared.swarm import look_at_swarm
from shared.timers import has_volume_backups, timer_of
from volumes.look import describe_data


def status() -> None:
    with on_a_manager():
        settings = retry(COMMAND, look_at_swarm)
        nodes, services, tasks = (list_objects(COMMAND, kind) for kind in ("nodes", "services", "tasks"))
    swarm = replace(parse_swarm(settings, nodes, services, tasks), networks=inspect_networks(COMMAND))
    swarm = Inventory(COMMAND, swarm).record_services().swarm
    quorum = inspect_quorum(swarm.nodes)
    backups = volume_backups(swarm)
    stacks = list(missing_stacks(swarm, stack_records(COMMAND))) if has_alerts() else []
    http_ports = State("", find_config(URLS_CONFIG)).value.get("http_ports", []) if has_alerts() else []
    subjects = subjects_of(swarm, swarm.services.values())
    elsewhere = [subject for subject in subjects if subject.node_id != local_node_id()]
    reply(
        {
            "clusterId": settings["ID"],
            "nodes": nodes,
            "services": without_runs(services),
            **describe_jobs(swarm),
            "releases": [release for release in list_releases(COMMAND) if release["live"]],
            "backsUp": {"volumes": has_volume_backups(), "swarm": timer_of("backup").exists()},
            "ports": [{**route.as_json, "isHttp": route.key in http_ports} for route in served_ports(swarm)],
            "tasks": [task for task in tasks if task["DesiredState"] == "running"],
            "data": describe_data(swarm, backups),
            "files": describe_files([subject for subject in subjects if subject.node_id == local_node_id()]),
            "otherContainers": [asdict(subject) for subject in elsewhere if swarm.is_up(subject.node_id)],
            "routes": [route.as_json for route in served_routes(swarm)],
            "raft": {"voters": quorum.voters, "reachable": quorum.reachable, "mayFail": quorum.may_fail},
            "violations": [
                {
                    "about": found.about,
                    "what": found.what,
                    "todo": found.todo,
                    "containers": found.containers,
                    "nodeId": found.node_id,
                }
                for found in (*check_swarm(swarm, quorum, backups), *task_problems(swarm), *stacks)
            ],
        }
    )
