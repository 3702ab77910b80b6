"""Sends requests to the stores of the other managers."""

from collections.abc import Sequence
from http.client import HTTPConnection, HTTPException, HTTPResponse
from typing import Optional

from images import PORT
from shared.engine import ask

CONNECT_SECONDS = 2
READ_SECONDS = 30


def other_managers() -> list[str]:
    """Returns the addresses of all managers except this node. This also works on a worker."""
    swarm = ask("GET", "/info")["Swarm"]
    managers = swarm.get("RemoteManagers") or []
    return [
        manager["Addr"].rpartition(":")[0] for manager in managers if manager["NodeID"] != swarm["NodeID"]
    ]


def request(addresses: list[str], method: str, path: str) -> Optional[HTTPResponse]:
    """Returns the first manager's response with status 200. Managers that do not respond are removed from
    `addresses`, so that further requests do not wait for them again."""
    for address in list(addresses):
        connection = HTTPConnection(address, PORT, timeout=CONNECT_SECONDS)
        try:
            connection.connect()
            connection.sock.settimeout(READ_SECONDS)
            connection.request(method, path, headers={"Connection": "close"})
            response = connection.getresponse()
            if response.status == 200:
                return response
        except (OSError, HTTPException):
            addresses.remove(address)
        connection.close()
    return None


def has_image(addresses: list[str], digest: str) -> bool:
    """Returns whether one of these managers has all files of an image."""
    return request(addresses, "HEAD", f"/images/{digest}") is not None


def wake(addresses: Sequence[str]) -> None:
    """Makes managers run `sync` now, instead of in the next minute."""
    for address in addresses:
        request([address], "HEAD", "/sync")
