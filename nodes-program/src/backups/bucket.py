"""Reads and writes the small objects that the nodes share in the bucket, and lists restic's objects."""

import hashlib
import http.client
import io
import json
import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import Optional

from backups import BackupError
from shared.engine import Json
from shared.s3 import NOT_FOUND, Entry, explain, list_entries, with_retries
from shared.storage import Storage, StorageError, request_storage

# The limit for a request whose caller can do without the bucket, and for repeating it while it is throttled.
SHORT_SECONDS, SHORT_THROTTLED_SECONDS = 4, 7
# The objects that nothing can write again from other knowledge.
IRREPLACEABLE = ("deleted", "off")


class BucketError(BackupError):
    """The storage has refused a request, or has not responded."""

    def __init__(self, error: StorageError, message: str) -> None:
        super().__init__(message)
        # The HTTP status, or 0 without a response, and the code in the response, such as `AccessDenied`.
        self.status, self.code = error.status, error.code


class DamagedObject(BackupError):
    """An object in the bucket is not the JSON that was written."""


@dataclass(frozen=True)
class Bucket:
    storage: Storage
    # The limit for each step of a request.
    seconds: float = 15
    # How long a request is repeated while the storage throttles it, and while the storage is down. The
    # defaults suit a user who is waiting.
    throttled_seconds: float = 60
    outage_seconds: float = 0
    # Is told what a request is waiting for.
    on_wait: Callable[[str], None] = lambda _: None

    def request(
        self,
        method: str,
        key: str,
        body: Optional[bytes] = None,
        query: Optional[dict[str, str]] = None,
        read: Callable[[http.client.HTTPResponse], bytes] = lambda response: response.read(),
    ) -> bytes:
        """Sends an S3 request for the object `key`, or for the bucket if `key` is empty. Returns what `read`
        makes of the response, or nothing if a GET finds no object. Raises BucketError."""

        def send() -> bytes:
            content = None if body is None else io.BytesIO(body)
            with request_storage(
                self.storage, method, key, content, self.seconds, **(query or {})
            ) as response:
                return read(response)

        throttled_seconds = (
            self.throttled_seconds if self.seconds > SHORT_SECONDS else SHORT_THROTTLED_SECONDS
        )
        try:
            return with_retries(self.storage, send, throttled_seconds, self.outage_seconds, self.on_wait)
        except StorageError as error:
            if error.status == NOT_FOUND and method == "GET" and key:
                return b""
            # If the host names the bucket, the storage takes the bucket's name in the path for a key.
            is_host_suspect = error.status == NOT_FOUND and error.code != "NoSuchBucket"
            hint = ". The host in `endpoint` must not include the bucket" if is_host_suspect else ""
            raise BucketError(error, explain(error, "volumeBackups") + hint) from error

    def read(self, name: str) -> Json:
        """Returns the content of the object NAME.json, or an empty dictionary if the object does not exist. A
        damaged object counts as missing, unless it is IRREPLACEABLE."""
        key = f"{self.storage.prefix}/{name}.json"
        try:
            return dict(json.loads(self.request("GET", key) or b"{}"))
        except (ValueError, TypeError) as error:
            if name not in IRREPLACEABLE:
                return {}
            raise DamagedObject(
                f"{key} in the bucket {self.storage.bucket} is damaged: delete that file"
            ) from error

    def write(self, name: str, value: Json) -> None:
        self.request("PUT", f"{self.storage.prefix}/{name}.json", json.dumps(value).encode())

    def delete(self, name: str) -> None:
        self.delete_object(f"{name}.json")

    def delete_object(self, name: str) -> None:
        self.request("DELETE", f"{self.storage.prefix}/{name}")

    def has(self, name: str) -> bool:
        return bool(self.request("GET", f"{self.storage.prefix}/{name}"))

    def digest(self, name: str) -> str:
        """Downloads an object, and returns its SHA-256, or an empty string if the object does not exist."""
        return self.request("GET", f"{self.storage.prefix}/{name}", read=sha256_of).hex()

    def objects(self, folder: str) -> dict[str, int]:
        """Returns the size of each object in a folder and its subfolders, by its path in the folder."""
        return {entry.key: entry.size for entry in self.entries(folder) if not entry.key.endswith("/")}

    def repositories(self) -> list[str]:
        """Returns the names of the folders in `data/`. Each is a restic repository of one volume or path."""
        names = (entry.key.rstrip("/") for entry in self.entries("data", "/") if entry.is_folder)
        return [name for name in names if re.fullmatch(r"[\w.-]+", name)]

    def entries(self, folder: str, delimiter: str = "") -> list[Entry]:
        """Lists a folder below the prefix. The keys of the entries are relative to that folder."""
        prefix = f"{self.storage.prefix}/{folder}/"
        try:
            entries = list(
                list_entries(lambda query: self.request("GET", "", None, query), prefix, delimiter)
            )
        except StorageError as error:
            raise BucketError(error, explain(error, "volumeBackups")) from error
        return [
            entry._replace(key=entry.key.removeprefix(prefix)) for entry in entries if entry.key != prefix
        ]


def sha256_of(response: http.client.HTTPResponse) -> bytes:
    digest = hashlib.sha256()
    while part := response.read(1 << 20):
        digest.update(part)
    # Reading in parts raises no error if the connection ends early, which must not look like damage.
    if response.length:
        raise http.client.IncompleteRead(b"", response.length)
    return digest.digest()
