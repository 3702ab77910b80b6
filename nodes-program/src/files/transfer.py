"""Copies files out of a container into a volume that is about to hide them."""

import os
import shutil
import stat
import subprocess
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Optional
from urllib.parse import quote

from client.containers import NOT_FOUND, is_deleted
from files import FilesError
from files.disposable import is_expendable
from files.images import lacks_path, opened_image
from files.kinds import JOURNALS
from files.layers import COPIED, ContainerFiles, walk
from files.rebase import rebase
from model.mounts import contains_path, is_inside
from model.shadowed import Content, Measurement, Source
from shared.engine import EngineError, ask
from shared.locks import try_lock
from shared.progress import wait_until

MEASURE_SECONDS = 60
# What a copy leaves free on its disk.
SPARE_BYTES = 128 * 2**20


def content_at(container: str, path: str, ignored: Sequence[str]) -> Optional[Content]:
    """Measures the file or folder that a container has written at a path, including anonymous volumes inside
    the folder. The result also says whether a folder has only expendable files, such as caches and logs.

    Returns None if the container is gone, if the path is in `ignored` or was already copied, or if nothing
    was written. A running container's anonymous volume counts even if nothing was written yet."""
    if is_deleted(container):
        return None
    files = ContainerFiles(container)
    path = files.resolve(path)
    ignored = [*ignored, *files.copied()]
    if path in ignored:
        return None

    # The path may be a single file. Skip all other entries of its parent folder.
    for _, entry in files.written(os.path.dirname(path), lambda other: other != path):
        if entry.is_file(follow_symlinks=False):
            return Content(path, entry.stat().st_size, is_file=True)

    # Add up the folder's size, and look for a written file that is not expendable.
    deadline = time.monotonic() + MEASURE_SECONDS
    size = 0
    is_written = is_needed = False
    for folder in [path, *(inner for inner in files.anonymous_volumes if is_inside(inner, path))]:
        for inner, entry in files.written(folder, lambda _: False):
            if time.monotonic() > deadline:
                raise FilesError(f"measuring {path} took more than {MEASURE_SECONDS} s")
            with suppress(FileNotFoundError):
                status = entry.stat(follow_symlinks=False)
                size += max(status.st_size, status.st_blocks * 512)
                is_relevant = stat.S_ISREG(status.st_mode) and not any(
                    contains_path(other, inner) for other in ignored
                )
                if is_relevant and not is_needed and files.is_changed(inner, entry):
                    is_written = True
                    is_needed = not any(map(is_expendable, inner.removeprefix(path).split("/")))

    may_still_be_written = bool(files.pid) and path in files.anonymous_volumes
    if is_written or may_still_be_written:
        return Content(path, size, is_expendable=not is_needed, is_unwritten=not is_written)
    return None


def persistent_mounts(files: ContainerFiles) -> set[str]:
    return files.mounts.keys() - files.anonymous_volumes.keys()


def room_in(volume: str) -> Optional[int]:
    """Returns how many bytes may be copied into a volume, or None if the volume already has files. For a
    volume that does not exist yet, measures the disk on which Docker would create it."""
    try:
        folder = ask("GET", f"/volumes/{quote(volume, safe='')}")["Mountpoint"]
        if os.listdir(folder):
            return None
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise
        folder = f"{ask('GET', '/info')['DockerRootDir']}/volumes"
    return shutil.disk_usage(folder).free - SPARE_BYTES


def measure(source: Source, ignored: Sequence[str], is_mounted: bool) -> Measurement:
    """Returns what a container has written at the source's path, and the free space for copying those files.

    The content is None if the volume already has files, or if a label asks to move a path at which nothing
    was written.

    is_mounted: whether the volume is mounted already, in which case its free space is not measured."""
    room = 0 if is_mounted else room_in(source.volume)
    content = None if room is None else content_at(source.container, source.path, ignored)
    if content and content.is_unwritten and source.is_moved:
        return Measurement(room, None)

    if room and content and source.image:
        # For a moment, the image's files exist in the copy, and in the folders of both images.
        files = ContainerFiles(source.container)
        room -= 3 * (content.size if content.is_unwritten else size_in_image(files, content.path))
    return Measurement(room, content)


def size_in_image(files: ContainerFiles, folder: str) -> int:
    """Returns the bytes of the image's files below a folder, or 0 if a mount hides the folder."""
    layers = [] if any(contains_path(mount, folder) for mount in files.mounts) else reversed(files.layers[1:])
    entries = dict(entry for layer in layers for entry in walk(layer + folder, folder, lambda _: False))
    return sum(entry.stat(follow_symlinks=False).st_size for entry in entries.values())


