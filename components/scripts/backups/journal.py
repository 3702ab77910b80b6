"""Records a running backup on the disk, so that another process can clean up after it was killed."""

import json
import os
from dataclasses import asdict, dataclass, field
from pathlib import Path

FOLDER = Path("/var/lib/digitalocean-swarm")
FILE = FOLDER / "volume-backups.json"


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
        FOLDER.mkdir(exist_ok=True)
        with open(f"{FILE}.new", "w") as file:
            json.dump(asdict(self), file)
            file.flush()
            os.fsync(file.fileno())
        os.replace(file.name, FILE)
        folder = os.open(FOLDER, os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)

    def announce(self, step: str) -> None:
        self.step = step
        self.save()
