"""Reads the containers of this node. nodes/observed.py has those of all nodes."""

import json
import os
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from itertools import islice
from pathlib import Path
from typing import Optional

from client.parse import parse_time
from model.sockets import Socket, open_ports, parse_sockets
from shared.engine import EngineError, Json, ask
from shared.service_labels import STACK_LABEL

# On a temporary container that never starts. shared/engine.sh has the same label.
CHECK_LABEL = "digitalocean-swarm.check"
PROC = Path(os.environ.get("PROC", "/proc"))
NOT_FOUND = 404
DEFAULT_RETRIES = 3
WATCH_PAUSE = 0.3
REPEAT_SECONDS = 1


@dataclass(frozen=True)
class ExitInfo:
    """How a container has ended. The swarm reports only its exit status."""

    # Whether its health check was failing. A server that Docker stops for that may exit with 0.
    was_unhealthy: bool = False
    ran_out_of_memory: bool = False
    # How long it ran, if that is known. This includes the time that Docker took to start it.
    seconds: Optional[float] = None
    # By its node's clock.
    finished_at: float = 0
    had_health_check: bool = False


@dataclass(frozen=True)
class Container:
    is_running: bool = False
    # Unlike the task's spec, this includes the settings of the image.
    has_health_check: bool = False
    # Its address on each network, by the network's name.
    addresses: Mapping[str, str] = field(default_factory=dict)
    # Its listening sockets, or None if they are unknown.
    sockets: Optional[Sequence[Socket]] = None
    # Whether a database still runs the scripts in /docker-entrypoint-initdb.d. The official images meanwhile
    # have a temporary server, which passes a health check but accepts no client.
    runs_init_scripts: bool = False
    ending: ExitInfo = ExitInfo()


# By container ID.
Containers = Mapping[str, Container]


def inspect_container(container_id: str) -> Optional[Json]:
    """Returns the result of `docker inspect` for a container, or None if the container does not exist."""
    try:
        return dict(ask("GET", f"/containers/{container_id}/json"))
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise
        return None


def is_deleted(container_id: str) -> bool:
    return inspect_container(container_id) is None


def describe_container(details: Json) -> Container:
    """Builds a `Container` from the result of `docker inspect`, and from /proc if the container runs."""
    if not details["State"].get("Pid"):
        return Container(ending=read_exit_info(details))

    process = PROC / str(details["State"]["Pid"])
    addresses = {
        name: network["IPAddress"] for name, network in details["NetworkSettings"]["Networks"].items()
    }
    # In the host's network, its sockets cannot be told from those of the node.
    sockets = None if "host" in addresses else read_sockets(process)
    is_initializing = sockets is not None and not open_ports(sockets) and has_init_scripts(process)
    return Container(True, defines_health_check(details["Config"]), addresses, sockets, is_initializing)


def read_exit_info(details: Json) -> ExitInfo:
    """Returns how a stopped container has exited, given the result of `docker inspect`."""
    state = details["State"]
    retries = (details["Config"].get("Healthcheck") or {}).get("Retries") or DEFAULT_RETRIES
    if state.get("Status") == "created":
        return ExitInfo()

    return ExitInfo(
        was_unhealthy=(state.get("Health") or {}).get("FailingStreak", 0) >= retries,
        ran_out_of_memory=bool(state.get("OOMKilled")),
        seconds=parse_time(state["FinishedAt"]) - parse_time(state["StartedAt"]),
        finished_at=parse_time(state["FinishedAt"]),
        had_health_check=bool(state.get("Health")),
    )


def read_sockets(process: Path) -> Optional[list[Socket]]:
    """Returns the listening TCP sockets, or None if they cannot be read. process: a folder in /proc."""
    ipv4 = process / "net/tcp"
    ipv6 = process / "net/tcp6"
    sockets: list[Socket] = []
    try:
        for table in (ipv4, ipv6) if ipv6.exists() else (ipv4,):
            with table.open() as lines:
                sockets += parse_sockets(islice(lines, 1, None))
    except OSError:
        # It has just exited, or /proc hides the processes of other users.
        return None
    return sockets


def has_init_scripts(process: Path) -> bool:
    """Returns whether a process is still the entrypoint of a container that has database init scripts.

    process: the process's folder in /proc."""
    try:
        has_scripts = any((process / "root/docker-entrypoint-initdb.d").iterdir())
        return has_scripts and b"entrypoint" in (process / "cmdline").read_bytes()
    except OSError:
        # It has exited, or has no such folder.
        return False


def list_containers(label: str = STACK_LABEL, with_stopped: bool = False) -> list[Json]:
    return list(ask("GET", "/containers/json", all=int(with_stopped), filters=json.dumps({"label": [label]})))


def running_containers() -> Containers:
    inspected = filter(None, (inspect_container(entry["Id"]) for entry in list_containers()))
    return {details["Id"]: describe_container(details) for details in inspected}


def watch_containers(stack: str) -> Iterator[Containers]:
    """Yields a stack's containers after each change, and at least once a second.

    A container is inspected again only when its state changes, because the state is part of the cache's
    key."""
    inspect_once = cache(lambda container_id, _state: inspect_container(container_id))
    last: Optional[Containers] = None
    repeat_at = 0.0
    while True:
        listed = list_containers(f"{STACK_LABEL}={stack}", with_stopped=True)
        inspected = filter(None, (inspect_once(entry["Id"], entry["State"]) for entry in listed))
        containers = {details["Id"]: describe_container(details) for details in inspected}
        if containers != last or time.monotonic() >= repeat_at:
            yield containers
            last = containers
            repeat_at = time.monotonic() + REPEAT_SECONDS
        time.sleep(WATCH_PAUSE)


def defines_health_check(config: Json) -> bool:
    """Returns whether the config of a container or an image has a health check."""
    return ((config.get("Healthcheck") or {}).get("Test") or ["NONE"]) != ["NONE"]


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
