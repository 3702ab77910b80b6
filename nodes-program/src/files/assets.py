"""Fills, links and removes this node's asset volumes. model/assets.py explains those volumes.

The volumes are mounted read-only, so they can share a file through a hard link, which appears at once and
takes no space. Beside its files, each volume has a list of the files that it has borrowed from other volumes.
A volume gets that list only once it has all files of its image, so the list also marks it as complete.
"""

import json
import os
import re
import stat
import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple, Optional

from files import FilesError
from files.images import opened_image
from model.assets import ASSETS_OF_LABEL, asset_mount, is_asset_volume
from shared.engine import EngineError, ask

NOT_FOUND, IN_USE = 404, 409
LIST_FILE = "borrowed.json"
# A volume keeps the files of this many earlier versions, because a browser tab can stay open for days.
EARLIER_VERSIONS = 5
# It also keeps those of this many versions that were deployed over it, and that may have failed. They are
# counted separately, so that failed releases displace no version that was live.
ATTEMPTED_VERSIONS = 3
# In a list, this precedes the volume's name of such a version.
ATTEMPTED = "attempted:"
# A deployment fills a volume before its `pre_start` hooks, so a container may mount the volume much later.
UNUSED_SECONDS = 24 * 3600
# Matches the names of the files and folders from which an application learns which assets are its own.
MANIFEST = re.compile(
    "|".join(
        [
            # Propshaft, Sprockets (with a random name) and Vite
            r"\..*",
            # Sprockets 2
            r"manifest-[0-9a-f]{32}\.json",
            # Webpack, Laravel Mix and Vite Ruby
            r"(.*-)?manifest(-assets)?\.(json|yml)",
            # Django
            r"staticfiles\.json",
        ]
    )
)
# A web server may send such a file in place of the file without the suffix.
COMPRESSED = re.compile(r"\.(gz|br|zst)$")


@dataclass(frozen=True)
class Folder:
    """One asset folder of a service."""

    service: str
    path: str
    # The image of each version, by the name of its volume. The version that is being deployed comes first.
    images: Mapping[str, str]


@dataclass(frozen=True)
class Gaps:
    """The volumes that have no files to share."""

    without_image: Sequence[str]
    empty: Sequence[str]
    # The volumes that may have only a part of their files, each with the reason why it was not completed.
    incomplete: Mapping[str, str] = field(default_factory=dict)


class IncompleteVolumeError(Exception):
    """A volume that is in use could not be completed."""


