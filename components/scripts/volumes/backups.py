"""The hosts' part of `volumes backup`, `volumes backups` and `volumes restore`. Workers run it too."""

import json
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from backups.bucket import Bucket, require_ownership
from backups.journal import Journal
from backups.plan import publish_plan
from backups.restic import Repository
from backups.restore import exchange, restore
from backups.settings import BackupError, load_settings
from client.parse import iso_time
from model.backups import name_in_key
from shared.engine import Json
from volumes.dialog import COMMAND, reply

UNIT = "digitalocean-swarm-volume-backups.service"
# The CLI gives up on a script that is silent for long, so an unchanged step is repeated.
REPEAT_SECONDS = 60


def publish() -> None:
    """Publishes the list of data, and reports the hosts that have any."""
    settings = load_settings()
    require_ownership(settings)
    targets = publish_plan(COMMAND, Bucket(settings.storage))["targets"]
    reply({"hostnames": sorted({target["hostname"] for target in targets})})


def back_up() -> None:
    """Takes this node's backups in the timer's unit, which has the time limit and the clean-up."""
    load_settings()
    if Journal.load().step:
        reply({"progress": "waiting for the backup that is running"})
        follow_unit()
    has_succeeded = follow_unit()
    reply({"hasSucceeded": has_succeeded, "lines": Journal.load().lines})


def follow_unit() -> bool:
    process = subprocess.Popen(["systemctl", "start", UNIT], stderr=subprocess.DEVNULL)
    shown, since = "", time.monotonic()
    while process.poll() is None:
        step = Journal.load().step
        if step and (step != shown or time.monotonic() - since > REPEAT_SECONDS):
            reply({"progress": step})
            shown, since = step, time.monotonic()
        time.sleep(0.2)
    return process.returncode == 0


def list_backups(name: str, prefix: str) -> None:
    settings = load_settings().with_prefix(prefix)
    errors = []

    def backups_in(key: str) -> list[Json]:
        repository = Repository(settings, f"data/{key}")
        try:
            snapshots = repository.snapshots() if repository.exists else []
        except BackupError as error:
            errors.append(f"the backups of {name_in_key(key)} cannot be read: {error}")
            return []
        return [
            {
                "name": name_in_key(key),
                "time": iso_time(snapshot.time),
                "size": snapshot.size,
                "node": snapshot.node,
                "id": snapshot.id[:8],
                "repository": repository.folder,
            }
            for snapshot in snapshots
            if snapshot.is_good
        ]

    keys = [key for key in Bucket(settings.storage).repositories() if name in ("", name_in_key(key))]
    with ThreadPoolExecutor(2) as pool:
        backups = [backup for found in pool.map(backups_in, keys) for backup in found]
    backups.sort(key=lambda backup: (backup["name"], backup["time"]))
    reply({"prefix": settings.storage.prefix, "backups": backups, "errors": errors})


def fetch(backup: Json, name: str, prefix: str) -> None:
    def progress(done: int) -> None:
        # Unlike `reply`, this raises an error if the CLI has exited, which stops the restore.
        percent = min(100, 100 * done // max(1, backup["size"]))
        print(json.dumps({"progress": f"restoring {name}: {percent} %"}), flush=True)

    repository = Repository(load_settings().with_prefix(prefix), backup["repository"], backup["size"])
    restore(repository, backup["id"], name, progress)
    reply({})


def swap(first: str, second: str) -> None:
    exchange(first, second)
    reply({})
