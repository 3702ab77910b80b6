"""Turns the objects of the Engine API into the values of `model`."""

import calendar
import time
from collections import defaultdict
from collections.abc import Iterable, Mapping
from typing import Optional

from model.consent import parse_consents
from model.labels import KNOWN_LABEL, TUNNEL_LABEL
from model.lease import half_replaced_data
from model.mounts import is_global
from model.service import Service, State, Task, UpdateState
from model.spec import ServiceSpec, TaskTemplate, parse_ports
from model.swarm import Availability, Network, Node, Swarm
from shared.engine import Json
from shared.listing import hostname_of, is_ready, reachability
from shared.swarm import is_manager, labels_of, name_of


def parse_swarm(
    settings: Json, nodes: Iterable[Json], services: Iterable[Json], tasks: Iterable[Json]
) -> Swarm:
    """Builds a `Swarm` from the Engine API's objects. settings: the response to `GET /swarm`."""
    labels = labels_of(settings["Spec"])
    return Swarm(
        sorted((parse_node(node, KNOWN_LABEL in labels) for node in nodes), key=lambda node: node.created_at),
        parse_services(services, tasks),
        consents=parse_consents(labels),
        half_replaced=half_replaced_data(labels),
        data_path_port=settings.get("DataPathPort") or Swarm.data_path_port,
        has_autolock=settings["Spec"].get("EncryptionConfig", {}).get("AutoLockManagers", False),
        has_tunnel=TUNNEL_LABEL in labels,
        task_history=settings["Spec"]
        .get("Orchestration", {})
        .get("TaskHistoryRetentionLimit", Swarm.task_history),
        created_at=settings["CreatedAt"],
        now=time.time(),
    )


def parse_node(node: Json, knows_block_volumes: bool = True) -> Node:
    """Builds a `Node` from the Engine API's object.
    knows_block_volumes: whether record-data.py has labelled the nodes. Until then, everything under /mnt is
    assumed to survive the deletion of a droplet."""
    description = node["Description"]
    platform = description.get("Platform") or {}
    engine = description.get("Engine") or {}
    resources = description.get("Resources") or {}

    return Node(
        id=node["ID"],
        name=name_of(node),
        hostname=hostname_of(node),
        is_ready=is_ready(node),
        availability=Availability(node["Spec"]["Availability"]),
        is_manager=is_manager(node),
        reachability=reachability(node),
        manager_address=(node.get("ManagerStatus") or {}).get("Addr", ""),
        labels=labels_of(node["Spec"]),
        reported={
            "node.ip": node["Status"].get("Addr", ""),
            "node.platform.os": platform.get("OS", ""),
            "node.platform.arch": platform.get("Architecture", ""),
            **{f"engine.labels.{key}": value for key, value in labels_of(engine).items()},
        },
        assumed_persistent=["/mnt"] if name_of(node) and not knows_block_volumes else [],
        resources={key: resources[key] for key in ("NanoCPUs", "MemoryBytes") if key in resources},
        engine_version=engine.get("EngineVersion", ""),
        created_at=parse_time(node["CreatedAt"]),
        updated_at=parse_time(node.get("UpdatedAt") or node["CreatedAt"]),
    )


def parse_services(services: Iterable[Json], tasks: Iterable[Json]) -> Mapping[str, Service]:
    """Returns the services by name, each with its tasks, oldest first."""
    by_service = defaultdict(list)
    for task in tasks:
        by_service[task["ServiceID"]].append(task)

    return {
        service["Spec"]["Name"]: Service(
            id=service["ID"],
            spec=ServiceSpec(service["Spec"]),
            tasks=sorted(
                (parse_task(task, is_global(service["Spec"])) for task in by_service[service["ID"]]),
                key=lambda task: task.created_at,
            ),
            update=UpdateState((service.get("UpdateStatus") or {}).get("State", "")),
            job_iteration=index_of((service.get("JobStatus") or {}).get("JobIteration")),
            ports=parse_ports(service.get("Endpoint")),
            updated_at=parse_time(service["UpdatedAt"]) if "UpdatedAt" in service else 0,
        )
        for service in services
    }


def parse_task(task: Json, is_per_node: bool = False) -> Task:
    """Builds a `Task` from the Engine API's object. is_per_node: whether the task's service is global."""
    status = task["Status"]
    return Task(
        id=task["ID"],
        node_id=task.get("NodeID", ""),
        replica=str(task.get("NodeID" if is_per_node else "Slot", 0)),
        template=TaskTemplate(task["Spec"]),
        state=parse_state(status),
        desired_state=State(task["DesiredState"]),
        created_at=parse_time(task["CreatedAt"]),
        state_since=parse_time(status.get("Timestamp", task["CreatedAt"])),
        error=status.get("Err", ""),
        container_id=(status.get("ContainerStatus") or {}).get("ContainerID", ""),
        exit_code=(status.get("ContainerStatus") or {}).get("ExitCode", 0),
        pid=(status.get("ContainerStatus") or {}).get("PID", 0),
        job_iteration=index_of(task.get("JobIteration")),
    )


def parse_state(status: Json) -> State:
    """Returns a task's state, in which `running` means that the task has passed its health check, if it has
    one. The swarm also lists a task as running, for a moment and with PID 0, if its container has exited with
    status 0 before passing the check. Such a task counts as starting until the swarm lists it as complete.
    See Start() in https://github.com/moby/moby/blob/v26.1.5/daemon/cluster/executor/container/controller.go
    """
    state = State(status["State"])
    has_exited = (status.get("ContainerStatus") or {}).get("PID") == 0
    return State.STARTING if state is State.RUNNING and has_exited else state


def parse_network(network: Json) -> Network:
    """Builds a `Network` from the Engine API's object."""
    ipam = network.get("IPAM") or {}
    return Network(
        name=network["Name"],
        id=network["Id"],
        is_swarm_scoped=network["Scope"] == "swarm",
        driver=network.get("Driver", ""),
        options=network.get("Options") or {},
        labels=network.get("Labels") or {},
        is_internal=bool(network.get("Internal")),
        is_attachable=bool(network.get("Attachable")),
        ipam_driver=ipam.get("Driver") or "default",
        subnets=[pool["Subnet"] for pool in ipam.get("Config") or [] if pool.get("Subnet")],
        is_ingress=bool(network.get("Ingress")),
    )


def index_of(version: Optional[Json]) -> Optional[int]:
    return None if version is None else int(version.get("Index", 0))


def iso_time(moment: float) -> str:
    """Formats a Unix time. 0 stands for none, and gives an empty string."""
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(moment)) if moment else ""


def parse_time(text: str) -> float:
    """Parses a timestamp such as `2026-01-31T12:00:00.123456789Z`. Python 3.9 cannot parse the nanoseconds
    itself."""
    date, _, clock = text.removesuffix("Z").partition("T")
    hour, minute, second = clock.split(":")
    return calendar.timegm((*map(int, date.split("-")), int(hour), int(minute), 0)) + float(second)
