"""Uploads, finds and downloads the backups of the swarm's state."""

import re
import shutil
from collections.abc import Callable
from functools import partial

from shared.progress import fail, say
from shared.s3 import RESTIC_RETRY_SECONDS, Result, explain, list_entries, with_retries
from shared.storage import Storage, StorageError, request_storage

# The limit for each step of a request.
STORAGE_SECONDS = 60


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


def newest_backup(who: str, storage: Storage) -> str:
    """Returns the key of the newest backup. Backups are named by their time, and objects with other names are
    somebody else's."""

    def read_page(query: dict[str, str]) -> bytes:
        with request_storage(storage, "GET", "", None, STORAGE_SECONDS, **query) as response:
            return response.read()

    def list_keys() -> list[str]:
        return [entry.key for entry in list_entries(read_page, f"{storage.prefix}/")]

    is_backup = re.compile(rf"{re.escape(storage.prefix)}/\d{{8}}T\d{{6}}Z\.tar\.gz\.age").fullmatch
    newest = max(filter(is_backup, send_or_fail(who, storage, list_keys)), default="")
    if not newest:
        fail(who, f"there is no backup below {storage.prefix}/ in the bucket {storage.bucket}")
    return newest


def send_or_fail(who: str, storage: Storage, send: Callable[[], Result]) -> Result:
    try:
        return with_retries(storage, send, RESTIC_RETRY_SECONDS, on_wait=partial(say, who))
    except StorageError as error:
        fail(who, explain(error, "backup"))
