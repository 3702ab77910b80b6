"""Describes the files of a running container that a new volume would hide."""

from dataclasses import dataclass
from typing import Optional


@dataclass(frozen=True)
class Content:
    """What a container has written at a path."""

    # The path, with symbolic links resolved.
    path: str
    size: int
    is_file: bool = False
    # Whether it has nothing but caches, logs and temporary files.
    is_expendable: bool = False
    # Whether it is an anonymous volume without written files. The service may write files while it stops.
    is_unwritten: bool = False


@dataclass(frozen=True)
class Source:
    """A path of a container whose files belong into a volume."""

    volume: str
    service: str
    node_id: str
    container: str
    path: str
    # Where the service mounts the volume.
    target: str
    # Whether a label moves the files, so that the service's old version would not find them.
    is_moved: bool = False
    is_file: bool = False
    # The new image, if its files replace those of the old one.
    image: str = ""
    # Whether the path had no written files when the copy was planned.
    is_unwritten: bool = False


@dataclass(frozen=True)
class Measurement:
    # The bytes that are free for the volume. None if it has files.
    room: Optional[int]
    content: Optional[Content]


@dataclass(frozen=True)
class ShadowedFiles:
    source: Source
    # None if it could not be read, and `error` then says why.
    content: Optional[Content] = None
    error: str = ""
    # The bytes that are free for the volume.
    room: int = 0
    # What is wrong with the label that moves it, and how to correct that.
    fix: str = ""
