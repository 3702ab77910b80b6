"""Reads the swarm once for the commands `status` and `topology`, and checks it. Changes nothing."""

from dataclasses import replace

from checks.backups import volume_backups
from checks.swarm import check_swarm
from client.inspect import inspect_networks, inspect_quorum, list_objects
from client.parse import parse_swarm
from data.inventory import Inventory
from model.health import task_counts
from model.traefik import routes_of
from shared.engine import EngineError, look_at_engine
from shared.progress import retry
from shared.swarm import look_at_swarm
from volumes.dialog import COMMAND, Refusal, reply
from volumes.look import describe_data


def status() -> None:
    require_manager()
    try:
        settings = retry(COMMAND, look_at_swarm)
        nodes, services, tasks = (list_objects(COMMAND, kind) for kind in ("nodes", "services", "tasks"))
    except EngineError as error:
        raise Refusal("the swarm has no leader" if error.passes else str(error)) from error
    swarm = replace(parse_swarm(settings, nodes, services, tasks), networks=inspect_networks(COMMAND))
    swarm = Inventory(COMMAND, swarm).record_services().swarm
    quorum = inspect_quorum(swarm.nodes)
    backups = volume_backups(swarm)
    reply(
        {
            "clusterId": settings["ID"],
            "nodes": nodes,
            "services": services,
            "tasks": [task for task in tasks if task["DesiredState"] == "running"],
            "data": describe_data(swarm, backups),
            "routes": [
                route.as_json
                for service in swarm.services.values()
                if task_counts(swarm, service)[1]
                for route in routes_of(service.spec)
            ],
            "raft": {"voters": quorum.voters, "reachable": quorum.reachable, "mayFail": quorum.may_fail},
            "violations": [
                {
                    "about": found.about,
                    "what": found.what,
                    "todo": found.todo,
                    "containers": found.containers,
                    "nodeId": found.node_id,
                }
                for found in check_swarm(swarm, quorum, backups)
            ],
        }
    )


def require_manager() -> None:
    here = look_at_engine().get("Swarm")
    if not here:
        raise Refusal("its Docker engine does not respond")
    if here["LocalNodeState"] == "locked":
        raise Refusal("the manager is locked")
    if not here["ControlAvailable"]:
        raise Refusal(f"the node is not a manager of a swarm (state: {here['LocalNodeState']})")
