"""Restores a backup on this node. It only reads the bucket."""

import ctypes
import fcntl
import os
import shutil
from collections.abc import Callable
from pathlib import Path

from backups.freeze import MIB, SPARE_BYTES
from backups.restic import Repository
from backups.settings import BackupError
from backups.sources import disk_usage, path_of, writers_of
from model.mounts import is_path
from shared.engine import ask

# See `man 2 renameat2`.
AT_FDCWD, RENAME_EXCHANGE = -100, 2


def restore(repository: Repository, snapshot: str, name: str, progress: Callable[[int], None]) -> None:
    """Fills a volume or path that the manager has reserved for an import. progress: gets the bytes so far."""
    if is_path(name):
        os.makedirs(name, exist_ok=True)
    else:
        ask("POST", "/volumes/create", {"Name": name})
    folder = path_of(name)
    try:
        fcntl.flock(os.open(folder, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError as error:
        raise BackupError(f"another restore of {name} is still running: try again in a minute") from error
    empty(folder)
    needed, free = repository.size + min(repository.size, SPARE_BYTES), shutil.disk_usage(folder).free
    if needed > free:
        raise BackupError(f"{name} needs {needed // MIB} MiB, and its disk has {free // MIB} MiB free")
    staging = folder / f".restore-{snapshot}"
    try:
        flags = ["--no-lock", "--no-cache", "--verify", "--target", str(staging)]
        repository.run("restore", snapshot, *flags, progress=lambda: progress(disk_usage(staging)))
    except BaseException:
        empty(folder)
        raise
    move_up(next(staging.iterdir()), folder)
    os.sync()


def empty(folder: Path) -> None:
    for entry in folder.iterdir():
        if entry.is_dir() and not entry.is_symlink():
            shutil.rmtree(entry)
        else:
            entry.unlink()


def move_up(restored: Path, folder: Path) -> None:
    """Puts `restored`, which is two levels below `folder`, in its place. `folder` may be a mount point."""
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


def exchange(first: str, second: str) -> None:
    """Swaps the contents of two volumes or paths in one step, so that an interruption cannot mix them."""
    for writer in writers_of([first, second]):
        if writer.has_process:
            raise BackupError(f"the container {writer.name} writes to {first}: stop it first")
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.renameat2(AT_FDCWD, bytes(path_of(first)), AT_FDCWD, bytes(path_of(second)), RENAME_EXCHANGE):
        raise BackupError(f"{first} cannot be swapped with {second}: {os.strerror(ctypes.get_errno())}")
    os.sync()
