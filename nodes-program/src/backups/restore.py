"""Restores a backup on this node. It only reads the bucket."""

import ctypes
import fcntl
import os
import shutil
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

from backups import BackupError
from backups.damaged_files import describe_damage, rename_damaged
from backups.download import DiskFull, download
from backups.restic import Repository
from backups.sources import path_of, writers_of
from model.mounts import is_path
from shared.engine import ask

# See `man 2 renameat2`.
AT_FDCWD, RENAME_EXCHANGE = -100, 2


@dataclass(frozen=True)
class Swap:
    name: str
    # The volume or path that has the backup before the swap, and the former files afterwards.
    kept: str
    # The folders of other data inside the path, relative to it. They keep their files.
    inner: Sequence[str]


@dataclass(frozen=True)
class Damage:
    """What a backup lacks."""

    # By the path in the volume, what has become of each file or folder, such as "is missing".
    files: Mapping[str, str]
    # restic's first error.
    cause: str


def restore(
    repository: Repository,
    snapshot: str,
    name: str,
    excluded_folders: Sequence[str],
    progress: Callable[[int], None],
    accepts_damage: bool,
) -> Optional[Damage]:
    """Replaces the contents of the volume or host path `name` with a restic snapshot. Creates the volume or
    path if necessary. Returns the damage, if some files of the snapshot cannot be read. A download that fails
    or is not accepted stays in a hidden folder, so that the next restore of this snapshot can continue it.

    excluded_folders: the subfolders to leave out, as relative paths.
    progress: is called regularly with the number of bytes written so far.
    accepts_damage: whether to put the readable files in place although others are damaged.
    """
    if is_path(name):
        os.makedirs(name, exist_ok=True)
    else:
        ask("POST", "/volumes/create", {"Name": name})
    folder = path_of(name)
    try:
        fcntl.flock(os.open(folder, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError as error:
        raise BackupError(f"another restore of {name} is still running: try again in a minute") from error

    staging = folder / f".restore-{snapshot}"
    for entry in folder.iterdir():
        if entry != staging:
            delete_path(entry)
    try:
        failures = download(repository, snapshot, name, staging, progress)
    except DiskFull:
        delete_path(staging)
        raise

    damage = None
    if needed := [
        failure for failure in failures if not is_excluded(failure.relative_path, excluded_folders)
    ]:
        damage = Damage(describe_damage(staging, needed), needed[0].cause)
        if not accepts_damage:
            return damage
        rename_damaged(staging, needed)

    # A snapshot has a single top-level entry: the folder or file that was backed up.
    move_up(next(staging.iterdir()), folder)
    for inner in (folder / relative for relative in excluded_folders):
        if inner.parent.resolve() != inner.parent:
            raise BackupError(
                f"{inner.parent} is a symbolic link in the backup. Use --as to restore the backup under"
                " another name"
            )
        delete_path(inner)
    os.sync()
    return damage


def is_excluded(relative_path: str, excluded_folders: Sequence[str]) -> bool:
    return any(f"{relative_path}/".startswith(f"{folder}/") for folder in excluded_folders)


def delete_path(entry: Path) -> None:
    if entry.is_dir() and not entry.is_symlink():
        shutil.rmtree(entry)
    else:
        entry.unlink(missing_ok=True)


def move_up(restored: Path, folder: Path) -> None:
    """Replaces the contents, owner and mode of `folder` with those of `restored`, which is two levels below
    it. Moves each entry separately, because `folder` may be a mount point. If `restored` is a single file,
    that file replaces the folder."""
    if not restored.is_dir():
        beside = restored.rename(folder.with_name(restored.parent.name))
        shutil.rmtree(folder)
        beside.rename(folder)
        return

    for entry in restored.iterdir():
        entry.rename(folder / entry.name)
    os.chown(folder, restored.stat().st_uid, restored.stat().st_gid)
    shutil.copystat(restored, folder)
    shutil.rmtree(restored.parent)


def swap_all(swaps: Sequence[Swap]) -> None:
    """Swaps the contents of each pair of volumes or paths. After an error, undoes the swaps made so far. A
    second call with the same pairs swaps the contents back."""
    for writer in writers_of([name for swap in swaps for name in (swap.name, swap.kept)]):
        if writer.has_process:
            raise BackupError(f"the container {writer.name} writes to the data: stop that container first")

    folders = [(path_of(swap.name), path_of(swap.kept), swap.inner) for swap in swaps]
    with ExitStack() as undo:
        for folder, other_folder, subfolders_to_keep in folders:
            folder.mkdir(parents=True, exist_ok=True)
            exchange(folder, other_folder)
            undo.callback(exchange, folder, other_folder)
            # Subfolders that belong to other data keep their files, so move them back.
            for relative in (
                relative for relative in subfolders_to_keep if os.path.lexists(other_folder / relative)
            ):
                (folder / relative).parent.mkdir(parents=True, exist_ok=True)
                (other_folder / relative).rename(folder / relative)
                undo.callback((folder / relative).rename, other_folder / relative)
        undo.pop_all()
    os.sync()


def exchange(first: Path, second: Path) -> None:
    """Swaps two folders in one step, so that an interruption cannot mix them."""
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.renameat2(AT_FDCWD, bytes(first), AT_FDCWD, bytes(second), RENAME_EXCHANGE):
        raise BackupError(f"{first} cannot be swapped with {second}: {os.strerror(ctypes.get_errno())}")
