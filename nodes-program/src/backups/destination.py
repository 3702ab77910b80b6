"""Chooses the repository that gets a backup, and verifies that repository before and after the upload.

A new snapshot shares data with earlier ones, so it is only as sound as its repository. A damaged repository
is therefore set aside, and the backup uploads everything into a new one. A repair in place would have to
delete packs from which restic can still restore most files.
"""

import time
from collections.abc import Callable, Collection, Mapping
from dataclasses import asdict, dataclass, field
from itertools import takewhile
from pathlib import Path

from backups import BackupError
from backups.audit import (
    altered_object,
    damage_by_restic,
    hash_in,
    list_objects,
    opening_damage,
    remove_damaged_locks,
)
from backups.bucket import Bucket
from backups.ownership import record_damage
from backups.restic import CACHE, Repository
from backups.settings import Settings
from backups.sources import Source
from client.parse import iso_time
from model.backups import backup_key, current_key, numbered_key, repository_number
from model.snapshots import DAY_SECONDS, Snapshot
from shared.engine import Json

# Each backup reads a part of the repository back, and all parts in turn: one part for each CHECKED_BYTES of
# packs, up to MOST_PARTS.
CHECKED_BYTES, MOST_PARTS = 128 << 20, 30
# How often `restic check` runs although nothing is suspicious. Only restic can look inside the objects.
CHECK_SECONDS = 7 * DAY_SECONDS
# The limit for listing a repository that was set aside.
SET_ASIDE_SECONDS = 60
# The least age at which a new repository without a backup is replaced: the first in a row, the second, and
# so on. The last value applies to all further ones.
REPLACEMENT_DELAYS = (0, DAY_SECONDS / 2, 2 * DAY_SECONDS, 7 * DAY_SECONDS)


@dataclass
class Inventory:
    """A repository as its last backup has left it. Without an inventory, `restic check` runs."""

    # The size of each object, by its path in the repository.
    objects: dict[str, int] = field(default_factory=dict)
    # The SHA-256 of `config`.
    config: str = ""
    # Counts the finished backups, and so chooses the part that is read back.
    backups: int = 0
    checked_at: float = 0


