"""Uploads, finds and downloads the backups of the swarm's state."""

import re
import shutil
import time
from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple

from shared.progress import fail, say
from shared.s3 import RESTIC_RETRY_SECONDS, Result, explain, list_entries, with_retries
from shared.storage import Storage, StorageError, request_storage

# The limit for each step of a request.
STORAGE_SECONDS = 60
# A time in a key, in UTC, such as 20270110T000000Z. Such times can be compared as strings.
TIME = r"\d{8}T\d{6}Z"


class Backup(NamedTuple):
    taken: str
    # When the backup's swarm was created. LEGACY: empty in the keys of versions up to 0.13.0.
    swarm_created: str
    key: str


def key_time(moment: time.struct_time) -> str:
    return time.strftime("%Y%m%dT%H%M%SZ", moment)


def backup_key(storage: Storage, moment: time.struct_time, swarm_created_at: str) -> str:
    """Returns the key of a new backup. swarm_created_at: in the engine's format, which is in UTC."""
    created = time.strptime(swarm_created_at[:19], "%Y-%m-%dT%H:%M:%S")
    return f"{storage.prefix}/{key_time(moment)}-swarm-{key_time(created)}.tar.gz.age"


def put_backup(who: str, storage: Storage, key: str, file: str) -> None:
    def upload() -> None:
        with open(file, "rb") as body:
            request_storage(storage, "PUT", key, body, STORAGE_SECONDS).close()

    send_or_fail(who, storage, upload)


def get_backup(who: str, storage: Storage, key: str, file: str) -> None:
    def download() -> None:
        with (
            request_storage(storage, "GET", key, None, STORAGE_SECONDS) as response,
            open(file, "wb") as target,
        ):
            shutil.copyfileobj(response, target)

    send_or_fail(who, storage, download)


def list_backups(who: str, storage: Storage, retry_seconds: float) -> list[Backup]:
    """Returns the backups in the bucket, the oldest first. Objects with other names are somebody else's.
    Raises StorageError if the bucket cannot be listed."""

    def read_page(query: dict[str, str]) -> bytes:
        with request_storage(storage, "GET", "", None, STORAGE_SECONDS, **query) as response:
            return response.read()

    def list_keys() -> list[str]:
        return [entry.key for entry in list_entries(read_page, f"{storage.prefix}/")]

    pattern = re.compile(rf"{re.escape(storage.prefix)}/({TIME})(?:-swarm-({TIME}))?\.tar\.gz\.age")
    keys = with_retries(storage, list_keys, retry_seconds, on_wait=partial(say, who))
    return sorted(
        Backup(match[1], match[2] or "", match[0]) for match in map(pattern.fullmatch, keys) if match
    )


def newest_of_each_swarm(backups: Sequence[Backup]) -> list[Backup]:
    """Returns the newest backup, followed by the last backup of each swarm that is older than that backup's
    swarm. A restored swarm keeps the time of its creation, so it counts as the same swarm."""
    if not backups:
        return []

    newest = max(backups)
    earlier = [backup for backup in backups if (backup.swarm_created or backup.taken) < newest.swarm_created]
    return [newest, *newest_of_each_swarm(earlier)]


def newest_backup(who: str, storage: Storage) -> str:
    """Returns the key of the newest backup. Fails if that backup would hide those of an earlier swarm: only
    the user knows whether the later swarm, which began empty, was a mistake."""
    try:
        candidates = newest_of_each_swarm(list_backups(who, storage, RESTIC_RETRY_SECONDS))
    except StorageError as error:
        fail(who, explain(error, "backup"))

    if not candidates:
        fail(who, f"there is no backup below {storage.prefix}/ in the bucket {storage.bucket}")
    if len(candidates) > 1:
        earlier = "".join(
            f"\n  - The last backup of an earlier swarm: {backup.key}" for backup in candidates[1:]
        )
        fail(
            who,
            "the newest backup is of a swarm that began empty, so it may lack what an earlier swarm had."
            " Nothing was restored. Set backup.restore.object to one of these keys, then run 'pulumi up'"
            f" again:\n  - The newest backup: {candidates[0].key}{earlier}",
        )
    return candidates[0].key


def send_or_fail(who: str, storage: Storage, send: Callable[[], Result]) -> Result:
    try:
        return with_retries(storage, send, RESTIC_RETRY_SECONDS, on_wait=partial(say, who))
    except StorageError as error:
        fail(who, explain(error, "backup"))
