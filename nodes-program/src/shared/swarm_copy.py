"""Decides whether a copy of Docker's swarm folder can be restored."""

import re
from pathlib import Path

KEY = "certificates/swarm-node.key"
# A running engine does not notice that one of these files is gone.
REQUIRED = (
    KEY,
    "certificates/swarm-node.crt",
    "certificates/swarm-root-ca.crt",
    "raft/wal-v3-encrypted/*.wal",
)
# With autolock, the node's key is encrypted. recovery.sh has the same pattern.
ENCRYPTED = re.compile(rb"^(-----BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED)", re.MULTILINE)


def missing_files(copy: Path) -> list[str]:
    """Returns the required files that are missing or empty. A link that leads out of the copy counts as
    missing, because a backup would contain only the link."""
    folder = copy.parent.resolve() / copy.name

    def is_in_copy(file: Path) -> bool:
        return file.resolve().is_relative_to(folder) and file.is_file() and file.stat().st_size > 0

    return [pattern for pattern in REQUIRED if not any(map(is_in_copy, copy.glob(pattern)))]


def is_locked(copy: Path) -> bool:
    """Returns whether the copy was made with autolock. Docker cannot restore such a copy, even with the
    unlock key: https://github.com/moby/moby/issues/36852"""
    key = copy / KEY
    return key.is_file() and bool(ENCRYPTED.search(key.read_bytes()))
