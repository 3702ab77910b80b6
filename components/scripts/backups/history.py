"""Reads and writes what the bucket remembers of data, beyond the life of a swarm. Runs on managers.

Only the bucket survives a destroy, so a deployment searches the bucket for backups of each new volume. The
deletion of a volume is recorded in the swarm first, so that the deletion never waits for the bucket.
"""

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from backups import BackupError
from backups.bucket import SHORT_SECONDS, Bucket
from backups.ownership import require_ownership
from backups.restic import Repository
from backups.settings import load_settings
from client.timers import has_volume_backups
from data.contents import record_origin
from data.history import deletions
from model.backups import name_in_key
from model.labels import DELETED_LABEL
from model.snapshots import Snapshot
from shared.progress import say
from shared.settings import label_swarm

LIST_SECONDS = 300


@dataclass(frozen=True)
class BackupHistory:
    # The backups that can be restored, by the key of their repository.
    snapshots: Mapping[str, Sequence[Snapshot]]
    # A message for each repository that could not be read.
    errors: Sequence[str]
    # Unix times by the name of a volume or path, as backups/__init__.py describes them.
    deleted: Mapping[str, float]
    off: Mapping[str, float]

    def of(self, name: str) -> list[Snapshot]:
        """Returns the backups of the volume or path `name`. If the user has deleted that data, returns only
        the backups taken after the deletion."""
        matching = (
            snapshot
            for key, snapshots in self.snapshots.items()
            if name_in_key(key) == name
            for snapshot in snapshots
        )
        return [snapshot for snapshot in matching if snapshot.time > self.deleted.get(name, 0)]

    @property
    def names(self) -> list[str]:
        """The names of all data that has backups, or whose backups were turned off."""
        return sorted(
            {*(name_in_key(key) for key, snapshots in self.snapshots.items() if snapshots), *self.off}
        )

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

    def backups_in(key: str) -> list[Snapshot]:
        """Returns the restorable snapshots of a repository. Adds to `errors` if they cannot be read."""
        repository = Repository(settings, f"data/{key}", seconds=LIST_SECONDS)
        try:
            snapshots = repository.snapshots() if repository.exists else []
        except BackupError as error:
            errors.append(f"the backups of {name_in_key(key)} cannot be read: {error}")
            return []
        return [snapshot for snapshot in snapshots if snapshot.is_listed]

    keys = [key for key in bucket.repositories() if is_wanted(name_in_key(key))]
    with ThreadPoolExecutor(2) as pool:
        snapshots = dict(zip(keys, pool.map(backups_in, keys)))

    deleted = latest_times(bucket.read("deleted"), deletions(who) if settings == cluster_settings else {})
    off = {name: moment for name, moment in bucket.read("off").items() if is_wanted(name)}
    return BackupHistory(snapshots, errors, deleted, off)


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
