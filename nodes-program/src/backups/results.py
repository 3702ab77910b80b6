"""Reads the plan and the results of backups for the checks. Alerts check each minute, and providers charge
for requests, so they reuse what showed no problem."""

import json
from collections.abc import Collection, Sequence
from concurrent.futures import ThreadPoolExecutor

from backups.bucket import Bucket
from backups.journal import RUNTIME, STARTED, save_json
from shared.engine import Json

CACHE = RUNTIME / "results.json"
CACHE_SECONDS = 900


class Results:
    def __init__(self, now: float, may_cache: bool) -> None:
        """Loads the local cache of the bucket's backup results, if `may_cache` is set. Drops the entries that
        have expired, or that were read before this node's last backup started."""
        self.now = now
        self.may_cache = may_cache
        cached = json.loads(CACHE.read_text()) if may_cache and CACHE.exists() else {}
        backup_started_at = STARTED.stat().st_mtime if cached and STARTED.exists() else 0
        # By the name of an object: when it was read, and its value.
        self.entries: dict[str, tuple[float, Json]] = {
            name: (read_at, value)
            for name, (read_at, value) in cached.items()
            if max(backup_started_at, now - CACHE_SECONDS) < read_at <= now
            # While a backup is in progress, each check looks for its result.
            if name == "owner"
            or value.get("time", 0) >= backup_started_at
            or now - backup_started_at > CACHE_SECONDS
        }

    def read(self, bucket: Bucket, names: Sequence[str]) -> list[Json]:
        """Returns the content of these objects, and reads from the bucket only those that are not cached."""
        missing = [name for name in names if name not in self.entries]
        with ThreadPoolExecutor(8) as pool:
            for name, value in zip(missing, pool.map(bucket.read, missing)):
                self.entries[name] = self.now, value
        return [self.entries[name][1] for name in names]

    def keep(self, names: Collection[str]) -> None:
        """Saves these objects in the cache for the next check."""
        if self.may_cache:
            save_json(CACHE, {name: self.entries[name] for name in names})
