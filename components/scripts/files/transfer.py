"""Copies files out of a container: into a volume that is about to cover them, or into an archive."""

import os
import shutil
import stat
import subprocess
import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Optional
from urllib.parse import quote

from client.containers import NOT_FOUND, is_deleted
from files import FilesError
from files.kinds import JOURNALS, is_expendable
from files.layers import COPIED, ContainerFiles
from model.covered import Content, Source
from model.mounts import covers, is_inside
from shared.engine import EngineError, ask

MEASURE_SECONDS = 60
# What a copy leaves free on its disk.
SPARE_BYTES = 128 * 2**20


def content_at(container: str, path: str, ignored: Sequence[str]) -> Optional[Content]:
    """Describes what a container has written at a path. None if that is nothing."""
    if is_deleted(container):
        return None
    files = ContainerFiles(container)
    path = files.resolve(path)
    ignored = [*ignored, *files.copied()]
    if path in ignored:
        return None
    for _, entry in files.written(os.path.dirname(path), lambda other: other != path):
        if entry.is_file(follow_symlinks=False):
            return Content(path, entry.stat().st_size, is_file=True)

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
                counts = stat.S_ISREG(status.st_mode) and not any(covers(other, inner) for other in ignored)
                if counts and not is_needed and files.is_changed(inner, entry):
                    is_written = True
                    is_needed = not any(map(is_expendable, inner.removeprefix(path).split("/")))
    return Content(path, size, is_expendable=not is_needed) if is_written else None


def lasting_mounts(files: ContainerFiles) -> set[str]:
    return files.mounts.keys() - files.anonymous_volumes.keys()


def room_in(volume: str) -> Optional[int]:
    """Returns how many bytes may be copied into a volume, or None if it has files."""
    try:
        folder = ask("GET", f"/volumes/{quote(volume, safe='')}")["Mountpoint"]
        if os.listdir(folder):
            return None
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise
        folder = f"{ask('GET', '/info')['DockerRootDir']}/volumes"
    return shutil.disk_usage(folder).free - SPARE_BYTES


def fill_volume(volume: str, labels: Mapping[str, str], sources: Sequence[Source], seconds: float) -> None:
    """Gives an empty volume all files of a stopped container's paths, or none. It is safe to run twice."""
    files = ContainerFiles(sources[0].container)
    data = Path(ask("POST", "/volumes/create", {"Name": volume, "Labels": labels})["Mountpoint"])
    if sources[0].path in files.copied() and os.listdir(data):
        return

    incoming = data.with_name("_incoming")
    if incoming.exists():
        shutil.rmtree(incoming)
    incoming.mkdir()
    try:
        for source in sources:
            (copy_file if source.is_file else copy_folder)(files, source.path, incoming, seconds)
        with files.note(COPIED).open("a") as copied:
            copied.writelines(f"{source.path}\n" for source in sources)
        os.sync()
        # This fails unless the volume is empty.
        incoming.rename(data)
        os.sync()
    finally:
        if incoming.exists():
            shutil.rmtree(incoming)


def copy_folder(files: ContainerFiles, folder: str, target: Path, seconds: float) -> None:
    inner = [
        f"--exclude=.{path.removeprefix(folder)}" for path in lasting_mounts(files) if covers(folder, path)
    ]
    extract(f"{files.id}:{folder}/.", target, seconds, "--anchored", "--no-wildcards", *inner)


def copy_file(files: ContainerFiles, path: str, target: Path, seconds: float) -> None:
    """Copies a database with its journal. It also needs to write to its folder."""
    journals = [path + suffix for suffix in JOURNALS]
    beside = files.written(os.path.dirname(path), lambda other: other not in journals)
    for source in (path, *(journal for journal, _ in beside)):
        extract(f"{files.id}:{source}", target, seconds)
    owner = (target / os.path.basename(path)).lstat()
    os.chown(target, owner.st_uid, owner.st_gid)


def extract(source: str, target: Path, seconds: float, *options: str) -> None:
    script = 'docker cp "$1" - | tar --extract --numeric-owner --same-permissions --xattrs -C "$2" "${@:3}"'
    run_script(script, seconds, source, str(target), *options)


def save_archive(container: str, folder: str, archive: Path, seconds: float) -> None:
    """Writes a container's folder to a tar file that only root can read."""
    archive.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    # It may take half of the free space, which `ulimit` counts in KiB.
    script = f'ulimit -c 0 -f {shutil.disk_usage(archive.parent).free // 2048}; docker cp "$1" - >"$2"'
    partial = archive.with_suffix(".partial")
    try:
        run_script(script, seconds, f"{container}:{folder}", str(partial))
        partial.rename(archive)
    finally:
        partial.unlink(missing_ok=True)


def run_script(script: str, seconds: float, *arguments: str) -> None:
    command = ["timeout", str(seconds), "bash", "--norc", "-o", "pipefail", "-c", script, "copy", *arguments]
    process = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True)
    if process.returncode:
        reason = process.stderr.decode(errors="replace").partition("\n")[0]
        raise FilesError(reason or f"the copy was killed, or took more than {seconds:g} s")