def fill_volume(
    volume: str, labels: Mapping[str, str], sources: Sequence[Source], stop_seconds: float, seconds: float
) -> bool:
    """Waits for a container to stop, and atomically copies the files at its paths into an empty volume.
    Returns False if the container is gone. The function is safe to run twice, even at the same time.

    labels: the volume's labels, in case it has to be created.
    sources: the paths to copy, all from the same container.
    stop_seconds, seconds: the time limits for the container's stop, and for each step of the copy."""
    container = sources[0].container
    # An empty volume must not be left in place of its files.
    if is_deleted(container):
        return False

    data = Path(ask("POST", "/volumes/create", {"Name": volume, "Labels": labels})["Mountpoint"])
    with ExitStack() as cleanup:
        lock = os.open(data.parent, os.O_RDONLY)
        cleanup.callback(os.close, lock)
        if not wait_until(volume, seconds, "an earlier copy to end", lambda: try_lock(lock)):
            raise FilesError("an earlier copy is still running")
        if not wait_until(
            volume, stop_seconds, "its container to stop", lambda: not ContainerFiles(container).pid
        ):
            raise FilesError("the old container has not stopped")

        files = ContainerFiles(container)
        if os.listdir(data):
            if sources[0].path not in files.copied():
                raise FilesError("the volume is no longer empty")
            return True

        incoming = cleanup.enter_context(scratch(data.with_name("_incoming")))
        for source in sources:
            (copy_file if source.is_file else copy_folder)(files, source, incoming, seconds)
        with files.metadata_file(COPIED).open("a") as copied:
            copied.writelines(f"{source.path}\n" for source in sources)
        os.sync()
        # This fails unless the volume is empty.
        incoming.rename(data)
        os.sync()
    return True


@contextmanager
def scratch(folder: Path) -> Iterator[Path]:
    """Creates an empty temporary folder at this path, and deletes the folder afterwards."""
    if folder.exists():
        shutil.rmtree(folder)

    folder.mkdir()
    try:
        yield folder
    finally:
        if folder.exists():
            shutil.rmtree(folder)


def copy_folder(files: ContainerFiles, source: Source, target: Path, seconds: float) -> None:
    """Copies a container's folder to `target`, without the named volumes and bind mounts inside the folder.
    If the source has a new image, that image's files replace the old image's unchanged files in the copy.

    That replacement is skipped if the folder is in a volume to which the container has written, or if either
    image is missing from the node."""
    folder = source.path
    exclusions = [
        f"--exclude=.{path.removeprefix(folder)}"
        for path in persistent_mounts(files)
        if contains_path(folder, path)
    ]
    extract(f"{files.id}:{folder}/.", target, seconds, "--anchored", "--no-wildcards", *exclusions)

    is_in_volume = any(contains_path(mount, folder) for mount in files.mounts)
    is_still_unwritten = source.is_unwritten and not has_written_files(files, folder)
    if not source.image or (is_in_volume and not is_still_unwritten):
        return

    mounts = [
        target / os.path.relpath(mount, folder) for mount in files.mounts if contains_path(folder, mount)
    ]
    with scratch(target.with_name("_old")) as old, scratch(target.with_name("_new")) as new:
        try:
            extract_from_image(files.details["Image"], folder, old, seconds)
            extract_from_image(source.image, source.target, new, seconds)
        except EngineError as error:
            # The service is stopped, so the copy goes on. The deployment warns of the files that it hides.
            if error.status != NOT_FOUND:
                raise
            return
        rebase(target, old, new, mounts)


def has_written_files(files: ContainerFiles, folder: str) -> bool:
    """Returns whether a container has created or changed any regular file below a folder."""
    entries = files.written(folder, lambda _: False)
    return any(
        entry.is_file(follow_symlinks=False) and files.is_changed(path, entry) for path, entry in entries
    )


def extract_from_image(image: str, folder: str, target: Path, seconds: float) -> None:
    """Copies a folder of an image to `target`. Does nothing if the image lacks the folder."""
    with opened_image(image) as container:
        try:
            extract(f"{container}:{folder}/.", target, seconds)
        except FilesError as error:
            if not lacks_path(str(error)):
                raise


def copy_file(files: ContainerFiles, source: Source, target: Path, seconds: float) -> None:
    """Copies a database file and its journals into the folder `target`. The file's owner gets that folder,
    because a database creates its journals there."""
    path = source.path
    journals = [path + suffix for suffix in JOURNALS]
    written_journals = files.written(os.path.dirname(path), lambda other: other not in journals)
    for file in (path, *(journal for journal, _ in written_journals)):
        extract(f"{files.id}:{file}", target, seconds)
    owner = (target / os.path.basename(path)).lstat()
    os.chown(target, owner.st_uid, owner.st_gid)


def extract(source: str, target: Path, seconds: float, *options: str) -> None:
    script = 'docker cp "$1" - | tar --extract --numeric-owner --same-permissions --xattrs -C "$2" "${@:3}"'
    run_script(script, seconds, source, str(target), *options)


def run_on_volume(volume: str, script: str, arguments: Sequence[str], seconds: float) -> None:
    """Runs a bash script with the volume's folder as its first argument."""
    run_script(script, seconds, ask("GET", f"/volumes/{quote(volume, safe='')}")["Mountpoint"], *arguments)


def run_script(script: str, seconds: float, *arguments: str) -> None:
    """Runs a bash script with a time limit, and raises FilesError if the script fails."""
    command = ["timeout", str(seconds), "bash", "--norc", "-o", "pipefail", "-c", script, "copy", *arguments]
    process = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True)
    if process.returncode:
        reason = process.stderr.decode(errors="replace").partition("\n")[0]
        raise FilesError(reason or f"the copy was killed, or took more than {seconds:g} s")
