"""What a node's disk has under the name of a volume or path."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import Enum
from typing import Optional

from cli.dialog import Refusal, read_line, reply
from model.swarm import Node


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
    def available(self) -> int:
        """The bytes that new files may use, once they have replaced the measured files."""
        return self.free + (self.size or 0)

    @property
    def writers(self) -> Sequence[Container]:
        return [container for container in self.containers if container.writes]


def inspect_disk(node: Node, names: Sequence[str], measure: bool = False) -> Mapping[str, OnDisk]:
    """Asks the CLI to inspect volumes and paths on a node, because a manager cannot log in to other hosts.
    measure: whether to measure their sizes."""
    reply({"inspect": {"hostname": node.hostname, "names": list(names), "measure": measure}})
    line = read_line()
    if not line:
        raise Refusal(
            f"the `volumes` command exited before it had inspected {node.title}, so the data stays where it"
            " was. Run the command again"
        )

    return {
        name: OnDisk(
            Content(entry["content"]),
            [Container(**container) for container in entry["containers"]],
            entry.get("size"),
            entry["fileSystem"],
            entry["free"],
        )
        for name, entry in json.loads(line).items()
    }
