"""Reads and writes the small objects that the nodes share in the bucket."""

import http.client
import io
import json
import random
import re
import time
from dataclasses import dataclass
from typing import Optional

from backups import BackupError
from shared.engine import Json
from shared.storage import Storage, StorageError, request_storage

NOT_FOUND, TOO_MANY_REQUESTS, SERVER_ERROR = 404, 429, 500
# Cloudflare R2 allows one write a second to an object: https://developers.cloudflare.com/r2/platform/limits/
THROTTLED_ATTEMPTS = 5
# The limit for a request whose caller can do without the bucket.
SHORT_SECONDS = 4


@dataclass(frozen=True)
class Bucket:
    storage: Storage
    # The limit for each step of a request.
    seconds: float = 15

    def request(self, method: str, key: str, body: Optional[bytes] = None, **query: str) -> bytes:
        """Sends an S3 request for the object `key`, or for the bucket if `key` is empty. Returns the
        response's body, which is empty if a GET finds no object.

        A network or server error is retried once, and throttling is retried several times. Any other error
        raises BackupError immediately.
        """
        for attempt in range(THROTTLED_ATTEMPTS):
            time.sleep(attempt * random.uniform(1, 1.5))
            status = 0
            try:
                content = None if body is None else io.BytesIO(body)
                with request_storage(self.storage, method, key, content, self.seconds, **query) as response:
                    return response.read()
            except (OSError, http.client.HTTPException) as error:
                reason = f"the storage at {self.storage.endpoint} sent an incomplete response: {error}"
            except StorageError as error:
                if error.status == NOT_FOUND and method == "GET" and key:
                    return b""
                reason, status = str(error), error.status

            is_retry = attempt > 0
            is_client_error = 0 < status < SERVER_ERROR
            if status != TOO_MANY_REQUESTS and (is_retry or is_client_error):
                hint = ". The host in `endpoint` must not include the bucket" if status == NOT_FOUND else ""
                raise BackupError(f"{reason}. Check the bucket and the access key of `volumeBackups`{hint}")
        raise BackupError(f"{reason}. The storage limits the rate of requests: try again")

    def read(self, name: str) -> Json:
        """Returns the content of the object NAME.json, or an empty dictionary if the object does not
        exist."""
        key = f"{self.storage.prefix}/{name}.json"
        try:
            return dict(json.loads(self.request("GET", key) or b"{}"))
        except ValueError as error:
            raise BackupError(
                f"{key} in the bucket {self.storage.bucket} is damaged: delete that file"
            ) from error

    def write(self, name: str, value: Json) -> None:
        self.request("PUT", f"{self.storage.prefix}/{name}.json", json.dumps(value).encode())

    def delete(self, name: str) -> None:
        self.request("DELETE", f"{self.storage.prefix}/{name}.json")

    def has(self, name: str) -> bool:
        return bool(self.request("GET", f"{self.storage.prefix}/{name}"))

    def repositories(self) -> list[str]:
        """Lists the bucket's folder `data/` page by page, and returns the names of its subfolders. Each
        subfolder is the restic repository of one volume or path."""
        prefix = f"{self.storage.prefix}/data/"
        # Version 1 of this request, because Spaces documents no paging for version 2.
        query = {"prefix": prefix, "delimiter": "/"}
        keys: list[str] = []

        while True:
            page = self.request("GET", "", None, **query).decode()
            keys += re.findall(rf"<Prefix>{re.escape(prefix)}([\w.-]+)/?</Prefix>", page)
            token = re.search("<NextMarker>([^<]+)", page)
            if not token or "<IsTruncated>true" not in page:
                return keys
            query["marker"] = token[1]
