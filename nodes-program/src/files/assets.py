"""Fills, links and removes this node's asset volumes. model/assets.py explains those volumes.

The volumes are mounted read-only, so they can share a file through a hard link, which appears at once and
takes no space. Beside its files, each volume has a list of the files that it has borrowed from other volumes.
"""

import json
import os
import re
import stat
import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

from files import FilesError
from files.images import opened_image
from model.assets import ASSETS_OF_LABEL, asset_mount, is_asset_volume
from shared.engine import EngineError, ask

NOT_FOUND, IN_USE = 404, 409
LIST_FILE = "borrowed.json"
# A volume keeps the files of this many other versions, so that failed releases do not pile up in it.
MOST_VERSIONS = 3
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
    # The image of each version, by the name of its volume.
    images: Mapping[str, str]


@dataclass(frozen=True)
class Gaps:
    """The volumes that have no files to share."""

    without_image: Sequence[str]
    empty: Sequence[str]


class AssetVolume:
    def __init__(self, name: str, mountpoint: str) -> None:
        """Reads which files belong to the volume's image, and which files are borrowed."""
        self.name = name
        self.root = Path(mountpoint)
        self.list_file = self.root.with_name(LIST_FILE)
        # The borrowed paths by the name of their volume, the most recent volume last.
        self.borrowed = self.read_list()
        self.own = set(files_in(self.root)) - self.borrowed_paths()

    def borrowed_paths(self) -> set[str]:
        return {path for paths in self.borrowed.values() for path in paths}

    def borrow_from(self, others: Sequence["AssetVolume"]) -> None:
        """Adds the files of other images that this volume's image lacks, and drops the oldest such files."""
        own = {COMPRESSED.sub("", path) for path in self.own}
        for other in others:
            self.borrowed.pop(other.name, None)
            self.borrowed[other.name] = sorted(
                path for path in other.own if COMPRESSED.sub("", path) not in own and not is_manifest(path)
            )

        # The list is saved first, so that no borrowed file can pass for the image's after an interruption.
        self.save_list()
        for other in others:
            for path in self.borrowed[other.name]:
                self.link(other, Path(path))

        before = self.borrowed_paths()
        self.borrowed = dict(list(self.borrowed.items())[-max(MOST_VERSIONS, len(others)) :])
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
                original = (other.root / parent).stat()
                folder.mkdir()
                os.chown(folder, original.st_uid, original.st_gid)
                folder.chmod(stat.S_IMODE(original.st_mode))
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
    for folder in folders:
        volumes = {name: filled_volume(folder, name) for name in folder.images}
        without_image += [name for name, volume in volumes.items() if volume is None]
        empty += [name for name, volume in volumes.items() if volume and not volume.own]

        # Docker fills only an empty volume, so an empty volume must get no other files.
        filled = [volume for volume in volumes.values() if volume and volume.own]
        for volume in filled:
            volume.borrow_from([other for other in filled if other is not volume])

    needed = {name for folder in folders for name in folder.images}
    remove_replaced({folder.service for folder in folders}, needed)
    return Gaps(without_image, empty)


def filled_volume(folder: Folder, name: str) -> Optional[AssetVolume]:
    """Returns a volume once Docker has filled it, or None if that needs an image that this node lacks."""
    with suppress(FileNotFoundError):
        mountpoint = mountpoint_of(name)
        # A volume without a list or a container may be incomplete, as after a reboot during its filling.
        if not Path(mountpoint).with_name(LIST_FILE).exists():
            remove(name)
        if os.listdir(mountpoint):
            return AssetVolume(name, mountpoint)

    mount = asset_mount(folder.service, name, folder.path)
    try:
        # Docker fills a volume when it creates a container.
        with opened_image(folder.images[name], [mount]):
            return AssetVolume(name, mountpoint_of(name))
    except EngineError as error:
        if error.status == NOT_FOUND:
            return None
        # Docker would never complete a volume that it has filled in part, as on a full disk.
        remove(name)
        raise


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
