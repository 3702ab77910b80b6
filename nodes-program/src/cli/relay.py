"""Connects stdin and stdout to a TCP port of a container on this node, for one connection of `forward`.

A host has no route to an overlay network, so the relay enters the container's network namespace.
"""

import ctypes
import os
import select
import socket
import sys
import threading
from contextlib import suppress

from shared.engine import EngineError, Json, ask

CONNECT_SECONDS = 5
CHUNK_BYTES = 65536
EXITED = "its task has exited"


def main(container_id: str, port: str, greeting: str) -> None:
    """Connects stdin and stdout to a container's port. Prints `greeting` once connected. All later output
    comes from the server."""
    try:
        container = ask("GET", f"/containers/{container_id}/json")
        enter_network(container["State"]["Pid"])
        server = connect(addresses_of(container), int(port))
        print(greeting, flush=True)

        threading.Thread(target=upload, args=[server], daemon=True).start()
        download(server)
    except (EngineError, OSError) as error:
        is_removed = isinstance(error, EngineError) and error.status == 404
        sys.exit(EXITED if is_removed else str(error))


def enter_network(pid: int) -> None:
    """Moves this process into the network namespace of the process `pid`."""
    if not pid:
        raise ConnectionError(EXITED)
    with open(f"/proc/{pid}/ns/net", "rb") as namespace:
        # `os.setns` needs Python 3.12.
        if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), 0):
            raise OSError(f"cannot enter the container's network: {os.strerror(ctypes.get_errno())}")


def addresses_of(container: Json) -> list[str]:
    """Returns a container's IP addresses, in the order in which to try them. Loopback comes last, because a
    database may ask for no password there. The routing mesh's network is left out, because it is only for
    published ports."""
    networks = container["NetworkSettings"]["Networks"]
    addresses = [network["IPAddress"] for name, network in networks.items() if name != "ingress"]
    return [*filter(None, addresses), "127.0.0.1", "::1"]


def connect(addresses: list[str], port: int) -> socket.socket:
    """Returns a connection to the first address that accepts a connection on the port."""
    reason = f"nothing listens on TCP port {port} in its container. Check the port, and the service's logs"
    for address in addresses:
        try:
            server = socket.create_connection((address, port), CONNECT_SECONDS)
        except OSError as error:
            if isinstance(error, socket.timeout):
                reason = f"port {port} accepted no connection within {CONNECT_SECONDS} s"
            continue

        server.settimeout(None)
        server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return server
    raise ConnectionError(reason)


def upload(server: socket.socket) -> None:
    """Copies stdin to the server."""
    # If the server has closed the connection, `download` still delivers its last response, and then exits.
    with suppress(OSError):
        while chunk := os.read(sys.stdin.fileno(), CHUNK_BYTES):
            server.sendall(chunk)
        server.shutdown(socket.SHUT_WR)


def download(server: socket.socket) -> None:
    """Copies the server's output to stdout until the server closes the connection. Also returns when the SSH
    session has ended, so that a silent server leaves no relay behind."""
    events = select.poll()
    events.register(server, select.POLLIN)
    events.register(sys.stdout, select.POLLERR)
    # The only possible event on stdout is an error, which means that the SSH session has ended.
    while sys.stdout.fileno() not in dict(events.poll()) and (chunk := server.recv(CHUNK_BYTES)):
        sys.stdout.buffer.write(chunk)
        sys.stdout.buffer.flush()
