"""Records a running backup on the disk, so that another process can clean up after it was killed."""

import fcntl
import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field
from pathlib import Path

FOLDER = Path("/var/lib/digitalocean-swarm")
FILE = FOLDER / "volume-backups.json"
# A reboot empties this folder.
RUNTIME = Path("/run/digitalocean-swarm-backups")
# Its modification time is when this node last began a backup of all data.
STARTED = RUNTIME / "started"
# Locked during a pause. commands/remote/scripts/run-command.sh has the same path.
PAUSE_LOCK = RUNTIME / "pause"


def try_lock_journal(may_wait: bool) -> bool:
    """Reserves the journal until this process exits. Returns False if another backup has it."""
    RUNTIME.mkdir(0o700, exist_ok=True)
    try:
        fcntl.flock(os.open(RUNTIME, os.O_RDONLY), fcntl.LOCK_EX | (0 if may_wait else fcntl.LOCK_NB))
    except BlockingIOError:
        return False
    return True


@contextmanager
def holding_back_commands() -> Iterator[None]:
    """Keeps `run SERVICE COMMAND` from starting its command. A short command could otherwise write during a
    pause, and be removed before the backup sees its container."""
    with PAUSE_LOCK.open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def save_json(path: Path, value: object) -> None:
    """Replaces a file in one step, so that a power loss leaves the old or the new value."""
    path.parent.mkdir(exist_ok=True)
    with open(f"{path}.new", "w") as file:
        json.dump(value, file)
        file.flush()
        os.fsync(file.fileno())
    os.replace(file.name, path)

    folder = os.open(path.parent, os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


@dataclass
class Journal:
    # What the backup is doing. Empty if none is running.
    step: str = ""
    # The keys of the data whose backup is not finished.
    pending: list[str] = field(default_factory=list)
    paused: list[str] = field(default_factory=list)
    staging: str = ""
    # The outcome of the last run, a line for each volume or path.
    lines: list[str] = field(default_factory=list)
    # Why the last run has failed, if the bucket could not be told.
    unreported: str = ""
    # The host paths that a container has been seen to write to.
    paths: list[str] = field(default_factory=list)

    @staticmethod
    def load() -> "Journal":
        return Journal(**json.loads(FILE.read_text())) if FILE.exists() else Journal()

    def save(self) -> None:
        save_json(FILE, asdict(self))

    def announce(self, step: str) -> None:
        """Saves the journal with a description of what the backup is doing now."""
        self.step = step
        self.save()
