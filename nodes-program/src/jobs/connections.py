"""Removes the service of `run SERVICE COMMAND` when the user's connection ends, however it ends.

The manager's script removes the service before it exits. If the script is killed, or its manager reboots or
is lost, the minute timer removes the service instead.
"""

import errno
import socket
from collections.abc import Iterator, Mapping
from contextlib import contextmanager

from client.inspect import list_objects, local_node_id
from client.managers import is_lost
from client.state import remove
from jobs import CONNECTION_LABEL
from model.spec import ServiceSpec
from shared.engine import ask
from shared.progress import retry, say


@contextmanager
def locked(name: str) -> Iterator[None]:
    """Holds a lock that needs no file, so it also works on a full disk. The kernel releases it when this
    process ends. Raises OSError if another process has it. See "abstract" in unix(7)."""
    with socket.socket(socket.AF_UNIX) as lock:
        lock.bind(f"\0digitalocean-swarm/{name}")
        yield


def is_locked(name: str) -> bool:
    try:
        with locked(name):
            return False
    except OSError as error:
        if error.errno != errno.EADDRINUSE:
            raise
        return True


@contextmanager
def while_connected(who: str, spec: ServiceSpec, login: Mapping[str, str]) -> Iterator[str]:
    """Creates a service for the time of the `with` block, and yields its ID."""
    with locked(spec.name):
        try:
            yield retry(who, lambda: ask("POST", "/services/create", spec.body, dict(login)))["ID"]
        finally:
            retry(who, lambda: remove("services", spec.name))


def remove_disconnected(who: str, is_leader: bool) -> None:
    """Removes the services whose scripts have died. Each manager removes its own, and the leader also removes
    those of lost managers."""
    for service in list_objects(who, "services", label=[CONNECTION_LABEL]):
        spec = ServiceSpec(service["Spec"])
        manager_id = spec.label(CONNECTION_LABEL)
        if manager_id == local_node_id():
            has_ended = not is_locked(spec.name)
        else:
            has_ended = is_leader and is_lost(manager_id)

        if has_ended:
            remove("services", service["ID"])
            say(who, f"removed {spec.name}, whose connection has ended")
