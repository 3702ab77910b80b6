"""Runs on a node, and tells which folder each volume or path is. A restore replaces the whole folder."""

from collections.abc import Sequence
from http import HTTPStatus
from typing import Optional

from backups.sources import path_of
from shared.engine import EngineError


def read_inodes(names: Sequence[str]) -> list[Optional[int]]:
    """Returns the inode number of each volume's or path's folder, or None if the folder is missing."""
    return [inode_of(name) for name in names]


def inode_of(name: str) -> Optional[int]:
    try:
        return path_of(name).stat().st_ino
    except FileNotFoundError:
        return None
    except EngineError as error:
        if error.status == HTTPStatus.NOT_FOUND:
            return None
        raise