@dataclass(frozen=True, eq=False)
class Destination(Source):
    """A source together with the repository that gets its backup."""

    key: str
    settings: Settings
    bucket: Bucket
    inventory: Inventory

    @property
    def folder(self) -> str:
        return f"data/{self.key}"

    def find_damage(self, objects: dict[str, int]) -> str:
        """Describes the first damage in the repository, or returns an empty string and updates the inventory.
        An outage or a wrong password raises BackupError.

        objects: the repository's objects, as `list_objects` returns them.
        """
        repository, inventory = Repository(self.settings, self.folder, sum(objects.values())), self.inventory
        resized = {name for name, size in objects.items() if inventory.objects.get(name, size) != size}
        damage = opening_damage(repository, self.bucket) or self.read_back(
            resized | self.objects_to_read(objects)
        )
        if damage:
            return damage

        config = self.bucket.digest(f"{self.folder}/config")
        is_as_left = (objects, config) == (inventory.objects, inventory.config)
        if not (is_as_left and 0 <= time.time() - inventory.checked_at < CHECK_SECONDS):
            part, parts = self.part_to_read(objects)
            subset = f"--read-data-subset={part + 1}/{parts}"
            if damage := damage_by_restic(repository, "check", subset, objects=objects):
                return damage
            inventory.objects, inventory.config, inventory.checked_at = objects, config, time.time()
        return ""

    def part_to_read(self, objects: Mapping[str, int]) -> tuple[int, int]:
        """Returns the index of the part that this backup reads back, and the number of parts."""
        parts = min(MOST_PARTS, 1 + sum(objects.values()) // CHECKED_BYTES)
        return self.inventory.backups % parts, parts

    def objects_to_read(self, objects: Mapping[str, int]) -> set[str]:
        """Returns one part of the packs with the content of files, and all objects that lead to them."""
        part, parts = self.part_to_read(objects)
        # restic caches exactly the packs that hold folders, and so would never notice damage to them.
        folder_packs = {file.name for file in Path(CACHE).glob("*/data/*/*")}
        return {
            name
            for name in objects
            if name.startswith(("index/", "snapshots/"))
            or (name.startswith("data/") and int(hash_in(name)[:2], 16) % parts == part)
            or hash_in(name) in folder_packs
        }

    def read_back(self, names: Collection[str]) -> str:
        return altered_object(self.bucket, self.folder, sorted(name for name in names if name != "config"))

    def verify_upload(self) -> None:
        """Fails unless the objects that were verified before the upload still exist, and the new objects read
        back as they were written."""
        objects, verified = list_objects(self.bucket, self.folder), self.inventory.objects
        gone = [name for name in verified if name not in objects and not name.startswith("snapshots/")]
        damage = (
            f"{gone[0]} is gone" if gone else self.read_back(self.objects_to_read(objects) - set(verified))
        )
        if damage:
            raise BackupError(
                f"{self.folder} in the bucket has changed during the upload: {damage}. Run"
                " `digitalocean-swarm volumes backup`, which starts a new repository if this one is damaged"
            )
        self.inventory.objects = objects

    def tagged_snapshot(self) -> str:
        """Returns the path of the snapshot that was tagged after `verify_upload`. Tagging changes a
        snapshot's ID, and restic 0.14 does not print the new one."""
        names = {f"snapshots/{name}" for name in self.bucket.objects(f"{self.folder}/snapshots")}
        if not (new_names := names - set(self.inventory.objects)):
            raise BackupError(
                "the bucket does not list the new backup. Run `digitalocean-swarm volumes backup`"
            )
        return min(new_names)

    def finish(self) -> None:
        """Records how this backup leaves the repository."""
        self.inventory.objects = list_objects(self.bucket, self.folder)
        self.inventory.backups += 1
        self.save_inventory()

    def save_inventory(self) -> None:
        self.bucket.write(f"inventories/{self.key}", asdict(self.inventory))

    def earlier_snapshots(self, log: Callable[[str], None]) -> list[Snapshot]:
        """Returns the snapshots in the repository that was set aside before this one, if it can be listed."""
        number = repository_number(self.key) - 1
        folder = f"data/{numbered_key(self.key, number)}"
        repository = Repository(self.settings, folder, seconds=SET_ASIDE_SECONDS)
        try:
            return repository.snapshots() if number and not opening_damage(repository, self.bucket) else []
        except BackupError as error:
            log(f"warning: {self.name} is not compared with its backups in {folder}: {error}")
            return []


def open_destination(settings: Settings, bucket: Bucket, source: Source) -> tuple[Destination, str]:
    """Returns a source with a sound repository, which is created if necessary. Also returns a description of
    the damage if a repository with backups was set aside."""

    def destination_at(key: str, inventory: Inventory) -> Destination:
        return Destination(source.target, source.name, source.path, key, settings, bucket, inventory)

    key, note = current_key(backup_key(source.name, source.target.mark), bucket.repositories()), ""
    if objects := list_objects(bucket, f"data/{key}"):
        current = destination_at(key, parse_inventory(bucket.read(f"inventories/{key}")))
        # A single wrong response of the storage is no damage, so damage must be found twice.
        if not (damage := current.find_damage(objects) and current.find_damage(objects)):
            remove_damaged_locks(bucket, current.folder)
            current.save_inventory()
            return current, ""

        # Somebody's `restic prune` looks like damage while it runs.
        if list_objects(bucket, current.folder) != objects:
            raise BackupError(f"something else is changing {current.folder} in the bucket. Try again later")
        key = numbered_key(key, repository_number(key) + 1)
        # An interrupted `restic init` leaves only a key.
        if any(not name.startswith("keys/") for name in objects):
            limit_new_repositories(bucket, current.key, damage)
            note = record_damage(bucket, source.name, current.folder, damage, f"data/{key}")

    created = destination_at(key, Inventory(checked_at=time.time()))
    # restic would create a missing bucket, and retry a refusal for minutes.
    created.save_inventory()
    Repository(settings, created.folder).run("init")
    created.inventory.config = bucket.digest(f"{created.folder}/config")
    return created, note


def limit_new_repositories(bucket: Bucket, key: str, damage: str) -> None:
    """Fails if it is too early to replace the damaged repository `key`. Each repository keeps a full upload,
    so a storage that damages every upload would otherwise fill up with them."""
    keys = (numbered_key(key, number) for number in range(repository_number(key), 1, -1))
    inventories = (parse_inventory(bucket.read(f"inventories/{other}")) for other in keys)
    unused = list(takewhile(lambda inventory: inventory.checked_at and not inventory.backups, inventories))
    if not unused:
        return

    due_at = unused[0].checked_at + REPLACEMENT_DELAYS[: len(unused)][-1]
    if time.time() < due_at:
        raise BackupError(
            f"{len(unused)} new repositories in a row were damaged before their first backup was finished"
            f" (data/{key}: {damage}), so no further repository is started before {iso_time(due_at)}. Check"
            " the storage and the node's memory. To back up sooner, set another `volumeBackups.prefix`"
        )


def parse_inventory(value: Json) -> Inventory:
    return Inventory(**{name: value[name] for name in asdict(Inventory()) if name in value})
