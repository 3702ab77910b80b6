"""Replaces the old image's files in a copy of a container's folder by those of the new image.

It follows no link, and compares contents, because a program may give a file any modification time.
"""

import filecmp
from collections.abc import Collection
from pathlib import Path
from typing import Optional

from files.kinds import JOURNALS


def rebase(copy: Path, old: Optional[Path], new: Optional[Path], kept_paths: Collection[Path]) -> None:
    """Replaces the old image's unchanged files in the folder `copy` with the new image's files.

    `copy` was copied from a container. A file that the container has changed, added or deleted stays that
    way. A database and its journals count as one file.

    old, new: the same folder in each image, or None if the image lacks the folder.
    kept_paths: the paths in `copy` that must not be touched."""
    in_copy = entries_of(copy)
    in_old = entries_of(old)
    in_new = entries_of(new)
    names = {*in_copy, *in_old}
    changed = {database_of(name) for name in names if not is_same(in_copy.get(name), in_old.get(name))}

    for name in {*in_old, *in_new}:
        path = copy / name
        if path in kept_paths:
            continue
        if is_folder(path):
            rebase(path, in_old.get(name), in_new.get(name), kept_paths)
            # The new image has a link or a file in place of this folder.
            if name in in_new and not is_folder(in_new[name]) and not entries_of(path):
                path.rmdir()
                in_new[name].rename(path)
        elif database_of(name) not in changed:
            path.unlink(missing_ok=True)
            if name in in_new:
                in_new[name].rename(path)


def database_of(name: str) -> str:
    """Returns a file's name without a journal's suffix, so that a database and its journal stay together."""
    return next((name.removesuffix(end) for end in (*JOURNALS, "-shm") if name.endswith(end)), name)


def is_folder(path: Path) -> bool:
    return not path.is_symlink() and path.is_dir()


def entries_of(folder: Optional[Path]) -> dict[str, Path]:
    return {path.name: path for path in folder.iterdir()} if folder and is_folder(folder) else {}


def is_same(first: Optional[Path], second: Optional[Path]) -> bool:
    """Returns whether both paths exist, and have the same content or the same link target."""
    if not (first and second):
        return False
    if first.is_symlink() or second.is_symlink():
        return first.is_symlink() and second.is_symlink() and first.readlink() == second.readlink()
    return filecmp.cmp(first, second, shallow=False)
