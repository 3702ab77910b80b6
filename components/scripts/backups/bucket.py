"""Reads and writes the small objects that the nodes share in the bucket."""

import http.client
import io
import json
import re
import time
from dataclasses import dataclass
from typing import Optional

from backups.settings import BackupError, Settings
from shared.engine import Json
from shared.storage import Storage, StorageError, request_storage

NOT_FOUND, SERVER_ERROR = 404, 500


@dataclass(frozen=True)
class Bucket:
    storage: Storage
    # The limit for each step of a request.
    seconds: float = 15

    def request(self, method: str, key: str, body: Optional[bytes] = None, **query: str) -> bytes:
        """Returns the response, which is empty for an object that does not exist. Retries once."""
        for pause in (0, 1):
            time.sleep(pause)
            try:
                content = None if body is None else io.BytesIO(body)
                with request_storage(self.storage, method, key, content, self.seconds, **query) as response:
                    return response.read()
            except (OSError, http.client.HTTPException) as error:
                reason = f"the storage at {self.storage.endpoint} broke off its response: {error}"
            except StorageError as error:
                if error.status == NOT_FOUND and method == "GET" and key:
                    return b""
                reason = str(error)
                if 0 < error.status < SERVER_ERROR:
                    break
        raise BackupError(f"{reason}. Check the bucket and the access key of `volumeBackups`")

    def read(self, name: str) -> Json:
        key = f"{self.storage.prefix}/{name}.json"
        try:
            return dict(json.loads(self.request("GET", key) or b"{}"))
        except ValueError as error:
            raise BackupError(f"{key} in the bucket {self.storage.bucket} is damaged: delete it") from error

    def write(self, name: str, value: Json) -> None:
        self.request("PUT", f"{self.storage.prefix}/{name}.json", json.dumps(value).encode())

    def has(self, name: str) -> bool:
        return bool(self.request("GET", f"{self.storage.prefix}/{name}"))

    def repositories(self) -> list[str]:
        """Returns the keys of all data that has a repository."""
        prefix = f"{self.storage.prefix}/data/"
        query = {"list_type": "2", "prefix": prefix, "delimiter": "/"}
        keys: list[str] = []
        while True:
            page = self.request("GET", "", None, **query).decode()
            keys += re.findall(rf"<Prefix>{re.escape(prefix)}([\w.-]+)/?</Prefix>", page)
            token = re.search("<NextContinuationToken>([^<]+)", page)
            if not token:
                return keys
            query["continuation_token"] = token[1]


def require_ownership(settings: Settings, may_claim: bool = False) -> None:
    """Fails if the prefix belongs to another cluster, or to a later generation of this one."""
    bucket = Bucket(settings.storage)
    found = bucket.read("owner")
    owner = found.get("id") or ("unknown" if bucket.repositories() else settings.owner)
    if owner == settings.owner and found.get("generation", 0) > settings.generation:
        raise BackupError("the cluster was recovered without this node, so its data is not backed up")
    if owner != settings.owner and not (may_claim and owner == settings.take_over):
        raise BackupError(
            f"the backups under {settings.storage.prefix} belong to another cluster, so nothing is written"
            " there. Set another `volumeBackups.prefix`; `digitalocean-swarm volumes restore --prefix"
            f" {settings.storage.prefix}` can still read them. To continue that history instead, set"
            f" `volumeBackups.takeOver` to {owner}"
        )
