"""Decides which backups of a volume or path are kept. Functions take all its snapshots, oldest first."""

from collections.abc import Sequence
from dataclasses import dataclass

# This many backups with files are kept, however old they are.
KEEP_LAST = 3
DAY_SECONDS = 86400


@dataclass(frozen=True)
class Snapshot:
    id: str
    time: float
    node: str
    # The cluster that took the snapshot. Empty for one that somebody took by hand.
    owner: str
    # The disk usage in bytes, or 0 if there were no files.
    size: int
    is_good: bool
    # Whether it has passed the checks, but may have only a part of a job's output.
    is_incomplete: bool = False
    # The jobs whose output may be partial. Such a snapshot is good if it has a server's files too.
    incomplete_jobs: tuple[str, ...] = ()
    # Whether the data was a copy that a restore had left, and that no service used.
    is_spare: bool = False
    # Whether restic read paused data in place. If the snapshot is good, those files did not change meanwhile.
    is_in_place: bool = False
    # Whether its backup was cut short before it judged the snapshot. LEGACY: false up to version 0.12.0.
    is_unfinished: bool = False

    @property
    def is_listed(self) -> bool:
        return self.is_good or self.is_incomplete


def shrinkages(snapshots: Sequence[Snapshot]) -> list[tuple[Snapshot, Snapshot]]:
    """Returns up to two (before, after) pairs of consecutive good backups between which the data shrank by
    more than half: the latest pair, and the pair with the largest earlier backup. Such a drop may be data
    loss."""
    good = [snapshot for snapshot in snapshots if snapshot.is_good]
    pairs = [(before, after) for before, after in zip(good, good[1:]) if 2 * after.size < before.size]
    return pairs[-1:] + sorted(pairs, key=lambda pair: pair[0].size)[-1:]


def expired(snapshots: Sequence[Snapshot], keep_days: int, deleted_at: float = 0) -> list[Snapshot]:
    """Returns the backup snapshots to delete, given all snapshots of a volume, oldest first. These are kept:

    - Snapshots from before `deleted_at`, when the user deleted earlier data of this name.
    - Snapshots just before and after the data shrank sharply.
    - Good snapshots within `keep_days` of the newest, and likewise listed (good or incomplete) snapshots.
    - For each cluster (`owner`), the last KEEP_LAST good snapshots with files, and the last without a job's
    partial output.
    - Manual snapshots, which have no owner, and all snapshots if none is listed."""
    good = [snapshot for snapshot in snapshots if snapshot.is_good]
    listed = [snapshot for snapshot in snapshots if snapshot.is_listed]
    kept = {snapshot for snapshot in listed if snapshot.time < deleted_at}.union(*shrinkages(snapshots))
    for candidates in (good, listed):
        kept.update(
            snapshot
            for snapshot in candidates
            if candidates[-1].time - snapshot.time <= keep_days * DAY_SECONDS
        )

    for owner in {snapshot.owner for snapshot in good}:
        with_files = [snapshot for snapshot in good if snapshot.owner == owner and snapshot.size]
        kept.update(
            with_files[-KEEP_LAST:],
            [snapshot for snapshot in with_files if not snapshot.incomplete_jobs][-1:],
        )
    return [snapshot for snapshot in snapshots if listed and snapshot.owner and snapshot not in kept]
