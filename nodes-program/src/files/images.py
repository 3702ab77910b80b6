"""Reads the files of an image, and compares them with those of a container."""

import hashlib
import posixpath
import subprocess
import tarfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial

from client.containers import CHECK_LABEL
from files import FilesError
from shared.engine import Json, ask

COPY_SECONDS = 20
# How many of the changed files are compared with the volume's.
MOST_FILES = 5

# The hash of each file's content, by its path in the container.
Files = Mapping[str, str]


@contextmanager
def opened_image(image: str, mounts: Sequence[Json] = ()) -> Iterator[str]:
    """Yields the ID of a temporary container that never starts, from which an image's files can be copied."""
    host = {"NetworkMode": "none", "Mounts": mounts}
    body = {"Image": image, "Entrypoint": ["/dev/null/read"], "HostConfig": host}
    container = ask("POST", "/containers/create", {**body, "Labels": {CHECK_LABEL: ""}})["Id"]
    try:
        yield container
    finally:
        ask("DELETE", f"/containers/{container}", v="true")


def hidden_in(
    container: str, old_image: str, new_image: str, folders: Sequence[str], earlier: Files
) -> Files:
    """Returns some files that the new image has changed, but that a volume hides from the container.

    earlier: the files that were hidden before this deployment.
    folders: the paths at which volumes are mounted. At most MOST_FILES files are checked, and the result maps
    each hidden path to the hash of its content in the image."""
    changed = earlier
    if old_image != new_image:
        new = files_of_image(new_image, folders)
        old = files_of_image(old_image, folders) if new else {}
        changed = {path: digest for path, digest in new.items() if old.get(path) != digest or path in earlier}

    # A `pre_start` hook or the image's entrypoint may have copied them.
    paths = sorted(changed, key=lambda path: (path not in earlier, path))[:MOST_FILES]
    return {path: changed[path] for path in paths if files_at(container, path).get(path) != changed[path]}


def files_of_image(image: str, folders: Sequence[str]) -> Files:
    with opened_image(image) as container:
        return {path: digest for folder in folders for path, digest in files_at(container, folder).items()}


def lacks_path(error: str) -> bool:
    """Returns whether an error of `docker cp` says that the path does not exist."""
    return any(
        text in error for text in ("Could not find the file", "No such container:path", "not a directory")
    )


def files_at(container: str, path: str) -> Files:
    """Returns the hash of each file at or below a path of a container. Empty if the path does not exist."""
    path = posixpath.normpath(path)
    command = ["timeout", str(COPY_SECONDS), "docker", "cp", f"{container}:{path}", "-"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        try:
            with tarfile.open(fileobj=process.stdout, mode="r|") as archive:
                files = {
                    posixpath.join(posixpath.dirname(path), entry.name): hash_of_entry(archive, entry)
                    for entry in archive
                    if entry.isfile()
                }
        except tarfile.TarError:
            files = {}
        error = process.communicate()[1].decode(errors="replace").strip()

    if process.returncode and not lacks_path(error):
        raise FilesError(error or f"reading {path} took more than {COPY_SECONDS} s")
    return files


def hash_of_entry(archive: tarfile.TarFile, entry: tarfile.TarInfo) -> str:
    """Returns the SHA-256 hash of a file in a tar archive, which is read 1 MiB at a time."""
    digest = hashlib.sha256()
    file = archive.extractfile(entry)
    for part in iter(partial(file.read, 2**20), b"") if file else ():
        digest.update(part)
    return digest.hexdigest()
