"""Observes the containers of the tasks on this node. A manager cannot see those of other nodes."""

import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import islice
from pathlib import Path
from typing import Optional

from model.service import Task
from model.sockets import Socket, open_ports, parse_sockets
from shared.engine import EngineError, Json, ask
from shared.progress import retry

PROC = Path(os.environ.get("PROC", "/proc"))
NOT_FOUND = 404


@dataclass(frozen=True)
class Container:
    id: str
    # The folder of its first process in /proc.
    process: Path
    # Unlike the task's spec, this includes the settings of the image.
    has_health_check: bool
    # Its address on each network, by the network's name.
    addresses: Mapping[str, str]

    def sockets(self) -> Optional[Sequence[Socket]]:
        """Returns its listening sockets, or None if they are unknown."""
        if "host" in self.addresses:
            # They cannot be told from those of the node.
            return None
        ipv4, ipv6 = self.process / "net/tcp", self.process / "net/tcp6"
        sockets: list[Socket] = []
        try:
            for table in (ipv4, ipv6) if ipv6.exists() else (ipv4,):
                with table.open() as lines:
                    sockets += parse_sockets(islice(lines, 1, None))
        except OSError:
            # It has just exited, or /proc hides the processes of other users.
            return None
        return sockets


@cache
def local_node_id() -> str:
    return str(retry("swarm", lambda: ask("GET", "/info"))["Swarm"]["NodeID"])


def container_of(task: Task) -> Optional[Container]:
    """Returns a task's container if it runs on this node."""
    if not task.has_container or task.node_id != local_node_id():
        return None
    try:
        found = ask("GET", f"/containers/{task.container_id}/json")
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise
        return None
    if not found["State"].get("Pid"):
        return None

    config, networks = found["Config"], found["NetworkSettings"]["Networks"]
    return Container(
        task.container_id,
        PROC / str(found["State"]["Pid"]),
        has_health_check=defines_health_check(config) and not task.template.readiness_ports,
        addresses={name: network["IPAddress"] for name, network in networks.items()},
    )


def is_deleted(container_id: str) -> bool:
    try:
        ask("GET", f"/containers/{container_id}/json")
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise
        return True
    return False


def defines_health_check(config: Json) -> bool:
    """Returns whether the config of a container or an image has a health check."""
    return ((config.get("Healthcheck") or {}).get("Test") or ["NONE"]) != ["NONE"]


def ports_of(task: Task) -> Optional[list[int]]:
    """Returns the ports on which a task listens for other containers, or None if they are unknown."""
    container = container_of(task)
    sockets = container.sockets() if container else None
    return None if sockets is None else open_ports(sockets)


def gateway_addresses() -> Mapping[str, str]:
    """Returns the address at which this node reaches each container, by the container's ID. Containers that
    have only internal networks have none."""
    try:
        attached = ask("GET", "/networks/docker_gwbridge")["Containers"]
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise
        return {}
    return {key: entry["IPv4Address"].partition("/")[0] for key, entry in attached.items()}
