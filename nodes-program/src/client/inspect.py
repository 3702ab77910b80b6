"""Reads the state of the swarm from the manager's engine."""

import json
import os
import time
from collections.abc import Mapping, Sequence
from functools import cache

from client.parse import parse_network, parse_node, parse_services, parse_swarm, parse_task
from model.quorum import Quorum
from model.service import Task
from model.spec import ServiceSpec
from model.swarm import Network, Node, Swarm
from shared.engine import EngineError, Json, ask
from shared.progress import retry
from shared.service_labels import CALLER_LABEL, RUN_LABEL, STACK_LABEL, UNAVAILABLE_LABEL
from shared.swarm import labels_of, look_at_swarm

NOT_FOUND = 404
# Only the droplets of a SwarmCluster have this file: see components/nodes/user-data.ts.
PREPARE_SCRIPT = "/usr/local/sbin/digitalocean-swarm-prepare"


def has_cloud_firewall() -> bool:
    """Returns whether this manager belongs to a SwarmCluster, whose nodes are behind a cloud firewall."""
    return os.path.exists(PREPARE_SCRIPT)


@cache
def local_node_id() -> str:
    return str(retry("swarm", lambda: ask("GET", "/info"))["Swarm"]["NodeID"])


def list_objects(who: str, kind: str, **filters: Sequence[str]) -> list[Json]:
    """Lists the swarm's objects of a kind, such as `nodes`, without internal services and their tasks."""
    listed = retry(who, lambda: ask("GET", f"/{kind}", filters=json.dumps(filters))) or []
    return [entry for entry in listed if kind not in ("services", "tasks") or not is_internal(entry["Spec"])]


def is_internal(spec: Json) -> bool:
    return bool({UNAVAILABLE_LABEL, CALLER_LABEL} & labels_of(spec.get("ContainerSpec") or spec).keys())


def list_of_stack(who: str, kind: str, stack: str) -> list[Json]:
    return without_runs(list_objects(who, kind, label=[f"{STACK_LABEL}={stack}"]))


def without_runs(listed: Sequence[Json]) -> list[Json]:
    """Filters the Engine API's services or tasks, dropping those that belong to a run of a job. A deployment
    must neither change nor await a run."""
    specs = (entry.get("Spec", {}) for entry in listed)
    return [
        entry
        for entry, spec in zip(listed, specs)
        if RUN_LABEL not in labels_of(spec.get("ContainerSpec") or spec)
    ]


def inspect_swarm(who: str, stack: str = "") -> Swarm:
    """Returns the nodes and all services. With a `stack`, the tasks of other stacks are read only if they
    matter for placement: they show where data is, or they take up room on their nodes.

    who: the prefix of log messages."""

    def affects_placement(spec: ServiceSpec) -> bool:
        has_unpinned_data = bool(spec.mounted if spec.may_be_pinned else spec.data) and not spec.is_pinned
        return spec.stack != stack and (has_unpinned_data or spec.needs_room)

    nodes = list_objects(who, "nodes")
    services = list_objects(who, "services")
    if stack:
        services = without_runs(services)
        others = [service["ID"] for service in services if affects_placement(ServiceSpec(service["Spec"]))]
        tasks = list_of_stack(who, "tasks", stack) + tasks_of_services(who, others)
    else:
        tasks = list_objects(who, "tasks")
    return parse_swarm(retry(who, look_at_swarm), nodes, services, tasks)


def inspect_nodes(who: str) -> list[Node]:
    return [parse_node(node) for node in list_objects(who, "nodes")]


def inspect_quorum(nodes: Sequence[Node]) -> Quorum:
    """Returns the managers' Raft group, including the addresses of members that are no longer among `nodes`.
    The engine's list of members lags behind a removal by some seconds."""
    members = ask("GET", "/info")["Swarm"].get("RemoteManagers") or []
    ids = {node.id for node in nodes}
    removed = [member["Addr"] for member in members if member["NodeID"] not in ids]
    # Only members of the Raft group have a reachability.
    managers = [node for node in nodes if node.reachability]
    return Quorum(managers, removed)


def tasks_of_services(who: str, ids: Sequence[str]) -> list[Json]:
    """Returns the tasks of these services. If another deployment has just removed one of the services, the
    engine rejects the filter, so all tasks are listed and filtered here."""
    try:
        return retry(who, lambda: ask("GET", "/tasks", filters=json.dumps({"service": ids}))) if ids else []
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise
    return [task for task in retry(who, lambda: ask("GET", "/tasks")) if task["ServiceID"] in ids]


def poll_stack(who: str, stack: str) -> tuple[Swarm, Sequence[Task]]:
    """Returns the nodes and the services of one stack, and any remaining tasks of services that have been
    removed.

    who: the prefix of log messages."""
    services = list_of_stack(who, "services", stack)
    tasks = list_of_stack(who, "tasks", stack)
    nodes = inspect_nodes(who)
    ids = {service["ID"] for service in services}
    orphans = [parse_task(task) for task in tasks if task["ServiceID"] not in ids]
    return Swarm(nodes, parse_services(services, tasks), now=time.time()), orphans


def inspect_networks(who: str) -> Mapping[str, Network]:
    """Returns the networks by name. If a local network on the manager has the same name as a swarm network,
    the swarm network wins."""
    networks = sorted(
        map(parse_network, list_objects(who, "networks")), key=lambda network: network.is_swarm_scoped
    )
    return {network.name: network for network in networks}
