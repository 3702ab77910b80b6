"""Exchanges lines of text with the CLI on the user's machine, over stdin and stdout. The CLI's side is
commands/volumes/manager.ts."""

import json
import signal
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum
from typing import NoReturn, Optional

from model.swarm import Node
from shared.engine import Json

# The prefix of this script's messages.
COMMAND = "volumes"
# How long to wait for a line from the CLI, which sends an empty line every few seconds as a heartbeat. The
# timeout is needed because a laptop that goes to sleep does not close its connections.
SILENCE_SECONDS = 60


class Refusal(Exception):
    """The request cannot be carried out. The message says why, and what to do."""


class Content(Enum):
    MISSING = "missing"
    EMPTY = "empty"
    FILES = "files"
    SINGLE_FILE = "file"
    # A volume with a driver or a device. Its files are visible on the host only while a container has it
    # mounted.
    DEVICE = "device"


@dataclass(frozen=True)
class Container:
    """A running container that mounts a volume or path."""

    name: str
    # The name of the container's swarm service. Empty for a standalone container.
    service: str
    writes: bool

    @property
    def title(self) -> str:
        return f"the service {self.service}" if self.service else f"the container {self.name}"


@dataclass(frozen=True)
class OnDisk:
    """The state of a volume or path on a host's disk."""

    content: Content
    containers: Sequence[Container]
    # The size in bytes. None if it was not measured, or if measuring timed out.
    size: Optional[int]
    # The file system that contains, or would contain, the volume or path, and its free bytes.
    file_system: str
    free: int

    @property
    def is_vacant(self) -> bool:
        """Whether the volume or path can be overwritten safely: it has no files, and no container may write
        to it."""
        return self.content in (Content.MISSING, Content.EMPTY) and not self.writers

    @property
    def writers(self) -> Sequence[Container]:
        return [container for container in self.containers if container.writes]


def reply(answer: Json) -> None:
    """Sends a reply to the CLI. If the CLI was interrupted, the reply is dropped, so that this script can
    still finish."""
    with suppress(BrokenPipeError):
        print(json.dumps(answer), flush=True)


def expect(word: str) -> None:
    """Waits for the CLI to send `word`, and raises a Refusal if it sends anything else or exits."""
    if read_line() != word:
        raise Refusal(
            f"the manager did not receive `{word}` from the `volumes` command, so the data stays where it was"
        )


def read_line() -> str:
    """Returns the next non-empty line from the CLI, or an empty string if the CLI has exited."""

    def give_up(*_: object) -> NoReturn:
        raise Refusal(
            f"the `volumes` command was silent for {SILENCE_SECONDS} s, so the manager gave up and the data"
            " stays where it was"
        )

    former = signal.signal(signal.SIGALRM, give_up)
    line = "\n"
    while line == "\n":
        signal.alarm(SILENCE_SECONDS)
        line = sys.stdin.readline()
    signal.alarm(0)
    signal.signal(signal.SIGALRM, former)
    return line.strip()


def inspect_disk(node: Node, names: Sequence[str], measure: bool = False) -> Mapping[str, OnDisk]:
    """Asks the CLI to inspect volumes and paths on a node, because a manager cannot log in to other hosts.
    measure: whether to measure their sizes."""
    reply({"inspect": {"hostname": node.hostname, "names": list(names), "measure": measure}})
    line = read_line()
    if not line:
        raise Refusal(
            f"the `volumes` command exited before it had inspected {node.title}, so the data stays where it"
            " was"
        )
    return {
        name: OnDisk(
            Content(found["content"]),
            [Container(**container) for container in found["containers"]],
            found.get("size"),
            found["fileSystem"],
            found["free"],
        )
        for name, found in json.loads(line).items()
    }