class AssetVolume:
    def __init__(self, name: str, mountpoint: str) -> None:
        """Reads which files belong to the volume's image, and which files are borrowed."""
        self.name = name
        self.root = Path(mountpoint)
        self.list_file = self.root.with_name(LIST_FILE)
        # The borrowed paths by the name of their volume, the most recent volume last.
        self.borrowed = self.read_list()
        self.files = set(files_in(self.root))
        self.own = self.files - self.borrowed_paths()

    def borrowed_paths(self) -> set[str]:
        return {path for paths in self.borrowed.values() for path in paths}

    def own_files(self, prefix: str = "") -> "Loan":
        return Loan(prefix + self.name, self, self.own)

    def earlier_files(self) -> list["Loan"]:
        """Returns the files that this volume has from earlier versions, the most recent version last."""
        return [
            Loan(name, self, self.files.intersection(paths))
            for name, paths in self.borrowed.items()
            if not name.startswith(ATTEMPTED)
        ]

    def borrow(self, loans: Sequence["Loan"]) -> None:
        """Adds the files of other versions that this volume's image lacks, and drops the oldest such files.

        loans: the most recent version last."""
        own = {COMPRESSED.sub("", path) for path in self.own}
        links: dict[str, AssetVolume] = {}
        for key, lender, paths in (loan for loan in loans if loan.key != self.name):
            wanted = {path for path in paths if COMPRESSED.sub("", path) not in own and not is_manifest(path)}
            listed = [*self.borrowed.pop(key, []), *self.borrowed.pop(ATTEMPTED + key, [])]
            self.borrowed[key] = sorted(wanted.union(listed))
            links.update(dict.fromkeys(wanted, lender))

        # The list is saved first, so that no borrowed file can pass for the image's after an interruption.
        self.save_list()
        for path, lender in sorted(links.items()):
            self.link(lender, Path(path))

        before = self.borrowed_paths()
        attempted = [key for key in self.borrowed if key.startswith(ATTEMPTED)]
        earlier = [key for key in self.borrowed if key not in attempted]
        for key in (*earlier[:-EARLIER_VERSIONS], *attempted[:-ATTEMPTED_VERSIONS]):
            del self.borrowed[key]
        for path in before - self.borrowed_paths():
            self.unlink(Path(path))
        self.save_list()

    def read_list(self) -> dict[str, list[str]]:
        try:
            return dict(json.loads(self.list_file.read_text()))
        except FileNotFoundError:
            return {}
        except ValueError as error:
            raise FilesError(f"{self.list_file} is damaged") from error

    def save_list(self) -> None:
        partial = self.list_file.with_suffix(".new")
        with partial.open("w") as file:
            json.dump(self.borrowed, file)
            file.flush()
            os.fsync(file.fileno())
        partial.replace(self.list_file)

    def is_blocked(self, path: Path) -> bool:
        """Returns whether the image has a file or a symbolic link in the place of one of a path's folders. A
        link would lead to a folder of the host."""
        folders = (self.root / parent for parent in path.parents)
        return any(folder.is_symlink() or folder.is_file() for folder in reversed(list(folders)))

    def link(self, other: "AssetVolume", path: Path) -> None:
        """Links a file of another volume. New folders get the owner and the mode that they have there."""
        if self.is_blocked(path) or os.path.lexists(self.root / path):
            return

        for parent in reversed(path.parents):
            folder = self.root / parent
            if not folder.exists():
                folder.mkdir()
                copy_permissions(other.root / parent, folder)
        os.link(other.root / path, self.root / path)

    def unlink(self, path: Path) -> None:
        """Removes a borrowed file, and the folders that become empty."""
        file = self.root / path
        if self.is_blocked(path) or file.is_symlink() or not file.is_file():
            return

        file.unlink()
        for parent in list(path.parents)[:-1]:
            if not os.listdir(self.root / parent):
                (self.root / parent).rmdir()


class Loan(NamedTuple):
    """The files of one version, which another volume can borrow."""

    # The version's key in a list of borrowed files.
    key: str
    # The volume that has the files.
    lender: AssetVolume
    paths: Collection[str]


def is_manifest(path: str) -> bool:
    return any(MANIFEST.fullmatch(part) for part in Path(COMPRESSED.sub("", path)).parts)


def files_in(root: Path) -> Iterator[str]:
    """Yields the relative paths of the regular files in a folder. Follows no symbolic link."""
    for folder, _, names in os.walk(root):
        files = (Path(folder, name) for name in names)
        yield from (str(file.relative_to(root)) for file in files if stat.S_ISREG(file.lstat().st_mode))


def exchange_files(folders: Sequence[Folder]) -> Gaps:
    """Gives each version the other versions' files, and removes the services' older volumes."""
    without_image = []
    empty = []
    incomplete = {}
    for folder in folders:
        volumes = {}
        for name in folder.images:
            try:
                volumes[name] = filled_volume(folder, name)
            except IncompleteVolumeError as error:
                incomplete[name] = str(error)
        without_image += [name for name, volume in volumes.items() if volume is None]
        empty += [name for name, volume in volumes.items() if volume and not volume.own]

        # Docker fills only an empty volume, so an empty volume must get no other files.
        filled = [volume for volume in volumes.values() if volume and volume.own]
        share_files(filled, new_name=next(iter(folder.images)))

    needed = {name for folder in folders for name in folder.images}
    remove_replaced({folder.service for folder in folders}, needed)
    return Gaps(without_image, empty, incomplete)


def share_files(volumes: Sequence[AssetVolume], new_name: str) -> None:
    """Gives each volume the files of the others. The volume of the version that is being deployed also takes
    over the files of the earlier versions, whose volumes may be gone."""
    new = [volume for volume in volumes if volume.name == new_name]
    old = [volume for volume in volumes if volume.name != new_name]
    old_files = [volume.own_files() for volume in old]
    earlier_files = [loan for volume in old for loan in volume.earlier_files()]

    for volume in new:
        volume.borrow([*earlier_files, *old_files])
    for volume in old:
        volume.borrow([*old_files, *(other.own_files(ATTEMPTED) for other in new)])


