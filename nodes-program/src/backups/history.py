"""Reads and writes what the bucket remembers of data, beyond the life of a swarm. Runs on managers.

Only the bucket survives a destroy, so a deployment searches the bucket for backups of each new volume. The
deletion of a volume is recorded in the swarm first, so that the deletion never waits for the bucket.
"""

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from functools import partial

from backups import BackupError
from backups.audit import opening_damage
from backups.bucket import SHORT_SECONDS, Bucket, DamagedObject
from backups.ownership import require_ownership
from backups.restic import Repository
from backups.settings import Settings, load_settings
from client.parse import iso_time
from client.timers import has_volume_backups
from data.contents import record_origin
from data.history import deletions
from model.backups import current_key, name_in_key, original_key, repository_number
from model.labels import DELETED_LABEL
from model.snapshots import Snapshot
from shared.engine import Json
from shared.progress import say
from shared.settings import label_swarm

LIST_SECONDS = 300


@dataclass(frozen=True)
class Gap:
    """Backups that a repository has or had, but that cannot be listed."""

    key: str
    # The Unix times between which those backups were taken.
    earliest: float
    latest: float
    message: str


@dataclass(frozen=True)
class RepositoryHistory:
    # The backups that can be restored, oldest first.
    snapshots: Sequence[Snapshot]
    gaps: Sequence[Gap]
    # The outcome of the last backup of this copy of the data.
    result: Json
    is_readable: bool = True


@dataclass(frozen=True)
class BackupHistory:
    # By the key of the repository.
    repositories: Mapping[str, RepositoryHistory]
    # A message for each object or repository that could not be read, unless a repository was set aside.
    errors: Sequence[str]
    # Unix times by the name of a volume or path, as the README describes them.
    deleted: Mapping[str, float]
    off: Mapping[str, float]

    def repositories_of(self, name: str) -> list[RepositoryHistory]:
        return [repository for key, repository in self.repositories.items() if name_in_key(key) == name]

    def of(self, name: str) -> list[Snapshot]:
        """Returns the backups of the volume or path `name`. If the user has deleted that data, returns only
        the backups taken after the deletion."""
        matching = (
            snapshot for repository in self.repositories_of(name) for snapshot in repository.snapshots
        )
        return [snapshot for snapshot in matching if snapshot.time > self.deleted.get(name, 0)]

    def has_gap(self, name: str) -> bool:
        """Returns whether the data may have backups that cannot be listed, from after its last deletion."""
        gaps = (gap for repository in self.repositories_of(name) for gap in repository.gaps)
        return any(gap.latest > self.deleted.get(name, 0) for gap in gaps)

    @property
    def names(self) -> list[str]:
        """The names of all data that has or had backups, or whose backups were turned off."""
        keys = (
            key for key, repository in self.repositories.items() if repository.snapshots or repository.gaps
        )
        return sorted({*map(name_in_key, keys), *self.off})

    def is_off(self, name: str) -> bool:
        """Returns whether the data was last seen with its backups turned off."""
        times = [self.deleted.get(name, 0), *(snapshot.time for snapshot in self.of(name))]
        return self.off.get(name, 0) > max(times)


def read_history(who: str, is_wanted: Callable[[str], bool], prefix: str = "") -> BackupHistory:
    """Reads from the bucket which backups exist, and when data was deleted or had its backups turned off.

    is_wanted: selects data by its name.
    prefix: another cluster's prefix in the bucket, or empty for this cluster.
    """
    cluster_settings = load_settings()
    settings = cluster_settings.with_prefix(prefix)
    bucket, errors = Bucket(settings.storage), []

    def read_times(name: str) -> Json:
        try:
            return bucket.read(name)
        except DamagedObject as error:
            errors.append(str(error))
            return {}

    keys = [key for key in bucket.repositories() if is_wanted(name_in_key(key))]
    copies = [
        [key for key in keys if original_key(key) == first] for first in sorted(set(map(original_key, keys)))
    ]
    repositories: dict[str, RepositoryHistory] = {}
    with ThreadPoolExecutor(2) as pool:
        for histories in pool.map(partial(read_copy, settings), copies):
            repositories |= histories
    for key, repository in repositories.items():
        if not repository.is_readable and key == current_key(key, keys):
            errors += [gap.message for gap in repository.gaps]

    deleted = latest_times(read_times("deleted"), deletions(who) if settings == cluster_settings else {})
    off = {name: moment for name, moment in read_times("off").items() if is_wanted(name)}
    return BackupHistory(repositories, errors, deleted, off)


