"""Runs restic, with only the options that version 0.14 has."""

import json
import os
import subprocess
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

from backups.bucket import Bucket
from backups.settings import BackupError, Settings
from client.parse import parse_time
from shared.engine import Json

CACHE = "/var/cache/digitalocean-swarm-restic"
# restic waits forever for a storage that hangs. Each call gets this long, and a second for each MB of data.
BASE_SECONDS = int(os.environ.get("RESTIC_SECONDS", "900"))
PROGRESS_SECONDS = 5
# The tag of a snapshot that has passed all checks.
GOOD = "good"
# This many backups with files are kept, however old they are.
KEEP_LAST = 3


@dataclass(frozen=True)
class Snapshot:
    id: str
    time: float
    node: str
    # The cluster that took the snapshot. Empty for one that somebody took by hand.
    owner: str
    # The disk usage in bytes, or 0 if there were no files.
    size: int
    is_good: bool


@dataclass(frozen=True)
class Repository:
    settings: Settings
    # The repository's folder below the prefix.
    folder: str
    size: int = 0

    def run(self, *args: str, cwd: Optional[Path] = None, progress: Callable[[], None] = lambda: None) -> str:
        """Returns restic's output. Any exit status but 0 is an error, also that of an incomplete backup."""
        seconds, began = BASE_SECONDS + self.size // 10**6, time.monotonic()
        pipe = subprocess.PIPE
        with subprocess.Popen(
            ["restic", *args],
            cwd=cwd,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=pipe,
            stderr=pipe,
            text=True,
            errors="replace",
        ) as process:
            try:
                while time.monotonic() - began < seconds:
                    try:
                        output, errors = process.communicate(timeout=PROGRESS_SECONDS)
                    except subprocess.TimeoutExpired:
                        progress()
                        continue
                    if process.returncode:
                        reason = " ".join(errors.strip().splitlines()[-2:])[-400:]
                        raise BackupError(f"`restic {args[0]}` exited with {process.returncode}: {reason}")
                    return output
            finally:
                process.kill()
        raise BackupError(f"waited {seconds} s for `restic {args[0]}`: check that the storage responds")

    @property
    def environment(self) -> dict[str, str]:
        storage = self.settings.storage
        return {
            **os.environ,
            "RESTIC_REPOSITORY": f"s3:{storage.endpoint}/{storage.bucket}/{storage.prefix}/{self.folder}",
            "RESTIC_PASSWORD": self.settings.password,
            "RESTIC_CACHE_DIR": CACHE,
            "AWS_ACCESS_KEY_ID": storage.access_key_id,
            "AWS_SECRET_ACCESS_KEY": storage.secret_access_key,
            "AWS_DEFAULT_REGION": storage.region,
            "TZ": "UTC",
            # restic's memory grows with the number of cores that it uses, and /tmp may be in memory.
            "GOMAXPROCS": str(min(2, os.cpu_count() or 1)),
            "TMPDIR": "/var/tmp",
        }

    @property
    def exists(self) -> bool:
        return Bucket(self.settings.storage).has(f"{self.folder}/config")

    def open(self) -> None:
        """Creates the repository, or removes the locks of backups that were killed."""
        self.run("unlock" if self.exists else "init")

    def snapshots(self) -> list[Snapshot]:
        """Returns the snapshots, oldest first. Writes nothing, not even a lock."""
        listed = json.loads(self.run("snapshots", "--json", "--no-lock", "--no-cache")) or []
        return sorted(map(parse_snapshot, listed), key=lambda snapshot: snapshot.time)


def parse_snapshot(entry: Json) -> Snapshot:
    tags = dict(tag.partition("=")[::2] for tag in entry.get("tags") or [])
    taken = parse_time(entry["time"][:19])
    return Snapshot(
        entry["id"], taken, entry["hostname"], tags.get("owner", ""), int(tags.get("size", 0)), GOOD in tags
    )


def expired(snapshots: Sequence[Snapshot], keep_days: int) -> list[Snapshot]:
    """Returns the snapshots to delete, given all of them, oldest first. The days count from the newest good
    one. Each cluster's last backups with files stay, so neither an emptied volume nor a new cluster that
    started empty displaces them."""
    good = [snapshot for snapshot in snapshots if snapshot.is_good]
    kept = {snapshot for snapshot in good if good[-1].time - snapshot.time <= keep_days * 86400}
    for owner in {snapshot.owner for snapshot in good}:
        kept.update([snapshot for snapshot in good if snapshot.owner == owner and snapshot.size][-KEEP_LAST:])
    return [snapshot for snapshot in snapshots if good and snapshot.owner and snapshot not in kept]