def filled_volume(folder: Folder, name: str) -> Optional[AssetVolume]:
    """Returns a volume once it has all files of its image, or None if that needs an image that this node
    lacks."""
    try:
        mountpoint = Path(mountpoint_of(name))
        has_files = bool(os.listdir(mountpoint))
    except FileNotFoundError:
        has_files = False

    image = folder.images[name]
    if has_files and mountpoint.with_name(LIST_FILE).exists():
        is_filled = True
    elif not has_files or remove(name):
        is_filled = fill(folder, name, image)
    else:
        # A task has filled the volume, but perhaps only in part, as on a full disk. Docker never completes a
        # volume, and even a stopped container prevents its removal. So the files come from a second volume.
        # Its name is new, because an interrupted attempt may have left an incomplete one.
        spare = f"{name}.{os.urandom(4).hex()}"
        try:
            is_filled = fill(folder, spare, image)
        except EngineError as error:
            raise IncompleteVolumeError(str(error)) from error
        if is_filled:
            move_files(Path(mountpoint_of(spare)), mountpoint)
            remove(spare)
    return AssetVolume(name, mountpoint_of(name)) if is_filled else None


def fill(folder: Folder, name: str, image: str) -> bool:
    """Lets Docker fill an empty or a new volume. Returns False if this node lacks the image."""
    try:
        # Docker fills a volume when it creates a container.
        with opened_image(image, [asset_mount(folder.service, name, folder.path)]):
            return True
    except EngineError as error:
        if error.status == NOT_FOUND:
            return False
        # The files that were copied may have filled the disk.
        remove(name)
        raise


def move_files(source: Path, target: Path) -> None:
    """Moves the files that the folder `target` lacks, or has only in part. A task that serves the target's
    files never misses a file meanwhile. Follows no symbolic link."""
    for entry in list(source.iterdir()):
        existing = target / entry.name
        if existing.is_dir() and not (existing.is_symlink() or entry.is_symlink()):
            move_files(entry, existing)
        # Replacing a complete file would detach a config that a task has mounted at its path.
        elif not (os.path.lexists(existing) and existing.lstat().st_size == entry.lstat().st_size):
            entry.replace(existing)
    copy_permissions(source, target)


def copy_permissions(source: Path, target: Path) -> None:
    original = source.stat()
    os.chown(target, original.st_uid, original.st_gid)
    target.chmod(stat.S_IMODE(original.st_mode))


def mountpoint_of(name: str) -> str:
    """Raises FileNotFoundError if the volume does not exist."""
    try:
        return str(ask("GET", f"/volumes/{name}")["Mountpoint"])
    except EngineError as error:
        if error.status == NOT_FOUND:
            raise FileNotFoundError(name) from error
        raise


def unused_volumes() -> Iterator[tuple[str, str, Path]]:
    """Yields the name, the service and the mount point of each asset volume that no container mounts."""
    filters = json.dumps({"label": [ASSETS_OF_LABEL], "dangling": ["true"]})
    for volume in ask("GET", "/volumes", filters=filters)["Volumes"] or []:
        if is_asset_volume(volume["Name"]):
            yield volume["Name"], volume["Labels"][ASSETS_OF_LABEL], Path(volume["Mountpoint"])


def remove_replaced(services: Collection[str], needed: Collection[str]) -> None:
    for name, service, _ in unused_volumes():
        if service in services and name not in needed:
            remove(name)


def remove_forgotten() -> list[str]:
    """Removes the unused volumes that no deployment has prepared lately, such as those of a removed service.
    Returns their names."""
    limit = time.time() - UNUSED_SECONDS
    # Saving the list of borrowed files changes the time of the folder around the mount point.
    folders = {name: mountpoint.parent for name, _, mountpoint in unused_volumes()}
    old = [name for name, folder in folders.items() if not folder.exists() or folder.stat().st_mtime < limit]
    return [name for name in old if remove(name)]


def remove(name: str) -> bool:
    """Removes a volume unless a container mounts it, and returns whether it has done so."""
    try:
        ask("DELETE", f"/volumes/{name}")
    except EngineError as error:
        if error.status not in (NOT_FOUND, IN_USE):
            raise
        return False
    return True
