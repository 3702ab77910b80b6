"""Exchanges lines with the command: commands/volumes/manager.ts is the other end."""

import json
import signal
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum
from typing import NoReturn, Optional

from deploy.model.swarm import Node
from shared.engine import Json

# What messages begin with.
COMMAND = "volumes"
# The command sends an empty line every few seconds. A laptop that has gone to sleep closes no connection.
SILENCE_SECONDS = 60


class Refusal(Exception):
    """The request cannot be carried out. The message says why, and what to do."""


class Content(Enum):
    MISSING = "missing"
    EMPTY = "empty"
    FILES = "files"
    SINGLE_FILE = "file"
    # A volume with a driver or a device. Its files are there only while a container has it mounted.
    DEVICE = "device"


@dataclass(frozen=True)
class Container:
    """A running container that mounts a volume or path."""

    name: str
    # Empty if it is no task.
    service: str
    writes: bool

    @property
    def title(self) -> str:
        return f"the service {self.service}" if self.service else f"the container {self.name}"


@dataclass(frozen=True)
class OnDisk:
    """What a host has under the name of a volume or path."""

    content: Content
    containers: Sequence[Container]
    # In bytes. None unless it was measured in time.
    size: Optional[int]
    # The file system that has it or would get it, and the free bytes there.
    file_system: str
    free: int

    @property
    def is_vacant(self) -> bool:
        """Whether there is nothing to lose: no files, and no container that may write some."""
        return self.content in (Content.MISSING, Content.EMPTY) and not self.writers

    @property
    def writers(self) -> Sequence[Container]:
        return [container for container in self.containers if container.writes]


def tell(answer: Json) -> None:
    """Answers the command. If it was interrupted nobody listens, and the script goes on to its end."""
    with suppress(BrokenPipeError):
        print(json.dumps(answer), flush=True)


def expect(word: str) -> None:
    """Waits for the command's next step."""
    if read_line() != word:
        raise Refusal(f"the command has not said `{word}`, so the data stays where it was")


def read_line() -> str:
    """Returns the command's next line with text; an empty one if the command has ended."""

    def give_up(*_: object) -> NoReturn:
        raise Refusal(f"the command was silent for {SILENCE_SECONDS} s, so the data stays where it was")

    former = signal.signal(signal.SIGALRM, give_up)
    line = "\n"
    while line == "\n":
        signal.alarm(SILENCE_SECONDS)
        line = sys.stdin.readline()
    signal.alarm(0)
    signal.signal(signal.SIGALRM, former)
    return line.strip()


def inspect_disk(node: Node, names: Sequence[str], measure: bool = False) -> Mapping[str, OnDisk]:
    """Lets the command ask a host, which a manager cannot do. measure: whether the sizes are needed."""
    tell({"inspect": {"hostname": node.hostname, "names": list(names), "measure": measure}})
    line = read_line()
    if not line:
        raise Refusal(f"the command has not inspected {node.title}, so the data stays where it was")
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
