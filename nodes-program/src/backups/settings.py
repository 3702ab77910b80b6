"""The cluster's `volumeBackups`, as volume-backups.sh stores them on each node."""

import json
import os
from dataclasses import dataclass, replace
from pathlib import Path

from backups import BackupError
from shared.storage import Storage

FILE = Path(os.environ.get("TIMER_INPUTS", "/etc/digitalocean-swarm")) / "volume-backups.json"


@dataclass(frozen=True)
class Settings:
    storage: Storage
    password: str
    keep_days: int
    max_pause_seconds: int
    # Identifies the cluster. Unlike the swarm's ID, it survives a recovery.
    owner: str
    generation: int
    # The owner whose history this cluster may continue.
    take_over: str

    def with_prefix(self, prefix: str) -> "Settings":
        return replace(self, storage=self.storage._replace(prefix=prefix.strip("/"))) if prefix else self


def parse_settings(text: str) -> Settings:
    values = json.loads(text)
    return Settings(**{**values, "storage": Storage(**json.loads(values["storage"]))})


def load_settings() -> Settings:
    if not FILE.exists():
        raise BackupError("this node has no bucket for backups: set `volumeBackups`, and run `pulumi up`")
    return parse_settings(FILE.read_text(encoding="utf-8"))


def is_set_up_for(settings: Settings) -> bool:
    """Returns whether this node already backs up to the same place, for the same cluster."""

    def identity(candidate: Settings) -> tuple[str, ...]:
        return candidate.owner, candidate.storage.endpoint, candidate.storage.bucket, candidate.storage.prefix

    return FILE.exists() and identity(load_settings()) == identity(settings)
