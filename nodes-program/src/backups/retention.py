"""Deletes a repository's expired backups, and notices when the data has lost most of its size."""

import shlex
from collections.abc import Callable, Sequence
from typing import Optional

from backups.restic import Repository, RepositoryLocked
from client.parse import iso_time
from model.snapshots import Snapshot, expired, shrinkages

# A few files in a nearly empty volume can halve its size, which is not worth an alert.
LEAST_REPORTED_BYTES = 64 << 10


def prune(
    repository: Repository, snapshots: Sequence[Snapshot], deleted_at: float, log: Callable[[str], None]
) -> None:
    """Deletes the expired snapshots. Leaves that to the next backup if somebody is using the repository.

    deleted_at: when the user last deleted the data, or 0.
    """
    if old := expired(snapshots, repository.settings.keep_days, deleted_at):
        try:
            repository.run("forget", "--prune", *(snapshot.id for snapshot in old), lock_seconds=0)
        except RepositoryLocked:
            log(
                f"another restic is using {repository.folder}, so the next backup deletes the expired backups"
            )


def backup_before_shrinking(
    snapshots: Sequence[Snapshot], new: Snapshot, deleted_at: float
) -> Optional[Snapshot]:
    """Returns the previous good backup if the data in the snapshot `new` has shrunk by more than half since
    then, unless the user has deleted the data meanwhile."""
    for before, after in shrinkages(snapshots)[:1]:
        is_notable = not after.size or before.size - after.size >= LEAST_REPORTED_BYTES
        if after == new and before.time > deleted_at and is_notable:
            return before
    return None


def restore_command(name: str, time: float) -> str:
    return f"digitalocean-swarm volumes restore {shlex.quote(name)} --at {iso_time(time)}"