def read_copy(settings: Settings, keys: Sequence[str]) -> dict[str, RepositoryHistory]:
    """Reads all repositories of one copy of a volume or path. Returns their histories by their keys."""
    # The result is read first, so that the backup that it describes is among the snapshots.
    result = Bucket(settings.storage).read(f"results/{original_key(keys[0])}")
    # No backup is newer than the last success, or than a later attempt. Without a result, anything may be.
    latest = result.get("time" if result.get("error") else "good", time.time())

    histories = {}
    for key in sorted(keys, key=repository_number, reverse=True):
        histories[key] = history = read_repository(settings, key, result, latest)
        # A repository was set aside before the first backup of its successor.
        latest = min([latest, *(snapshot.time for snapshot in history.snapshots)])

    times = [snapshot.time for history in histories.values() for snapshot in history.snapshots]
    key = current_key(keys[0], keys)
    # LEGACY: version 0.6.0 stored a fraction of a second, which the time of a snapshot lacks.
    if (good := int(result.get("good", 0))) > max(times, default=0) and histories[key].is_readable:
        message = f"the backup of {name_in_key(key)} of {iso_time(good)} is damaged or gone"
        histories[key] = replace(histories[key], gaps=[Gap(key, good, good, message), *histories[key].gaps])
    return histories


def read_repository(settings: Settings, key: str, result: Json, latest: float) -> RepositoryHistory:
    """Lists the backups in a repository. latest: the time of its newest backup, at the latest."""
    name, bucket = name_in_key(key), Bucket(settings.storage)
    repository = Repository(settings, f"data/{key}", seconds=LIST_SECONDS)

    def stored_ids() -> set[str]:
        return set(bucket.objects(f"{repository.folder}/snapshots"))

    try:
        stored = stored_ids()
        snapshots = readable_snapshots(repository) if stored else []
        # restic leaves out a snapshot that it cannot read. A running backup may have deleted one meanwhile.
        unlisted = stored - {snapshot.id for snapshot in snapshots}
        unreadable = unlisted and unlisted & stored_ids()
    except BackupError as error:
        gap = Gap(key, 0, latest, f"the backups of {name} cannot be read: {error}")
        return RepositoryHistory([], [gap], result, is_readable=False)

    message = f"{name} has a backup whose time is unknown, because restic cannot read its snapshot"
    restorable = [snapshot for snapshot in snapshots if snapshot.is_listed or is_unverified(snapshot)]
    return RepositoryHistory(restorable, [Gap(key, 0, latest, message)] if unreadable else [], result)


def readable_snapshots(repository: Repository) -> list[Snapshot]:
    """Lists the snapshots. restic would take a damaged key for a wrong password."""
    try:
        if repository.exists:
            return repository.snapshots()
    except BackupError:
        if not opening_damage(repository):
            raise
    raise BackupError(f"restic cannot open {repository.folder}, because {opening_damage(repository)}")


def is_unverified(snapshot: Snapshot) -> bool:
    """Returns whether a version up to 0.12.0 has uploaded the snapshot, but has not judged it. The snapshot
    is intact if only the check of other backups had failed. But a service may have written meanwhile."""
    # LEGACY: later versions tag each snapshot when they upload it.
    return bool(snapshot.owner) and not (snapshot.is_listed or snapshot.is_unfinished)


def latest_times(first: Mapping[str, float], second: Mapping[str, float]) -> dict[str, float]:
    return {name: max(first.get(name, 0), second.get(name, 0)) for name in {*first, *second}}


def save_times(bucket: Bucket, name: str, times: Mapping[str, float]) -> None:
    """Merges timestamps into the bucket's object `name`, keeping the later time for each key."""
    if times and latest_times(saved := bucket.read(name), times) != saved:
        bucket.write(name, latest_times(saved, times))


def record_deletions(who: str, names: Collection[str]) -> None:
    """Records that the user has deleted this data, so that its backups are not taken for lost data. An
    unreachable bucket causes only a warning: the swarm's labels store the deletions too, and the managers
    copy them to the bucket with each backup plan.

    names: the deleted volumes and host paths.
    """
    if not (names and has_volume_backups()):
        return

    label_swarm(who, {DELETED_LABEL + name: str(time.time()) for name in names})
    for name in names:
        record_origin(who, name, None)

    try:
        settings = load_settings()
        require_ownership(settings, seconds=SHORT_SECONDS)
        save_times(Bucket(settings.storage, SHORT_SECONDS), "deleted", deletions(who))
    except BackupError as error:
        say(who, f"warning: the deletion will be recorded in the bucket later: {error}")
