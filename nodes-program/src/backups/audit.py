"""Finds damage in a restic repository, and tells damage from an outage, a lock and a wrong password.

Each start of restic costs half a second of CPU time, and `restic check` walks all backups. But restic names
every object except `config` by its SHA-256, so reading an object back needs neither restic nor the password.
And a repository that has exactly the objects that the last backup has left cannot lack any.
"""

import re
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from typing import Optional

from backups import BackupError
from backups.bucket import Bucket
from backups.restic import Repository, ResticFailed, cause_in
from backups.settings import Settings
from model.backups import current_key
from shared.engine import Json

# The objects that hold backups. Locks come and go, and restic ignores other names.
OBJECT_NAME = re.compile(r"config|(keys|index|snapshots|data/[0-9a-f]{2})/[0-9a-f]{64}")
# The nonce and the authentication code of restic's encryption. restic crashes on a shorter config.
LEAST_CONFIG_BYTES = 32
# What restic prints only about stored data. An outage also ends in "repository contains errors".
DAMAGE = re.compile(
    r"pack (?P<missing>\w+): does not exist"
    r"|pack \w+: unexpected file size"
    r"|(blob|id) \S+ not found in (index|repository)"
    r"|config or key \w+ is damaged"
    r"|ciphertext verification failed"
    r"|Blob ID does not match"
)


def list_objects(bucket: Bucket, folder: str) -> dict[str, int]:
    """Returns the size of each of a repository's objects, by its path in the repository."""
    return {name: size for name, size in bucket.objects(folder).items() if OBJECT_NAME.fullmatch(name)}


def hash_in(name: str) -> str:
    return name.rpartition("/")[2]


def altered_object(bucket: Bucket, folder: str, names: Iterable[str]) -> str:
    """Reads objects back. Describes the first whose content does not match its name, if there is any."""
    names = list(names)
    pool = ThreadPoolExecutor(4)
    try:
        for name, digest in zip(names, pool.map(bucket.digest, (f"{folder}/{name}" for name in names))):
            if digest != hash_in(name):
                return f"{name} {'is altered' if digest else 'is gone'}"
    finally:
        pool.shutdown(cancel_futures=True)
    return ""


def opening_damage(repository: Repository, bucket: Optional[Bucket] = None) -> str:
    """Returns why no password can open a repository, or an empty string. Only reads, and runs no restic."""
    bucket, folder = bucket or Bucket(repository.settings.storage), repository.folder
    if len(bucket.request("GET", f"{bucket.storage.prefix}/{folder}/config")) < LEAST_CONFIG_BYTES:
        return "its config is gone or cut short"

    keys = [f"keys/{name}" for name in bucket.objects(f"{folder}/keys")]
    return altered_object(bucket, folder, filter(OBJECT_NAME.fullmatch, keys)) if keys else "its key is gone"


def damage_by_restic(repository: Repository, *args: str, objects: Iterable[str] = ()) -> str:
    """Runs a command of restic that only reads. Returns the damage that restic has met, or an empty string.
    Raises any other error.

    objects: the objects that are known to exist. If restic fails to list the packs, it calls each missing.
    """
    try:
        repository.run(*args, "--no-lock", stop_at=DAMAGE)
    except ResticFailed as error:
        if not (match := DAMAGE.search(error.errors)):
            raise
        if match["missing"] and any(hash_in(name).startswith(match["missing"]) for name in objects):
            failure = f"`restic {args[0]}` could not list {repository.folder} in the bucket"
            raise BackupError(f"{failure}: {cause_in(error.errors[: match.start()])}", failure) from error
        return f'restic reports "{match[0]}"'
    return ""


def remove_damaged_locks(bucket: Bucket, folder: str) -> None:
    """restic can neither judge nor remove a lock that it cannot read."""
    for name in bucket.objects(f"{folder}/locks"):
        if bucket.digest(f"{folder}/locks/{name}") not in ("", name):
            bucket.delete_object(f"{folder}/locks/{name}")


def can_be_listed(settings: Settings, bucket: Bucket, key: str, result: Json) -> bool:
    """Returns whether restic can list the last good backup of a volume or path. Runs no restic.

    result: the content of the data's results/KEY.json.
    """
    location = result.get("location", {})
    # LEGACY: versions up to 0.12.0 record no location, and keep that of an earlier result.
    if location.get("time", 0) < result["good"] or not {"folder", "config", "snapshot"} <= set(location):
        folder = f"data/{current_key(key, bucket.repositories())}"
        has_snapshot = bool(bucket.objects(f"{folder}/snapshots"))
    else:
        folder = location["folder"]
        has_config = bucket.digest(f"{folder}/config") == location["config"]
        has_snapshot = has_config and not altered_object(bucket, folder, [location["snapshot"]])
    return has_snapshot and not opening_damage(Repository(settings, folder), bucket)


def open_probe(settings: Settings) -> None:
    """Makes sure that the bucket has a usable `probe`, the empty repository that proves the password. Raises
    WrongPassword if the probe has another password."""
    probe, bucket = Repository(settings, "probe"), Bucket(settings.storage)
    if opening_damage(probe) or damage_by_restic(probe, "list", "keys"):
        # restic refuses to create a repository among the remains of another. The probe holds no backups.
        for name in bucket.objects(probe.folder):
            if name == "config" or name.startswith("keys/"):
                bucket.delete_object(f"{probe.folder}/{name}")
        probe.run("init")
