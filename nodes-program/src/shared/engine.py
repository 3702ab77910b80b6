"""Talks to the engine's API on its own socket. With HTTP/1.0 an answer ends with the connection, so no HTTP
client is needed: a small host takes longer to load Python's own than to run most scripts."""

import json
import os
import re
import socket
import urllib.parse
from typing import Any, Optional

SOCKET = os.environ.get("DOCKER_SOCKET", "/var/run/docker.sock")
# In seconds. A manager that finds no leader takes 20 s to say so.
LOOK_SECONDS, CHANGE_SECONDS = 30, 60
# Messages of the engine if another writer, or an election, was in the way. Swarm objects are versioned: the
# slower writer only has to look again.
PASSING = (
    "out of sequence|deadline exceeded|no leader|lost leader|proposal dropped|leadership"
)
# Replaces Docker's error, which guesses that too few managers are online. This manager may only be cut off.
NO_LEADER = "this manager sees no leader"
LEADER_ADVICE = (
    "Run 'digitalocean-swarm status', which shows whether another manager has a leader, and what to do"
)

# An object of the engine's API.
Json = dict[str, Any]


class EngineError(Exception):
    """The engine refused (status: the HTTP status), or did not answer (status: 0)."""

    def __init__(self, status: int, message: str):
        super().__init__(message)
        self.status = status
        self.passes = re.search(PASSING, message) is not None


class Updates:
    """Whether this process may update a node, a service or the swarm. See `begin_changes` in
    cli/dialog.py."""

    are_allowed = True


def ask(
    method: str, path: str, body: Optional[Json] = None, headers: Optional[Json] = None, at: str = "",
    **query: Any
) -> Any:
    """Returns the engine's answer. A path without a version uses the newest API. at: another socket."""
    if not Updates.are_allowed and re.fullmatch(r"/(swarm|(nodes|services)/[^/]+)/update", path):
        raise RuntimeError(f"{path} was requested while the command may still be refused. This is a bug")
    content = b"" if body is None else json.dumps(body).encode()
    head = f"{method} {path}?{urllib.parse.urlencode(query)} HTTP/1.0\r\nContent-Type: application/json\r\n"
    head += "".join(f"{key}: {value}\r\n" for key, value in (headers or {}).items())
    try:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(LOOK_SECONDS if method == "GET" else CHANGE_SECONDS)
            connection.connect(at or SOCKET)
            connection.sendall(f"{head}Content-Length: {len(content)}\r\n\r\n".encode() + content)
            answer, _, text = connection.makefile("rb").read().partition(b"\r\n\r\n")
        if not answer or (method == "GET" and not text):
            raise ConnectionError("it closed the connection")
        status = int(answer.split()[1])
        said = json.loads(text or b"null")
    except (OSError, ValueError, IndexError) as error:
        raise EngineError(0, f"the Docker engine did not answer: {error}") from error
    if not 200 <= status < 300:
        raise EngineError(status, NO_LEADER if "not have a leader" in said["message"] else said["message"])
    return said


def look_at_engine() -> Json:
    """Returns what the engine says about itself; an empty object if no engine answers."""
    try:
        return ask("GET", "/info")
    except EngineError:
        return {}
