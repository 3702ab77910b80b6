"""Reads the state of the swarm from the manager's engine."""

import json
import os
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from data.labels import is_pinned
from data.mounts import may_have_data, mounted_by
from data.pins import rank_of
from data.survey import Survey, tasks_of_services
from deploy.inspect.parse import parse_network, parse_node, parse_services, parse_task
from deploy.model.request import CONTENT_KINDS, ContentKind, Request
from deploy.model.service import Task
from deploy.model.swarm import Network, Swarm
from shared.engine import Json, ask
from shared.progress import retry
from shared.service_labels import STACK_LABEL
from shared.swarm import labels_of, look_at_swarm

DEFAULT_DATA_PATH_PORT = 4789


def list_objects(who: str, kind: str, **filters: Sequence[str]) -> list[Json]:
    return retry(who, lambda: ask("GET", f"/{kind}", filters=json.dumps(filters))) or []


def list_of_stack(who: str, kind: str, stack: str) -> list[Json]:
    return list_objects(who, kind, label=[f"{STACK_LABEL}={stack}"])


def inspect_swarm(survey: Survey) -> Swarm:
    """Returns the nodes, the networks, and all services with their tasks."""
    swarm = with_tasks(survey, list_objects(survey.who, "tasks"))
    return replace(swarm, networks=inspect_networks(survey.who))


def inspect_for_stack(survey: Survey, stack: str) -> Swarm:
    """Returns the nodes and all services. For services of other stacks, tasks are fetched only if they are
    the only way to locate the service's data."""
    tasks = list_of_stack(survey.who, "tasks", stack)
    others = [service for service in survey.services if labels_of(service["Spec"]).get(STACK_LABEL) != stack]
    unpinned = [
        service["ID"]
        for service in others
        if may_have_data(service["Spec"]) and mounted_by(service["Spec"]) and not is_pinned(service["Spec"])
    ]
    return with_tasks(survey, tasks + tasks_of_services(survey.who, unpinned))


def inspect_for_plan(survey: Survey, request: Request) -> Swarm:
    settings = retry(survey.who, look_at_swarm)
    return replace(
        inspect_for_stack(survey, request.name),
        networks=inspect_networks(survey.who),
        external_contents={kind: external_contents(survey.who, request, kind) for kind in CONTENT_KINDS},
        may_be_deleted=frozenset(survey.may_be_deleted),
        reserved_ports=reserved_ports(survey.nodes, settings),
        created_at=settings["CreatedAt"],
    )


def poll_stack(who: str, stack: str) -> tuple[Swarm, Sequence[Task]]:
    """Returns the nodes and the services of one stack, and any remaining tasks of services that have been
    removed."""
    services, tasks = list_of_stack(who, "services", stack), list_of_stack(who, "tasks", stack)
    nodes = [parse_node(node) for node in list_objects(who, "nodes")]
    ids = {service["ID"] for service in services}
    orphans = [parse_task(task) for task in tasks if task["ServiceID"] not in ids]
    return Swarm(nodes, parse_services(services, tasks), now=time.time()), orphans


def with_tasks(survey: Survey, tasks: Iterable[Json]) -> Swarm:
    by_age = sorted(survey.nodes, key=lambda node: str(node["CreatedAt"]))
    nodes = [parse_node(node, survey.lasting(node), rank_of(survey, node)) for node in by_age]
    return Swarm(nodes, parse_services(survey.services, tasks), now=time.time())


def inspect_networks(who: str) -> Mapping[str, Network]:
    """Returns the networks by name. If a local network on the manager has the same name as a swarm network,
    the swarm network wins."""
    networks = sorted(
        map(parse_network, list_objects(who, "networks")), key=lambda found: found.is_swarm_scoped
    )
    return {network.name: network for network in networks}


def external_contents(who: str, request: Request, kind: ContentKind) -> Mapping[str, str]:
    declarations = request.compose[kind].items()
    names = [request.name_of(key, declared) for key, declared in declarations if declared.get("external")]
    return (
        {found["Spec"]["Name"]: found["ID"] for found in list_objects(who, kind, name=names)} if names else {}
    )


def reserved_ports(nodes: Iterable[Json], settings: Json) -> Mapping[str, str]:
    """Returns the ports that services must not publish because the nodes use them, each with its purpose.
    Only configurable ports, such as SSH's, are included. components/stack/ports.ts checks the fixed ports."""
    addresses = [node["ManagerStatus"]["Addr"] for node in nodes if node.get("ManagerStatus")]
    return {
        **{f"{address.rpartition(':')[2]}/tcp": "the swarm's managers" for address in addresses},
        f"{settings.get('DataPathPort') or DEFAULT_DATA_PATH_PORT}/udp": "the swarm's overlay networks",
        # The last field of SSH_CONNECTION is the server port of this SSH session.
        f"{os.environ.get('SSH_CONNECTION', '22').split()[-1]}/tcp": "SSH",
    }
